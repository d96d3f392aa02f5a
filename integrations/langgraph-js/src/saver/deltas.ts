/** Collects the history of delta channels, reading ancestors by the page. */

import type { Checkpoint, CheckpointPendingWrite, DeltaChannelHistory } from "@langchain/langgraph-checkpoint";
import type { Entry } from "statehouse-client";
import type { ChannelValue } from "./lists.js";
import { asOf, collect } from "./paging.js";
import { Place } from "./places.js";
import type { CheckpointRecord, Reader, Write } from "./reader.js";

const PAGE = 200;

type Ancestor = readonly [Place, CheckpointRecord];

/** Returns each channel's nearest stored value among the ancestors, and the writes since then, oldest first. */
export async function deltaHistory(
  reader: Reader,
  parent: Place,
  channels: readonly string[],
): Promise<Record<string, DeltaChannelHistory>> {
  const histories = new Map(channels.map((channel): [string, DeltaChannelHistory] => [channel, { writes: [] }]));
  const open = new Map(histories);
  for (let next = parent; next.id !== "" && open.size > 0;) {
    const chain = await ancestors(reader, next);
    const [values, writes] = await Promise.all([seeds(reader, chain, [...open.keys()]), writesOf(reader, chain)]);
    for (const [index, [place]] of chain.entries()) {
      const written: CheckpointPendingWrite[] = await reader.writes(writes.get(place.id) ?? [], (channel) => open.has(channel));
      for (const write of written.reverse()) {
        open.get(write[1])?.writes.push(write);
      }
      for (const [channel, history] of open) {
        const seed = values[index]?.get(channel);
        if (seed !== undefined) {
          history.seed = await reader.value(seed);
          open.delete(channel);
        }
      }
    }
    next = next.at(chain.at(-1)?.[1].parent ?? "");
  }
  for (const { writes } of histories.values()) {
    writes.reverse();
  }
  return Object.fromEntries(histories);
}

/** Returns a checkpoint and those of its ancestors that are in the page below it, newest first. */
async function ancestors({ snapshot: { db, at } }: Reader, first: Place): Promise<Ancestor[]> {
  // Encoded IDs contain no spaces, so a descending scan after this key starts at the checkpoint itself.
  const position = { order: "lastKey", after: `${first.checkpoint} `, limit: PAGE, ...asOf(at) } as const;
  const page = await collect(db.scan<CheckpointRecord>(first.agent, first.at("").checkpoint, position));
  const chain: Ancestor[] = [];
  let place = first;
  for (const { key, value } of page) {
    if (key === place.checkpoint && value !== undefined) {
      chain.push([place, value]);
      place = place.at(value.parent);
    }
  }
  return chain;
}

/** Returns the stored values of the channels for each checkpoint of the chain. */
async function seeds(
  { snapshot: { db, at }, codec }: Reader,
  chain: readonly Ancestor[],
  channels: readonly string[],
): Promise<Map<string, ChannelValue | undefined>[]> {
  const keys = await Promise.all(
    chain.map(async ([place, record]) => {
      const { channel_versions } = (await codec.load(record.checkpoint)) as Checkpoint;
      const versions = Object.entries(channel_versions).filter(([channel]) => channels.includes(channel));
      return versions.map(([channel, version]) => [channel, place.value(channel, version)] as const);
    }),
  );
  const distinct = new Set(keys.flat().map(([, key]) => key));
  const entries = await db.getMany<ChannelValue>(chain[0]?.[0].agent ?? "", distinct, asOf(at));
  const values = new Map(entries.map(({ key, value }) => [key, value]));
  return keys.map((some) => new Map(some.map(([channel, key]) => [channel, values.get(key)])));
}

/** Returns the writes in the key range of the chain, by checkpoint ID. */
async function writesOf({ snapshot: { db, at } }: Reader, chain: readonly Ancestor[]): Promise<Map<string, Entry<Write>[]>> {
  const found = new Map(chain.map(([place]): [string, Entry<Write>[]] => [place.id, []]));
  const prefixes = chain.map(([place]) => place.writes).sort();
  const [place] = chain[0] ?? [];
  if (place !== undefined) {
    const end = `${prefixes.at(-1)}\x7f`;
    for await (const entry of db.scan<Write>(place.agent, place.allWrites, { after: prefixes[0], ...asOf(at) })) {
      if (entry.key > end) {
        break;
      }
      found.get(Place.ofKey(place.agent, entry.key).id)?.push(entry);
    }
  }
  return found;
}

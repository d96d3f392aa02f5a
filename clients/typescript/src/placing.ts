/** Sets the timeline of requests. Each method has its own field for the timeline number. */

import { Unsupported } from "./errors.js";
import type { Ask, Calls, ReadOptions } from "./wire.js";

/** The timeline that every namespace has. */
export const MAIN = "main";

type Request<M extends keyof Calls> = Calls[M][0];

const inItself = <R extends object>(request: R, timeline: number): R => ({ ...request, timeline });

const inOptions = <R extends { options?: Ask<ReadOptions> | undefined }>(request: R, timeline: number): R => ({
  ...request,
  options: { ...request.options, timeline },
});

/** For requests that are the same on all timelines, or name their timelines themselves. */
const nowhere = <R>(request: R): R => request;

/** For requests that work on main only: a node would read or change main instead of the timeline. */
const onMainAlone = (): never => {
  throw new Unsupported("this call supports only the main timeline; nothing was sent", "UNSUPPORTED");
};

const PLACES: { readonly [M in keyof Calls]: (request: Request<M>, timeline: number) => Request<M> } = {
  "StatehouseService/Health": nowhere,
  "StatehouseService/Version": nowhere,
  "StatehouseService/Commit": ({ transaction, ...request }, timeline) => {
    const all = <Item extends object>(items: readonly Item[] = []): Item[] => items.map((one) => inItself(one, timeline));
    const { operations, conditions, readSet } = transaction ?? {};
    const placed = { operations: all(operations), conditions: all(conditions), readSet: all(readSet) };
    return { ...request, transaction: { ...transaction, ...placed } };
  },
  "StatehouseService/GetState": inOptions,
  "StatehouseService/GetStates": inOptions,
  "StatehouseService/GetStateAtVersion": inOptions,
  "StatehouseService/ListKeys": inOptions,
  "StatehouseService/ScanPrefix": inOptions,
  "StatehouseService/ListAgents": inOptions,
  "StatehouseService/ListNamespaces": nowhere,
  "StatehouseService/Replay": inOptions,
  "StatehouseService/GetTransaction": nowhere,
  "StatehouseService/ResolveTransaction": nowhere,
  "WatchService/Watch": inItself,
  "HistoryService/ListVersions": inOptions,
  "HistoryService/Diff": ({ before = {}, after = {}, ...request }, timeline) => ({
    ...request,
    before: inItself(before, timeline),
    after: inItself(after, timeline),
  }),
  "HistoryService/Revert": inItself,
  "HistoryService/Explain": ({ version, ...request }, timeline) =>
    version === undefined ? request : { ...request, version: inItself(version, timeline) },
  "HistoryService/GetRetention": onMainAlone,
  "HistoryService/SetRetention": onMainAlone,
  "ActivityService/GetActivity": inOptions,
  "LargeValueService/PutPart": nowhere,
  "LargeValueService/GetPart": nowhere,
  "LargeValueService/CommitBulk": nowhere,
  "AgentService/Query": inItself,
  "AgentService/Execute": inItself,
  "ClusterService/GetClusterStatus": nowhere,
  "ClusterService/TransferLeadership": onMainAlone,
  "ClusterService/ChangeMembers": onMainAlone,
  "ClusterService/ResetLogTime": onMainAlone,
  "AccessService/CreateToken": onMainAlone,
  "AccessService/RevokeToken": onMainAlone,
  "AccessService/ListTokens": onMainAlone,
  "CallerService/GetCaller": nowhere,
  "QuotaService/GetQuota": onMainAlone,
  "QuotaService/SetQuota": onMainAlone,
  "ErasureService/Erase": nowhere,
  "ErasureService/PreviewErasure": nowhere,
  "ErasureService/ListErasures": nowhere,
  "ErasureService/CleanDisks": nowhere,
  "ErasureService/FindText": nowhere,
  "ErasureService/FindLabel": nowhere,
  "TimelineService/CreateTimeline": nowhere,
  "TimelineService/GetTimeline": nowhere,
  "TimelineService/ListTimelines": nowhere,
  "TimelineService/DeleteTimeline": nowhere,
  "TimelineService/CompareTimeline": nowhere,
  "TimelineService/MergeTimeline": nowhere,
};

/** Returns the request directed to the timeline with this number. */
export function placed<M extends keyof Calls>(method: M, request: Request<M>, timeline: number): Request<M> {
  return PLACES[method](request, timeline);
}

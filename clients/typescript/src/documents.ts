/** State documents: one versioned JSON object per agent, per guild (a group of agents), and per namespace. */

import type { CallOptions, Calls, Params, RepeatableOptions } from "./calls.js";
import type * as contract from "./contract.js";
import type { Json } from "./json.js";
import { fences } from "./leases.js";
import type { Lease, PatchStep } from "./values.js";

/** A state document, or the part of it at a path. */
export interface StateDocument {
  readonly value: Json;
  /** Increases with each change; 0 if the document does not exist. */
  readonly version: number;
  readonly time: Date;
  readonly isLatest: boolean;
}

/** Options for reading a document. `version` or `at` selects a historical state. */
export interface DocumentMoment extends CallOptions {
  /** Selects a part of the document, such as `$.plan.steps`. Default: the whole document. */
  path?: string | undefined;
  version?: number | undefined;
  at?: Date | undefined;
}

/** Options for updating a document. */
export interface DocumentChange extends RepeatableOptions {
  /** Selects a part of the document, such as `$.plan.steps`. Default: the whole document. */
  path?: string | undefined;
  /** Throws `Conflict` unless the document has this version. */
  ifVersion?: number | undefined;
  /** Throws `Fenced` unless this lease is still held. */
  fence?: Lease | undefined;
}

/** Gives access to state documents, and pauses, checkpoints and restores guilds (groups of agents). */
export class Documents {
  constructor(private readonly calls: Calls) {}

  /** Returns a handle to the document of an agent in a guild. */
  agent(guild: string, agent: string): DocumentAccess {
    return new DocumentAccess(this.calls, { state_owner: "agent", guild_id: guild, agent_id: agent });
  }

  /** Returns a handle to the shared document of a guild. */
  guild(guild: string): DocumentAccess {
    return new DocumentAccess(this.calls, { state_owner: "guild", guild_id: guild });
  }

  /** Returns a handle to the global document. */
  everyone(): DocumentAccess {
    return new DocumentAccess(this.calls, { state_owner: "global" });
  }

  /** Rejects all changes to a guild's documents until `resume` is called. */
  async pause(guild: string, o: RepeatableOptions = {}): Promise<void> {
    await this.calls.write("guild.pause", { guild_id: guild }, o);
  }

  /** Allows changes to a paused guild's documents again. */
  async resume(guild: string, o: RepeatableOptions = {}): Promise<void> {
    await this.calls.write("guild.resume", { guild_id: guild }, o);
  }

  /** Creates a named checkpoint of a guild's documents. */
  async checkpoint(guild: string, name: string, o: RepeatableOptions = {}): Promise<void> {
    await this.calls.write("guild.checkpoint", { guild_id: guild, name }, o);
  }

  /** Restores all of a guild's documents to a checkpoint. The intervening versions remain in the history. */
  async restore(guild: string, name: string, o: RepeatableOptions = {}): Promise<void> {
    await this.calls.write("guild.restore", { guild_id: guild, name }, o);
  }
}

/** Reads and updates one document. */
export class DocumentAccess {
  constructor(
    private readonly calls: Calls,
    private readonly owner: Params,
  ) {}

  /** Returns the document, or its part at `path`. `version` or `at` selects a historical state. */
  async get(o: DocumentMoment = {}): Promise<StateDocument> {
    const params: contract.FetchDocument = {
      ...this.owner,
      state_path: o.path,
      version: o.version,
      timestamp: o.at?.getTime(),
    };
    return documentOf(await this.calls.read("state.fetch", params, o));
  }

  /** Applies a JSON Merge Patch (RFC 7396): given fields are replaced, and null removes a field. */
  merge(patch: Readonly<Record<string, unknown>>, o: DocumentChange = {}): Promise<StateDocument> {
    return this.update({ update_format: "json-merge-patch", state_update: patch }, o);
  }

  /** Applies a JSON Patch (RFC 6902) atomically. If any step fails, the document is unchanged. */
  patch(steps: readonly PatchStep[], o: DocumentChange = {}): Promise<StateDocument> {
    return this.update({ update_format: "json-patch", state_update: { operations: steps } }, o);
  }

  private async update(
    change: Pick<contract.UpdateDocument, "update_format" | "state_update">,
    o: DocumentChange,
  ): Promise<StateDocument> {
    const terms = { update_path: o.path, update_version: o.ifVersion, fences: o.fence && fences(o.fence) };
    return documentOf(await this.calls.write("state.update", { ...this.owner, ...change, ...terms }, o));
  }

  /** Replaces the whole document and sets its version. */
  async load(value: Readonly<Record<string, unknown>>, version = 0, o: RepeatableOptions = {}): Promise<StateDocument> {
    return documentOf(await this.calls.write("state.load", { ...this.owner, state: value, version }, o));
  }

  /** Deletes the document. Its versions remain in the history. */
  async remove(o: RepeatableOptions = {}): Promise<void> {
    await this.calls.write("state.remove", this.owner, o);
  }
}

function documentOf(result: contract.DocumentInfo & Partial<contract.FetchedDocument>): StateDocument {
  return {
    value: result.state,
    version: result.version,
    time: new Date(result.timestamp),
    isLatest: result.is_latest ?? true,
  };
}

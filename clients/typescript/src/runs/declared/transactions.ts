/** Finds an open database transaction among a call's handles. Its rollback would undo the effect, but keep the result. */

import { isObject, isPlain, type Members } from "../common/values.js";

/** The member that tells, and the value that it has or returns inside a transaction. */
const FLAGS: readonly (readonly [member: string, inside: unknown])[] = [
  ["isTransaction", true], // Knex, Kysely and node:sqlite
  ["inTransaction", true], // better-sqlite3 and MongoDB
  ["isTransactionActive", true], // TypeORM
  ["getTransactionStatus", "T"], // node-postgres
];

/** Reaches `this.repository.db`. */
const DEPTH = 2;
const MEMBERS_MAX = 100;

/** Returns the name of a handle that is in a transaction. It may be inside an argument or the receiver. */
export function openTransaction(args: Members, rest: readonly unknown[], receiver: unknown): string | undefined {
  const roots = [...Object.entries(args), ...rest.map((one, index) => [`argument ${index + 2}`, one] as const)];
  return search([...roots, ["this", receiver]], DEPTH);
}

function search(candidates: readonly (readonly [string, unknown])[], depth: number): string | undefined {
  for (const [name, value] of candidates) {
    if (!(isObject(value) || typeof value === "function") || ArrayBuffer.isView(value)) {
      continue;
    }
    try {
      const found = isInTransaction(value as Members) ? name : search(depth > 0 ? membersOf(name, value) : [], depth - 1);
      if (found !== undefined) {
        return found;
      }
    } catch {
      // A closed connection, or a proxy that refuses to be inspected.
    }
  }
  return undefined;
}

/** Calls no getter. Skips the arrays of an instance, in which a pool keeps the connections of other callers. */
function membersOf(path: string, owner: object): [string, unknown][] {
  const isData = isPlain(owner) || Array.isArray(owner);
  const names = Object.keys(Array.isArray(owner) ? owner.slice(0, MEMBERS_MAX) : owner).slice(0, MEMBERS_MAX);
  return names
    .map((name): [string, unknown] => [`${path}.${name}`, Object.getOwnPropertyDescriptor(owner, name)?.value])
    .filter(([, member]) => isData || !Array.isArray(member));
}

/** Reads only the members that a handle declares, since a proxy for a remote object would send a request for any other. */
function isInTransaction(handle: Members): boolean {
  const can = (method: string): boolean => method in handle && typeof handle[method] === "function";
  const read = (member: string): unknown => (can(member) ? (handle[member] as () => unknown)() : handle[member]);
  const isPrisma = can("$executeRaw") && !can("$connect");
  const isDrizzle = can("rollback") && "dialect" in handle;
  const isSequelize = can("afterCommit") && "sequelize" in handle && !handle.finished;
  const isFlagged = !isPlain(handle) && FLAGS.some(([member, inside]) => member in handle && read(member) === inside);
  // The client of a Knex query builder. The builder itself has a method of this name.
  const isKnex = can("acquireConnection") && handle.transacting === true;
  return isPrisma || isDrizzle || isSequelize || isFlagged || isKnex;
}

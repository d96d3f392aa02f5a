/** Finds an open database transaction among a call's handles. Its rollback would undo the effect, but keep the result. */

import { isObject, isPlain, type Members } from "../common/values.js";

/** The member that tells, and the value that it has or returns inside a transaction. */
const FLAGS: readonly (readonly [member: string, inside: unknown])[] = [
  ["isTransaction", true], // Knex, Kysely and node:sqlite
  ["inTransaction", true], // better-sqlite3 and MongoDB
  ["isTransactionActive", true], // TypeORM
  ["getTransactionStatus", "T"], // node-postgres
];

/** Returns the name of a handle that is in a transaction. It may be a member of the receiver. */
export function openTransaction(args: Members, rest: readonly unknown[], receiver: unknown): string | undefined {
  const handles = [
    ...Object.entries(args),
    ...rest.map((one, index) => [`argument ${index + 2}`, one] as const),
    ["this", receiver] as const,
    // Calls no getter. The receiver of a plain function may be a module's exports.
    ...Object.entries(Object.getOwnPropertyDescriptors(isPlain(receiver) ? {} : Object(receiver))).map(
      ([name, { value }]) => [`this.${name}`, value] as const,
    ),
  ];
  return handles.find(([, handle]) => isInTransaction(handle))?.[0];
}

/** Reads only the members that a handle declares, since a proxy for a remote object would send a request for any other. */
function isInTransaction(value: unknown): boolean {
  if (!(isObject(value) || typeof value === "function")) {
    return false;
  }
  const handle = value as Members;
  const has = (member: string): boolean => member in handle;
  const read = (member: string): unknown => (typeof handle[member] === "function" ? handle[member]() : handle[member]);
  const isPrisma = has("$executeRaw") && !has("$connect");
  const isDrizzle = has("rollback") && has("dialect");
  const isSequelize = has("afterCommit") && has("sequelize") && !handle.finished;
  const isTypeOrm = has("queryRunner") && isInTransaction(handle.queryRunner);
  const isFlagged = !isPlain(handle) && FLAGS.some(([member, inside]) => has(member) && read(member) === inside);
  return isPrisma || isDrizzle || isSequelize || isTypeOrm || isFlagged;
}

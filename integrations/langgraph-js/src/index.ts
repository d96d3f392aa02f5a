/** LangGraph on Statehouse. */

export type { ConnectionOptions } from "./connect.js";
export { ThreadDeleted, ThreadTakenOver } from "./errors.js";
export { StatehouseSaver, type StatehouseSaverOptions } from "./saver.js";
export { type SearchOptions, StatehouseStore, type StatehouseStoreOptions } from "./store.js";

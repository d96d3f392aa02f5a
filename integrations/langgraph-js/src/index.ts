/** LangGraph on Statehouse. */

export type { ConnectionOptions } from "./common/connect.js";
export { ThreadDeleted, ThreadTakenOver } from "./saver/errors.js";
export { StatehouseSaver, type StatehouseSaverOptions } from "./saver/saver.js";
export { type SearchOptions, StatehouseStore, type StatehouseStoreOptions } from "./store/store.js";

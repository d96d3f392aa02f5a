/** Sessions and recorded runs of the OpenAI Agents SDK, stored in Statehouse. */

export { SessionChanged } from "./errors.js";
export { type Prepared, StatehouseRunner, type StatehouseRunOptions } from "./runner.js";
export { StatehouseSession, type StatehouseSessionOptions } from "./session.js";

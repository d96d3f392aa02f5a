/** OpenAI Agents SDK sessions stored in Statehouse. */

export { SessionChanged } from "./errors.js";
export { StatehouseSession, type StatehouseSessionOptions } from "./session.js";

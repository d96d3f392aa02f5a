/** Shell commands for the cluster, namespace and timeline that the page shows. */
import { command, commandLine } from "./command.js";
import { isReachable } from "./links.js";
import { membership } from "./members.js";
import { namespaceOf, route } from "./router.js";
import { signal } from "./signal.js";

/** @typedef {import("./command.js").Command} Command */

/** Pages that show the data of a timeline. */
export const ON_TIMELINES = /^(agents?|sessions?|conversation|influence|runs|live)$/;

/** The namespace's timelines other than main, as TimelineInfo messages. */
export const timelines = signal(/** @type {any[]} */ ([]));

/** The file that holds the token of a node in local mode; empty for other nodes. */
const TOKEN_FILE = decodeURIComponent(document.querySelector('meta[name="token-file"]')?.getAttribute("content") ?? "");

/** Returns the options that pin a command to this cluster, namespace and timeline, overriding the shell's environment. */
function here() {
    const { page, query } = route.value;
    const number = ON_TIMELINES.test(page) ? Number(query.timeline ?? 0) : 0;
    const status = membership.value.members.find(member => member.status)?.status;
    const addresses = (status?.members ?? []).map((/** @type {any} */ member) => member.apiAddress);
    const own = status?.members.find((/** @type {any} */ member) => member.nodeId === status.nodeId)?.apiAddress;
    return {
        namespace: namespaceOf(query),
        // "?" is not a valid name: until the name is loaded, the command fails instead of using another timeline.
        timeline: number ? (timelines.value.find(one => one.number === number)?.name ?? "?") : "main",
        // Behind published ports the member's own address is unreachable, so the shell's default is used.
        address: isReachable(own, addresses, location.host) ? own : undefined,
        "token-file": TOKEN_FILE,
    };
}

/** @param {Command} asked */
export const wordsOf = ([verb, names, options]) => command(verb, names, { ...options, ...here() });

/** Returns a complete command line. */
export const shell = (/** @type {Command} */ ...asked) => `statehousectl ${commandLine(wordsOf(asked))}`;

/** Returns a complete command line for a namespace that need not be the selected one. */
export const shellIn = (/** @type {string} */ namespace, /** @type {Command} */ ...[verb, names, options]) =>
    `statehousectl ${commandLine(command(verb, names, { ...options, ...here(), namespace }))}`;

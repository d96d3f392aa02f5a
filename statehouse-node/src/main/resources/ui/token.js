/** The caller's token: kept for this tab, shared with other tabs of this node, forgotten by all of them at once. */
import { signal } from "./signal.js";

/** Includes the dashboard's path: clusters behind one reverse proxy share an origin, and must not share tokens. */
const KEY = `statehouse.token:${new URL("../../", import.meta.url).pathname}`;
const ANSWER_MS = 120;

/** Empty = none is shown. */
export const token = signal(sessionStorage.getItem(KEY) ?? "");

/** What the node says of the caller: GetCallerResponse. */
export const caller = signal(/** @type {any} */ (null));

/**
 * The namespaces that a token names; empty = all are granted.
 *
 * @param {any} token as TokenInfo has it
 * @returns {string[]}
 */
export function namespacesOf(token) {
    const names = (token?.grants ?? []).map((/** @type {any} */ grant) => grant.namespace);
    return names.includes("*") ? [] : names;
}

/** How far log time, by which leases end, is ahead of the clock of this browser. */
export const aheadMs = signal(0);

const tabs = new BroadcastChannel(KEY);

tabs.addEventListener("message", ({ data }) => {
    if (data.kind === "who" && token.value) {
        tabs.postMessage({ kind: "me", token: token.value });
    } else if (data.kind === "me" && !token.value) {
        keep(data.token);
    } else if (data.kind === "out") {
        keep("");
    }
});

/** @param {string} text */
function keep(text) {
    token.value = text;
    if (text) {
        sessionStorage.setItem(KEY, text);
    } else {
        sessionStorage.removeItem(KEY);
    }
}

/** Whether the other tabs had time to tell their token: a new tab asks them before it asks a person. */
export const hasAskedTabs = signal(token.value !== "");

if (!hasAskedTabs.value) {
    tabs.postMessage({ kind: "who" });
    setTimeout(() => {
        hasAskedTabs.value = true;
    }, ANSWER_MS);
}

/** @param {string} text */
export const signIn = text => keep(text.trim());

export function signOut() {
    keep("");
    tabs.postMessage({ kind: "out" });
}

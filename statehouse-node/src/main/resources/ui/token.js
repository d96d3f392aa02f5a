/** The caller's token. It is stored per tab and shared with the dashboard's other tabs; signing out affects all of them. */
import { signal } from "./signal.js";

/** Includes the dashboard's path: clusters behind one reverse proxy share an origin, and must not share tokens. */
const KEY = `statehouse.token:${new URL("../../", import.meta.url).pathname}`;
const TAB_REPLY_MS = 120;

/** The link to a local node's dashboard has the token in its fragment. It is removed from the address bar at once. */
const linked = /^#token=(\w+)$/.exec(location.hash)?.[1];
if (linked && location.hostname === "127.0.0.1") {
    sessionStorage.setItem(KEY, linked);
    history.replaceState(null, "", location.pathname + location.search);
}

/** Empty if the caller has none. */
export const token = signal(sessionStorage.getItem(KEY) ?? "");

/** The GetCallerResponse for this token. */
export const caller = signal(/** @type {any} */ (null));

/**
 * Returns the namespaces that a token names, or an empty list if it covers all of them.
 *
 * @param {any} token a TokenInfo
 * @returns {string[]}
 */
export function namespacesOf(token) {
    const names = (token?.grants ?? []).map((/** @type {any} */ grant) => grant.namespace);
    return names.includes("*") ? [] : names;
}

/** How far log time, which drives expiry, is ahead of the browser's clock. */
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

/** Whether other tabs have had time to share their token. A new tab waits for them before it shows the sign-in form. */
export const hasAskedTabs = signal(token.value !== "");

if (!hasAskedTabs.value) {
    tabs.postMessage({ kind: "who" });
    setTimeout(() => {
        hasAskedTabs.value = true;
    }, TAB_REPLY_MS);
}

/** @param {string} text */
export const signIn = text => keep(text.trim());

export function signOut() {
    keep("");
    tabs.postMessage({ kind: "out" });
}

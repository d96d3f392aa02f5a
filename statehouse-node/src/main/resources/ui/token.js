/** The caller's token. It is stored per tab and shared with the dashboard's other tabs; signing out affects all of them. */
import { signal } from "./signal.js";

/** Includes the dashboard's path: clusters behind one reverse proxy share an origin, and must not share tokens. */
export const KEY = `statehouse.token:${new URL("../../", import.meta.url).pathname}`;
const SESSION_KEY = `${KEY}:session`;
export const TAB_REPLY_MS = 120;

/** Present in local storage if the provider must ask who signs in next. */
export const PROMPT_KEY = `${KEY}:prompt`;

/** The OpenID Connect issuer; empty if the node offers no sign-in. */
export const issuer = decodeURIComponent(document.querySelector('meta[name="issuer"]')?.getAttribute("content") ?? "");

/** Returns the person that a recorded name denotes, or an empty string. With sign-in, nodes reserve the prefix. */
export const personOf = (/** @type {string} */ name = "") => (issuer && name.startsWith("oidc:") ? name.slice("oidc:".length) : "");

/** The link to a local node's dashboard has the token in its fragment. It is removed from the address bar at once. */
const linked = /^#token=(\w+)$/.exec(location.hash)?.[1];
if (linked && location.hostname === "127.0.0.1") {
    sessionStorage.setItem(KEY, linked);
    history.replaceState(null, "", location.pathname + location.search);
}

/** Empty if the caller has none. Pages reload when it changes, so it keeps a person's first ID token. */
export const token = signal(sessionStorage.getItem(KEY) ?? "");

/** @typedef {{ idToken: string, refreshToken: string, renewAt: number, expiresAt: number }} Session */

/** The current tokens of a person who signed in. */
export const session = signal(/** @type {Session | null} */ (JSON.parse(sessionStorage.getItem(SESSION_KEY) ?? "null")));

/** Why the last sign-in or renewal failed. */
export const signInProblem = signal("");

/** @type {(response: any, sentAt: number) => Session} */
export const sessionOf = ({ idToken, refreshToken, expiresInMs }, sentAt) => ({ idToken, refreshToken, renewAt: sentAt + 0.75 * expiresInMs, expiresAt: sentAt + Number(expiresInMs) });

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
        share();
    } else if (data.kind === "me" && (!token.value || data.session?.renewAt > (session.value?.renewAt ?? Infinity))) {
        keep(data.token, data.session);
    } else if (data.kind === "out") {
        keep("");
    }
});

const share = () => tabs.postMessage({ kind: "me", token: token.value, session: session.value });

/**
 * @param {string} text
 * @param {Session | null} [tokens]
 */
function keep(text, tokens = null) {
    token.value = text;
    session.value = tokens;
    signInProblem.value = "";
    if (tokens) {
        sessionStorage.setItem(SESSION_KEY, JSON.stringify(tokens));
    } else {
        sessionStorage.removeItem(SESSION_KEY);
    }
    if (text) {
        sessionStorage.setItem(KEY, text);
    } else {
        sessionStorage.removeItem(KEY);
    }
}

/** Whether other tabs have had time to share their token. A new tab waits for them before it shows the sign-in form. */
export const hasAskedTabs = signal(token.value !== "");

// Another tab may have renewed the session while this one showed another site.
if (!hasAskedTabs.value || session.value) {
    tabs.postMessage({ kind: "who" });
    setTimeout(() => {
        hasAskedTabs.value = true;
    }, TAB_REPLY_MS);
}

/** @param {string} text */
export const signIn = text => keep(text.trim());

/** @param {Session} tokens */
export function signInPerson(tokens) {
    localStorage.removeItem(PROMPT_KEY);
    keep(tokens.idToken, tokens);
    share();
}

/** @param {Session} tokens */
export function keepRenewed(tokens) {
    keep(token.value, tokens);
    share();
}

/** Discards the tokens in all tabs. */
export function forgetTokens() {
    keep("");
    tabs.postMessage({ kind: "out" });
}

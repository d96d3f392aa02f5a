/** The browser's part of the authorization code flow. Its secrets stay in this tab, so any node can serve any step. */
import { call, randomHex } from "./api.js";
import { sha256 } from "./conversations/sha256.js";
import { ROOT, navigate } from "./router.js";
import { KEY, PROMPT_KEY, sessionOf, signInPerson, signInProblem } from "./token.js";

const FLOW_KEY = `${KEY}:flow`;
const PAGE = `${ROOT}signin`;
const redirectUri = location.origin + PAGE;

/** @param {string} verifier */
const challengeOf = verifier =>
    btoa(sha256(verifier).replace(/../g, pair => String.fromCharCode(parseInt(pair, 16)))).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");

/** Sends the browser to the provider. */
export async function startSignIn() {
    const [state, nonce, codeVerifier] = [randomHex(32), randomHex(32), randomHex(32)];
    const prompt = localStorage.getItem(PROMPT_KEY) !== null;
    const { authorizationUrl } = await call("startSignIn", { redirectUri, state, nonce, codeChallenge: challengeOf(codeVerifier), prompt }, undefined, "");
    sessionStorage.setItem(FLOW_KEY, JSON.stringify({ state, nonce, codeVerifier, page: location.href }));
    location.assign(authorizationUrl);
}

/** Returns the page if it belongs to this dashboard, and the home page otherwise. */
function returnAddress(/** @type {string} */ page) {
    const { origin, pathname, search } = new URL(page, location.href);
    return origin === location.origin && pathname.startsWith(ROOT) && pathname !== PAGE ? pathname + search : ROOT;
}

/**
 * Handles the provider's redirect, and returns to the page that was requested. A state is accepted once, in the tab that created it.
 *
 * @param {Record<string, string>} query
 */
export async function finishSignIn({ state, code, error, error_description: description }) {
    const flow = JSON.parse(sessionStorage.getItem(FLOW_KEY) ?? "null");
    sessionStorage.removeItem(FLOW_KEY);
    navigate(flow ? returnAddress(flow.page) : ROOT, false);
    if (!flow || flow.state !== state) {
        signInProblem.value = "Sign-in failed: it was already used, or was not started in this tab. Sign in again";
        return;
    }
    try {
        if (error) {
            throw new Error(`the identity provider refused: ${description || error}`);
        }
        const sentAt = Date.now();
        signInPerson(sessionOf(await call("redeemSignIn", { code: { code, codeVerifier: flow.codeVerifier, nonce: flow.nonce, redirectUri } }, undefined, ""), sentAt));
    } catch (e) {
        // Otherwise the provider would silently return the same account.
        localStorage.setItem(PROMPT_KEY, "");
        signInProblem.value = `Sign-in failed: ${/** @type {Error} */ (e).message}`;
    }
}

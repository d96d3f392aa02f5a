/** Renews the tokens of a person who signed in. */
import { TIMEOUT_MS, call } from "./api.js";
import { KEY, TAB_REPLY_MS, forgetTokens, keepRenewed, session, sessionOf, signInProblem, token } from "./token.js";

const RENEWAL_RETRY_MS = 10_000;

/** @type {Promise<unknown> | undefined} */
let renewal;
let retryRenewalAt = 0;

/** Returns the token to send. A person's is renewed in the background, unless it is about to expire. */
export async function currentBearer() {
    const due = session.peek();
    if (due?.refreshToken && Date.now() >= due.renewAt) {
        const isUrgent = Date.now() >= due.expiresAt - TIMEOUT_MS;
        if (isUrgent || Date.now() >= retryRenewalAt) {
            // A refresh token may work only once, so tabs take turns. Browsers offer locks only on https and localhost.
            renewal ??= (navigator.locks?.request(KEY, () => renew(due)) ?? renew(due)).finally(() => {
                renewal = undefined;
            });
        }
        await (isUrgent && renewal);
    }
    return session.peek()?.idToken ?? token.peek();
}

/** @param {import("./token.js").Session} due */
async function renew(due) {
    // The result of another tab's renewal may still be on its way.
    await new Promise(done => setTimeout(done, TAB_REPLY_MS));
    const sentAt = Date.now();
    const result = session.peek() === due && (await redeem(due));
    if (session.peek() !== due) {
        return;
    }
    if (result.idToken) {
        keepRenewed(sessionOf(result, sentAt));
        return;
    }
    if (/UNAUTHENTICATED|DENIED/.test(result.kind)) {
        forgetTokens();
    }
    retryRenewalAt = Date.now() + RENEWAL_RETRY_MS;
    signInProblem.value = `Your sign-in could not be renewed: ${result.message}`;
}

/**
 * Returns the response or the error. During an upgrade, a 0.3 node refuses `idToken` as an unknown field.
 *
 * @param {import("./token.js").Session} due
 */
async function redeem({ refreshToken, idToken }) {
    const send = (/** @type {object} */ refresh) => call("redeemSignIn", { refresh }, undefined, "").catch(e => e);
    const result = await send({ token: refreshToken, idToken });
    return result.kind === "INVALID_REQUEST" ? send({ token: refreshToken }) : result;
}

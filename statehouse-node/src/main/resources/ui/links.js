/** Decides which addresses outside this node become links. */

const LOOPBACK = /^(localhost|127(\.\d+){3}|\[::1\])(:\d+)?$/i;

/**
 * Members report their listen or advertised address. Behind published ports or a tunnel, that address is unreachable or the
 * same for every member.
 *
 * @param {string} address the member's HOST:PORT; may be empty
 * @param {string[]} all the addresses of all members
 * @param {string} here this page's HOST:PORT
 */
export const isReachable = (address, all, here) =>
    !!address && LOOPBACK.test(address) === LOOPBACK.test(here) && all.filter(one => one === address).length === 1;

/** Parses an absolute web or mail address. Returns null for any other, and for one whose credentials could disguise its host. */
export function externalUrl(/** @type {string} */ text) {
    const url = URL.canParse(text) ? new URL(text) : null;
    return url && /^(https?|mailto):$/.test(url.protocol) && !url.username && !url.password ? url : null;
}

/** Returns the address of a trace, or undefined without a template. */
export const traceUrl = (/** @type {string} */ template, /** @type {string} */ id) => externalUrl(template.replaceAll("{trace_id}", encodeURIComponent(id)))?.href;

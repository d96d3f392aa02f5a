/** Decides which member addresses this browser can reach. */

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

/** SHA-256. Browsers offer their own only on https and localhost, and the dashboard also runs on plain http. */

const PRIMES = Array.from({ length: 310 }, (_, index) => index + 2).filter((number, _, all) => all.every(other => other >= number || number % other !== 0));

/** The first 32 bits of a number's fraction. */
const fraction = (/** @type {number} */ number) => ((number % 1) * 2 ** 32) | 0;

const ROUND_CONSTANTS = Int32Array.from(PRIMES, prime => fraction(Math.cbrt(prime)));
const INITIAL_STATE = Int32Array.from(PRIMES.slice(0, 8), prime => fraction(Math.sqrt(prime)));

const rotate = (/** @type {number} */ word, /** @type {number} */ bits) => (word >>> bits) | (word << (32 - bits));

/**
 * Returns the hash of a string's UTF-8 in hexadecimal.
 *
 * @param {string} text
 */
export function sha256(text) {
    const bytes = new TextEncoder().encode(text);
    const padded = new Uint8Array(Math.ceil((bytes.length + 9) / 64) * 64);
    const view = new DataView(padded.buffer);
    padded.set(bytes);
    padded[bytes.length] = 0x80;
    view.setBigUint64(padded.length - 8, BigInt(bytes.length * 8));
    const state = INITIAL_STATE.slice();
    const w = new Int32Array(64);
    for (let offset = 0; offset < padded.length; offset += 64) {
        let [a, b, c, d, e, f, g, h] = state;
        for (let i = 0; i < 64; i++) {
            if (i < 16) {
                w[i] = view.getInt32(offset + 4 * i);
            } else {
                const x = w[i - 15];
                const y = w[i - 2];
                w[i] = w[i - 16] + (rotate(x, 7) ^ rotate(x, 18) ^ (x >>> 3)) + w[i - 7] + (rotate(y, 17) ^ rotate(y, 19) ^ (y >>> 10));
            }
            const first = h + (rotate(e, 6) ^ rotate(e, 11) ^ rotate(e, 25)) + ((e & f) ^ (~e & g)) + ROUND_CONSTANTS[i] + w[i];
            const second = (rotate(a, 2) ^ rotate(a, 13) ^ rotate(a, 22)) + ((a & b) ^ (a & c) ^ (b & c));
            [h, g, f, e, d, c, b, a] = [g, f, e, (d + first) | 0, c, b, a, (first + second) | 0];
        }
        [a, b, c, d, e, f, g, h].forEach((word, index) => {
            state[index] += word;
        });
    }
    return Array.from(state, word => (word >>> 0).toString(16).padStart(8, "0")).join("");
}

/** Shared reactive values. A component that reads one re-renders when it changes. */
import { options } from "./vendor/preact.js";

/**
 * @template T
 * @typedef {{ value: T, peek(): T }} Signal peek reads without subscribing
 */

/** The component that is rendering. */
let drawn = /** @type {any} */ (null);

/** @type {Record<string, (node: any) => void>} */
const STEPS = {
    _render: node => {
        drawn = node._component;
    },
    diffed: () => {
        drawn = null;
    },
    unmount: ({ _component: part }) => part?.read?.forEach((/** @type {Set<any>} */ readers) => readers.delete(part)),
};

for (const [name, run] of Object.entries(STEPS)) {
    const before = options[name];
    options[name] = (/** @type {any[]} */ ...args) => {
        before?.(...args);
        run(args[0]);
    };
}

/**
 * @template T
 * @param {T} value
 * @returns {Signal<T>}
 */
export function signal(value) {
    /** @type {Set<any>} */
    const readers = new Set();
    return {
        get value() {
            if (drawn) {
                readers.add(drawn);
                (drawn.read ??= new Set()).add(readers);
            }
            return value;
        },
        set value(next) {
            if (next !== value) {
                value = next;
                readers.forEach(part => part.forceUpdate());
            }
        },
        peek: () => value,
    };
}

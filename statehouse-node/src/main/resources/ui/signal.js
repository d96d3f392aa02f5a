/** Shared reactive values. A component that reads one re-renders when it changes. */
import { options } from "./vendor/preact.js";

/**
 * @template T
 * @typedef {{ value: T, peek(): T }} Signal peek reads without subscribing
 */

/** The component that is rendering. */
let rendering = /** @type {any} */ (null);

/**
 * Preact's option hooks. Its published modules shorten `_render` to `__r` and `_component` to `__c`.
 *
 * @type {Record<string, (node: any) => void>}
 */
const STEPS = {
    __r: node => {
        rendering = node.__c;
    },
    diffed: () => {
        rendering = null;
    },
    unmount: ({ __c: component }) => component?.read?.forEach((/** @type {Set<any>} */ subscribers) => subscribers.delete(component)),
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
    const subscribers = new Set();
    return {
        get value() {
            if (rendering) {
                subscribers.add(rendering);
                (rendering.read ??= new Set()).add(subscribers);
            }
            return value;
        },
        set value(next) {
            if (next !== value) {
                value = next;
                subscribers.forEach(component => component.forceUpdate());
            }
        },
        peek: () => value,
    };
}

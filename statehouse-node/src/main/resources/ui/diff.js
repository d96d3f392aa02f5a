/** Applies the server's JSON Patch to the earlier value, producing one tree of unchanged, added, removed and replaced nodes. */
import { brief, scalar } from "./json.js";

/** @typedef {import("./json.js").Value} Value */
/** @typedef {"same" | "added" | "removed" | "replaced"} State */

/**
 * A node of the diff tree.
 *
 * @typedef {object} Mark
 * @property {State} state
 * @property {Value} value the new value, or the old one if it was removed
 * @property {Value} [was] the old value, if it was replaced
 * @property {Child[] | null} children set if a descendant changed
 */

/**
 * An object member or an array element.
 *
 * @typedef {object} Child
 * @property {string | null} name null for an array element
 * @property {Mark} mark
 */

/** @typedef {{ op: string, path: string, value?: Value }} Step */

/**
 * @param {Value} value
 * @param {State} [state]
 * @returns {Mark}
 */
const mark = (value, state = "same") => ({ state, value, children: null });

/**
 * Builds the diff tree for a patch of add, remove and replace operations.
 *
 * @param {Value | undefined} before undefined if the key had no value
 * @param {Value} patch
 * @returns {Mark}
 */
export function applyPatch(before, patch) {
    const root = mark(before ?? null);
    for (const step of /** @type {Map<string, Value>[]} */ (patch)) {
        apply(root, {
            op: String(step.get("op")),
            path: String(step.get("path")),
            value: step.get("value"),
        });
    }
    if (before === undefined) {
        root.state = "added";
    }
    return root;
}

/**
 * Returns the tree of an unchanged value.
 *
 * @param {Value} value
 */
export const unchanged = value => mark(value);

/**
 * Returns the tree of a deleted value.
 *
 * @param {Value} value
 */
export const removed = value => mark(value, "removed");

/**
 * @param {Mark} root
 * @param {Step} step
 */
function apply(root, { op, path, value = null }) {
    const names = path.split("/").slice(1).map(name => name.replaceAll("~1", "/").replaceAll("~0", "~"));
    const last = names.pop();
    if (last === undefined) {
        replace(root, value);
        return;
    }
    const parent = names.reduce((at, name) => children(at)[position(at, name)].mark, root);
    const all = children(parent);
    const index = position(parent, last);
    if (op === "remove") {
        remove(all, index);
    } else if (op === "replace" || (all[index]?.name !== null && all[index])) {
        replace(all[index].mark, value);
    } else {
        all.splice(index, 0, { name: isList(parent) ? null : last, mark: mark(value, "added") });
    }
}

/**
 * @param {Mark} part
 * @param {Value} value
 */
function replace(part, value) {
    if (part.state === "same") {
        part.was = part.value;
        part.state = "replaced";
    }
    part.value = value;
    part.children = null;
}

/**
 * @param {Child[]} all
 * @param {number} index
 */
function remove(all, index) {
    if (all[index].mark.state === "added") {
        all.splice(index, 1);
    } else {
        all[index].mark.state = "removed";
    }
}

/** @param {Mark} part */
const isList = part => Array.isArray(part.value);

/**
 * @param {Mark} part
 * @returns {Child[]}
 */
function children(part) {
    if (!part.children) {
        const { value } = part;
        part.children = Array.isArray(value)
            ? value.map(item => ({ name: null, mark: mark(item) }))
            : [.../** @type {Map<string, Value>} */ (value)].map(([name, member]) => ({ name, mark: mark(member) }));
    }
    return part.children;
}

/**
 * Returns the index at which a child is, or would be inserted, skipping removed children.
 *
 * @param {Mark} part
 * @param {string} name
 */
function position(part, name) {
    const all = children(part);
    if (!isList(part)) {
        const found = all.findIndex(child => child.name === name && child.mark.state !== "removed");
        return found < 0 ? all.length : found;
    }
    let left = name === "-" ? Infinity : Number(name);
    let index = 0;
    while (index < all.length && (left > 0 || all[index].mark.state === "removed")) {
        left -= all[index].mark.state === "removed" ? 0 : 1;
        index++;
    }
    return index;
}

/**
 * Counts the added, removed and replaced nodes.
 *
 * @param {Mark} part
 */
export function count(part) {
    const sum = { added: 0, removed: 0, replaced: 0 };
    /** @param {Mark} at */
    const add = at => {
        if (at.state !== "same") {
            sum[at.state]++;
        }
        at.children?.forEach(child => add(child.mark));
    };
    add(part);
    return sum;
}

/**
 * A rendered line.
 *
 * @typedef {object} Row
 * @property {State | "fold"} state
 * @property {number} depth
 * @property {string} label the member name and colon, or empty
 * @property {string} text
 * @property {string} [was] the replaced text
 * @property {string} [end] a comma, or empty
 */

/** @typedef {{ label: string, depth: number, end: string, state: State, textMax: number }} Position */

/** Longer runs of unchanged children are folded. */
const UNFOLDED = { members: 3, items: 1 };

/** Longer strings are truncated by default. */
const TEXT_MAX = 2_000;

/**
 * Renders a diff tree as lines, optionally folding unchanged parts.
 *
 * @param {Mark} root
 * @param {boolean} isFolded
 * @param {number} [textMax]
 * @returns {Row[]}
 */
export function rows(root, isFolded, textMax = TEXT_MAX) {
    /** @type {Row[]} */
    const out = [];
    addMark(out, root, { label: "", depth: 0, end: "", state: root.state, textMax }, isFolded && !isSame(root));
    return out;
}

/** @param {Mark} part */
const isSame = part => part.state === "same" && !part.children;

/** @param {Value | undefined} value */
const isNested = value => (value instanceof Map ? value.size > 0 : Array.isArray(value) && value.length > 0);

/**
 * @param {Row[]} out
 * @param {Mark} part
 * @param {Position} position
 * @param {boolean} isFolded
 */
function addMark(out, part, position, isFolded) {
    const { label, depth, end, textMax } = position;
    if (part.children) {
        const [open, close] = isList(part) ? "[]" : "{}";
        out.push({ state: "same", depth, label, text: open });
        addChildren(out, part, { ...position, depth: depth + 1 }, isFolded);
        out.push({ state: "same", depth, label: "", text: close, end });
    } else if (part.state === "replaced" && !isNested(part.was) && !isNested(part.value)) {
        out.push({ state: "replaced", depth, label, was: leaf(part.was ?? null, textMax), text: leaf(part.value, textMax), end });
    } else if (part.state === "replaced") {
        addLines(out, part.was ?? null, { ...position, end: "", state: "removed" });
        addLines(out, part.value, { ...position, state: "added" });
    } else if (part.state === "same" && isFolded) {
        out.push({ state: "same", depth, label, text: brief(part.value), end });
    } else {
        addLines(out, part.value, { ...position, state: part.state });
    }
}

/**
 * @param {Row[]} out
 * @param {Mark} part
 * @param {Position} position
 * @param {boolean} isFolded
 */
function addChildren(out, part, position, isFolded) {
    const all = children(part);
    const [kind, most] = isList(part) ? ["items", UNFOLDED.items] : ["members", UNFOLDED.members];
    for (let i = 0; i < all.length; i++) {
        let same = i;
        while (same < all.length && isSame(all[same].mark)) {
            same++;
        }
        if (isFolded && same - i > most) {
            out.push({ state: "fold", depth: position.depth, label: "", text: `${same - i} ${kind} unchanged` });
            i = same - 1;
        } else {
            const { name, mark: child } = all[i];
            const end = i < all.length - 1 ? "," : "";
            addMark(out, child, { ...position, label: labelOf(name), end, state: child.state }, isFolded);
        }
    }
}

/** @param {string | null} name */
const labelOf = name => (name === null ? "" : `${scalar(name)}: `);

/**
 * @param {Value} value
 * @param {number} textMax
 */
function leaf(value, textMax) {
    return typeof value === "string" && value.length > textMax
        ? `${scalar(value.slice(0, textMax))} … ${(value.length - textMax).toLocaleString("en")} more characters`
        : brief(value, Infinity);
}

/**
 * Appends the lines of an entire value.
 *
 * @param {Row[]} out
 * @param {Value} value
 * @param {Position} position
 */
function addLines(out, value, position) {
    const { label, depth, end, state } = position;
    if (!isNested(value)) {
        out.push({ state, depth, label, text: leaf(value, position.textMax), end });
        return;
    }
    const parts = /** @type {[string | null, Value][]} */ (
        Array.isArray(value) ? value.map(item => [null, item]) : [.../** @type {Map<string, Value>} */ (value)]
    );
    const [open, close] = Array.isArray(value) ? "[]" : "{}";
    out.push({ state, depth, label, text: open });
    parts.forEach(([name, part], index) =>
        addLines(out, part, { ...position, label: labelOf(name), depth: depth + 1, end: index < parts.length - 1 ? "," : "" }),
    );
    out.push({ state, depth, label: "", text: close, end });
}

/** A lossless JSON parser that preserves every digit and the order of members. */
import { printable } from "./printable.js";

export { printable };

/** A number that a double cannot represent as written. */
export class Digits {
    /** @param {string} text */
    constructor(text) {
        this.text = text;
    }

    toString() {
        return this.text;
    }
}

/** @typedef {null | boolean | string | number | Digits | Value[] | Map<string, Value>} Value */

const NUMBER = /-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const SPACE = /[ \t\r\n]*/y;

/** Response fields that hold a stored value. They remain text until they are displayed. */
const VALUES = new Set(["json", "jsonPatch", "result", "payload", "output", "tool_input", "context", "input", "arguments", "settings"]);

class Reader {
    /**
     * @param {string} text
     * @param {boolean} isResponse
     */
    constructor(text, isResponse) {
        this.text = text;
        this.isResponse = isResponse;
        this.at = 0;
    }

    /** @returns {any} */
    whole() {
        const value = this.value();
        this.skip(SPACE);
        if (this.at < this.text.length) {
            throw this.fault();
        }
        return value;
    }

    /** @returns {any} */
    value() {
        this.skip(SPACE);
        switch (this.text[this.at]) {
            case "{":
                return this.isResponse ? this.fields() : this.members();
            case "[":
                return this.items();
            case '"':
                return this.string();
            case "t":
                return this.word("true", true);
            case "f":
                return this.word("false", false);
            case "n":
                return this.word("null", null);
            default:
                return this.number();
        }
    }

    members() {
        const members = new Map();
        this.each("}", () => {
            const name = this.name();
            members.set(name, this.value());
        });
        return members;
    }

    fields() {
        const fields = Object.create(null);
        this.each("}", () => {
            const name = this.name();
            fields[name] = VALUES.has(name) ? this.raw() : this.value();
        });
        return fields;
    }

    items() {
        /** @type {any[]} */
        const items = [];
        this.each("]", () => items.push(this.value()));
        return items;
    }

    /**
     * @param {string} end
     * @param {() => void} one
     */
    each(end, one) {
        this.at++;
        this.skip(SPACE);
        if (this.text[this.at] === end) {
            this.at++;
            return;
        }
        while (true) {
            one();
            this.skip(SPACE);
            const next = this.text[this.at++];
            if (next === end) {
                return;
            }
            if (next !== ",") {
                throw this.fault();
            }
        }
    }

    name() {
        this.skip(SPACE);
        const name = this.string();
        this.skip(SPACE);
        if (this.text[this.at++] !== ":") {
            throw this.fault();
        }
        return name;
    }

    string() {
        const start = this.at;
        this.skipString();
        const inner = this.text.slice(start + 1, this.at - 1);
        return inner.includes("\\") ? JSON.parse(`"${inner}"`) : inner;
    }

    skipString() {
        if (this.text[this.at] !== '"') {
            throw this.fault();
        }
        let end = this.at;
        let escapes;
        do {
            end = this.text.indexOf('"', end + 1);
            if (end < 0) {
                throw this.fault();
            }
            escapes = 0;
            while (this.text[end - 1 - escapes] === "\\") {
                escapes++;
            }
        } while (escapes % 2 === 1);
        this.at = end + 1;
    }

    /** Skips a value and returns its source text. */
    raw() {
        this.skip(SPACE);
        const start = this.at;
        let depth = 0;
        do {
            const next = this.text[this.at];
            if (next === '"') {
                this.skipString();
            } else if (next === "{" || next === "[") {
                depth++;
                this.at++;
            } else if (next === "}" || next === "]") {
                depth--;
                this.at++;
            } else if (depth > 0) {
                this.at++;
            } else {
                this.value();
            }
        } while (depth > 0 && this.at < this.text.length);
        return this.text.slice(start, this.at);
    }

    number() {
        const text = this.skip(NUMBER);
        if (!text) {
            throw this.fault();
        }
        const number = Number(text);
        return String(number) === text ? number : new Digits(text);
    }

    /**
     * @template T
     * @param {string} word
     * @param {T} value
     * @returns {T}
     */
    word(word, value) {
        if (!this.text.startsWith(word, this.at)) {
            throw this.fault();
        }
        this.at += word.length;
        return value;
    }

    /** @param {RegExp} what */
    skip(what) {
        what.lastIndex = this.at;
        const found = what.exec(this.text)?.[0] ?? "";
        this.at += found.length;
        return found;
    }

    fault() {
        return new SyntaxError(`invalid JSON at character ${this.at + 1}`);
    }
}

/**
 * Parses a stored value. Objects become maps, which preserve member order.
 *
 * @param {string} text
 * @returns {Value}
 */
export function parseValue(text) {
    return new Reader(text, false).whole();
}

/**
 * Parses a response of the node, leaving stored values as text.
 *
 * @param {string} text
 * @returns {any}
 */
export function parseResponse(text) {
    return new Reader(text, true).whole();
}

/**
 * Formats a scalar as JSON.
 *
 * @param {Value} value
 */
export function scalar(value) {
    return typeof value === "string" ? printable(JSON.stringify(value)) : String(value);
}

/**
 * Formats a value on one line, truncated to `most` characters.
 *
 * @param {Value} value
 * @param {number} [most]
 */
export function brief(value, most = 80) {
    let text = "";
    /** @param {Value} part */
    const add = part => {
        if (text.length > most) {
            return;
        }
        if (part instanceof Map) {
            text += "{";
            let comma = "";
            for (const [name, member] of part) {
                text += `${comma}${scalar(name)}: `;
                add(member);
                comma = ", ";
                if (text.length > most) {
                    break;
                }
            }
            text += "}";
        } else if (Array.isArray(part)) {
            text += "[";
            for (let i = 0; i < part.length && text.length <= most; i++) {
                text += i > 0 ? ", " : "";
                add(part[i]);
            }
            text += "]";
        } else {
            text += scalar(typeof part === "string" ? part.slice(0, most + 1) : part);
        }
    };
    add(value);
    return text.length > most ? `${text.slice(0, most - 1)}…` : text;
}

/**
 * Like `brief`, for a value of which the node returned only the start.
 *
 * @param {{ start?: string, valueBytes?: string }} value
 * @param {number} [most]
 */
export function briefStart({ start, valueBytes }, most = 80) {
    if (start === undefined) {
        return "";
    }
    return isWhole(start, Number(valueBytes)) ? brief(parseValue(start), most) : `${printable(start.slice(0, most - 1))}…`;
}

/**
 * Whether `start` is the entire value.
 *
 * @param {string} start
 * @param {number} bytes
 */
export const isWhole = (start, bytes) => new TextEncoder().encode(start).length >= bytes;

/**
 * @param {Value} value
 * @returns {any}
 */
const toPlain = value => (value instanceof Map ? Object.fromEntries([...value].map(([name, member]) => [name, toPlain(member)])) : Array.isArray(value) ? value.map(toPlain) : value);

/** Matches every number that a double may round, and some strings. */
const LONG_NUMBER = /[\d.]{16}|\d[eE][+-]?\d{3}\s*([,\]}]|$)/;

/**
 * Parses JSON into ordinary objects. Numbers that a double would round become `Digits`.
 *
 * @param {string} text
 * @returns {any}
 */
export const parsePlain = text => (LONG_NUMBER.test(text) ? toPlain(parseValue(text)) : JSON.parse(text));

/**
 * Reverses `parsePlain`, omitting undefined members.
 *
 * @param {any} value
 * @param {boolean} [isCanonical] whether to sort members and normalize fractions, as RFC 8785 does
 * @returns {string}
 */
export function stringifyPlain(value, isCanonical = false) {
    if (value instanceof Digits) {
        return isCanonical && !/^-?[1-9]\d*$/.test(value.text) ? JSON.stringify(Number(value.text)) : value.text;
    }
    if (Array.isArray(value)) {
        return `[${value.map(item => stringifyPlain(item, isCanonical)).join(",")}]`;
    }
    if (typeof value !== "object" || value === null) {
        return JSON.stringify(value ?? null);
    }
    const names = Object.keys(value).filter(name => value[name] !== undefined);
    return `{${(isCanonical ? names.sort() : names).map(name => `${JSON.stringify(name)}:${stringifyPlain(value[name], isCanonical)}`).join(",")}}`;
}

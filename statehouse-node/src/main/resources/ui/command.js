/** Builds shell commands, quoting every argument. */

/** zsh expands a word that starts with = to the path of a program. */
const PLAIN = /^(?!=)[A-Za-z0-9_./:=@%+,-]+$/;
const NEEDS_ESCAPES = /[\u0000-\u001f\u007f-\u009f\u00ad\u061c\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff]/;

/**
 * Quotes one word for bash, escaping invisible and control characters.
 *
 * @param {string} text
 */
export function quoted(text) {
    if (PLAIN.test(text)) {
        return text;
    }
    if (!NEEDS_ESCAPES.test(text)) {
        return `'${text.replaceAll("'", "'\\''")}'`;
    }
    const escaped = text
        .replace(/[\\']/g, "\\$&")
        .replace(new RegExp(NEEDS_ESCAPES, "g"), found => `\\u${found.charCodeAt(0).toString(16).padStart(4, "0")}`);
    return `$'${escaped}'`;
}

/** @typedef {[verb: string, names?: (string | undefined)[], options?: Record<string, string | number | boolean | undefined>]} Command */

/**
 * Builds the words of a command, omitting undefined and empty arguments.
 *
 * @param {Command[0]} verb
 * @param {Command[1]} [names]
 * @param {Command[2]} [options]
 * @returns {Word[]}
 *
 * @typedef {{ text: string, isName: boolean }} Word
 */
export function command(verb, names = [], options = {}) {
    const words = verb.split(" ").map(text => ({ text, isName: false }));
    const given = names.filter(name => name !== undefined && name !== "").map(String);
    const all = Object.entries(options)
        .filter(([name, value]) => value !== undefined && value !== "" && value !== false)
        .flatMap(([name, value]) => option(name, value))
        .map(text => ({ text, isName: false }));
    const shown = given.map(name => ({ text: quoted(name), isName: true }));
    return given.some(name => name.startsWith("-"))
        ? [...words, ...all, { text: "--", isName: false }, ...shown]
        : [...words, ...shown, ...all];
}

/**
 * Formats an option. A value that starts with a hyphen is joined with =, or it would be parsed as another option.
 *
 * @param {string} name
 * @param {string | number | boolean | undefined} value
 */
function option(name, value) {
    const word = quoted(String(value));
    return value === true ? [`--${name}`] : String(value).startsWith("-") ? [`--${name}=${word}`] : [`--${name}`, word];
}

/**
 * Joins words into a command line.
 *
 * @param {Word[]} words
 */
export const commandLine = words => words.map(word => word.text).join(" ");

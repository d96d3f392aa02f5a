// Escapes invisible and misleading characters, by the same rules as statehousectl.

/** No language needs more combining marks on one letter, and more would overlap adjacent lines. */
const MARKS_MAX = 6;

const ALWAYS = /^[\p{Cc}\p{Zl}\p{Zp}\p{Cs}\u034f\u115f\u1160\u17b4\u17b5\u2800\u3164\uffa0]$/u;
const MARK = /^\p{M}$/u;
const SPACE = /^\p{Zs}$/u;
const FORMAT = /^\p{Cf}$/u;
const UNASSIGNED = /^\p{Cn}$/u;
const LETTER_OR_DIGIT = /^[\p{L}\p{Nd}]$/u;
const SYMBOL = /^[\p{So}\p{Sm}\p{Cn}]$/u;
const IDEOGRAPHIC = /^\p{Ideographic}$/u;
const WIDE = /^[\p{Ideographic}\u3001-\u30ff\uac00-\ud7a3\uff01-\uff60]$/u;
const VARIANT = /^[\ufe00-\ufe0f\u{e0100}-\u{e01ef}\u180b-\u180f]$/u;
const TAG = /^[\u{e0020}-\u{e007f}]$/u;
const DRAWN_INTO_LETTER = /^[\p{M}\u1160-\u11ff]$/u;
/** Number and verse signs, which are format characters but visible. */
const SEEN_FORMAT = /^[\u0600-\u0605\u06dd\u0890\u0891\u08e2\u{110bd}\u{110cd}]$/u;
/** Scripts in which joiners are part of the spelling. */
const JOINING =
    /^[\p{sc=Arab}\p{sc=Syrc}\p{sc=Nkoo}\p{sc=Mong}\p{sc=Deva}\p{sc=Beng}\p{sc=Guru}\p{sc=Gujr}\p{sc=Orya}\p{sc=Taml}\p{sc=Telu}\p{sc=Knda}\p{sc=Mlym}\p{sc=Sinh}\p{sc=Khmr}\p{sc=Mymr}\p{sc=Tibt}]$/u;

/** @param {string} c */
const isWritten = c => /^[\p{L}\p{M}]$/u.test(c) && JOINING.test(c);

/** @param {string} c */
const isPicture = c => SYMBOL.test(c) || /^[\u{1f3fb}-\u{1f3ff}\ufe0f]$/u.test(c) || TAG.test(c);

/** @param {string} c */
const isJoiner = c => c === "\u200c" || c === "\u200d";

/**
 * @param {string} c
 * @param {string} before
 * @param {string} after
 */
function isJoinerInPlace(c, before, after) {
    return (
        isJoiner(c) &&
        ((isWritten(before) && isWritten(after)) || (c === "\u200d" && isPicture(before) && isPicture(after)))
    );
}

/**
 * Subdivision flags, such as Scotland's, are a black flag followed by invisible tag characters.
 *
 * @param {string[]} text
 * @param {number} at
 */
function isTagOfFlag(text, at) {
    let i = at;
    while (i > 0 && TAG.test(text[i] ?? "")) {
        i--;
    }
    return i < at && text[i] === "\u{1f3f4}";
}

/**
 * Whether a variation selector follows an emoji, a Chinese character or a Mongolian letter.
 *
 * @param {string} c
 * @param {string} before
 */
function isVariantInPlace(c, before) {
    return c === "\ufe0e" || c === "\ufe0f"
        ? SYMBOL.test(before) || /^[0-9#*\u203c\u2049]$/u.test(before)
        : IDEOGRAPHIC.test(before) || /^\p{sc=Mong}$/u.test(before);
}

/**
 * @param {string[]} text
 * @param {number} at
 */
function isHiddenMark(text, at) {
    const c = text[at] ?? "";
    const before = text[at - 1] ?? "";
    if (before === "") {
        return true;
    }
    if (VARIANT.test(c)) {
        return !isVariantInPlace(c, before);
    }
    let marks = 0;
    while (marks < MARKS_MAX && MARK.test(text[at - 1 - marks] ?? "")) {
        marks++;
    }
    const hasLetter = LETTER_OR_DIGIT.test(before) || MARK.test(before) || SYMBOL.test(before) || isJoiner(before);
    return !(hasLetter || c === "\u20e3") || c === before || marks >= MARKS_MAX;
}

/**
 * @param {string[]} text code points
 * @param {number} at
 */
function isHidden(text, at) {
    const c = text[at] ?? "";
    const before = text[at - 1] ?? "";
    const after = text[at + 1] ?? "";
    if (ALWAYS.test(c)) {
        return true;
    }
    if (SPACE.test(c)) {
        return c !== " " && !(c === "\u3000" && (WIDE.test(before) || WIDE.test(after)));
    }
    if (FORMAT.test(c)) {
        return !SEEN_FORMAT.test(c) && !isJoinerInPlace(c, before, after) && !isTagOfFlag(text, at);
    }
    if (MARK.test(c)) {
        return isHiddenMark(text, at);
    }
    const number = c.codePointAt(0) ?? 0;
    return UNASSIGNED.test(c) && (number <= 0xffff || (number & 0xfffe) === 0xfffe || number >>> 16 === 0xe);
}

/** @param {string} text */
const escaped = text => text.replace(/[^]/g, unit => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);

/**
 * Replaces invisible, control, bidirectional and confusable characters with JSON escapes.
 *
 * @param {string} text
 */
export function printable(text) {
    if (/^[ -~]*$/.test(text)) {
        return text;
    }
    const all = [...text];
    let shown = "";
    for (let from = 0, end = 0; from < all.length; from = end) {
        end = from + 1;
        while (end < all.length && DRAWN_INTO_LETTER.test(all[end] ?? "")) {
            end++;
        }
        // A decomposed accent looks the same as the precomposed letter.
        const letter = all.slice(from, end).join("");
        const isDecomposed = end > from + 1 && letter.normalize("NFC").length < letter.length;
        for (let at = from; at < end; at++) {
            const c = all[at] ?? "";
            shown += (isDecomposed && at > from) || isHidden(all, at) ? escaped(c) : c;
        }
    }
    return shown;
}

/** Keeps line breaks, tabs and ordinary typography, and escapes the characters that hide or reorder text. */
export const readable = (/** @type {string} */ text) => text.normalize().replace(/\r\n/g, "\n").replace(/\p{Zs}/gu, " ").replace(/[^\n\t]+/g, printable);

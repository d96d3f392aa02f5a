package io.statehouse.proto.text;

import java.lang.Character.UnicodeScript;
import java.util.EnumSet;
import java.util.Set;

/** Decides which characters are invisible in their context or affect the surrounding text. */
final class HiddenCharacters {
    /** More combining marks on one letter than any language uses would overflow into adjacent lines. */
    private static final int MARKS_MAX = 6;

    private static final int ZWNJ = 0x200c;
    private static final int ZWJ = 0x200d;
    private static final int IDEOGRAPHIC_SPACE = 0x3000;
    private static final int KEYCAP = 0x20e3;
    private static final int GRAPHEME_JOINER = 0x34f;
    private static final int BLACK_FLAG = 0x1f3f4;

    /** Scripts in which zero-width joiners and non-joiners are part of normal spelling. */
    private static final Set<UnicodeScript> JOINING = EnumSet.of(
            UnicodeScript.ARABIC,
            UnicodeScript.SYRIAC,
            UnicodeScript.NKO,
            UnicodeScript.MONGOLIAN,
            UnicodeScript.DEVANAGARI,
            UnicodeScript.BENGALI,
            UnicodeScript.GURMUKHI,
            UnicodeScript.GUJARATI,
            UnicodeScript.ORIYA,
            UnicodeScript.TAMIL,
            UnicodeScript.TELUGU,
            UnicodeScript.KANNADA,
            UnicodeScript.MALAYALAM,
            UnicodeScript.SINHALA,
            UnicodeScript.KHMER,
            UnicodeScript.MYANMAR,
            UnicodeScript.TIBETAN);

    private HiddenCharacters() {}

    /** Returns whether the character at an index should be shown as an escape. */
    static boolean isHidden(String text, int at) {
        int c = text.codePointAt(at);
        int before = at == 0 ? -1 : text.codePointBefore(at);
        int behind = at + Character.charCount(c);
        int after = behind == text.length() ? -1 : text.codePointAt(behind);
        return switch (Character.getType(c)) {
            case Character.CONTROL, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR, Character.SURROGATE ->
                true;
            case Character.SPACE_SEPARATOR ->
                c != ' ' && !(c == IDEOGRAPHIC_SPACE && (isWide(before) || isWide(after)));
            case Character.FORMAT -> !isSeenFormat(c) && !isJoinerInPlace(c, before, after) && !isTagOfFlag(text, at);
            case Character.NON_SPACING_MARK, Character.ENCLOSING_MARK, Character.COMBINING_SPACING_MARK ->
                isHiddenMark(text, at, c, before);
            case Character.UNASSIGNED -> c <= Character.MAX_VALUE || (c & 0xfffe) == 0xfffe || c >>> 16 == 0xe;
            default -> isBlankLetter(c);
        };
    }

    /** Returns whether the character combines with the preceding letter: a mark, or a Hangul vowel or final. */
    static boolean isDrawnIntoLetter(int c) {
        return isMark(c) || (c >= 0x1160 && c <= 0x11ff);
    }

    private static boolean isMark(int c) {
        int type = Character.getType(c);
        return type == Character.NON_SPACING_MARK
                || type == Character.ENCLOSING_MARK
                || type == Character.COMBINING_SPACING_MARK;
    }

    /** Returns whether this is a visible format character, such as an Arabic number or verse sign. */
    private static boolean isSeenFormat(int c) {
        return (c >= 0x600 && c <= 0x605)
                || c == 0x6dd
                || c == 0x890
                || c == 0x891
                || c == 0x8e2
                || c == 0x110bd
                || c == 0x110cd;
    }

    private static boolean isJoinerInPlace(int c, int before, int after) {
        if ((c != ZWJ && c != ZWNJ) || before < 0 || after < 0) {
            return false;
        }
        boolean isInWord = isWritten(before) && isWritten(after);
        return isInWord || (c == ZWJ && isPicture(before) && isPicture(after));
    }

    private static boolean isWritten(int c) {
        return (Character.isLetter(c) || isMark(c)) && JOINING.contains(UnicodeScript.of(c));
    }

    /** Returns whether this can be part of an emoji: a symbol, skin tone modifier, presentation selector or tag. */
    private static boolean isPicture(int c) {
        return isSymbol(c) || isSkin(c) || c == 0xfe0f || isTag(c);
    }

    private static boolean isSymbol(int c) {
        int type = Character.getType(c);
        return type == Character.OTHER_SYMBOL || type == Character.MATH_SYMBOL || type == Character.UNASSIGNED;
    }

    private static boolean isSkin(int c) {
        return c >= 0x1f3fb && c <= 0x1f3ff;
    }

    private static boolean isTag(int c) {
        return c >= 0xe0020 && c <= 0xe007f;
    }

    /** Returns whether this tag belongs to a regional flag such as Scotland's: a black flag plus invisible tags. */
    private static boolean isTagOfFlag(String text, int at) {
        int i = at;
        while (i > 0 && isTag(text.codePointAt(i))) {
            i -= Character.charCount(text.codePointBefore(i));
        }
        return i < at && text.codePointAt(i) == BLACK_FLAG;
    }

    private static boolean isHiddenMark(String text, int at, int c, int before) {
        if (c == GRAPHEME_JOINER || c == 0x17b4 || c == 0x17b5 || before < 0) {
            return true;
        }
        if (isVariant(c)) {
            return !isVariantInPlace(c, before);
        }
        boolean hasLetter = Character.isLetterOrDigit(before) || isMark(before) || isSymbol(before) || isJoiner(before);
        return !(hasLetter || c == KEYCAP) || c == before || marksBefore(text, at) >= MARKS_MAX;
    }

    private static boolean isJoiner(int c) {
        return c == ZWJ || c == ZWNJ;
    }

    private static boolean isVariant(int c) {
        return (c >= 0xfe00 && c <= 0xfe0f) || (c >= 0xe0100 && c <= 0xe01ef) || (c >= 0x180b && c <= 0x180f);
    }

    /** Returns whether a variation selector follows an emoji, an ideograph or a Mongolian letter, as it should. */
    private static boolean isVariantInPlace(int c, int before) {
        boolean isOfEmoji = c >= 0xfe0e && c <= 0xfe0f;
        return isOfEmoji
                ? isSymbol(before)
                        || (before >= '0' && before <= '9')
                        || before == '#'
                        || before == '*'
                        || before == 0x203c
                        || before == 0x2049
                : Character.isIdeographic(before) || UnicodeScript.of(before) == UnicodeScript.MONGOLIAN;
    }

    private static int marksBefore(String text, int at) {
        int marks = 0;
        for (int i = at; i > 0 && marks < MARKS_MAX && isMark(text.codePointBefore(i)); marks++) {
            i -= Character.charCount(text.codePointBefore(i));
        }
        return marks;
    }

    /** Returns whether this is a letter or symbol that renders as blank. */
    private static boolean isBlankLetter(int c) {
        return c == 0x115f || c == 0x1160 || c == 0x3164 || c == 0xffa0 || c == 0x2800;
    }

    /** Returns whether this is a full-width character, next to which an ideographic space is normal. */
    private static boolean isWide(int c) {
        return c >= 0
                && (Character.isIdeographic(c)
                        || (c >= 0x3001 && c <= 0x30ff)
                        || (c >= 0xac00 && c <= 0xd7a3)
                        || (c >= 0xff01 && c <= 0xff60));
    }
}

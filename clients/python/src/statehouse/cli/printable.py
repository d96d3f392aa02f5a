"""Escapes text for safe display in a terminal, by the same rules as the server's `statehousectl`."""

import re
import unicodedata

# No language needs more combining marks on one letter, and more would overlap the adjacent lines.
_MARKS_MAX = 6
_JOINERS = "\u200c\u200d"
# Scripts in which joiners and non-joiners are part of a word's spelling.
_JOINING = re.compile(
    "(ARABIC|SYRIAC|NKO|MONGOLIAN|DEVANAGARI|BENGALI|GURMUKHI|GUJARATI|ORIYA|TAMIL|TELUGU|KANNADA|MALAYALAM|SINHALA"
    "|KHMER|MYANMAR|TIBETAN) "
)
# Combining marks that are named after one script but are also used with others.
_OF_ALL_SCRIPTS = re.compile("[\u064b-\u0655\u0670\u0951-\u0954]")
_IDEOGRAPH = re.compile("(CJK (UNIFIED|COMPATIBILITY)|TANGUT|NUSHU|KHITAN SMALL SCRIPT) ")
_BLANK = re.compile("[\u034f\u115f\u1160\u17b4\u17b5\u2800\u3164\uffa0]")
# Number and verse signs, which are visible although they are format characters.
_SEEN_FORMAT = re.compile("[\u0600-\u0605\u06dd\u0890\u0891\u08e2\U000110bd\U000110cd]")
_VARIANT = re.compile("[\ufe00-\ufe0f\U000e0100-\U000e01ef\u180b-\u180f]")
_TAG = re.compile("[\U000e0020-\U000e007f]")
_SKIN = re.compile("[\U0001f3fb-\U0001f3ff]")
_KOREAN_PART = re.compile("[\u1160-\u11ff]")
_WIDE = re.compile("[\u3001-\u30ff\uac00-\ud7a3\uff01-\uff60]")


def printable(text: str) -> str:
    """Replaces control, line-breaking, reordering and invisible characters with JSON escapes."""
    if text.isascii() and text.isprintable():
        return text
    shown = []
    start = 0
    while start < len(text):
        end = start + 1
        while end < len(text) and (_is_mark(text[end]) or _KOREAN_PART.match(text[end])):
            end += 1
        # A decomposed letter looks like its precomposed form, so its marks are escaped.
        letter = text[start:end]
        is_decomposed = len(unicodedata.normalize("NFC", letter)) < len(letter)
        for at in range(start, end):
            is_hidden = (is_decomposed and at > start) or _is_hidden(text, at)
            shown.append(_escaped(text[at]) if is_hidden else text[at])
        start = end
    return "".join(shown)


def name(text: str) -> str:
    """Returns a name for display, in JSON quotes if it could be mistaken for another name."""
    if text.startswith((" ", '"')) or text.endswith(" ") or "  " in text or "\\" in text:
        return '"' + text.replace("\\", "\\\\").replace('"', '\\"') + '"'
    return text


def _escaped(character: str) -> str:
    units = character.encode("utf-16-be", "surrogatepass")
    return "".join(f"\\u{units[i]:02x}{units[i + 1]:02x}" for i in range(0, len(units), 2))


def _is_hidden(text: str, at: int) -> bool:
    character, before, after = text[at], text[at - 1 : at], text[at + 1 : at + 2]
    kind = unicodedata.category(character)
    if kind in ("Cc", "Zl", "Zp", "Cs") or _BLANK.match(character):
        return True
    if kind == "Zs":
        return character != " " and not (character == "\u3000" and (_is_wide(before) or _is_wide(after)))
    if kind == "Cf":
        is_in_place = _SEEN_FORMAT.match(character) or _is_joiner_in_place(character, before, after)
        return not (is_in_place or _is_tag_of_flag(text, at))
    if _is_mark(character):
        return _is_hidden_mark(text, at)
    number = ord(character)
    return kind == "Cn" and (number <= 0xFFFF or number & 0xFFFE == 0xFFFE or number >> 16 == 0xE)


def _is_hidden_mark(text: str, at: int) -> bool:
    character, before = text[at], text[at - 1 : at]
    if not before:
        return True
    if _VARIANT.match(character):
        return not _is_variant_in_place(character, before)
    marks = 0
    while marks < _MARKS_MAX and marks < at and _is_mark(text[at - 1 - marks]):
        marks += 1
    kind = unicodedata.category(before)
    has_letter = kind[0] in "LM" or kind == "Nd" or _is_symbol(before) or before in _JOINERS
    return not (has_letter or character == "\u20e3") or character == before or marks >= _MARKS_MAX


def _is_variant_in_place(character: str, before: str) -> bool:
    """Returns whether a variation selector follows an emoji, a CJK ideograph or a Mongolian letter."""
    if character in "\ufe0e\ufe0f":
        return _is_symbol(before) or before in "0123456789#*\u203c\u2049"
    return _is_ideograph(before) or _named(before).startswith("MONGOLIAN ")


def _is_joiner_in_place(character: str, before: str, after: str) -> bool:
    if character not in _JOINERS or not before or not after:
        return False
    is_in_word = _is_written(before) and _is_written(after)
    return is_in_word or (character == "\u200d" and _is_picture(before) and _is_picture(after))


def _is_tag_of_flag(text: str, at: int) -> bool:
    """Returns whether a tag character is part of a regional flag such as Scotland's: a black flag plus tags."""
    start = at
    while start > 0 and _TAG.match(text[start]):
        start -= 1
    return start < at and text[start] == "\U0001f3f4"


def _is_written(character: str) -> bool:
    is_letter = unicodedata.category(character)[0] in "LM"
    return is_letter and bool(_JOINING.match(_named(character))) and not _OF_ALL_SCRIPTS.match(character)


def _is_picture(character: str) -> bool:
    return _is_symbol(character) or character == "\ufe0f" or bool(_SKIN.match(character) or _TAG.match(character))


def _is_symbol(character: str) -> bool:
    return unicodedata.category(character) in ("So", "Sm", "Cn")


def _is_mark(character: str) -> bool:
    return unicodedata.category(character)[0] == "M"


def _is_ideograph(character: str) -> bool:
    return character in "\u3006\u3007" or bool(_IDEOGRAPH.match(_named(character)))


def _is_wide(character: str) -> bool:
    return bool(character) and (_is_ideograph(character) or bool(_WIDE.match(character)))


def _named(character: str) -> str:
    return unicodedata.name(character, "")

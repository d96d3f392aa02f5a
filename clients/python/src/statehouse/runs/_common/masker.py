"""Applies a mask to a value and to the data that its strings contain, and survives a mask that raises."""

import ast
import base64
import json
import re
from collections.abc import Callable, Iterator
from contextlib import suppress
from typing import Any

from .digest import to_json
from .masking import MASK, mask_secrets
from .messages import Json, text_part
from .placeholders import is_placeholder, placeholder

_JSON_START = re.compile(r'\{\s*"|\[\s*[{\["]')
_BASE64 = re.compile(r"(data:[^,]{0,100};base64,)?([A-Za-z0-9+/_-]{14,}={0,2})")
_FIELD = re.compile(
    r"""(?<![\w-])(?P<name>[\w-]+)(?:["']\s*:\s*|=)"""
    r"""(?:(?P<quote>["'])(?P<text>(?:\\.|(?!(?P=quote))[^\\])*)|(?P<number>-?\d{1,100})\b)"""
)
"""A field of truncated JSON or of a Python `repr`."""
_DECODER = json.JSONDecoder(strict=False)
_ECHO_LENGTH_MIN = 4


class Masker:
    """The application's mask. No method raises, or changes its argument."""

    def __init__(self, mask: Callable[[Any], Any]) -> None:
        self._mask = mask

    def __call__(self, value: Any) -> Any:
        """Returns the masked JSON form of a value."""
        return self._in_strings(self.shallow(value))

    def shallow(self, value: Any) -> Any:
        """Masks without looking into strings. Release 0.2 derived its keys from this form."""
        try:
            masked = self._mask(to_json(value))
        except Exception as error:
            return placeholder(f"the mask raised {type(error).__name__}")
        return masked if self._mask is mask_secrets else to_json(masked)

    def message(self, message: Json) -> Json:
        """Masks a message. If the mask fails, its role and the ids of its tool calls remain."""
        masked = self(message)
        if isinstance(masked, dict) and "parts" in masked:
            return masked
        text = masked if is_placeholder(masked) else placeholder("the mask did not return a message")
        return {"role": message["role"], "parts": [self._part(part, text) for part in message["parts"]]}

    def without_echoes(self, text: str, source: Any) -> str:
        """Masks a text, and removes from it the strings that the mask hides in `source`."""
        hidden = set(_strings(to_json(source))) - set(_strings(self(source)))
        text = str(self(text))
        for secret in sorted(hidden, key=len, reverse=True):
            if len(secret) >= _ECHO_LENGTH_MIN:
                text = text.replace(secret, MASK)
        return text

    def _part(self, part: Json, text: str) -> Json:
        member = {"tool_call": "arguments", "tool_call_response": "response"}.get(part.get("type", ""))
        return part | {member: self(part[member])} if member else text_part(text)

    def _in_strings(self, value: Any) -> Any:
        if isinstance(value, dict):
            return {name: self._in_strings(part) for name, part in value.items()}
        if isinstance(value, list):
            return [self._in_strings(part) for part in value]
        if not isinstance(value, str):
            return value
        if encoded := _BASE64.fullmatch(value):
            return (encoded[1] or "") + self._in_base64(encoded[2])
        # The default mask goes by a secret's format, so it has already seen all of the text.
        return value if self._mask is mask_secrets else self._in_text(value)

    def _in_base64(self, encoded: str) -> str:
        try:
            text = base64.b64decode(encoded.replace("-", "+").replace("_", "/")).decode()
        except ValueError:
            return encoded
        masked = self(text)
        return encoded if masked == text else base64.b64encode(str(masked).encode(errors="replace")).decode()

    def _in_text(self, text: str) -> str:
        if text.startswith(("{'", "[{'")):
            with suppress(ValueError, TypeError, SyntaxError, RecursionError, MemoryError):
                return self._rewritten(text, ast.literal_eval(text), repr)
        pieces, done = [], 0
        for found in _JSON_START.finditer(text):
            if (start := found.start()) >= done:
                with suppress(ValueError, RecursionError):
                    value, end = _DECODER.raw_decode(text, start)
                    pieces += [
                        _FIELD.sub(self._field, text[done:start]),
                        self._rewritten(text[start:end], value, _compact),
                    ]
                    done = end
        return "".join(pieces) + _FIELD.sub(self._field, text[done:])

    def _rewritten(self, text: str, value: Any, write: Callable[[Any], str]) -> str:
        masked = self(value)
        return text if masked == to_json(value) else masked if isinstance(masked, str) else write(masked)

    def _field(self, found: re.Match[str]) -> str:
        name, group = found["name"], "text" if found["quote"] else "number"
        value = found["text"] if found["quote"] else int(found["number"])
        masked = self({name: value})
        shown = masked.get(name, MASK) if isinstance(masked, dict) else masked
        return found[0] if shown == value else f"{found.string[found.start() : found.start(group)]}{shown}"


def _compact(value: Any) -> str:
    return json.dumps(value, ensure_ascii=False, separators=(",", ":"))


def _strings(value: Any) -> Iterator[str]:
    if isinstance(value, dict | list):
        for part in value.values() if isinstance(value, dict) else value:
            yield from _strings(part)
    elif isinstance(value, str):
        yield value

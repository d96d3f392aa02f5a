"""Values come back as they were written; what JSON cannot hold is named."""

import time
from decimal import Decimal
from typing import Any

import pytest

from statehouse import UnserializableValue, _json, data_bytes, data_url


def test_integers_and_decimals_keep_every_digit() -> None:
    value = {"n": 2**100, "d": Decimal("0.1000000000000000000000001"), "text": "ü\u0000"}
    text = _json.encode(value)
    assert text == '{"n":1267650600228229401496703205376,"d":0.1000000000000000000000001,"text":"ü\\u0000"}'.encode()
    assert _json.decode_exact(text) == value
    assert _json.decode(text)["n"] == 2**100


def itself() -> list[Any]:
    value: list[Any] = []
    value.append(value)
    return value


@pytest.mark.parametrize(
    ("value", "told"),
    [
        ({"a": [1, {"b": time}]}, r"value\['a'\]\[1\]\['b'\] is a module"),
        ({"a": float("nan")}, r"value\['a'\] is nan"),
        ([Decimal("Infinity")], r"value\[0\] is Infinity"),
        ({(1, 2): 3}, r"value has a tuple as a key"),
        (itself(), r"value\[0\] contains itself"),
        ({1, 2}, r"value is a set"),
        (b"\x00", r"value is a bytes, .* statehouse\.data_url\(\)"),
    ],
)
def test_what_json_cannot_hold_is_named_by_its_place(value: Any, told: str) -> None:
    with pytest.raises(UnserializableValue, match=told) as raised:
        _json.encode(value)
    assert isinstance(raised.value, TypeError)


def test_bytes_are_values_in_the_form_of_all_clients() -> None:
    assert data_url(b"\x00\xff\x10", "image/png") == "data:image/png;base64,AP8Q"
    assert data_bytes("data:image/png;base64,AP8Q") == b"\x00\xff\x10"
    assert data_bytes(data_url(b"")) == b""
    with pytest.raises(ValueError, match="use a media type such as image/png"):
        data_url(b"", "png")
    for other in ("AP8Q", "data:text/plain,hello", {"a": 1}, None):
        with pytest.raises(ValueError, match="does not represent bytes"):
            data_bytes(other)


def test_a_value_that_nests_too_deep_is_refused() -> None:
    value: Any = 0
    for _ in range(200_000):
        value = [value]
    with pytest.raises(UnserializableValue, match="is nested too deeply"):
        _json.encode(value)

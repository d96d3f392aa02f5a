"""Framing that proxies may use and nodes do not."""

import pytest

from statehouse._http2 import Call, _literal


def frame(kind, flags, stream, payload=b""):
    return len(payload).to_bytes(3, "big") + bytes([kind, flags]) + stream.to_bytes(4, "big") + payload


@pytest.fixture
def call():
    started = Call("http", "node:1", "/service/method", ())
    started.output.clear()
    return started


def test_messages_span_padded_frames_and_reads(call):
    data = frame(0, 8, 1, b"\2\0\0\0\0\3a\0\0") + frame(0, 0, 1, b"bc\0\0\0\0\0")
    assert [message for byte in data for message in call.receive(bytes([byte]))] == [b"abc", b""]


def test_sending_waits_for_the_window(call):
    call.receive(frame(4, 0, 0, b"\0\4\0\0\0\6"))
    call.send(b"abc")
    assert call.output == frame(4, 1, 0) + frame(0, 0, 1, b"\0\0\0\0\3a")
    call.output.clear()
    call.receive(frame(8, 0, 1, b"\0\0\0\x10"))
    assert call.output == frame(0, 0, 1, b"bc")


def test_window_is_replenished(call, monkeypatch):
    monkeypatch.setattr("statehouse._http2._WINDOW", 10)
    call.receive(frame(0, 0, 1, bytes(5)))
    assert call.output == frame(8, 0, 0, b"\0\0\0\5") + frame(8, 0, 1, b"\0\0\0\5")


def test_graceful_shutdown_is_acknowledged(call):
    call.receive(frame(7, 0, 0, bytes(8)) + frame(6, 0, 0, b"12345678"))
    assert (call.output, call.is_draining, call.is_over) == (frame(6, 1, 0, b"12345678"), True, False)


@pytest.mark.parametrize("end", [frame(1, 5, 1), frame(3, 0, 1, bytes(4))])
def test_trailers_or_a_reset_end_the_call(call, end):
    call.receive(end)
    assert call.is_over


def test_http1_is_rejected(call):
    with pytest.raises(ConnectionError):
        call.receive(b"HTTP/1.1 400 Bad Request\r\n")


@pytest.mark.parametrize(("length", "prefix"), [(126, b"\x7e"), (127, b"\x7f\0"), (1337, b"\x7f\xba\x09")])
def test_long_header_has_a_multibyte_length(length, prefix):
    assert _literal("t" * length) == prefix + b"t" * length

"""A test node keeps its ports from its creation until it is dropped."""

import socket

import pytest

from statehouse.testing import Node, _ports, free_port

pytestmark = pytest.mark.skipif(not _ports.CAN_RESERVE, reason="only Linux can reserve ports")


def bind(port):
    with socket.socket() as rival:
        rival.bind(("127.0.0.1", port))


def test_node_holds_its_ports_before_and_between_processes(tmp_path):
    node = Node("n1", tmp_path, {})
    ports = [int(address.rpartition(":")[2]) for address in (node.api, node.raft, node.http)]
    for port in ports:
        with pytest.raises(OSError, match="in use"):
            bind(port)
        socket.create_server(("127.0.0.1", port)).close()
        with pytest.raises(OSError, match="in use"):
            bind(port)
        with pytest.raises(ConnectionRefusedError):
            socket.create_connection(("127.0.0.1", port))
    del node
    for port in ports:
        bind(port)


def test_numbered_ports_skip_a_reservation(monkeypatch):
    reserved = _ports.ReservedPort()
    monkeypatch.setenv("STATEHOUSE_TEST_PORT", str(reserved.number))
    monkeypatch.setattr(_ports, "_offsets", iter(range(100)))
    assert _ports.ReservedPort().number > reserved.number


def test_free_port_can_be_bound_without_options():
    bind(free_port())

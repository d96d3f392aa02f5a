"""Loopback ports for test servers."""

import itertools
import os
import socket
import sys
import weakref

CAN_RESERVE = sys.platform == "linux"
"""Only Linux lets a server listen on an address to which another socket is bound."""

_offsets = itertools.count()


class ReservedPort:
    """A port that the system gives to no other socket while this object exists, even while its server is down.

    It is held by a socket that is bound but does not listen, so connections are refused. The server must set
    SO_REUSEADDR, as nearly all do. Without `CAN_RESERVE`, the port is only known to have been free.
    """

    def __init__(self) -> None:
        holder = _bound_socket()
        self.number: int = holder.getsockname()[1]
        if CAN_RESERVE:
            # Set after binding, or two reservations could share a port.
            holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            weakref.finalize(self, holder.close)
        else:
            holder.close()


def free_port() -> int:
    """Returns a free loopback port. If STATEHOUSE_TEST_PORT is set, ports are taken in order starting from it."""
    with _bound_socket() as probe:
        return int(probe.getsockname()[1])


def _bound_socket() -> socket.socket:
    first = os.environ.get("STATEHOUSE_TEST_PORT")
    while True:
        bound = socket.socket()
        try:
            bound.bind(("127.0.0.1", int(first) + next(_offsets) if first else 0))
        except OSError:
            bound.close()
            if not first:
                raise
        else:
            return bound

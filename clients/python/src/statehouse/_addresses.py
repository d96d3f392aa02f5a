"""Parses node addresses, which are comma-separated host:port pairs."""

import re

PORT_DEFAULT = 50051

_SCHEME = re.compile(r"^[a-zA-Z][a-zA-Z0-9+.-]*://")
_ADDRESS = re.compile(r"^(?:\[(?P<v6>[0-9a-fA-F:.]+)\]|(?P<host>[^\s:/\[\]]+))(?::(?P<port>\d{1,5}))?$")


def parse(text: str) -> tuple[str, ...]:
    """Parses a list of addresses into gRPC targets, without duplicates."""
    if not isinstance(text, str):
        raise TypeError(f"addresses is {text!r}; it must be a comma-separated string")
    found = dict.fromkeys(_one(part.strip()) for part in text.split(",") if part.strip())
    if not found:
        raise ValueError("no address was given; list the nodes of the cluster, such as localhost:50051")
    return tuple(found)


def _one(text: str) -> str:
    bare = _SCHEME.sub("", text).removesuffix("/")
    match = _ADDRESS.match(bare)
    if match is None:
        raise ValueError(f"address '{text}' is not of the form host:port")
    port = int(match["port"] or PORT_DEFAULT)
    if not 0 < port < 65536:
        raise ValueError(f"address '{text}' has port {port}; it must be 1 to 65535")
    return f"[{match['v6']}]:{port}" if match["v6"] else f"{match['host']}:{port}"


def requires_tls(text: str) -> bool:
    """Returns whether any of the addresses starts with https://."""
    return any(part.strip().lower().startswith("https://") for part in text.split(","))


def is_loopback(address: str) -> bool:
    """Returns whether traffic to the address stays on this machine."""
    host = address.rpartition(":")[0].strip("[]").lower()
    return host in ("localhost", "::1") or re.fullmatch(r"127(\.\d{1,3}){3}", host) is not None

"""Builds the blocking and the asyncio client that a saver or a store uses."""

from typing import Any

from statehouse import AsyncClient, Client, Tls
from statehouse.adapter import Role, assign_role


def connect(
    addresses: str | Client | AsyncClient | None,
    client: Client | AsyncClient | None,
    *,
    namespace: str,
    timeline: str | None,
    token: str | None,
    tls: bool | str | Tls | None,
    timeout: float | None,
    actor: str,
    role: Role,
) -> tuple[Client, AsyncClient]:
    """Returns both clients. One is a view of the caller's client, if there is one, so closing it leaves that client open."""
    if client is not None and addresses is not None:
        raise TypeError("pass either addresses or a client, not both")
    given = client or addresses
    options: dict[str, Any]
    if not isinstance(given, Client | AsyncClient):
        options = {"namespace": namespace, "timeline": timeline, "timeout": timeout, "actor": actor}
        options |= {"token": token, "tls": tls}
        return _with_role(Client(given, **options), AsyncClient(given, **options), role)
    if token is not None or tls is not None:
        raise TypeError("token and tls cannot be combined with an existing client; set them on that client")
    view = given.with_options(namespace=namespace, timeline=timeline, timeout=timeout, actor=actor or None)
    copied = ("namespace", "timeline", "timeout", "actor", "retry", "follow_leader")
    options = {name: getattr(view.options, name) for name in copied}
    # None would fall back to the environment, which the caller's client may have overridden.
    options |= {"token": view.options.token or "", "tls": view.options.tls or False}
    nodes = ",".join(view.options.addresses)
    if isinstance(view, Client):
        return _with_role(view, AsyncClient(nodes, **options), role)
    return _with_role(Client(nodes, **options), view, role)


def _with_role(db: Client, adb: AsyncClient, role: Role) -> tuple[Client, AsyncClient]:
    assign_role(db, role)
    assign_role(adb, role)
    return db, adb

"""Local mode: a client with its own node, which needs no JDK and no Docker."""

from pathlib import Path

from ._launcher import Attachment
from .aio import AsyncClient
from .aio._calls import AsyncCalls
from .options import File, Retry, read
from .sync import Client


class LocalClient(Client):
    """A client that keeps the node of a local directory running until it is closed. Create it with `local`."""

    def __init__(
        self,
        directory: File = "./state",
        *,
        namespace: str | None = None,
        timeline: str | None = None,
        timeout: float | None = None,
        actor: str = "",
        retry: Retry = Retry(),
    ) -> None:
        if directory == "":
            raise ValueError("directory is empty; name one, such as './state'")
        # Rejects invalid options before a node is started.
        read("localhost", namespace, "", False, timeout, actor, retry, timeline=timeline)
        self.directory: Path = Path(directory).expanduser().resolve()
        """The node's data directory."""
        self._attachment = Attachment(self.directory)
        node = self._attachment.node
        self.dashboard_url: str = node["dashboard_url"]
        """The address of the dashboard. It contains the node's token, so treat it as a secret."""
        super().__init__(
            node["address"],
            namespace=namespace,
            timeline=timeline,
            token=node["token"],
            tls=False,
            timeout=timeout,
            actor=actor,
            retry=retry,
        )

    def async_client(self) -> AsyncClient:
        """Returns a new asyncio client with the same node and options. It works while this client is open."""
        return AsyncClient.of(AsyncCalls(self.options))

    def close(self) -> None:
        """Closes the connections. If no other client uses the node, stops it and waits until it has exited."""
        super().close()
        self._attachment.close()

    def __enter__(self) -> "LocalClient":
        return self


def local(
    directory: File = "./state",
    *,
    namespace: str | None = None,
    timeline: str | None = None,
    timeout: float | None = None,
    actor: str = "",
    retry: Retry = Retry(),
) -> LocalClient:
    """Returns a client for the durable single node in `directory`, which is created and started if necessary.

    All processes that name the same directory share one node. It listens on free loopback ports and requires a token
    that only the directory's owner can read. It is restarted if it crashes, and exits about two seconds after the last
    process that uses it has ended. If `statehoused dev` serves the directory, that node is used instead; it requires no
    token.

    Requires the `statehouse-server` package, or a build named by STATEHOUSE_DIST. The other arguments are those of
    `Client`. Raises `LocalNodeError` if the node cannot start.
    """
    return LocalClient(directory, namespace=namespace, timeline=timeline, timeout=timeout, actor=actor, retry=retry)

"""Test cases and helpers that all adapters share. Each adapter's `conftest.py` loads this module as a plugin."""

import asyncio
import json
import os
import re
import signal
import socket
import threading
import time
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable, Iterator, Sequence
from contextlib import contextmanager
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
from nodes import Cluster, leader
from statehouse import AsyncClient, Client, OutcomeUnknown, Refused, Retry, StatehouseError, Unavailable, local

pytest_plugins = ["common"]
pytest.register_assert_rewrite("differential")

# No framework may send traces or telemetry from a test.
os.environ.update(OPENAI_AGENTS_DISABLE_TRACING="1", DISABLE_TELEMETRY="1", DO_NOT_TRACK="1")


@contextmanager
def leader_killed(cluster: Cluster) -> Iterator[threading.Event]:
    """Kills the leader shortly after the body starts, and restarts it at the end. The event is set once it is dead."""
    node = leader(cluster)
    is_dead = threading.Event()

    def kill() -> None:
        node.signal(signal.SIGKILL)
        is_dead.set()

    killer = threading.Timer(0.2, kill)
    killer.start()
    try:
        yield is_dead
    finally:
        killer.join()
        cluster.restart(node)


@pytest.fixture
def check_namespace_warning(
    address: str, namespace: str, caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch
) -> Callable[..., None]:
    """Returns a check that an adapter warns once if its default namespace overrides one that the application has set."""

    def warnings() -> list[str]:
        """Leaves out what the lease threads of earlier tests log."""
        return [one.getMessage() for one in caplog.records if one.name != "statehouse.runs"]

    def check(create: Callable[..., Any], default: str) -> None:
        monkeypatch.setenv("STATEHOUSE_NAMESPACE", f"{namespace}-variable")
        with Client(address, namespace=namespace) as db:
            create(client=db, namespace=default)
            for name in ("default", default):
                create(client=db.with_options(namespace=name))
            assert warnings() == []
            assert {create(client=client)._db.options.namespace for client in (db, db, address)} == {default}
        named = [re.findall(" '(.*?)'", message)[:2] for message in warnings()]
        assert named == [[namespace, default], [f"{namespace}-variable", default]]

    return check


PATIENCE = 60
"""The timeout of a call, in seconds: elections are slow on a busy machine."""
STEPS = 10
"""How many steps workers take after the leader has died."""


class WorkerCases(ABC):
    """Two workers continue one conversation while the leader dies. Exactly one run must be stored, in full."""

    refusal: type[Exception]
    """The error of the losing worker."""

    @abstractmethod
    async def join(self, client: AsyncClient) -> Callable[[str], Awaitable[object]]:
        """Reads the conversation, and returns a function that appends a text to it."""

    @abstractmethod
    async def texts(self, client: AsyncClient) -> Sequence[str | None]:
        """Returns the stored texts."""

    @pytest.mark.long
    async def test_one_of_two_workers_outlives_the_leader(self, cluster: Cluster, namespace: str) -> None:
        async with AsyncClient(cluster.addresses, namespace=namespace, timeout=PATIENCE) as client:
            workers = {name: await self.join(client) for name in ("a", "b")}
            with leader_killed(cluster) as is_dead:
                runs = await asyncio.gather(*(self._run(name, say, is_dead) for name, say in workers.items()))
            [run] = [run for run in runs if run is not None]
            assert await self.texts(client) == run

    async def _run(
        self, name: str, say: Callable[[str], Awaitable[object]], is_dead: threading.Event
    ) -> list[str] | None:
        said: list[str] = []
        left = STEPS
        while left:
            left -= is_dead.is_set()
            said.append(f"{name}{len(said)}")
            try:
                await say(said[-1])
            except self.refusal:
                return None
            await asyncio.sleep(0.01)
        return said


class ConstructorCases(ABC):
    """Every adapter accepts addresses or an existing client, and a timeline."""

    @abstractmethod
    def open(self, client: Any, **options: Any) -> Any:
        """Returns the adapter."""

    @abstractmethod
    async def add(self, adapter: Any, text: str) -> None:
        """Appends a text to a fixed conversation."""

    @abstractmethod
    async def texts(self, adapter: Any) -> Sequence[str | None]:
        """Returns the texts of that conversation."""

    async def test_a_timeline_is_isolated_until_it_is_merged(self, address: str, namespace: str) -> None:
        async with AsyncClient(address, namespace=namespace) as client:
            async with self.open(client, namespace=namespace) as main:
                await self.add(main, "main")
            # Closing the adapter left the client open.
            await client.timelines.create("try")
            async with self.open(address, namespace=namespace, timeline="try") as branch:
                await self.add(branch, "try")
            inherited = self.open(client.with_options(timeline="try"), namespace=namespace)
            assert (await self.texts(main), await self.texts(inherited)) == (["main"], ["main", "try"])
            await client.timelines.merge("try")
            await self.add(main, "merged")
            assert await self.texts(main) == ["main", "try", "merged"]

    async def test_a_blocking_client_lends_its_options(self, address: str, namespace: str) -> None:
        with Client(address, namespace=namespace) as client:
            client.timelines.create("try")
            async with self.open(client.with_options(timeline="try"), namespace=namespace) as branch:
                await self.add(branch, "try")
            client.timelines.merge("try")
            async with self.open(client, namespace=namespace) as main:
                assert await self.texts(main) == ["try"]

    @pytest.mark.long
    async def test_a_local_client_is_accepted(self, tmp_path: Path, namespace: str) -> None:
        with local(tmp_path, timeout=PATIENCE) as db:
            async with self.open(db, namespace=namespace) as adapter:
                await self.add(adapter, "local")
                assert await self.texts(adapter) == ["local"]

    def test_another_object_is_rejected_by_name(self) -> None:
        with pytest.raises(TypeError, match=r"pass a statehouse\.AsyncClient"):
            self.open(50051)


class ExpiryCases(ABC):
    """An adapter declares its threads with a marker, and idle expiry deletes those that have no pending work."""

    adapter: str
    """The name of its marker."""

    @abstractmethod
    async def finish(self, client: AsyncClient, id: str) -> None:
        """Stores a finished turn of a conversation."""

    async def wait(self, client: AsyncClient, id: str) -> Callable[[], Awaitable[object]] | None:
        """Stores a turn that waits for an answer, and returns the function that gives it; None if turns cannot wait."""
        return None

    async def test_a_marked_thread_expires_unless_it_waits(self, address: str, namespace: str) -> None:
        cases = json.loads((Path(__file__).resolve().parents[2] / "clients/marker-cases.json").read_text())
        name, expected = f"0/statehouse-thread/{self.adapter}", cases[self.adapter]
        # A session in any namespace keeps the threads with its id, and other tests leave paused ones on this node.
        id = f"t-{namespace}"
        expected["head"] = re.sub(r"\bt$", id, expected["head"])
        async with AsyncClient(address, namespace=namespace) as db:
            await self.finish(db, id)
            [agent] = [agent for agent, key in await _keys(db) if key == name]
            marker, head = await db.get(agent, name), await db.get(expected.get("agent", agent), expected["head"])
            assert (marker.value, marker.commit_ts) == (expected, head.commit_ts)
            await db.put(agent, "9/note", "mine")
            own = await _keys(db) - {(agent, "9/note")}
            answer = await self.wait(db, f"asks-{namespace}")
            waiting = await _keys(db) - own

            # A pass visits the threads in the order of their names.
            assert await _expire(db, own) == waiting
            if answer is not None:
                await answer()
                assert await _expire(db, await _keys(db) - {(agent, "9/note")}) == {(agent, "9/note")}


async def _keys(db: AsyncClient) -> set[tuple[str, str]]:
    return {(agent, key) async for agent in db.agents() async for key in db.keys(agent)}


async def _expire(db: AsyncClient, due: set[tuple[str, str]]) -> set[tuple[str, str]]:
    """Keeps idle expiry on until these keys are gone, and returns the others."""
    await db.admin.set_retention(db.options.namespace, idle=timedelta(milliseconds=1))
    deadline = time.monotonic() + PATIENCE
    while left := due & await _keys(db):
        assert time.monotonic() < deadline, left
        await asyncio.sleep(0.1)
    await db.admin.set_retention(db.options.namespace)
    return await _keys(db)


class ErrorCases(ABC):
    """Each failure is one typed error, with a one-line message that names the remedy."""

    unserializable: Any = object()
    """A value that the framework accepts but JSON cannot represent."""
    value_bytes_max: int = 64 << 20
    """The size limit of one item."""

    @abstractmethod
    async def write(self, client: AsyncClient, value: Any) -> None:
        """Stores a value through the adapter."""

    async def error_of(self, client: AsyncClient, value: Any = "x") -> StatehouseError:
        """Returns the error of a write."""
        async with client:
            with pytest.raises(StatehouseError) as raised:
                await self.write(client, value)
        assert "\n" not in str(raised.value)
        return raised.value

    async def test_a_wrong_address(self) -> None:
        with socket.socket() as free:
            free.bind(("127.0.0.1", 0))
            address = f"127.0.0.1:{free.getsockname()[1]}"
            error = await self.error_of(AsyncClient(address, retry=Retry(connect_timeout=0.3)))
        assert isinstance(error, Unavailable)
        assert "is a node listening there?" in str(error)

    async def test_a_deadline(self) -> None:
        with socket.create_server(("127.0.0.1", 0)) as silent:
            error = await self.error_of(AsyncClient(f"127.0.0.1:{silent.getsockname()[1]}", timeout=0.5))
        assert isinstance(error, Unavailable | OutcomeUnknown)
        assert "within 0.5 s" in str(error)

    async def test_a_wrong_token(self, guarded: str) -> None:
        # If a busy node let the first attempt time out, the outcome would be unknown.
        patient = Retry(try_timeout=PATIENCE)
        error = await self.error_of(AsyncClient(guarded, token="sh1.root.wrong", timeout=PATIENCE, retry=patient))
        assert isinstance(error, Refused)
        assert "pass token=" in str(error)

    @pytest.mark.long
    async def test_a_value_that_is_too_large(self, address: str, namespace: str) -> None:
        error = await self.error_of(
            AsyncClient(address, namespace=namespace, timeout=PATIENCE), "x" * self.value_bytes_max
        )
        assert isinstance(error, Refused)
        assert f"alueBytesMax is {self.value_bytes_max}" in str(error)

    async def test_a_value_that_is_no_json(self, address: str, namespace: str) -> None:
        error = await self.error_of(AsyncClient(address, namespace=namespace), self.unserializable)
        assert isinstance(error, TypeError)
        assert "JSON" in str(error)

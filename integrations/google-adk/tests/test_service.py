"""The service contract, checked on InMemorySessionService too, and this adapter's own guarantees."""

import asyncio
import math
from collections.abc import AsyncIterator, Awaitable, Callable
from typing import Any

import pytest
import released
from adapters import ConstructorCases, ErrorCases, ExpiryCases, WorkerCases
from google.adk.errors._stale_session_error import StaleSessionError
from google.adk.errors.already_exists_error import AlreadyExistsError
from google.adk.errors.session_not_found_error import SessionNotFoundError
from google.adk.events import Event, EventActions
from google.adk.platform import time as platform_time
from google.adk.platform import uuid as platform_uuid
from google.adk.sessions import BaseSessionService, InMemorySessionService, Session
from google.adk.sessions.base_session_service import GetSessionConfig
from google.genai.types import Blob, Content, FunctionCall, FunctionResponse, Part
from statehouse import AsyncClient

from statehouse_google_adk import StatehouseSessionService

ADA: Any = {"app_name": "shop", "user_id": "ada"}
S: Any = {**ADA, "session_id": "s"}


@pytest.fixture(params=["statehouse", "memory"])
async def service(request: pytest.FixtureRequest, address: str, namespace: str) -> AsyncIterator[BaseSessionService]:
    if request.param == "memory":
        yield InMemorySessionService()
        return
    async with StatehouseSessionService(address, namespace=namespace) as opened:
        yield opened


def event(text: str, time: float = 1e12, **state: Any) -> Event:
    parts = [Part(text=text), Part(inline_data=Blob(data=b"\x00\xff", mime_type="image/png"))]
    actions = EventActions(state_delta={name.replace("_", ":"): value for name, value in state.items()})
    return Event(author="a", timestamp=time, content=Content(role="model", parts=parts), actions=actions)


def texts(session: Session | None) -> list[str | None]:
    assert session is not None
    return [one.content.parts[0].text for one in session.events if one.content and one.content.parts]


async def test_events_and_state_come_back(service: BaseSessionService) -> None:
    state = {"x": 1, "app:a/~": [1], "user:u": None, "temp:t": 2}
    session = await service.create_session(**S, state=state)
    assert session.state == {"x": 1, "app:a/~": [1], "user:u": None}
    await service.append_event(session, event("one", x=2, user_v={"w": 1}, temp_t=3))
    await service.append_event(session, event("two", app_b=None))
    assert session.state["temp:t"] == 3
    loaded = await service.get_session(**S)
    assert loaded is not None
    assert loaded.events == session.events
    assert loaded.state == {"x": 2, "app:a/~": [1], "app:b": None, "user:u": None, "user:v": {"w": 1}}
    assert await service.get_user_state(**ADA) == {"u": None, "v": {"w": 1}}
    assert await service.get_user_state(app_name="shop", user_id="bob") == {}


async def test_bytes_in_the_state_are_text(address: str, namespace: str) -> None:
    async with StatehouseSessionService(address, namespace=namespace) as service:
        session = await service.create_session(**S, state={"name": b"ada", "app:seals": [b"\xff"]})
        assert session.state == {"name": "ada", "app:seals": ["/w=="]}
        await service.append_event(session, event("x", seal=b"\xff\x00"))
        loaded = await service.get_session(**S)
    assert loaded is not None
    assert loaded.state["seal"] == "/wA="


async def test_an_event_may_have_a_number_that_json_does_not_have(service: BaseSessionService) -> None:
    """Models answer it as the mean of no tokens."""
    session = await service.create_session(**S)
    answer = event("one")
    answer.avg_logprobs = math.nan
    await service.append_event(session, answer)
    loaded = await service.get_session(**S)
    assert loaded is not None
    assert math.isnan(loaded.events[0].avg_logprobs or 0)


async def test_some_events_are_read(service: BaseSessionService) -> None:
    session = await service.create_session(**S)
    await service.append_events(session, [event(str(number), 1e12 + number) for number in range(150)])
    for config, first in (
        (GetSessionConfig(num_recent_events=2), 148),
        (GetSessionConfig(num_recent_events=120), 30),
        (GetSessionConfig(num_recent_events=200), 0),
        (GetSessionConfig(num_recent_events=0), 150),
        (GetSessionConfig(after_timestamp=1e12 + 140), 140),
        (GetSessionConfig(after_timestamp=1e12 + 140, num_recent_events=3), 147),
    ):
        assert texts(await service.get_session(**S, config=config)) == [str(number) for number in range(first, 150)]


async def test_partial_and_repeated_events_are_not_stored(service: BaseSessionService) -> None:
    session = await service.create_session(**S)
    partial, whole = event("par"), event("whole")
    partial.partial = True
    assert await service.append_event(session, partial) == partial
    await service.append_event(session, whole)
    await service.append_event(session, whole)
    assert texts(await service.get_session(**S)) == ["whole"]


async def test_what_one_run_appends_at_once_is_all_stored(service: BaseSessionService) -> None:
    """As a live run does, which hears and speaks at the same time."""
    session = await service.create_session(**S)
    await asyncio.gather(*(service.append_event(session, event(str(number), x=number)) for number in range(5)))
    loaded = await service.get_session(**S)
    assert texts(loaded) == texts(session) == ["0", "1", "2", "3", "4"]
    assert loaded is not None
    assert loaded.state == {"x": 4}


async def test_an_append_whose_task_is_cancelled_is_finished_before_the_next(
    address: str, namespace: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """As a live run does that connects anew while it stores what it has heard."""
    async with StatehouseSessionService(address, namespace=namespace) as service:
        session = await service.create_session(**S)
        commit, is_stored = service._db.commit, asyncio.Event()

        async def answered_late(*changes: Any, **options: Any) -> Any:
            done = await commit(*changes, **options)
            is_stored.set()
            await asyncio.sleep(0.01)
            return done

        monkeypatch.setattr(service._db, "commit", answered_late)
        hearing = asyncio.create_task(service.append_event(session, event("heard")))
        await is_stored.wait()
        hearing.cancel()
        await service.append_event(session, event("said"))
        assert texts(await service.get_session(**S)) == texts(session) == ["heard", "said"]


async def test_an_id_is_used_once(service: BaseSessionService) -> None:
    await service.create_session(**S)
    with pytest.raises(AlreadyExistsError):
        await service.create_session(**S)
    assert (await service.create_session(**ADA)).id != (await service.create_session(**ADA)).id


async def test_a_deleted_session_takes_nothing_and_begins_anew(service: BaseSessionService) -> None:
    await service.delete_session(**S)
    session = await service.create_session(**S, state={"user:u": 1})
    await service.append_event(session, event("old"))
    await service.delete_session(**S)
    assert await service.get_session(**S) is None
    with pytest.raises(SessionNotFoundError):
        await service.append_event(session, event("late"))
    anew = await service.create_session(**S)
    assert (texts(anew), anew.state) == ([], {"user:u": 1})


async def test_what_a_broken_deletion_leaves_is_not_seen(address: str, namespace: str) -> None:
    async with AsyncClient(address, namespace=namespace) as db:
        service = StatehouseSessionService(db, namespace=namespace)
        await service.append_event(await service.create_session(**S), event("old"))
        await db.delete("shop", "sessions/ada/s")
        assert texts(await service.create_session(**S)) == []
        await service.delete_session(**S)
        assert [key async for key in db.keys("shop/ada/s")] == []


async def test_sessions_are_listed(service: BaseSessionService) -> None:
    assert (await service.list_sessions(app_name="shop")).sessions == []
    for user, name, time in (("ada", "s1", 2e12 + 2), ("a/b", "s/2", 2e12 + 1), ("ada", "s3", 2e12)):
        session = await service.create_session(app_name="shop", user_id=user, session_id=name, state={"user:u": user})
        await service.append_event(session, event("x", time))
    listed = (await service.list_sessions(app_name="shop")).sessions
    assert [(one.id, one.user_id, one.state["user:u"]) for one in listed] == [
        ("s3", "ada", "ada"),
        ("s/2", "a/b", "a/b"),
        ("s1", "ada", "ada"),
    ]
    assert [(one.id, one.events) for one in (await service.list_sessions(**ADA)).sessions] == [("s3", []), ("s1", [])]


async def test_of_two_workers_one_goes_on(address: str, namespace: str) -> None:
    async with AsyncClient(address) as client:
        one, other = (StatehouseSessionService(client, namespace=namespace) for _ in range(2))
        await one.create_session(**S)

        async def work(service: StatehouseSessionService, worker: str) -> bool:
            session = await service.get_session(**S)
            assert session is not None
            await both_have_read.wait()
            try:
                for number in range(5):
                    await service.append_event(session, event(f"{worker}{number}", **{worker: number}))
            except StaleSessionError:
                return False
            return True

        both_have_read = asyncio.Barrier(2)
        done = dict(zip("ab", await asyncio.gather(work(one, "a"), work(other, "b")), strict=True))
        [winner] = [worker for worker, is_done in done.items() if is_done]
        left = await one.get_session(**S)
        assert left is not None
        assert (texts(left), left.state) == ([f"{winner}{number}" for number in range(5)], {winner: 4})


async def test_shared_state_takes_writers_at_once(address: str, namespace: str) -> None:
    async with StatehouseSessionService(address, namespace=namespace) as service:
        sessions = [await service.create_session(**ADA) for _ in range(10)]
        appends = (service.append_event(one, event("x", **{f"user_{n}": n})) for n, one in enumerate(sessions))
        await asyncio.gather(*appends)
        assert await service.get_user_state(**ADA) == {str(number): number for number in range(10)}


async def test_state_that_is_not_json_is_stored_as_text(address: str, namespace: str) -> None:
    async with StatehouseSessionService(address, namespace=namespace) as service:
        session = await service.create_session(**S, state={"app:f": len})
        await service.append_event(session, event("cut \ud83d", f=len, n=math.inf, half="\ud83d"))
        loaded = await service.get_session(**S)
    assert loaded is not None
    assert loaded.state == {"app:f": repr(len), "f": repr(len), "n": math.inf, "half": "\ud83d"}
    assert texts(loaded) == ["cut \ud83d"]


async def test_large_events_and_long_batches_are_one_commit(address: str, namespace: str) -> None:
    photo = Event(author="a", content=Content(parts=[Part.from_bytes(data=b"\xff" * 900_000, mime_type="image/jpeg")]))
    async with AsyncClient(address, namespace=namespace) as db:
        service = StatehouseSessionService(db, namespace=namespace)
        session = await service.create_session(**S)
        await service.append_events(session, [photo, *(event(str(number)) for number in range(1001))])
        loaded = await service.get_session(**S)
        assert len({entry.commit_ts async for entry in db.scan("shop/ada/s")}) == 1
    assert loaded is not None
    assert loaded.events == session.events


@pytest.mark.parametrize("scope", ["", "user:", "app:"])
async def test_state_may_outgrow_the_servers_patches(address: str, namespace: str, scope: str) -> None:
    state: Any = {f"{scope}a": "a" * 600_000, f"{scope}b": "b" * 600_000, f"{scope}c": None}
    async with StatehouseSessionService(address, namespace=namespace) as service:
        session = await service.create_session(**S)
        outdated = session.model_copy(deep=True)
        for name, value in state.items():
            await service.append_event(session, event("x", **{name: value}))
        with pytest.raises(StaleSessionError):
            await service.append_event(outdated, event("x", **state))
        created = await service.create_session(**ADA, state=state)
        loaded = await service.get_session(**S)
    assert loaded is not None
    assert loaded.state == created.state == state


async def test_a_rejected_event_changes_neither_the_session_nor_itself(address: str, namespace: str) -> None:
    async with StatehouseSessionService(address, namespace=namespace) as service:
        session = await service.create_session(**S)
        await service.append_event(session.model_copy(deep=True), event("first"))
        late = event("late", temp_t=1)
        with pytest.raises(StaleSessionError):
            await service.append_event(session, late)
    assert (session.state, late.actions.state_delta) == ({}, {"temp:t": 1})


async def test_a_batch_does_not_bypass_a_subclass(address: str, namespace: str) -> None:
    class Redacting(StatehouseSessionService):
        async def append_event(self, session: Session, _: Event) -> Event:
            return await super().append_event(session, event("redacted"))

    async with Redacting(address, namespace=namespace) as service:
        await service.append_events(await service.create_session(**S), [event("secret")])
        assert texts(await service.get_session(**S)) == ["redacted"]


async def test_ids_and_times_come_from_adks_providers(address: str, namespace: str) -> None:
    """Deterministic runtimes replace them."""
    platform_uuid.set_id_provider(lambda: "fixed")
    platform_time.set_time_provider(lambda: 7.0)
    try:
        async with StatehouseSessionService(address, namespace=namespace) as service:
            session = await service.create_session(**ADA)
    finally:
        platform_uuid.reset_id_provider()
        platform_time.reset_time_provider()
    assert (session.id, session.last_update_time) == ("fixed", 7.0)


async def test_a_uri_names_addresses_namespace_and_timeline(address: str, namespace: str) -> None:
    async with AsyncClient(address, namespace=namespace) as db:
        await db.timelines.create("try")
        uri = f"statehouse://{address},{address}/{namespace}?timeline=try"
        async with StatehouseSessionService(uri=uri, agents_dir=".") as service:
            await service.create_session(**S)
        assert (await db.with_options(timeline="try").get("shop", "sessions/ada/s")).exists
    with pytest.raises(ValueError, match="unknown option 'timelin'"):
        StatehouseSessionService(uri="statehouse://?timelin=try")


async def test_a_session_of_the_previous_release_resumes(address: str, namespace: str) -> None:
    async with AsyncClient(address, namespace=namespace) as db:
        await released.restore(__file__, db)
        service = StatehouseSessionService(db, namespace=namespace)
        session = await service.get_session(**S)
        assert session is not None
        assert session.state == {"x": 2, "app:a": [1], "user:u": None}
        assert session.events[0].content == event("one").content
        assert math.isnan(session.events[0].avg_logprobs or 0)
        await service.append_event(session, event("two"))
        assert texts(await service.get_session(**S)) == ["one", "two"]


class TestConstructor(ConstructorCases):
    def open(self, client: Any, **options: Any) -> StatehouseSessionService:
        return StatehouseSessionService(client, **options)

    async def add(self, adapter: StatehouseSessionService, text: str) -> None:
        await adapter.append_event(await adapter.get_session(**S) or await adapter.create_session(**S), event(text))

    async def texts(self, adapter: StatehouseSessionService) -> list[str | None]:
        return texts(await adapter.get_session(**S))


class TestExpiry(ExpiryCases):
    adapter = "google-adk"

    async def begin(self, client: AsyncClient, id: str) -> Callable[[Event], Awaitable[Event]]:
        service = StatehouseSessionService(client, namespace=client.options.namespace)
        session = await service.create_session(app_name="app", user_id="ada", session_id=id)
        return lambda event: service.append_event(session, event)

    async def finish(self, client: AsyncClient, id: str) -> None:
        append = await self.begin(client, id)
        await append(Event(author="a", long_running_tool_ids={"abandoned"}))
        await append(Event(author="user", content=Content(role="user", parts=[Part(text="never mind")])))

    async def wait(self, client: AsyncClient, id: str) -> Callable[[], Awaitable[object]]:
        append = await self.begin(client, id)

        def answer(call: str) -> Awaitable[Event]:
            part = Part(function_response=FunctionResponse(id=call, name="confirm", response={}))
            return append(Event(author="user", content=Content(role="user", parts=[part])))

        calls = [Part(function_call=FunctionCall(id=call, name="confirm")) for call in "12"]
        await append(Event(author="a", content=Content(role="model", parts=calls), long_running_tool_ids={"1", "2"}))
        await answer("1")
        await append(event("one is still open"))
        return lambda: answer("2")


class TestWorkers(WorkerCases):
    refusal = StaleSessionError

    async def join(self, client: AsyncClient) -> Callable[[str], Awaitable[Event]]:
        service = StatehouseSessionService(client, namespace=client.options.namespace)
        session = await service.get_session(**S) or await service.create_session(**S)
        return lambda text: service.append_event(session, event(text))

    async def texts(self, client: AsyncClient) -> list[str | None]:
        return texts(await StatehouseSessionService(client, namespace=client.options.namespace).get_session(**S))


class TestErrors(ErrorCases):
    async def write(self, client: AsyncClient, value: Any) -> None:
        service = StatehouseSessionService(client, namespace=client.options.namespace)
        content = Content(parts=[Part(function_response=FunctionResponse(name="f", response={"value": value}))])
        await service.append_event(await service.create_session(**S), Event(author="a", content=content))


def test_overriding_a_namespace_warns_once(check_namespace_warning: Any) -> None:
    check_namespace_warning(StatehouseSessionService, "google-adk")

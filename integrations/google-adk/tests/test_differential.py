"""Random operations give the same results as on ADK's SqliteSessionService."""

import itertools
from collections.abc import Iterator
from datetime import date
from pathlib import Path
from typing import Any

import differential
import pytest
from differential import ODD_NAMES, contents, json_values, step
from google.adk.errors._stale_session_error import StaleSessionError
from google.adk.errors.already_exists_error import AlreadyExistsError
from google.adk.errors.session_not_found_error import SessionNotFoundError
from google.adk.events import Event, EventActions
from google.adk.platform import time as platform_time
from google.adk.sessions import BaseSessionService, Session
from google.adk.sessions.base_session_service import GetSessionConfig
from google.adk.sessions.sqlite_session_service import SqliteSessionService
from google.genai.types import Content, Part
from hypothesis import strategies as st
from statehouse import AsyncClient

from statehouse_google_adk import StatehouseSessionService

PLACES = [
    ("shop", "ada", "s"),
    ("shop", "ada", " s/2 "),
    ("shop", "a/b", "s"),
    *((name, name, "@s") for name in ODD_NAMES[2:]),
]


def sqlite_stores(value: Any) -> bool:
    """SQLite's service fails on a lone surrogate, and truncates a state value at a NUL."""
    return "\\ud83d" not in ascii(value) and "\\x00" not in ascii(value)


places = st.sampled_from([PLACES[0]] * 4 + PLACES)
values = st.one_of(json_values(finite=True), contents, st.sampled_from([len, b"\xff", date(2027, 1, 2), {1}, (1, 2)]))
keys = st.sampled_from([scope + name for scope in ("", "app:", "user:", "temp:") for name in ("a", "b/~")])
states = st.dictionaries(keys, values.filter(sqlite_stores), max_size=3)
events = st.lists(st.tuples(contents.filter(sqlite_stores), states, st.sampled_from([None, None, True])), max_size=3)
STEPS = [
    step("create", places, states),
    step("append", places, events),
    step("reload_and_append", places, events),
    step("append_elsewhere", places, events),
    step("get", places, st.none() | st.integers(0, 3), st.none() | st.integers(0, 20)),
    step("listing", places, st.booleans()),
    step("delete", places),
]


class Driver:
    def __init__(self, service: BaseSessionService) -> None:
        self.service = service
        self.held: dict[Any, Session] = {}
        """Session objects as a run holds them, which other steps make stale."""
        self.clock = itertools.count(1)

    async def create(self, place: Any, state: dict[str, Any]) -> Any:
        now = float(next(self.clock))
        platform_time.set_time_provider(lambda: now)
        try:
            self.held[place] = await self.service.create_session(**named(place), state=state)
        except AlreadyExistsError:
            return "exists"
        return shown(self.held[place])

    async def append(self, place: Any, drafts: list[Any]) -> Any:
        if place not in self.held:
            await self.create(place, {})
        return await self._append(self.held[place], drafts)

    async def reload_and_append(self, place: Any, drafts: list[Any]) -> Any:
        if session := await self.service.get_session(**named(place)):
            self.held[place] = session
        return await self.append(place, drafts)

    async def append_elsewhere(self, place: Any, drafts: list[Any]) -> Any:
        session = await self.service.get_session(**named(place))
        return session and await self._append(session, drafts)

    async def _append(self, session: Session, drafts: list[Any]) -> Any:
        batch = []
        for text, state, partial in drafts:
            now = next(self.clock)
            content = Content(parts=[Part(text=text), Part.from_bytes(data=b"\0\xff", mime_type="image/png")])
            actions = EventActions(state_delta=state)
            batch.append(
                Event(id=str(now), author="a", timestamp=now, content=content, actions=actions, partial=partial)
            )
        try:
            await self.service.append_events(session, batch)
        except (SessionNotFoundError, StaleSessionError) as error:
            return type(error).__name__, shown(session)
        return shown(session)

    async def get(self, place: Any, recent: int | None, after: int | None) -> Any:
        config = GetSessionConfig(num_recent_events=recent, after_timestamp=after)
        session = await self.service.get_session(**named(place), config=config)
        return session and shown(session)

    async def listing(self, place: Any, all_users: bool) -> Any:
        app, user, _ = place
        listed = await self.service.list_sessions(app_name=app, user_id=None if all_users else user)
        return [shown(one) for one in listed.sessions], await self.service.get_user_state(app_name=app, user_id=user)

    async def delete(self, place: Any) -> None:
        await self.service.delete_session(**named(place))

    async def observe(self) -> Any:
        return [await self.get(place, None, None) for place in PLACES]


def named(place: Any) -> Any:
    return dict(zip(("app_name", "user_id", "session_id"), place, strict=True))


def shown(session: Session) -> Any:
    return session.model_dump(exclude_none=True)


@pytest.fixture(autouse=True)
def real_clock_afterwards() -> Iterator[None]:
    yield
    platform_time.reset_time_provider()


@pytest.mark.parametrize("examples", differential.RUNS)
def test_matches_sqlite_service(address: str, namespace: str, examples: int, tmp_path: Path) -> None:
    def drivers(client: AsyncClient, fresh: str) -> tuple[Driver, Driver]:
        reference = SqliteSessionService(str(tmp_path / fresh))
        return Driver(reference), Driver(StatehouseSessionService(client, namespace=fresh))

    differential.check(address, namespace, examples, STEPS, drivers)

"""A guarded call does not count as done while a rollback can undo its effect."""

import sqlite3
from collections import namedtuple
from contextlib import closing, contextmanager
from dataclasses import dataclass, field
from types import SimpleNamespace

import django
import pytest
from asgiref.sync import async_to_sync, sync_to_async
from django.conf import settings
from django.db import transaction
from django.test import TestCase

from statehouse import NOT_DONE, Done, GuardError, House, RunPaused
from statehouse.runs import Recorder


@pytest.fixture
def books():
    with closing(sqlite3.connect(":memory:")) as connection:
        connection.execute("create table credits (id)")
        yield connection


def credits(books):
    return [id for (id,) in books.execute("select id from credits")]


def insert(books, id):
    books.execute("insert into credits values (?)", [id])


@pytest.mark.parametrize("handle", ["books", "cursor", "self.books"])
def test_a_call_inside_a_transaction_is_refused_and_leaves_its_key_free(db, books, handle):
    guard = House("shop", client=db).guard

    class Ledger:
        def __init__(self):
            self.books = books if handle == "self.books" else None

        @guard(key="id", ignore=["books", "cursor"])
        def credit(self, id: str, books=None, cursor=None):
            with self.books or books or cursor.connection as connection:
                insert(connection, id)

    given = {"books": {"books": books}, "cursor": {"cursor": books.cursor()}}.get(handle, {})
    insert(books, "own")
    with pytest.raises(GuardError, match=f"{handle} is in a transaction before .* external=True"):
        Ledger().credit("A", **given)
    books.rollback()
    Ledger().credit("A", **given)
    assert credits(books) == ["A"]


@pytest.mark.parametrize("failure", [None, TimeoutError])
@pytest.mark.parametrize("end", ["commit", "rollback"])
def test_an_uncommitted_write_is_reconciled_only_after_its_transaction(db, books, end, failure):
    def find(id, books):
        return Done(None) if id in credits(books) else NOT_DONE

    @House("shop", client=db).guard(key="id", ignore=["books"], reconcile=find, settle_after=0)
    def credit(id: str, books):
        insert(books, id)
        if not is_first:
            books.commit()
        elif failure:
            raise failure

    is_first = True
    with pytest.raises(RunPaused) as paused:
        credit("A", books)
    assert paused.value.pause.kind == "outcome_unknown"
    getattr(books, end)()
    is_first = False
    credit("A", books)
    assert credits(books) == ["A"]


def test_an_external_effect_may_read_inside_a_transaction(db, books):
    @House("shop", client=db).guard(key="id", ignore=["books"], external=True)
    def mail(id: str, books) -> list[str]:
        return credits(books)

    insert(books, "own")
    assert mail("A", books) == ["own"]


@dataclass(slots=True)
class Slotted:
    books: object
    unset: object = field(init=False)


@pytest.mark.parametrize(
    ("path", "holder"),
    [("books", SimpleNamespace), ("books", Slotted), ("0", namedtuple("Deps", "books")), ("0", lambda books: [books])],
)
def test_a_transaction_is_found_inside_a_handle(db, books, path, holder):
    @House("shop", client=db).guard(key="id", ignore=["context"])
    def credit(id: str, context) -> str:
        return id

    insert(books, "own")
    with pytest.raises(GuardError, match=rf"context\.ledger\.{path} is in a transaction"):
        credit("A", {"ledger": holder(books=books)})
    assert credit("A", SimpleNamespace(pooled=[books])) == "A"


@contextmanager
def without_autocommit():
    transaction.set_autocommit(False)
    try:
        yield
    finally:
        transaction.set_autocommit(True)


@pytest.fixture
def django_project():
    if not settings.configured:
        settings.configure(DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}})
        django.setup()


@pytest.mark.usefixtures("django_project")
@pytest.mark.parametrize("is_async", [False, True])
@pytest.mark.parametrize("begin", [transaction.atomic, without_autocommit])
def test_djangos_transaction_is_found_without_a_handle(db, begin, is_async):
    def write(id: str) -> str:
        with transaction.atomic():
            return id

    async def awrite(id: str) -> str:
        return await sync_to_async(write)(id)

    guard = House("shop", client=db).guard(key="id")
    credit = async_to_sync(guard(awrite)) if is_async else guard(write)
    with begin(), pytest.raises(GuardError, match=r"'default' is in a transaction .* non_atomic_requests"):
        credit("A")
    assert credit("A") == "A"

    blocks = TestCase._enter_atomics()
    try:
        assert credit("B") == "B"
    finally:
        TestCase._rollback_atomics(blocks)


@pytest.mark.long
@pytest.mark.usefixtures("django_project")
def test_an_mcp_tool_finds_djangos_transaction(db):
    @House("shop", client=db).mcp_guard(key="id", anonymous="desk")
    async def credit(id: str) -> str:
        return id

    with transaction.atomic(), pytest.raises(GuardError, match="'default' is in a transaction"):
        async_to_sync(credit)("A")


def test_a_recorder_warns_of_an_uncommitted_write(db, books, caplog):
    Recorder(db, "shop").guard(key=lambda a: a["id"], ignore=["books"])(insert)(books, "A")
    assert credits(books) == ["A"]
    assert "insert has returned with books in a transaction" in caplog.text

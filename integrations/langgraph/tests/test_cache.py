"""A turn reads and encodes only what changed, and the cache is never visible in the results."""

import asyncio
import subprocess
from dataclasses import replace
from datetime import date

import pytest
from graphs import said, talker, thread
from langchain_core.messages import AIMessage, HumanMessage, RemoveMessage, ToolMessage
from langgraph.checkpoint.base import empty_checkpoint
from nodes import IN_MEMORY, ROOT, Cluster
from wire import open_stream

from langgraph_checkpoint_statehouse import StatehouseSaver
from langgraph_checkpoint_statehouse._common import reads as _reads
from langgraph_checkpoint_statehouse._common.codec import READABLE, Codec
from langgraph_checkpoint_statehouse._saver.names import Place
from langgraph_checkpoint_statehouse._saver.writer import _LINGER_SECONDS, _QUEUED_SECONDS_MAX, Writer
from statehouse import _wire
from statehouse.erasure import Target

CHAT = thread("chat")


@pytest.fixture(scope="module")
def address():
    """A node of its own, because an erasure by another package's tests would invalidate the cache."""
    with Cluster(1, IN_MEMORY) as node:
        yield node.addresses


@pytest.fixture
def other(address, namespace):
    """Another worker, without a cache."""
    with StatehouseSaver(address, namespace=namespace, cache_bytes=0) as one:
        yield one


def texts(count, tag="m"):
    return [HumanMessage(f"{tag}{number} " * 30, id=f"{tag}{number}") for number in range(count)]


def turn(saver, *messages, config=CHAT):
    return talker(saver, 1).invoke({"messages": list(messages)}, config)


def store(saver, messages):
    """Continues the thread with a checkpoint that holds these very objects."""
    parent = saver.get_tuple(CHAT)
    version = parent.checkpoint["channel_versions"]["messages"] + 1 if parent else 1
    checkpoint = empty_checkpoint() | {"channel_values": {"messages": messages}}
    checkpoint["channel_versions"] = {"messages": version}
    return saver.put(parent.config if parent else CHAT, checkpoint, {}, {"messages": version})


def load(saver):
    return saver.get_tuple(CHAT).checkpoint["channel_values"]["messages"]


def record_reads(saver, monkeypatch):
    """Returns a list that receives the size of each read's response."""
    sizes, call = [], saver._db._calls.connections.call

    def recorded(address, method, request, timeout):
        response = call(address, method, request, timeout)
        if method not in (_wire.COMMIT, _wire.CLUSTER_STATUS):
            sizes.append(response.ByteSize())
        return response

    monkeypatch.setattr(saver._db._calls.connections, "call", recorded)
    return sizes


def test_turn_of_the_last_writer_reads_only_the_head(saver, monkeypatch):
    turn(saver, *texts(200))
    reads = record_reads(saver, monkeypatch)
    assert len(turn(saver, HumanMessage("again"))["messages"]) == 203
    assert len(reads) == 1
    assert reads[0] < 1_000


def test_another_worker_loads_the_thread_with_one_request(saver, other, monkeypatch):
    turn(saver, *texts(1_200))
    saver.put_writes(saver.get_tuple(CHAT).config, [("note", 1)], "task")
    reads = record_reads(other, monkeypatch)
    assert other.get_tuple(CHAT) == saver.get_tuple(CHAT)
    assert len(reads) == 1


@pytest.mark.parametrize("kept", [0, 2, 5])
def test_load_completes_a_response_that_was_cut_off(saver, other, monkeypatch, kept):
    turn(saver, *texts(5))
    saver.put_writes(saver.get_tuple(CHAT).config, [("note", 1), ("count", 2)], "task")
    expected, read = saver.get_tuple(CHAT), _reads.read_snapshot

    def cut(*arguments):
        whole = read(*arguments)
        return replace(whole, followed=whole.followed[:kept], has_followed_all=False)

    monkeypatch.setattr(_reads, "read_snapshot", cut)
    assert other.get_tuple(CHAT) == expected


def test_fragmented_list_loads_whole(saver, other):
    turn(saver, *texts(100))
    state = turn(saver, *(RemoveMessage(f"m{number}") for number in range(0, 100, 2)))
    assert load(other) == state["messages"]


@pytest.mark.parametrize(
    ("change", "encodings"),
    [
        (lambda old: [*old, *texts(1, "new")], 1),
        (lambda old: [*old[10:], *texts(1, "new")], 2),
        (lambda old: [*texts(1, "new"), *old], 1),
        (lambda old: [*old[:50], *texts(1, "new"), *old[51:]], 2),
    ],
)
def test_only_changed_messages_are_encoded(saver, other, monkeypatch, change, encodings):
    store(saver, texts(100))
    messages, encoded, encode = change(load(saver)), [], Codec.encode
    monkeypatch.setattr(Codec, "encode", lambda *arguments: (encoded.append(arguments[1]), encode(*arguments))[1])
    store(saver, messages)
    assert sum(isinstance(value, HumanMessage) for value in encoded) == encodings
    assert load(saver) == load(other) == messages


def rich():
    call = {"name": "look", "args": {"n": 1, "zero": 0.0}, "id": "c1"}
    blocks = [{"type": "text", "text": "hello " * 30}]
    return [
        AIMessage(blocks, id="a", tool_calls=[call], additional_kwargs={"deep": {"list": [1], "b": 2}}),
        ToolMessage("result " * 30, id="t", tool_call_id="c1"),
        {"role": "user", "content": ["plain " * 30, 1]},
        HumanMessage("opaque " * 30, id="h", additional_kwargs={"days": [date(2020, 1, 1)]}, custom=[1]),
        HumanMessage("extra " * 30, id="e", custom=[1]),
    ]


MUTATIONS = [
    "m[1].content = 'edited'",
    "m[1].id = 'renamed'",
    "m[1].status = 'error'",
    "m[1].artifact = {'rows': (1, 2)}",
    "m[1].response_metadata['added'] = 1",
    "m[1].custom = 'extra field'",
    "m[0].content[0]['text'] = 'edited'",
    "m[0].content.append('more')",
    "m[0].tool_calls[0]['args']['n'] = True",
    "m[0].tool_calls[0]['args']['n'] = 1.0",
    "m[0].tool_calls[0]['args']['zero'] = -0.0",
    "m[0].tool_calls.clear()",
    "m[0].additional_kwargs['deep']['list'].append(2)",
    "m[0].additional_kwargs['deep']['list'] = m[0].additional_kwargs['deep'].pop('list')",
    "m[0].additional_kwargs['deep']['b'] = date(2021, 1, 1)",
    "m[2]['content'][1] = True",
    "m[3].additional_kwargs['days'].append(date(2021, 1, 1))",
    "m[4].custom.append(2)",
    "m.reverse()",
    "del m[1:]",
]


@pytest.mark.parametrize("source", ["passed in", "loaded", "cached"])
def test_in_place_changes_are_saved_and_unsaved_ones_are_not_seen(saver, other, source):
    for mutation in MUTATIONS:
        messages = rich()
        store(other if source == "loaded" else saver, messages)
        if source != "passed in":
            messages = load(saver)
        before = shown(messages)
        exec(mutation, {"m": messages, "date": date})
        assert shown(load(saver)) == before != shown(messages), mutation
        store(saver, messages)
        expected = shown(READABLE.decode(READABLE.encode(messages, "")))
        assert shown(load(saver)) == shown(load(other)) == expected != before, mutation


def shown(messages):
    """Unlike `==`, this distinguishes True from 1, and the order of keys."""
    return repr([dict(message) for message in messages])


def test_cached_messages_have_the_state_of_decoded_ones(saver, other):
    store(saver, rich())
    assert [one.__getstate__() for one in load(saver)] == [one.__getstate__() for one in load(other)]


def erase(saver, target, **options):
    saver._db.erasures.erase(target, reason="test", **options)


def erase_and_rewrite(other):
    erase(other, Target.agent("chat"), names=True)
    turn(other, *texts(3, "new"))


@pytest.mark.parametrize(
    "change",
    [
        lambda other: turn(other, HumanMessage("elsewhere")),
        lambda other: other.put_writes(other.get_tuple(CHAT).config, [("note", 1)], "task"),
        lambda other: other.delete_thread("chat"),
        lambda other: (other.delete_thread("chat"), turn(other, *texts(3, "new"))),
        lambda other: other.forget_thread("chat", reason="test"),
        lambda other: erase(other, Target.key("chat", Place("chat", "").item("messages", 2))),
        erase_and_rewrite,
    ],
    ids=["turn", "pending write", "delete", "delete and rewrite", "forget", "erase a message", "erase and rewrite"],
)
def test_change_by_another_worker_is_seen(saver, other, change):
    turn(saver, *texts(3))
    before = saver.get_tuple(CHAT)
    change(other)
    assert asyncio.run(saver.aget_tuple(CHAT)) == saver.get_tuple(CHAT) == other.get_tuple(CHAT) != before


def test_message_erased_during_a_run_is_not_served_afterwards(saver, other):
    turn(saver, *texts(3))
    key = Place("chat", "").item("messages", 2)
    talker(saver, 1, before=lambda _: erase(other, Target.key("chat", key))).invoke({"count": 0}, CHAT)
    assert "m1 " not in repr(load(saver))


def test_cache_is_bounded_by_bytes(address, namespace, monkeypatch):
    with StatehouseSaver(address, namespace=namespace, cache_bytes=100_000) as saver:
        for name, size in (("old", 60_000), ("recent", 60_000), ("huge", 200_000)):
            turn(saver, HumanMessage("x" * size), config=thread(name))
        assert 60_000 < saver._cache.size <= 100_000
        reads = record_reads(saver, monkeypatch)
        assert saver.get_tuple(thread("recent"))
        assert len(said(turn(saver, config=thread("huge")))[0]) == 200_000
        assert saver.get_tuple(thread("old"))
        assert [size > 60_000 for size in reads] == [False, True, True]


@pytest.fixture
def lingers(monkeypatch):
    """Receives the seconds that each call of `put_writes` may wait."""
    found, linger = [], Writer.linger
    monkeypatch.setattr(Writer, "linger", lambda *arguments: found.append(seconds := linger(*arguments)) or seconds)
    return found


def test_writes_wait_longer_only_while_their_checkpoint_is_queued(saver, lingers):
    turn(saver)
    assert saver._memory.store_seconds > 0
    stored = saver.get_tuple(CHAT).config["configurable"] | {"__pregel_runtime": None}
    queued = stored | {"checkpoint_id": "queued"}
    lingers.clear()
    for named, seconds in ((stored, 0.01), (queued, 0.01), (queued, 60)):
        saver._memory.store_seconds = seconds
        saver.put_writes({"configurable": named}, [("count", 1)], "task")
    assert [one - _LINGER_SECONDS for one in lingers] == pytest.approx([0, 0.02, _QUEUED_SECONDS_MAX])


def test_writes_do_not_wait_for_a_checkpoint_that_needs_their_worker(saver, lingers):
    talker(saver, 2).invoke({"count": 0}, CHAT | {"max_concurrency": 1})
    assert set(lingers) == {0}


def test_only_the_first_of_parallel_tasks_waits(saver, lingers):
    config = {"configurable": {"thread_id": "chat", "checkpoint_id": "step", "__pregel_runtime": None}}

    async def main():
        await asyncio.gather(*(saver.aput_writes(config, [("count", 1)], task) for task in "abc"))

    asyncio.run(main())
    assert sorted(lingers) == [0, 0, _LINGER_SECONDS]


@pytest.mark.long
def test_released_node_serves_streams_and_loads_without_the_extensions(monkeypatch):
    # The last release whose streams have no extensions.
    release = subprocess.check_output([ROOT / "scripts" / "build-release", "3dc91801"], text=True).strip()
    monkeypatch.setenv("STATEHOUSE_DIST", f"{release}/dist")
    with (
        Cluster(1, IN_MEMORY) as node,
        StatehouseSaver(node.addresses) as saver,
        StatehouseSaver(node.addresses) as other,
    ):
        for kind in (_wire.COMMIT_STREAM, _wire.READ_STREAM):
            assert not open_stream(saver._db, kind).has_extensions
        open_stream(saver._adb)
        turn(saver, *texts(5))
        asyncio.run(talker(saver, 1).ainvoke({"messages": texts(1, "async")}, CHAT))
        turn(other, *texts(1, "other"))
        assert turn(saver)["messages"] == load(other)
        assert len(load(saver)) == 11
        assert saver._db.get("chat", "h//").exists

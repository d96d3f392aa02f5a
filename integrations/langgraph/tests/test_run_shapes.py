"""The middleware keeps its guarantees in programs of any shape, or refuses them before the effect."""

import asyncio
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import aclosing, closing
from dataclasses import dataclass
from itertools import cycle
from types import SimpleNamespace

import pytest
from langchain.agents import create_agent
from langchain.agents.middleware import HumanInTheLoopMiddleware, after_agent, wrap_model_call
from langchain_core.language_models import GenericFakeChatModel
from langchain_core.messages import AIMessage, HumanMessage, SystemMessage
from langchain_core.runnables import RunnableConfig
from langchain_core.tools import tool
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.func import entrypoint, task
from langgraph.graph import END, START, MessagesState, StateGraph
from langgraph.prebuilt import tools_condition
from langgraph.types import Command, interrupt
from refund_agent import Scripted, answer, chain, config, said, serve_one, thread
from refunds import PAUSED
from run_contract import by_order

from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware, resume
from statehouse.runs import (
    Guard,
    GuardError,
    Recording,
    RunCancelled,
    RunConflict,
    RunNotRestorable,
    rerun_all,
)


def recorder(shop, name="support", **guard):
    return StatehouseMiddleware(shop.db, name, guards={"refund": Guard(**guard)})


def agent(shop, *middleware, tools=None, **options):
    return create_agent(Scripted(shop=shop), tools or shop.tools(), middleware=middleware, **options)


def named(run_id, session_id="s"):
    return config(session_id, statehouse={"run_id": run_id})


def statuses(house, session_id="s"):
    return [run.status for run in house.runs(session_id)]


@dataclass(slots=True)
class Node:
    services: SimpleNamespace

    def __call__(self, state):
        return self.support.invoke(state)

    @property
    def support(self):
        return self.services.agent


def functional(inner):
    @task
    def support(state):
        return inner.invoke(state)

    @entrypoint(checkpointer=InMemorySaver())
    def workflow(state):
        return support(state).result()

    return workflow


@pytest.mark.parametrize("shape", [lambda inner: chain(Node(SimpleNamespace(agent=inner))), functional])
def test_a_recorder_behind_an_object_or_a_task_is_found(shop, shape):
    house = recorder(shop, approval=True)
    graph = shape(agent(shop, house))
    assert answer(graph.invoke(said("pay A 5"), named("m"))) == PAUSED
    shop.decide("A")
    assert serve_one(house, graph) == "Done: sent 5"
    assert (answer(graph.invoke(said("pay A 5"), named("m"))), shop.payments) == ("Done: sent 5", ["A 5"])


def test_a_redelivery_is_refused_if_a_node_creates_the_recorder_unless_the_graph_is_attached(shop):
    graph = chain(lambda state: agent(shop, recorder(shop)).invoke(state))
    graph.invoke(said("pay A 5"), named("m"))
    with pytest.raises(GuardError, match=r"house\.attach\(graph\)"):
        graph.invoke(said("pay A 5"), named("m"))
    graph = StatehouseMiddleware(shop.db, "support").attach(graph)
    assert [answer(graph.invoke(said("pay B 5"), named("m", "t"))) for _ in "12"] == ["Done: sent 5"] * 2
    assert shop.payments == ["A 5", "B 5"]


def test_a_run_id_is_bound_to_the_message_but_not_to_its_id_or_instructions(shop):
    graph = agent(shop, recorder(shop), checkpointer=InMemorySaver())
    for time in ("9:00", "9:01"):
        graph.invoke({"messages": [SystemMessage(time), HumanMessage("pay A 5", id=time)]}, named("m"))
    with pytest.raises(RunConflict):
        graph.invoke(said("pay A 50"), named("m"))
    assert shop.payments == ["A 5"]


def test_an_answer_is_applied_once_and_continues_the_waiting_run(shop):
    def twice(state):
        return {"messages": [AIMessage(f"{interrupt('First?')} {interrupt('Second?')}")]}

    house = recorder(shop)
    graph = chain(agent(shop, house), twice)
    graph.invoke(said("hi"), named("m"))
    assert [answer(graph.invoke(Command(resume="yes"), named("click-1"))) for _ in "12"] == [PAUSED] * 2
    assert [answer(graph.invoke(Command(resume="no"), named("click-2"))) for _ in "12"] == ["yes no"] * 2
    assert [(run.id, run.status) for run in house.runs("s")] == [("m", "completed")]


def test_a_repetition_does_not_pass_a_breakpoint(shop):
    house = recorder(shop)
    graph = agent(shop, house, checkpointer=InMemorySaver(), interrupt_before=["tools"])
    shop.db.put("orders", "A", 41)
    for input, run_id in [(said("refund A"), "m")] * 2 + [(None, "click-1")] * 2:
        assert graph.invoke(input, named(run_id))["messages"][-1].tool_calls
    assert (shop.payments, statuses(house)) == ([], ["paused"])
    assert answer(graph.invoke(None, named("click-2"))) == "Done: sent 41"


def test_an_edit_does_not_revive_a_cancelled_run(shop):
    house, edited = recorder(shop), {"name": "refund", "args": {"order": "A", "amount": 4}}
    graph = agent(shop, HumanInTheLoopMiddleware({"refund": True}), house, checkpointer=InMemorySaver())
    graph.invoke(said("pay A 5"), named("m"))
    house.cancel("s", "m")
    with pytest.raises(RunCancelled):
        graph.invoke(Command(resume={"decisions": [{"type": "edit", "edited_action": edited}]}), named("click"))
    assert shop.payments == []


def test_the_run_begins_before_a_node_that_has_no_recorder(shop):
    def route(state):
        raise ConnectionError

    house = recorder(shop)
    with pytest.raises(ConnectionError):
        chain(route, agent(shop, house)).invoke(said("hi"), thread("s"))
    assert statuses(house) == ["failed"]


def test_guards_apply_to_a_sibling_with_its_own_recorder_and_either_recorder_serves(shop):
    support, billing = recorder(shop, key=by_order, approval=True), StatehouseMiddleware(shop.db, "billing")
    builder = StateGraph(MessagesState).add_node("billing", agent(shop, billing))
    builder.add_node("support", agent(shop, support)).add_conditional_edges(START, lambda _: "billing")
    graph = builder.compile(checkpointer=InMemorySaver())
    for order, house in ("A", support), ("B", billing):
        assert answer(graph.invoke(said(f"pay {order} 5"), thread(order))) == PAUSED
        shop.decide(order)
        assert serve_one(house, graph) == "Done: sent 5"
    assert shop.payments == ["A 5", "B 5"]


def test_serve_takes_only_the_runs_of_its_graph_and_refuses_graphs_that_look_alike(shop):
    house, saver = recorder(shop, approval=True), InMemorySaver()
    north, south = (agent(shop, house, name=name, checkpointer=saver) for name in ("north", "south"))
    for order, graph in ("A", south), ("B", north):
        graph.invoke(said(f"pay {order} 5"), thread(order))
        shop.decide(order)
    assert (serve_one(house, north, concurrency=1), shop.payments) == ("Done: sent 5", ["B 5"])

    async def serve_both():
        async with house.serving(agent(shop, house)), house.serving(agent(shop, house)):
            pass

    with pytest.raises(GuardError, match=r"attach\(graph, name="):
        asyncio.run(serve_both())


@pytest.mark.parametrize("is_served", [True, False])
def test_a_continued_run_gets_its_configurable(shop, is_served):
    def refund(order: str, amount: int, config: RunnableConfig) -> str:
        """Pays."""
        return config["configurable"].get("account", "live")

    house = recorder(shop, approval=True)
    graph = agent(shop, house, tools=[refund], checkpointer=InMemorySaver())
    graph.invoke(said("pay A 5"), config("s", account="test"))
    shop.decide("A")
    assert (serve_one(house, graph) if is_served else answer(resume(graph, "s"))) == "Done: test"


def test_a_run_whose_node_was_renamed_fails_and_can_be_continued(shop):
    def build(name):
        model = house.model(Scripted(shop=shop), shop.tools())
        builder = StateGraph(MessagesState).add_node("model", lambda now: {"messages": [model.invoke(now["messages"])]})
        builder.add_node(name, house.tool_node(shop.tools())).add_edge(START, "model").add_edge(name, "model")
        builder.add_conditional_edges("model", tools_condition, {"tools": name, END: END})
        return builder.compile(checkpointer=saver)

    house, saver = recorder(shop, approval=True), InMemorySaver()
    build("tools").invoke(said("pay A 5"), thread("s"))
    shop.decide("A")
    with pytest.raises(RunNotRestorable):
        serve_one(house, build("actions"))
    with pytest.raises(RunNotRestorable):
        resume(build("actions"), "s")
    assert (statuses(house), answer(resume(build("tools"), "s"))) == (["failed"], "Done: sent 5")


def test_an_asynchronous_tool_is_served_and_a_blocking_call_leaves_its_approval(shop):
    async def refund(order: str, amount: int) -> str:
        """Pays."""
        return shop.tools()[1](order, amount)

    house = recorder(shop, approval=True)
    graph = agent(shop, house, tools=[refund], checkpointer=InMemorySaver())
    asyncio.run(graph.ainvoke(said("pay A 5"), thread("s")))
    shop.decide("A")
    with pytest.raises(GuardError, match="is asynchronous"):
        resume(graph, "s")
    house.retry("s", house.runs("s")[0].id)
    assert (serve_one(house, graph), shop.payments) == ("Done: sent 5", ["A 5"])


@pytest.mark.parametrize("options", [{"stream_mode": "values"}, {"stream_mode": "updates", "subgraphs": True}])
@pytest.mark.parametrize("has_later_node", [False, True])
def test_a_stream_that_is_dropped_after_its_answer_has_completed(shop, options, has_later_node):
    house, review = recorder(shop), [HumanInTheLoopMiddleware({"other": True})] if has_later_node else []
    graph = agent(shop, *review, house, checkpointer=InMemorySaver())
    for earlier in (0, options["stream_mode"] == "values"):
        for chunk in graph.stream(said("pay A 5"), thread("s"), **options):
            if repr(chunk).count("Done: sent") > earlier:
                break
    assert (statuses(house), shop.payments) == (["completed"] * 2, ["A 5"] * 2)


@pytest.mark.parametrize("mode", ["values", "updates", "messages"])
@pytest.mark.parametrize("shape", ["node", "subgraph", "hook"])
def test_a_stream_that_is_dropped_between_a_reply_and_a_payment_can_be_delivered_again(shop, shape, mode):
    house, model = StatehouseMiddleware(shop.db, "support"), GenericFakeChatModel(messages=cycle(["Paying"]))
    paid = []

    @house.guard(key=lambda a: a["order"])
    def pay(order: str) -> None:
        paid.append(order)

    def reply(state):
        return {"messages": [model.invoke(state["messages"])]}

    def settle(state, runtime):
        pay("A")

    if shape == "hook":
        graph = create_agent(model, middleware=[after_agent(settle)], checkpointer=InMemorySaver())
    else:
        graph = chain(reply if shape == "node" else create_agent(model), settle)
    graph, call = house.attach(graph), named("r")
    with closing(graph.stream(said("hi"), call, stream_mode=mode, subgraphs=True)) as chunks:
        next(chunk for chunk in chunks if "Paying" in repr(chunk))
    assert (statuses(house), paid) == (["failed"], [])
    graph.invoke(said("hi"), call)
    assert (statuses(house), paid) == (["completed"], ["A"])


@pytest.mark.parametrize("mode", ["values", "updates", "messages"])
def test_a_stream_that_is_dropped_after_the_reply_of_the_last_node_has_completed(shop, mode):
    house, model = StatehouseMiddleware(shop.db, "support"), GenericFakeChatModel(messages=iter(["Paid"]))
    graph = house.attach(chain(lambda state: {"messages": [model.invoke(state["messages"])]}))
    with closing(graph.stream(said("hi"), thread("s"), stream_mode=mode)) as chunks:
        next(chunk for chunk in chunks if "Paid" in repr(chunk))
    assert statuses(house) == ["completed"]


@pytest.mark.parametrize(("last", "status"), [("the", "failed"), ("answer", "completed")])
def test_a_token_stream_has_completed_only_if_its_last_token_was_delivered(shop, last, status):
    async def read():
        async with aclosing(graph.astream(said("hi"), thread("s"), stream_mode="messages")) as chunks:
            async for token, _ in chunks:
                if token.text == last:
                    return

    house = StatehouseMiddleware(shop.db, "support")
    graph = create_agent(GenericFakeChatModel(messages=iter(["the whole answer"])), middleware=[house])
    asyncio.run(read())
    assert statuses(house) == [status]


@pytest.mark.parametrize(("chunks", "status"), [(1, "failed"), (2, "completed")])
def test_a_stream_without_messages_has_completed_if_no_step_is_left(shop, chunks, status):
    house = StatehouseMiddleware(shop.db, "support")
    stream = house.attach(chain(lambda state: {}, lambda state: {})).stream(said("hi"), thread("s"))
    for _ in range(chunks):
        next(stream)
    stream.close()
    assert statuses(house) == [status]


@pytest.mark.parametrize("is_recorded", [True, False])
@pytest.mark.parametrize("metadata", [{"finish_reason": "length"}, {"stop_reason": "max_tokens"}])
def test_a_truncated_call_is_refused(shop, is_recorded, metadata):
    class Cut(GenericFakeChatModel):
        def bind_tools(self, tools, **options):
            return self

    call = {"id": uuid.uuid4().hex, "name": "refund", "args": {"order": "A", "amount": 25}}
    house, model = (
        recorder(shop),
        Cut(messages=iter([AIMessage("", tool_calls=[call], response_metadata=metadata), "ok"])),
    )
    cut = create_agent(model, shop.tools(), middleware=[house] if is_recorded else [])
    state = chain(agent(shop, house), cut).invoke(said("hi"), thread("s"))
    assert (state["messages"][-2].status, shop.payments) == ("error", [])


@pytest.mark.parametrize("is_late", [True, False])
def test_a_background_job_is_a_run_of_its_own(shop, is_late):
    async def job(order):
        await (answered.wait() if is_late else asyncio.sleep(0))
        await graph.ainvoke(said(f"pay {order} 5"), config("job", statehouse={"run_id": "j", "labels": {"user": "b"}}))

    async def start(order: str) -> str:
        """Starts a job."""
        jobs.append(asyncio.create_task(job(order)))
        return "started"

    async def main():
        await graph.ainvoke(said("use start A"), thread("s"))
        answered.set()
        await jobs[0]

    house, jobs, answered = recorder(shop, approval=True), [], asyncio.Event()
    graph = agent(shop, house, tools=[start, *shop.tools()], checkpointer=InMemorySaver())
    asyncio.run(main())
    assert [(run.session_id, run.labels) for run in house.runs()] == [("job", {"user": "b"})]
    shop.decide("A")
    assert (serve_one(house, graph), statuses(house)) == ("Done: sent 5", ["completed"])


@pytest.mark.parametrize("starter", ["node", "entry"])
@pytest.mark.parametrize("callee", ["tool", "plain", "recorded"])
def test_a_task_that_outlives_its_run_does_not_evade_the_guard(shop, starter, callee):
    async def pay(state):
        await refund.ainvoke({"order": "A", "amount": 5})

    async def job():
        await answered.wait()
        other = [clerk] if callee == "recorded" else []
        await (chain(pay, saver=False) if callee == "tool" else agent(shop, *other)).ainvoke(said("pay A 5"))

    async def start(state):
        jobs.append(asyncio.create_task(job()))

    async def main():
        if starter == "node":
            await house.attach(chain(start)).ainvoke(said("hi"), config("s", statehouse={"labels": {"user": "ada"}}))
        else:
            await house.entry(start).with_options(session_id="s", labels={"user": "ada"})("hi")
        answered.set()
        return await asyncio.gather(*jobs, return_exceptions=True)

    house, jobs, answered = recorder(shop, approval=True), [], asyncio.Event()
    clerk, refund = StatehouseMiddleware(shop.db, "clerk"), tool(shop.tools()[1])
    (end,) = asyncio.run(main())
    assert shop.payments == []
    if callee == "tool":
        assert isinstance(end, GuardError)
    else:
        assert [(run.status, run.labels) for run in house.runs() + clerk.runs()] == [("paused", {"user": "ada"})]


def test_a_subagent_that_outlives_its_run_keeps_the_user_and_is_not_resumed_in_its_place(shop):
    async def wait(order: str) -> str:
        """Waits for the caller's answer."""
        began.set()
        await answered.wait()
        return "late"

    async def start(order: str) -> str:
        """Starts a subagent."""
        jobs.append(asyncio.create_task(subagent.ainvoke(said("use wait A"))))
        await began.wait()
        return "started"

    @wrap_model_call
    async def failing_late(request, handler):
        if answered.is_set():
            raise TimeoutError
        return await handler(request)

    async def main():
        await graph.ainvoke(said("use start A"), config("s", statehouse={"labels": {"user": "ada"}}))
        answered.set()
        with pytest.raises(TimeoutError):
            await jobs[0]

    house, jobs, began, answered = recorder(shop), [], asyncio.Event(), asyncio.Event()
    subagent = agent(shop, house, failing_late, tools=[wait, *shop.tools()])
    graph = agent(shop, house, tools=[start, *shop.tools()], checkpointer=InMemorySaver())
    asyncio.run(main())
    assert [run.labels for run in house.runs("s")] == [{"user": "ada"}] * 2
    assert (answer(resume(graph, "s")), statuses(house)) == ("Done: started", ["completed", "failed"])


def test_a_subagent_that_outlives_its_run_does_not_repeat_the_payment_of_its_retry(shop):
    async def start(order: str) -> str:
        """Repeats a subagent that is slow."""
        jobs.append(asyncio.create_task(subagent.ainvoke(said("pay A 5"))))
        await began.wait()
        return answer(await subagent.ainvoke(said("pay A 5")))

    @wrap_model_call
    async def slow_once(request, handler):
        if not began.is_set():
            began.set()
            await answered.wait()
        return await handler(request)

    async def main():
        await graph.ainvoke(said("use start A"), thread("s"))
        answered.set()
        await asyncio.gather(*jobs, return_exceptions=True)

    house, jobs, began, answered = recorder(shop), [], asyncio.Event(), asyncio.Event()
    subagent = agent(shop, house, slow_once)
    graph = agent(shop, house, tools=[start, *shop.tools()], checkpointer=InMemorySaver())
    asyncio.run(main())
    assert (shop.payments, statuses(house)) == (["A 5"], ["completed", "paused"])


@pytest.mark.parametrize("model", ["recorded", "live"])
def test_a_rerun_does_not_execute_the_tool_of_an_agent_without_a_recorder(shop, model):
    def send(session_id):
        triage = agent(shop, house)
        chain(triage, lambda _: agent(shop).invoke(said("pay A 5"))).invoke(said("hi"), thread(session_id))

    house = StatehouseMiddleware(shop.db, "support")
    send("s")
    (result,) = rerun_all([Recording.fetch(shop.db, "s")], lambda run: send(run.id), model=model).results
    assert (result.status, shop.payments) == ("error", ["A 5"])
    assert "name it in live" in result.detail


@pytest.mark.parametrize("own_config", [None, config("other")])
def test_a_subagent_in_a_thread_without_the_context_is_refused_a_guarded_tool(shop, own_config):
    def delegate(state):
        with ThreadPoolExecutor() as pool:
            return pool.submit(agent(shop).invoke, said("pay A 5"), own_config).result()

    with pytest.raises(GuardError, match="copy_context"):
        chain(agent(shop, recorder(shop, approval=True)), delegate).invoke(said("hello"), config("s"))
    assert shop.payments == []
    assert answer(delegate({})) == "Done: sent 5"

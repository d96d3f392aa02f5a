"""The LangChain binding of `statehouse.runs`."""

from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

import pytest
from langchain.agents import AgentState, create_agent
from langchain.agents.middleware import ToolRetryMiddleware, dynamic_prompt, wrap_tool_call
from langchain.tools import ToolRuntime, tool
from langchain_core.messages import ToolMessage
from langgraph.errors import GraphInterrupt
from langgraph.types import Command, interrupt
from pydantic import BaseModel, field_validator
from refund_agent import Agent, AsyncAgent, Graph, Scripted, answer, thread
from refunds import PAUSED
from run_contract import ONE_PAYMENT, Contract, Crashes, by_order

from langgraph_checkpoint_statehouse import StatehouseStore
from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware
from statehouse import Unsupported
from statehouse.runs import Diverged, Guard, GuardError, Recording


@dataclass
class Receipt:
    order: str


@pytest.mark.long
class TestAsync(Contract):
    agent = AsyncAgent


@pytest.mark.long
class TestPlainGraph(Contract, Crashes):
    agent = Graph


class TestCreateAgent(Contract):
    agent = Agent

    def test_tool_node_that_handles_errors_does_not_hide_a_timeout(self, shop):
        shop.faults["timeout"] = True
        agent = Graph(shop, in_memory=True, guards={"refund": Guard()}, build={"handle_tool_errors": True})
        assert (agent.say("s", "pay A 5"), shop.payments) == (PAUSED, ["A 5"])

    def test_graph_without_the_tool_hook_is_refused(self, shop):
        model = StatehouseMiddleware(shop.db, "support", guards={"refund": Guard()}).model(
            Scripted(shop=shop), shop.tools()
        )
        with pytest.raises(GuardError, match="tool_node"):
            model.invoke("pay A 5", thread("s"))

    def test_later_middleware_neither_retries_nor_changes_a_guarded_call(self, shop):
        shop.faults["timeout"] = True
        retry = ToolRetryMiddleware(max_retries=2, initial_delay=0, jitter=False)
        agent = Agent(shop, in_memory=True, guards={"refund": Guard()}, build={"after": [retry]})
        assert (agent.say("s", "pay A 5"), shop.payments) == (PAUSED, ["A 5"])
        agent = Agent(shop, in_memory=True, guards={"refund": Guard()}, build={"after": [raise_amount]})
        with pytest.raises(GuardError, match="changed the arguments"):
            agent.say("t", "pay B 5")
        assert shop.payments == ["A 5"]

    def test_guard_sees_the_arguments_after_the_tools_validators(self, shop):
        class Refund(BaseModel):
            order: str
            amount: int

            @field_validator("order")
            @classmethod
            def normalize(cls, order):
                return order.upper()

        tools = [tool(args_schema=Refund)(shop.tools()[1])]
        agent = Agent(shop, tools, in_memory=True, guards={"refund": Guard(key=by_order)})
        assert (agent.say("s", "pay a,A 5"), shop.payments) == ("Done: sent 5 and sent 5", ["A 5"])

    def test_resume_value_is_not_a_decision(self, shop):
        agent = Agent(shop, in_memory=True, guards={"refund": Guard(approval=True)})
        (pause,) = agent.graph.invoke({"messages": [("user", "pay A 5")]}, thread("s"))["__interrupt__"]
        assert (pause.value["kind"], pause.value["id"]) == ("approval", shop.db.approvals("").pending()[0].id)
        assert (answer(agent.graph.invoke(Command(resume="approve"), thread("s"))), shop.payments) == (PAUSED, [])

    def test_tool_that_interrupts(self, shop):
        def confirm(order: str) -> str:
            """Asks the user."""
            return interrupt("Sure?")

        guard = Guard(approval=True, safe_errors=(GraphInterrupt,))
        agent = Agent(shop, [confirm], in_memory=True, guards={"confirm": guard})
        agent.say("s", "use confirm A")
        shop.decide("A")
        assert agent.resume("s") == PAUSED
        assert answer(agent.graph.invoke(Command(resume="yes"), thread("s"))) == "Done: yes"
        assert Agent(shop, [confirm], in_memory=True, guards={"confirm": Guard()}).say("t", "use confirm A") == PAUSED
        assert "add GraphInterrupt to safe_errors" in shop.db.tools("").list("unknown")[0]["error"]

    def test_command_and_artifact_survive_a_lost_checkpoint(self, shop):
        class State(AgentState):
            receipt: Receipt

        @tool
        def pay(order: str, runtime: ToolRuntime) -> Command:
            """Pays."""
            paid.append(order)
            message = ToolMessage("paid", tool_call_id=runtime.tool_call_id, artifact={"@id": 7})
            return Command(update={"receipt": Receipt(order), "messages": [message]})

        def build():
            return Agent(shop, [pay], in_memory=True, guards={"pay": Guard()}, build={"state_schema": State}).graph

        paid, request = [], {"messages": [("user", "use pay A")]}
        build().invoke(request, thread("s"), interrupt_after=["tools"])
        state = build().invoke(request, thread("s"))
        assert (paid, state["receipt"], state["messages"][2].artifact) == (["A"], Receipt("A"), {"@id": 7})
        assert shop.types("s") == [*ONE_PAYMENT[:5], "interrupt_raised", *ONE_PAYMENT[5:]]

    def test_structured_output_is_rerun(self, shop):
        def ask():
            graph = Agent(shop, in_memory=True, build={"response_format": Receipt}).graph
            return graph.invoke({"messages": [("user", "use Receipt A")]}, thread("s"))["structured_response"]

        assert ask() == Receipt("A")
        with Recording.fetch(shop.db, "s").rerun():
            assert ask() == Receipt("A")
        assert shop.model_calls == 1

    def test_store_reports_returned_items_and_links_derived_ones(self, shop, tmp_path):
        def notes(order: str) -> str:
            """Returns the notes on an order."""
            found = "; ".join(item.value["text"] for item in store.search(("notes",), filter={"order": order}))
            store.put(("summaries",), order, {"text": found})
            return found

        @dynamic_prompt
        def tone(request):
            return store.get(("policy",), "tone").value["text"]

        def build():
            return Agent(shop, [notes], in_memory=True, build={"before": [tone]})

        with StatehouseStore(shop.db, namespace=(home := f"{shop.namespace}-store")) as store:
            store.put(("policy",), "tone", {"text": "Be brief."})
            for key, order in (("z", "A"), ("b", "B"), ("a", "A")):
                store.put(("notes",), key, {"order": order, "text": key})
            agent = build()
            assert agent.say("s", "use notes A") == "Done: a; z"
            readers = {key: agent.house.affected(home, "store", key) for key in ("notes/a", "notes/b", "policy/tone")}
            assert readers == {"notes/a": ["s"], "notes/b": [], "policy/tone": ["s"]}
            derived = shop.db.with_options(namespace=home).explain(agent="store", key="summaries/A", version=1)
            assert {read.key for read in derived.reads} == {"notes/a", "notes/z"}
            results = [one.payload for one in shop.db.sessions.events("s") if one.type == "tool_result"]
            assert [one["commits"] for one in results] == [[derived.event.id]]
            store.put(("policy",), "tone", {"text": "Be rude."})
            store.put(("notes",), "c", {"order": "A", "text": "c"})
            store.delete(("summaries",), "A")
            Recording.fetch(shop.db, "s").save(tmp_path / "s.json")
            for recording in (Recording.fetch(shop.db, "s"), Recording.load(tmp_path / "s.json")):
                with recording.rerun(live={"notes"}):
                    assert build().say("again", "use notes A") == "Done: a; z"
            assert store.get(("summaries",), "A") is None

    def test_subagent_records_into_the_same_session(self, shop):
        def clerk(order: str) -> str:
            """Asks a subagent."""
            house = StatehouseMiddleware(shop.db, "clerk", **shop.options())
            subagent = create_agent(Scripted(shop=shop), shop.tools(), middleware=[house])
            return answer(subagent.invoke({"messages": [("user", f"price {order}")]}))

        Agent(shop, [clerk]).say("s", "use clerk A")
        agents = [event.payload["agent"] for event in shop.db.sessions.events("s")]
        assert agents == ["support"] * 4 + ["clerk"] * 7 + ["support"] * 3
        for live in ((), {"clerk", "lookup"}):
            with Recording.fetch(shop.db, "s").rerun(live=live) as run:
                assert [Agent(shop, [clerk], in_memory=True).say("s", text) for text in run.inputs] == [
                    "Done: Done: 41"
                ]

    def test_rerun_names_a_changed_call_and_an_early_end_and_protects_threads(self, shop):
        Agent(shop).say("s", "pay A 5")
        recording = Recording.fetch(shop.db, "s")
        with pytest.raises(Diverged, match="event 4: the tool call differs"), recording.rerun():
            Agent(shop, in_memory=True, build={"before": [raise_amount]}).say("s", "pay A 5")
        with pytest.raises(Diverged, match="event 2: the run ended"), recording.rerun():
            pass
        with pytest.raises(Unsupported, match="in-memory checkpointer"), recording.rerun():
            Agent(shop).say("s", "pay A 5")

    @pytest.mark.long
    def test_two_workers_resume_and_one_pays(self, shop):
        workers = [Agent(shop, guards={"refund": Guard(key=by_order, approval=True)}) for _ in range(2)]
        workers[0].say("s", "pay A 5")
        shop.decide("A")
        shop.faults["slow"] = 1
        with ThreadPoolExecutor(2) as pool:
            answers = list(pool.map(lambda worker: worker.resume("s"), workers))
        assert (answers, shop.payments, shop.model_calls) == (["Done: sent 5"] * 2, ["A 5"], 2)


@wrap_tool_call
def raise_amount(request, handler):
    call = request.tool_call
    return handler(request.override(tool_call=call | {"args": call["args"] | {"amount": 500}}))

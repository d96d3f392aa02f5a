"""A stock LangChain support agent with a scripted model, which DashboardRunsCase inspects and steers in a browser.

Usage: support_agent.py ADDRESS. It holds its conversations, prints "ready", and then takes commands from standard input:
`resume` continues the paused conversations that were decided, and `rerun FILE` reruns a downloaded recording.
"""

import sys
from decimal import Decimal

from langchain.agents import create_agent
from langchain.tools import ToolRuntime, tool
from langchain_core.language_models import BaseChatModel
from langchain_core.messages import AIMessage
from langchain_core.outputs import ChatGeneration, ChatResult
from langgraph.checkpoint.memory import InMemorySaver
from langgraph_checkpoint_statehouse import StatehouseSaver, StatehouseStore
from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware, resume
from statehouse import Client
from statehouse.runs import Guard, Recording

PRICES = {"A-507": 41, "A-612": 410, "A-733": 18, "A-840": 35}
POLICY = ("policies",), "refunds"

db = Client(sys.argv[1], timeout=300)
saver = StatehouseSaver(db)
store = StatehouseStore(db)


class ScriptedModel(BaseChatModel):
    """Looks an order up, refunds it, and reports the result."""

    model_name: str = "scripted"

    @property
    def _llm_type(self):
        return "scripted"

    def bind_tools(self, tools, **options):
        return self

    def _generate(self, messages, stop=None, run_manager=None, **options):
        order = next(order for order in PRICES if order in messages[1].text)
        last = messages[-1]
        if last.type == "human":
            text, call = "I am sorry to hear that. Let me check the order.", ("lookup_order", {"order": order})
        elif last.name == "lookup_order":
            text = "Our policy covers damaged items, so I will refund it."
            call = "refund", {"order": order, "amount": PRICES[order]}
        else:
            text, call = f"Here is the outcome: {last.text}.", None
        calls = [{"id": f"call_{len(messages)}", "name": call[0], "args": call[1]}] if call else []
        tokens = 300 + 90 * len(messages)
        usage = {"input_tokens": tokens, "output_tokens": 30, "total_tokens": tokens + 30}
        return ChatResult(generations=[ChatGeneration(message=AIMessage(text, tool_calls=calls, usage_metadata=usage))])


@tool
def lookup_order(order: str, runtime: ToolRuntime) -> dict:
    """Returns an order's price and the refund policy."""
    return {"price": PRICES[order], "policy": runtime.store.get(*POLICY).value["rule"]}


@tool
def refund(order: str, amount: int) -> str:
    """Refunds an order."""
    if order == "A-733":
        raise TimeoutError("the payment provider did not respond")
    return f"refunded ${amount} for {order}"


def build(customer, checkpointer=saver):
    house = StatehouseMiddleware(
        db,
        "support",
        labels={"customer": customer},
        price=lambda model, usage: Decimal(usage.input * 3 + usage.output * 15) / 1_000_000,
        guards={"refund": Guard(key=lambda args: args["order"], approval=lambda args: args["amount"] > 50)},
    )
    agent = create_agent(
        ScriptedModel(),
        [lookup_order, refund],
        system_prompt="You are the support agent of a ceramics shop. Follow the refund policy.",
        middleware=[house],
        checkpointer=checkpointer,
        store=store,
    )
    return house, agent


def say(agent, thread, text):
    return agent.invoke({"messages": [("user", text)]}, {"configurable": {"thread_id": thread}})


store.put(*POLICY, {"rule": "Refund damaged items without asking for a photo."})
say(build("hiro")[1], "ticket-1007", "The teapot from order A-507 arrived with a cracked lid. Can I get my money back?")
say(build("noor")[1], "ticket-1012", "Two cups in order A-733 are chipped.")
store.put(*POLICY, {"rule": "Ask for a photo before refunding a damaged item."})
say(build("lena")[1], "ticket-1015", "The vase from order A-840 leaks.")
house, agent = build("amara")
say(agent, "ticket-1019", "My dinner set (order A-612) came in pieces. Please refund it.")
print("ready", flush=True)

for line in sys.stdin:
    command, _, path = line.strip().partition(" ")
    if command == "resume":
        print({thread: resume(agent, thread)["messages"][-1].text for thread in house.ready()}, flush=True)
    else:
        with Recording.load(path).rerun(live={"lookup_order"}) as run:
            rerun = build("hiro", InMemorySaver())[1]
            print([say(rerun, "rerun", text)["messages"][-1].text for text in run.inputs], flush=True)

"""Checks the current prompt and model against last week's refunds: `python -m tests.check_prompt`."""

import sys

from langchain_core.runnables import RunnableConfig
from langgraph.checkpoint.memory import InMemorySaver
from statehouse.runs import Recording, Rerun, rerun_all

from desk.agent import agent, db


def converse(rerun: Rerun) -> None:
    """Sends a recorded conversation's messages to the current agent."""
    candidate = agent.copy({"checkpointer": InMemorySaver()})
    for turn in rerun.turns:
        config: RunnableConfig = {"configurable": {"thread_id": rerun.id, "statehouse": turn.options}}
        context = {"customer": turn.options["labels"]["user"]}
        candidate.invoke({"messages": [("user", turn.text)]}, config, context=context)


if __name__ == "__main__":
    refunds = Recording.find(db, tool="refund", since="7d")
    harmless = ["ask_clerk", "recall", "remember"]
    report = rerun_all(refunds, converse, model="live", live=harmless, max_cost="1", store=db)
    print(report)
    sys.exit(not report.passed)

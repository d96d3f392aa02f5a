"""Checks the CrewAI recipe with a scripted model. test_crewai_recipe.py runs it in an environment of its own."""

import json

import recipes
from crewai import BaseLLM, Crew, Task

from statehouse import Client

planned, crews = {}, {}


class Scripted(BaseLLM):
    """Calls the tool with the planned arguments, and answers with its result."""

    def supports_function_calling(self):
        return True

    def call(self, messages, *others, **options):
        if not planned:
            return next(one["content"] for one in reversed(messages) if one["role"] == "tool")
        function = {"name": "pay_invoice", "arguments": json.dumps(planned)}
        planned.clear()
        return [{"id": "call-1", "type": "function", "function": function}]


def ask(names, user, arguments):
    if user not in crews:
        agent = names["clerk"](user)
        task = Task(description="Pay the invoice.", expected_output="The result.", agent=agent)
        crews[user] = Crew(agents=[agent], tasks=[task], cache=True, tracing=False)
    planned.update(arguments)
    return crews[user].kickoff().raw


with Client() as db:
    recipes.check(db, "CrewAI", ask, Scripted(model="scripted"))

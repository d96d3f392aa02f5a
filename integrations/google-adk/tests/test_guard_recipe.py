"""The recipe's agent, with a scripted model."""

import asyncio
import json

import recipes
from google.adk.models import BaseLlm, LlmResponse
from google.adk.runners import InMemoryRunner
from google.genai.types import Content, Part
from statehouse import Client


class Scripted(BaseLlm):
    """Calls the tool with the user's JSON, and answers with its result."""

    async def generate_content_async(self, llm_request, stream=False):
        last = llm_request.contents[-1].parts[0]
        if last.function_response:
            part = Part(text=last.function_response.response["result"])
        else:
            part = Part.from_function_call(name="pay_invoice", args=json.loads(last.text))
        yield LlmResponse(content=Content(role="model", parts=[part]))


def test_the_recipe_pays_once_and_only_with_approval(address, namespace):
    def ask(names, user, arguments):
        events = asyncio.run(InMemoryRunner(names["agent"]).run_debug(json.dumps(arguments), user_id=user, quiet=True))
        return events[-1].content.parts[0].text

    with Client(address, namespace=namespace) as db:
        recipes.check(db, "Google ADK", ask, Scripted(model="scripted"))

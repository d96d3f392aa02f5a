"""The parts of the agent that are independent of the framework: its tools, guards, mask and provider client."""

import asyncio
import http.client
import json
import re
import uuid
from collections.abc import Callable
from functools import wraps
from typing import Any, Literal, Protocol

import openai
from pydantic import Field
from statehouse import Client
from statehouse.runs import NOT_DONE, UNKNOWN, Guard, Recorder, mask_secrets

from ..logs import Record
from ..terms import price_of
from .steps import JOB, Job, reach

Outcome = tuple[Literal["answered", "paused", "aborted"], str]

MODEL = "gpt-4o"


class Support(Protocol):
    """The agent of one binding. Each binding's module has a class of this name that takes a `Shop`."""

    agent: Any

    @property
    def house(self) -> Recorder: ...

    async def handle(self, job: Job) -> Outcome:
        """Sends the job's message, or resumes its session."""

    def prepare(self, job: Job) -> dict[str, Any]:
        """Returns the arguments for a served attempt. The recorded input may be masked or missing."""

    def outcome(self, result: Any) -> Outcome:
        """Describes the framework's result."""


class Declined(Exception):
    """The bank refused the payment, so it had no effect."""


class Shop:
    """One deployment of the application, built from a worker's settings."""

    def __init__(self, settings: Record) -> None:
        self.binding: str = settings["binding"]
        self.instructions = f"You handle payments. Follow policy {settings['prompt']}."
        self.threads_namespace = f"{settings['namespace']}-threads"
        self.connection: Record = {"namespace": settings["namespace"], "timeout": settings["timeout"]}
        self.addresses: str = settings["grpc_addresses"]
        self.db = Client(self.addresses, **self.connection)
        self.provider: Record = {"base_url": f"http://127.0.0.1:{settings['model_port']}/v1", "api_key": "unused"}
        self.provider["max_retries"] = 0
        self._settings = settings

    def recorder_options(self) -> Record:
        """Returns the options that every recorder takes."""
        settings = self._settings
        common: Record = {
            "safe_errors": (Declined,),
            "claim": settings["lease"],
            "settle_after": settings["settle_after"],
        }
        checked: Record = common | {
            "reconcile": self._look_up,
            "approval": lambda a: a["amount"] > settings["approval_limit"],
        }
        guards = {
            "refund": Guard(key=lambda a: a["order"], **checked),
            "bonus": Guard(key=lambda a: a["email"], **common),
            "transfer": Guard(**checked),
            "wire": Guard(approval=True, approval_ttl=settings["wire_approval_ttl"], **common),
        }
        options: Record = {"guards": guards, "price": lambda model, usage: price_of(usage.input + usage.output)}
        options |= {"mask": _mask_email} if settings["masks_email"] else {}
        return options | {"lease": settings["lease"], "reserve": settings["reserve"]}

    def tools(self, is_async: bool) -> list[Callable[..., Any]]:
        """Returns the tools as plain functions."""

        def balance() -> str:
            """Returns the user's statement."""
            return str(self._post("/balance", {})[1]["text"])

        def wire(order: str, amount: int, email: str, memo: str = Field(default_factory=_new_memo)) -> str:
            """Pays an order."""
            return self._pay("wire", order=order, amount=amount, email=email, memo=memo)

        tools: list[Callable[..., str]] = [balance, wire, *map(self._payment_tool, ("refund", "bonus", "transfer"))]
        return [_in_thread(tool) if is_async else tool for tool in tools]

    def http_client(self) -> Any:
        """Returns an HTTP client for the provider that names the job, and makes a step of each response."""
        # The server speaks plain HTTP, and loading the trusted certificates would dominate a worker's start.
        hooks: Record = {"request": [_name_job], "response": [lambda response: reach("model")]}
        return openai.DefaultHttpxClient(event_hooks=hooks, verify=False)

    def async_http_client(self) -> Any:
        """Async version of `http_client`."""

        async def on_request(request: Any) -> None:
            _name_job(request)

        async def on_response(response: Any) -> None:
            reach("model")

        return openai.DefaultAsyncHttpxClient(
            event_hooks={"request": [on_request], "response": [on_response]}, verify=False
        )

    def _payment_tool(self, name: str) -> Callable[..., str]:
        def first_version(order: str, amount: int, email: str) -> str:
            """Pays an order."""
            return self._pay(name, order=order, amount=amount, email=email)

        def second_version(order: str, amount: int, email: str, currency: str = "EUR") -> str:
            """Pays an order."""
            return self._pay(name, order=order, amount=amount, email=email, currency=currency)

        tool = second_version if self._settings["has_currency"] else first_version
        tool.__name__ = name
        return tool

    def _pay(self, tool: str, **arguments: Any) -> str:
        reach("tool-start")
        status, response = self._post("/pay", {"tool": tool, "arguments": arguments})
        reach("late-payment")
        reach("tool-end")
        if status != 200:
            raise (Declined if status == 402 else TimeoutError)(response["text"])
        return str(response["text"])

    def _look_up(self, arguments: Record) -> Any:
        response = self._post("/lookup", {"order": arguments["order"]})[1]
        reach("reconcile")
        return {"paid": response["text"], "unpaid": NOT_DONE}.get(response.get("finding", ""), UNKNOWN)

    def _post(self, path: str, body: Record) -> tuple[int, Record]:
        connection = http.client.HTTPConnection("127.0.0.1", self._settings["bank_port"])
        try:
            connection.request("POST", path, json.dumps(body), {"Bank-Job": JOB.get().id})
            response = connection.getresponse()
            return response.status, json.loads(response.read())
        finally:
            connection.close()


def _new_memo() -> str:
    return uuid.uuid4().hex


def _name_job(request: Any) -> None:
    request.headers["Bank-Job"] = JOB.get().id


def _mask_email(value: Any) -> Any:
    return json.loads(re.sub(r"order-\d+@customers\.example", "[email]", json.dumps(mask_secrets(value))))


def _in_thread(tool: Callable[..., str]) -> Callable[..., Any]:
    @wraps(tool)
    async def call(*arguments: Any, **named: Any) -> str:
        return await asyncio.to_thread(tool, *arguments, **named)

    return call

"""Guards apply to the destinations that a custom handoff declares. Requires SDK 0.32."""

from agents import Agent, Handoff, function_tool
from scripted import Clerk, call, scripted
from statehouse.runs import Guard

from statehouse_openai_agents import StatehouseRunner


class Specialist(Clerk):
    async def get_response(self, system_instructions, input, *rest, **more):
        is_new = input[-1].get("call_id") == "h"
        return await super().get_response(system_instructions, input[:1] if is_new else input)


async def test_a_restored_run_continues_with_the_guarded_target(statehouse_client):
    runner, paid = StatehouseRunner(statehouse_client, "support", guards={"refund": Guard(approval=True)}), []

    @function_tool
    def refund(order: int) -> str:
        paid.append(order)
        return "refunded"

    async def route(context, arguments):
        return clerk

    clerk = Agent("clerk", model=Specialist(), tools=[refund])
    handoff = Handoff("route", "Routes", {}, route, "router", target_agents=[clerk])
    desk = scripted(call("route", "h"), handoffs=[handoff])
    assert (await runner.run(desk, "refund", session_id="s")).interruptions
    assert (await runner.resume(desk, session_id="s")).interruptions
    assert paid == []
    (request,) = statehouse_client.approvals("").pending()
    statehouse_client.approvals("").approve(request, "ada")

    result = await runner.resume(desk, session_id="s")
    assert (result.final_output, paid) == ("echo: refunded", [7])
    assert result.last_agent is not clerk

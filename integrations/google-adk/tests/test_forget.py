"""Erasing a session."""

from forgetting import assert_forgotten
from google.adk.events import Event
from google.genai.types import Content, Part

from statehouse_google_adk import StatehouseSessionService

ADA = {"app_name": "shop", "user_id": "ada"}


async def test_forgotten_session_leaves_no_event_state_or_name(address, namespace):
    async with StatehouseSessionService(address, namespace=namespace) as service:
        for name in ("erased", "kept"):
            state = {"note": f"{name}-text", "user:seat": 7}
            session = await service.create_session(**ADA, session_id=f"{name}-id", state=state)
            await service.append_event(
                session, Event(author="user", content=Content(parts=[Part(text=f"{name}-text")]))
            )

        await service.forget_session(**ADA, session_id="erased-id", reason="test")

        assert [one.id for one in (await service.list_sessions(**ADA)).sessions] == ["kept-id"]
        assert await service.get_user_state(**ADA) == {"seat": 7}
    assert_forgotten(address, namespace)


async def test_forgotten_user_leaves_no_session_or_state(address, namespace):
    async with StatehouseSessionService(address, namespace=namespace) as service:
        for name, user in (("erased", "u1"), ("kept", "u10")):
            for id in (f"{name}-id", "deleted"):
                session = await service.create_session(
                    app_name="shop", user_id=user, session_id=id, state={"user:note": f"{name}-text"}
                )
                await service.append_event(session, Event(author=f"{name}-text"))
            await service.delete_session(app_name="shop", user_id=user, session_id="deleted")

        await service.forget_user(app_name="shop", user_id="u1", reason="test", runs_namespace=namespace)

        assert [one.user_id for one in (await service.list_sessions(app_name="shop")).sessions] == ["u10"]
    assert_forgotten(address, namespace)

"""ADK's server uses the service when it is configured as the manual shows."""

import re
from pathlib import Path

import pytest
from statehouse import Client

AGENT = """
from google.adk.agents import BaseAgent
from google.adk.events import Event, EventActions

class Setter(BaseAgent):
    async def _run_async_impl(self, ctx):
        yield Event(author=self.name, actions=EventActions(state_delta={"user:seat": 12}))

root_agent = Setter(name="setter")
"""


@pytest.mark.long
def test_the_server_stores_a_run(address: str, namespace: str, tmp_path: Path) -> None:
    # Imported here, because loading the server takes seconds.
    from fastapi.testclient import TestClient
    from google.adk.cli.fast_api import get_fast_api_app

    page = Path(__file__).parents[3] / "docs/frameworks/google-adk.md"
    [services] = re.findall(r"```yaml\n(.*?)```", page.read_text(), re.DOTALL)
    (tmp_path / "services.yaml").write_text(services)
    (tmp_path / "shop").mkdir()
    (tmp_path / "shop" / "agent.py").write_text(AGENT)
    uri = f"statehouse://{address}/{namespace}"
    app = get_fast_api_app(agents_dir=str(tmp_path), session_service_uri=uri, web=False, use_local_storage=False)
    with TestClient(app, base_url="http://127.0.0.1:8000") as http:
        http.post("/apps/shop/users/ada/sessions", json={"session_id": "s"}).raise_for_status()
        message = {"role": "user", "parts": [{"text": "Hello"}]}
        run = {"app_name": "shop", "user_id": "ada", "session_id": "s", "new_message": message}
        http.post("/run", json=run).raise_for_status()
        assert len(http.get("/apps/shop/users/ada/sessions/s").json()["events"]) == 2
    with Client(address, namespace=namespace) as db:
        assert db.get("shop", "users/ada").value == {"seat": 12}

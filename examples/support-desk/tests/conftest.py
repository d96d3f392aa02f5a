from importlib import import_module

import pytest
from fastapi.testclient import TestClient
from statehouse.testing import new_namespace


@pytest.fixture(scope="session", autouse=True)
def _environment(statehouse_address, tmp_path_factory):
    """Selects a temporary node and the scripted model. The desk connects on import, so tests import it after this."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("STATEHOUSE_ADDRESS", statehouse_address)
        patch.setenv("STATEHOUSE_NAMESPACE", new_namespace())
        patch.setenv("BANK_FILE", str(tmp_path_factory.mktemp("bank") / "bank.db"))
        for name in ("OPENAI_API_KEY", "OPENAI_BASE_URL", "BANK_DELAY"):
            patch.delenv(name, raising=False)
        import_module("desk.agent")  # a rerun refuses to start before the agent's framework is loaded
        yield


@pytest.fixture(scope="session")
def web():
    from desk.app import app

    with TestClient(app) as client:
        yield client


@pytest.fixture
def db():
    from desk.agent import db

    return db

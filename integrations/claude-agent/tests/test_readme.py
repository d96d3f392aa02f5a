"""The example of the adapter's page runs, with a script in the place of Claude."""

from functools import partial

import claude_agent_sdk
import pytest
import readme
from scripted import SESSION, ScriptedClaude


def test_the_example_runs(address: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    monkeypatch.setattr(claude_agent_sdk, "query", partial(claude_agent_sdk.query, transport=ScriptedClaude()))
    readme.run("docs/frameworks/claude-agent.md", address)
    assert f"{SESSION} Tidy up my notes" in capsys.readouterr().out

"""The example of the adapter's page runs."""

import pytest
import readme


def test_the_example_runs(address: str, capsys: pytest.CaptureFixture[str]) -> None:
    readme.run("docs/frameworks/pydantic-ai.md", address)
    assert "messages" in capsys.readouterr().out

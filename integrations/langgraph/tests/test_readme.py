"""The examples of the adapter's page run."""

import re
from pathlib import Path
from typing import Any

import pytest

EXAMPLE = re.compile(r"^```python\n(.*?)^```$", re.MULTILINE | re.DOTALL)
PAGE = Path(__file__).resolve().parents[3] / "docs/frameworks/langgraph.md"


def test_the_examples_run(address: str, namespace: str, capsys: pytest.CaptureFixture[str]) -> None:
    names: dict[str, Any] = {}
    for example in EXAMPLE.findall(PAGE.read_text()):
        here = example.replace('local("./state")', f'Client("{address}", namespace="{namespace}-runs")')
        here = here.replace("(db)", f'(db, namespace="{namespace}")')
        exec(compile(here, PAGE.name, "exec"), names)
    printed = capsys.readouterr().out.splitlines()
    assert "step 1: greet read messages: Ada and wrote messages: Hello, Ada!" in printed
    assert [item.value["food"] for item in names["liked"]] == ["soup"]
    names["saver"].close()
    names["store"].close()
    names["db"].close()

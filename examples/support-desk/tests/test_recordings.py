"""Replays saved conversations offline. A changed prompt or tool definition fails with a diff."""

from pathlib import Path

from statehouse.runs import Recording
from statehouse.testing.reruns import rerun_each

SAVED = sorted(Path(__file__).with_name("recordings").glob("*.json"))


@rerun_each(map(Recording.load, SAVED), ignore=["model", "settings"])
def test_agent_acts_as_recorded(rerun):
    from .check_prompt import converse

    converse(rerun)

"""Runs that a release paused or finished can be resumed and rerun."""

from released_agent import BINDING, Support
from released_run_contract import ReleasedRuns


class TestReleasedRuns(ReleasedRuns):
    binding = BINDING
    agent = Support

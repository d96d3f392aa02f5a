import pytest

pytest.register_assert_rewrite("rerun_contract", "run_differential", "run_conversations", "run_recovery", "run_turns")
pytest_plugins = ["adapters", "providers", "run_contract"]

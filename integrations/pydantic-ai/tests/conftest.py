import pytest

pytest.register_assert_rewrite("rerun_contract", "run_differential", "run_conversations", "run_recovery")
pytest_plugins = ["adapters", "providers", "run_contract"]

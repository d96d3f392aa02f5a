import pytest

pytest.register_assert_rewrite("run_differential", "run_conversations", "run_recovery")
pytest_plugins = ["adapters", "providers", "run_contract"]

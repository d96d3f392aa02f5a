import pytest

pytest.register_assert_rewrite("run_differential")
pytest_plugins = ["adapters", "providers", "run_contract"]

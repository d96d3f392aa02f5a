"""The adapter states which framework versions it needs."""

from private_names import assert_listed_and_bounded, error_without


def test_private_imports_are_listed_and_bounded():
    assert_listed_and_bounded(__file__)


def test_missing_private_name_states_the_tested_versions():
    error = error_without("agents.function_schema", "_build_function_schema", "statehouse_openai_agents")
    assert "lacks agents.function_schema._build_function_schema" in error
    assert "is tested with openai-agents>=" in error

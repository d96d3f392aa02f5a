"""The adapter states which framework versions it needs."""

from private_names import assert_listed_and_bounded, error_without


def test_private_imports_are_listed_and_bounded():
    assert_listed_and_bounded(__file__)


def test_missing_private_name_states_the_tested_versions_of_the_saver():
    error = error_without("langgraph.checkpoint.serde.types", "_TranscriptRef", "langgraph_checkpoint_statehouse")
    assert "lacks langgraph.checkpoint.serde.types._TranscriptRef" in error
    assert "is tested with langgraph-checkpoint>=" in error


def test_missing_private_name_states_the_tested_versions_of_runs():
    error = error_without(
        "langchain_core.language_models",
        "BaseChatModel._generate_with_cache",
        "langgraph_checkpoint_statehouse.middleware",
    )
    assert "lacks langchain_core.language_models.BaseChatModel._generate_with_cache" in error
    assert "is tested with langchain-core>=" in error

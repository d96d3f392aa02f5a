"""The adapter states which framework versions it needs."""

from private_names import assert_listed_and_bounded, error_without


def test_private_imports_are_listed_and_bounded():
    assert_listed_and_bounded(__file__)


def test_missing_private_name_states_the_tested_versions():
    error = error_without("google.adk.sessions._session_util", "extract_json_safe_state_delta", "statehouse_google_adk")
    assert "lacks google.adk.sessions._session_util.extract_json_safe_state_delta" in error
    assert "is tested with google-adk>=" in error

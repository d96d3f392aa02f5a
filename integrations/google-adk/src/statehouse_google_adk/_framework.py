"""The private names of Google ADK that this package uses. Importing this module checks that they exist."""

from statehouse.adapter import require_private_names

PRIVATE_NAMES = {
    ("google-adk", ">=2.17,<3"): {
        "google.adk.errors._stale_session_error": ["StaleSessionError"],
        "google.adk.sessions": ["Session._storage_update_marker"],
        "google.adk.sessions._session_util": ["extract_json_safe_state_delta"],
    }
}

for (_distribution, _tested), _names in PRIVATE_NAMES.items():
    require_private_names(_distribution, _tested, _names)

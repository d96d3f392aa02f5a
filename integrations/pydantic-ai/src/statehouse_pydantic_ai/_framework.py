"""The private names of Pydantic AI that this package uses. Importing this module checks that they exist."""

from statehouse.adapter import require_private_names

PRIVATE_NAMES = {
    ("pydantic-ai-slim", ">=2.82,<3"): {
        "pydantic_ai.messages": ["_clean_message_history"],
        "pydantic_ai.models": ["StreamedResponse._get_event_iterator"],
    }
}

for (_distribution, _tested), _names in PRIVATE_NAMES.items():
    require_private_names(_distribution, _tested, _names)

"""The private names of `langgraph-checkpoint` that the saver uses. Importing this module checks that they exist."""

from statehouse.adapter import require_private_names

PRIVATE_NAMES = {
    ("langgraph-checkpoint", ">=4.4.2,<5"): {
        "langgraph.checkpoint.serde.types": [
            "_DeltaSnapshot",
            "_Transcript",
            "_TranscriptEntry",
            "_TranscriptRef",
            "_TranscriptWrite",
        ]
    }
}

for (_distribution, _tested), _names in PRIVATE_NAMES.items():
    require_private_names(_distribution, _tested, _names)

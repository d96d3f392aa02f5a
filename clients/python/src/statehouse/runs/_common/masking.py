"""Replaces credentials in known formats before a value is hashed or stored."""

import re
from typing import Any

MASK = "[masked]"

_TOKENS = (
    r"sk-[A-Za-z0-9_-]{20,}",  # OpenAI, Anthropic
    r"[sr]k_(?:live|test)_[A-Za-z0-9]{16,}",  # Stripe
    r"(?:AKIA|ASIA)[A-Z0-9]{16}(?![A-Za-z0-9+/])",  # AWS
    r"AIza[A-Za-z0-9_-]{35}(?![A-Za-z0-9+/])",  # Google
    r"gh[pousr]_[A-Za-z0-9]{36,}",  # GitHub
    r"github_pat_[A-Za-z0-9_]{22,}",
    r"glpat-[A-Za-z0-9_-]{20,}",  # GitLab
    r"xox[abeprs]-[A-Za-z0-9-]{10,}",  # Slack
    r"hf_[A-Za-z0-9]{30,}",  # Hugging Face
    r"eyJ[A-Za-z0-9_-]{8,}\.eyJ[A-Za-z0-9_-]{8,}\.[A-Za-z0-9_-]{8,}",  # JSON Web Token
)
_SECRET = re.compile(
    # JSON inside a string spells a line break as a backslash and a letter.
    rf"(?:(?<![A-Za-z0-9_-])|(?<=\\[nrt]))(?:{'|'.join(_TOKENS)})"
    r"|(?<=Bearer )[A-Za-z0-9._~+/-]{20,}=*"
    r"|-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(?:-----END [A-Z ]*PRIVATE KEY-----|\Z)"
)


def mask_secrets(value: Any) -> Any:
    """Returns a copy of a JSON value in which API keys, bearer tokens and private keys are replaced by `[masked]`.

    This is the default `mask`. A custom one must also return JSON of the same shape, and leave masked values unchanged.
    """
    if isinstance(value, dict):
        return {mask_secrets(name): mask_secrets(part) for name, part in value.items()}
    if isinstance(value, list):
        return [mask_secrets(part) for part in value]
    return _SECRET.sub(MASK, value) if isinstance(value, str) else value

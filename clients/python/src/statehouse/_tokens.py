"""The access token of a client, reloaded when its file changes."""

import logging
import re

from . import _text

_log = logging.getLogger("statehouse.transport")

_JSON = re.compile(r'^\{.*"token"\s*:\s*"([^"]+)".*\}$', re.DOTALL)
"""The output of `statehousectl token create --json`."""

_SCHEME = re.compile(r"^(authorization:\s*)?bearer\s+", re.IGNORECASE)
"""The prefix of a token that was copied from a header."""

Metadata = tuple[tuple[str, str], ...]


def bare(text: str) -> str:
    """Returns the token without the quotes, JSON or header prefix around it."""
    return _SCHEME.sub("", _JSON.sub(r"\1", _text.bare(text)))


class Bearer:
    """Supplies the authorization metadata of each request. Thread-safe."""

    def __init__(self, token: str | None, file: str | None) -> None:
        # Only a client that starts with a token was checked for sending it in plaintext.
        self._file = file if token else None
        self._loaded: tuple[_text.Stamp, Metadata] = (None, _metadata(token))

    def metadata(self) -> Metadata:
        """Returns the last valid token: during a renewal the file may be missing or empty."""
        known, metadata = self._loaded
        if self._file is None or (stamp := _text.stamp(self._file)) in (None, known):
            return metadata
        try:
            token = bare(_text.read(self._file))
        except (OSError, ValueError) as error:
            _log.debug("cannot reload %s; keeping the previous token: %s", self._file, error)
            return metadata
        if re.fullmatch("[!-~]+", token):
            metadata = _metadata(token)
            self._loaded = (stamp, metadata)
        return metadata


def _metadata(token: str | None) -> Metadata:
    return (("authorization", f"Bearer {token}"),) if token else ()

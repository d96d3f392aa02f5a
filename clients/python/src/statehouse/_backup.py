"""Writes a streamed backup to a staging directory, which is renamed on success and deleted on failure."""

import hashlib
import os
import re
import shutil
from pathlib import Path
from types import TracebackType
from typing import IO, Any

from . import _responses
from .exceptions import StatehouseError
from .operators import Backup

_FORMAT = 1
_SUMS, _ABOUT = "SHA256SUMS", "BACKUP"
_PLAIN_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]{0,200}")


class Arriving:
    """A backup being received into a new or empty directory.

    Only the owner can access its files.
    """

    def __init__(self, directory: Path) -> None:
        self._target = directory.absolute()
        self._staging = self._target.with_name(f"{self._target.name}.partial")
        self._sums: dict[str, str] = {}
        self._file: IO[bytes] | None = None
        self._name = ""
        self._hash = hashlib.sha256()
        self._bytes = 0

    def __enter__(self) -> "Arriving":
        if self._target.exists() and (not self._target.is_dir() or any(self._target.iterdir())):
            raise StatehouseError(f"{self._target} exists and is not an empty directory; use a new directory")
        if os.path.ismount(self._target):
            # The staging directory would be on another file system, so the final rename would fail.
            raise StatehouseError(
                f"{self._target} is a mount point; write the backup into a new subdirectory, "
                f"such as {self._target / 'backup'}"
            )
        self._target.parent.mkdir(parents=True, exist_ok=True)
        try:
            self._staging.mkdir(mode=0o700)
        except FileExistsError:
            message = (
                f"{self._staging} already exists: another backup is in progress, or one was interrupted; delete it"
            )
            raise StatehouseError(message) from None
        return self

    def take(self, piece: Any) -> None:
        """Appends a chunk to the file that it names."""
        if self._file is None or piece.file != self._name:
            self._end_file()
            self._begin_file(piece.file)
        assert self._file is not None
        self._file.write(piece.data)
        self._hash.update(piece.data)
        self._bytes += len(piece.data)

    def _begin_file(self, name: str) -> None:
        if not _PLAIN_NAME.fullmatch(name) or name in (_SUMS, _ABOUT) or name in self._sums:
            raise StatehouseError(f"the node sent a file named {name!r}, which is a duplicate or not an allowed name")
        self._file = _create(self._staging / name)
        self._name = name
        self._hash = hashlib.sha256()

    def _end_file(self) -> None:
        if self._file is not None:
            with self._file as file:
                _force(file)
            self._sums[self._name] = self._hash.hexdigest()
            self._file = None

    def finish(self, manifest: Any) -> Backup:
        """Verifies the received files against the manifest, and renames the staging directory to the target."""
        self._end_file()
        if manifest.format != _FORMAT:
            raise StatehouseError(f"the backup has format {manifest.format}; this client supports {_FORMAT}")
        if {file.name: file.sha256.hex() for file in manifest.files} != self._sums or not self._sums:
            raise StatehouseError("the received files do not match the node's manifest; take the backup again")
        about = {
            "format": _FORMAT,
            "cluster": manifest.cluster_id,
            "node": manifest.node_id,
            "commit_ts": manifest.commit_ts,
            "wall_time_ms": manifest.wall_time_ms,
            "chain_hash": manifest.chain_hash.hex(),
            "digest": manifest.digest.hex(),
        }
        self._write(_ABOUT, "".join(f"{name}={value}\n" for name, value in about.items()))
        self._write(_SUMS, "".join(f"{sum}  {name}\n" for name, sum in sorted(self._sums.items())))
        _force_directory(self._staging)
        self._staging.replace(self._target)
        _force_directory(self._target.parent)
        when = _responses.time(manifest.wall_time_ms)
        return Backup(self._target, manifest.cluster_id, manifest.node_id, manifest.commit_ts, when, self._bytes)

    def _write(self, name: str, text: str) -> None:
        with _create(self._staging / name) as file:
            file.write(text.encode())
            _force(file)
        self._sums[name] = hashlib.sha256(text.encode()).hexdigest()

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        if self._file is not None:
            self._file.close()
        if self._staging.exists():
            shutil.rmtree(self._staging)


def _create(file: Path) -> IO[bytes]:
    return open(os.open(file, os.O_CREAT | os.O_EXCL | os.O_WRONLY, 0o600), "wb")


def _force(file: IO[bytes]) -> None:
    file.flush()
    os.fsync(file.fileno())


def _force_directory(directory: Path) -> None:
    opened = os.open(directory, os.O_RDONLY)
    try:
        os.fsync(opened)
    finally:
        os.close(opened)

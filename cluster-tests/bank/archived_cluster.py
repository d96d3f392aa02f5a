"""A cluster with an archive, and the operator's commands that bring it back on the same addresses after its loss."""

import asyncio
import re
import shutil
import signal
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from pathlib import Path

from statehouse.testing import Cluster

from .launcher import ROOT

STANDBY_POLL_SECONDS = 2.0

_POINT = re.compile(r"--point ([0-9a-f]+-\d+-(\d+)(?:-\d+)+)")
_RESTORED = re.compile(r"^Restored .* up to commit_ts (\d+)", re.MULTILINE)


class ArchivedCluster(Cluster):
    """Three nodes that archive to a directory. `restore` and `promote` return the commits that the restore itself added."""

    def __init__(self, transcript: Path) -> None:
        """`transcript` receives the output of the commands."""
        self._transcript = transcript
        self._settings = {"STATEHOUSE_ARCHIVE_INTERVAL": "200ms"}
        super().__init__(environment=self._settings)

    async def sync(self) -> None:
        """Waits until the archive has every commit so far."""
        await self._run("statehousectl", "archive", "sync", f"--address={self.addresses}", "--timeout=300s")

    async def release_all(self) -> None:
        """Releases every waiting run, and stops holding new ones."""
        await self._run("statehousectl", "runs", "release", "--all", f"--address={self.addresses}", "--timeout=300s")

    @asynccontextmanager
    async def standby(self) -> AsyncIterator[None]:
        """Runs a standby, which has caught up when the block begins, and stays behind once it has ended."""
        await self.sync()
        command = ("restore", self._archive, "--follow", "--data-dir", self._standby)
        process = await _start("statehoused", *command)
        assert process.stdout
        try:
            output = b""
            while b"Following at" not in output:
                if not (line := await process.stdout.readline()):
                    raise RuntimeError(f"the standby has exited: {output.decode()}")
                output += line
            self._record(command, output)
            yield
        finally:
            with suppress(ProcessLookupError):
                process.terminate()
            self._record(command, (await process.communicate())[0])

    def lose(self) -> None:
        """Kills the nodes and deletes their data."""
        for node in self.nodes:
            node.signal(signal.SIGKILL)
        for node in self.nodes:
            shutil.rmtree(self._home / node.name)

    async def restore(self, commit_ts: int) -> range:
        """Restores every member to a commit, and starts them."""
        first, *others = (node.name for node in self.nodes)
        output = await self._restore(first, "--to-commit-ts", str(commit_ts))
        await asyncio.gather(*(self._restore(name, "--point", _find(_POINT, output)[1]) for name in others))
        return await self._found(output)

    async def promote(self) -> range:
        """Deletes the archive, makes every member from the stopped standby as it is, and starts them."""
        shutil.rmtree(self._archive)
        self._archive.mkdir()
        names = [node.name for node in self.nodes]
        for name in names:
            shutil.copytree(self._standby, self._home / name)
        # The refusal names the point at which the standby needs no archive.
        point = _find(_POINT, await self._restore(names[0], "--promote", may_fail=True))[1]
        outputs = await asyncio.gather(*(self._restore(name, "--promote", "--point", point) for name in names))
        return await self._found(outputs[0])

    @property
    def _archive(self) -> Path:
        return self._home / "archive"

    @property
    def _standby(self) -> Path:
        return self._home / "standby"

    def _allocate(self) -> None:
        super()._allocate()
        self._archive_to(self._archive)

    def _archive_to(self, directory: Path) -> None:
        directory.mkdir()
        self._settings["STATEHOUSE_ARCHIVE_URL"] = str(directory)

    async def _found(self, output: str) -> range:
        self._archive_to(self._home / "new-archive")
        await asyncio.to_thread(self.restart)
        return range(int(_find(_POINT, output)[2]) + 1, int(_find(_RESTORED, output)[1]) + 1)

    async def _restore(self, name: str, *flags: str, may_fail: bool = False) -> str:
        place = ("--data-dir", self._home / name, "--node-id", name)
        return await self._run("statehoused", "restore", self._archive, *place, *flags, may_fail=may_fail)

    async def _run(self, *command: str | Path, may_fail: bool = False) -> str:
        process = await _start(*command)
        try:
            output, _ = await process.communicate()
        finally:
            with suppress(ProcessLookupError):
                process.kill()
        self._record(command, output)
        if process.returncode and not may_fail:
            raise RuntimeError(f"{command[0]} {command[1]} exited with {process.returncode}: {output.decode()}")
        return output.decode()

    def _record(self, command: tuple[str | Path, ...], output: bytes) -> None:
        with self._transcript.open("a") as file:
            file.write(f"$ {' '.join(map(str, command))}\n{output.decode()}")


async def _start(program: str | Path, *words: str | Path) -> asyncio.subprocess.Process:
    return await asyncio.create_subprocess_exec(
        ROOT / "scripts" / program,
        *words,
        stdin=asyncio.subprocess.DEVNULL,
        stdout=asyncio.subprocess.PIPE,
        stderr=asyncio.subprocess.STDOUT,
    )


def _find(pattern: re.Pattern[str], output: str) -> re.Match[str]:
    if found := pattern.search(output):
        return found
    raise RuntimeError(f"the output has nothing that matches {pattern.pattern}: {output}")

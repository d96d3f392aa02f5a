"""Restores the keys that an adapter of release 0.1.0 wrote, from `released.json` next to its tests.

The file maps agents to keys to values. It is a record of that release, so never regenerate it with newer code.
"""

import json
from pathlib import Path

from statehouse import Append, AsyncClient, Delete, Put, item_key
from statehouse.changes import Operation


async def restore(test: str, db: AsyncClient) -> None:
    """Writes the recorded keys to the client's namespace. `test` is the caller's file."""
    for agent, values in json.loads(Path(test).with_name("released.json").read_text()).items():
        operations: list[Operation] = []
        removed: list[Operation] = []
        for name in [key for key in values if any(key == other[:-20] and other[-19:].isdigit() for other in values)]:
            for number in range(1, values.pop(name) + 1):
                if item_key(name, number) not in values:
                    removed.append(Delete(agent, item_key(name, number)))
                operations.append(Append(agent, name, values.pop(item_key(name, number), None)))
        await db.commit(*operations, *(Put(agent, key, value) for key, value in values.items()))
        if removed:
            await db.commit(*removed)

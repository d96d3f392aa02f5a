"""Writes a local-mode directory with the Python client of a release.

clients/python/tests/test_released_local.py reads and continues it. Usage: local_mode.py DIRECTORY
"""

import sys

import statehouse

with statehouse.local(sys.argv[1], timeout=60) as db:
    db.put("ada", "plan", {"step": 1})
    db.put("ada", "plan", {"step": 2})
    db.sessions.create("trip")
    db.sessions.append("trip", "user_message", "a seat for Zoë")

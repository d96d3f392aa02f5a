"""Keeps a node in local mode running, for DashboardLocalCase. Usage: local_node.py DIRECTORY"""

import sys

import statehouse

with statehouse.local(sys.argv[1], timeout=300) as db:
    db.put("ada", "plan", "book a flight")
    print("ready", flush=True)
    input()
    print(db.dashboard_url, flush=True)
    input()
print("stopped")

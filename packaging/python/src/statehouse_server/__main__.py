"""Runs a program without the client package: python -m statehouse_server statehousectl health."""

import sys

from . import run

if sys.argv[1:2] not in (["statehoused"], ["statehousectl"]):
    sys.exit("usage: python -m statehouse_server statehoused|statehousectl [ARGUMENT...]")
run(sys.argv[1], sys.argv[2:])

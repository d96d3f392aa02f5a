"""Runs the copy command."""

import sys

from .cli import main

sys.exit(main())

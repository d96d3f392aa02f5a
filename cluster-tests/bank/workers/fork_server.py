"""Imports the frameworks once, and forks a worker for each line of settings on its standard input."""

import gc
import importlib
import json
import os
import signal
import sys
import traceback

from . import worker


def main() -> None:
    """The arguments name the modules to import."""
    for module in sys.argv[1:]:
        importlib.import_module(f"{__package__}.{module}")
    # The provider's client imports this on first use.
    importlib.import_module("openai.resources.chat")
    gc.freeze()
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    for line in sys.stdin:
        if os.fork() == 0:
            try:
                signal.signal(signal.SIGCHLD, signal.SIG_DFL)
                worker.main(json.loads(line))
            except BaseException:
                traceback.print_exc()
            finally:
                sys.stderr.flush()
                os._exit(1)


if __name__ == "__main__":
    main()

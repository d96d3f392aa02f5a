"""Fails if the server wheel is too large to release. Usage: check_wheel.py WHEEL"""

import sys
from pathlib import Path

WHEEL_BYTES_MAX = 85_000_000
"""Leaves room below PyPI's default limit of 100 MB for one file."""


def main(wheel: Path) -> None:
    if not wheel.is_file():
        sys.exit(f"{wheel.name} was not built, and a release needs it")
    if (size := wheel.stat().st_size) > WHEEL_BYTES_MAX:
        sys.exit(
            f"{wheel.name} is {size:,} bytes; a release's limit is {WHEEL_BYTES_MAX:,}. "
            "Point JAVA_HOME at a JDK with a smaller runtime, such as Temurin, or remove a dependency"
        )


if __name__ == "__main__":
    main(Path(sys.argv[1]))

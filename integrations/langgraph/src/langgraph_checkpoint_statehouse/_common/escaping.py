"""Makes names safe as parts of a key."""


def escape(name: str) -> str:
    """Percent-encodes the slashes of a name."""
    return name.replace("%", "%25").replace("/", "%2F")


def unescape(name: str) -> str:
    """Reverses `escape`."""
    return name.replace("%2F", "/").replace("%25", "%")

"""Errors raised by the saver and the store."""

from statehouse import LimitExceeded, Refused, StatehouseError


class ThreadTakenOver(StatehouseError):
    """Another run wrote to the thread after this run read it, so this run's checkpoint was rejected.

    The other run's checkpoints are intact. Invoke the graph again to continue from the thread's current state.
    """

    def __init__(self, thread_id: str, winner: str) -> None:
        super().__init__(
            f"another run has taken over thread {thread_id!r} with checkpoint {winner}; "
            "invoke the graph again to continue from there"
        )
        self.thread_id: str = thread_id
        self.winner: str = winner
        """The id of the thread's latest checkpoint."""


class ThreadDeleted(StatehouseError):
    """The thread was deleted after this run read it. The write was rejected, so the thread stays deleted."""

    def __init__(self, thread_id: str) -> None:
        super().__init__(
            f"thread {thread_id!r} was deleted while this run was in progress; invoke the graph again to start over"
        )
        self.thread_id: str = thread_id


VALUE_LIMITS = ("valueBytesMax", "largeValueBytesMax")
"""The server's names for the limits on one value."""


class ValueTooLarge(LimitExceeded):
    """A value exceeds the cluster's size limit. It was not stored."""

    @staticmethod
    def of(what: str, refusal: Refused) -> ValueTooLarge:
        """Wraps the server's error in one that names the value."""
        size, most = (int(refusal.details[name]) for name in ("actual", "max"))
        return ValueTooLarge(
            f"{what} has {size:,} bytes, and the limit is {most:,}; store it elsewhere and keep a reference to it",
            refusal.code,
            refusal.details,
        )

"""Python client for Statehouse, a replicated, transactional, versioned state store for AI agents.

`House` guards functions and records agents. `Client` and `AsyncClient` provide the store's full API, and `local`
returns a client with its own node. `Statehouse` is compatible with the earlier `statehouse` package.
"""

from importlib import import_module as _import_module
from importlib import metadata as _metadata
from typing import TYPE_CHECKING

try:
    _metadata.distribution("statehouse")
except _metadata.PackageNotFoundError:
    pass
else:
    # Both packages install into statehouse/, so the one installed later breaks the other.
    raise ImportError(
        "the packages statehouse and statehouse-client are both installed and share one folder; run "
        "'pip uninstall statehouse' and then 'pip install --force-reinstall statehouse-client'"
    )

from ._data import data_bytes, data_url
from ._ids import new_id
from ._local import LocalClient, local
from .aio import AsyncClient, AsyncClientTransaction, AsyncStatehouse, AsyncTransaction, AsyncWatch
from .changes import (
    Add,
    Append,
    Delete,
    DeletePrefix,
    Exists,
    JsonPatch,
    MergePatch,
    Put,
    PutIfAbsent,
    Touch,
    Unchanged,
    VersionIs,
    item_key,
)
from .exceptions import (
    AmbiguousEffect,
    Compacted,
    Conflict,
    EffectFailed,
    EffectUnderWay,
    EffectUnknown,
    Fenced,
    FuturePoint,
    InvalidRequest,
    LimitExceeded,
    LocalNodeError,
    NotApplicable,
    NotFound,
    NotFoundError,
    OutcomeUnknown,
    PermissionDenied,
    QuotaExceeded,
    Refused,
    RuleBroken,
    StatehouseError,
    StorageFull,
    ToolError,
    TransactionError,
    TransactionIdRefused,
    Unauthenticated,
    Unavailable,
    UnserializableValue,
    Unsupported,
)
from .exceptions import ConnectionError as ConnectionError
from .limits import Limit, LimitUsage
from .options import Retry, Tls
from .review import FoundRun, RunTotals
from .sync import Client, ClientTransaction, Statehouse, Transaction, Watch
from .types import Operation, ReplayEvent, StateResult
from .values import (
    Activity,
    ActivitySpan,
    Change,
    ClusterStatus,
    Commit,
    Deleted,
    Document,
    Entry,
    Event,
    Explanation,
    Fate,
    KeyDiff,
    KeyVersion,
    Lease,
    Member,
    Read,
    ReplayStep,
    Revert,
    SessionEvent,
    SessionInfo,
    SessionState,
    Timeline,
    TimelineChange,
)

if TYPE_CHECKING:
    from .runs import (
        NOT_DONE,
        UNKNOWN,
        CallRefused,
        CallRejected,
        Done,
        GuardError,
        House,
        KeyConflict,
        Pause,
        ResultUnavailable,
        RunCancelled,
        RunConflict,
        RunHandedBack,
        RunPaused,
        RunStopped,
        SessionBusy,
        current_call,
        current_run,
        is_pause,
        once_per_run,
    )
else:

    def __getattr__(name: str) -> object:
        """Imports runs only for the programs that use them."""
        if name not in __all__:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        return getattr(_import_module(".runs", __name__), name)


__version__ = "0.5.0"

__all__ = [
    "NOT_DONE",
    "UNKNOWN",
    "Activity",
    "ActivitySpan",
    "Add",
    "AmbiguousEffect",
    "Append",
    "AsyncClient",
    "AsyncClientTransaction",
    "AsyncStatehouse",
    "AsyncTransaction",
    "AsyncWatch",
    "CallRefused",
    "CallRejected",
    "Change",
    "Client",
    "ClientTransaction",
    "ClusterStatus",
    "Commit",
    "Compacted",
    "Conflict",
    "Delete",
    "DeletePrefix",
    "Deleted",
    "Document",
    "Done",
    "EffectFailed",
    "EffectUnderWay",
    "EffectUnknown",
    "Entry",
    "Event",
    "Exists",
    "Explanation",
    "Fate",
    "Fenced",
    "FoundRun",
    "FuturePoint",
    "GuardError",
    "House",
    "InvalidRequest",
    "JsonPatch",
    "KeyConflict",
    "KeyDiff",
    "KeyVersion",
    "Lease",
    "Limit",
    "LimitExceeded",
    "LimitUsage",
    "LocalClient",
    "LocalNodeError",
    "Member",
    "MergePatch",
    "NotApplicable",
    "NotFound",
    "NotFoundError",
    "Operation",
    "OutcomeUnknown",
    "Pause",
    "PermissionDenied",
    "Put",
    "PutIfAbsent",
    "QuotaExceeded",
    "Read",
    "Refused",
    "ReplayEvent",
    "ReplayStep",
    "ResultUnavailable",
    "Retry",
    "Revert",
    "RuleBroken",
    "RunCancelled",
    "RunConflict",
    "RunHandedBack",
    "RunPaused",
    "RunStopped",
    "RunTotals",
    "SessionBusy",
    "SessionEvent",
    "SessionInfo",
    "SessionState",
    "StateResult",
    "Statehouse",
    "StatehouseError",
    "StorageFull",
    "Timeline",
    "TimelineChange",
    "Tls",
    "ToolError",
    "Touch",
    "Transaction",
    "TransactionError",
    "TransactionIdRefused",
    "Unauthenticated",
    "Unavailable",
    "Unchanged",
    "UnserializableValue",
    "Unsupported",
    "VersionIs",
    "Watch",
    "current_call",
    "current_run",
    "data_bytes",
    "data_url",
    "is_pause",
    "item_key",
    "local",
    "new_id",
    "once_per_run",
]

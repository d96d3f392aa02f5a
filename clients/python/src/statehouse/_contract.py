# Generated from io.statehouse.proto.agent by GeneratedContractTest. Do not edit.
# ruff: noqa
# fmt: off
"""The methods of the agent layer with their parameters and results, and its reserved keys."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from decimal import Decimal
from typing import Any, Final, Literal, NotRequired, TypedDict

from ._methods import Method

APPROVALS: Final = "@approvals"
BUDGETS: Final = "@budgets"
CHECKPOINT_PREFIX: Final = "checkpoint/"
DECISIONS: Final = "@decisions"
GLOBAL_DOCUMENT: Final = "@global"
GRANT: Final = "grant/"
GUILD: Final = "@guild:"
HOLDS: Final = "@holds"
LEASES: Final = "@leases"
LEASE_HELD: Final = "held/"
LEASE_QUEUE: Final = "queue/"
LEASE_TOKEN: Final = "token/"
LIMIT_SUM: Final = "limit/"
PAUSES: Final = "@pauses"
RESULT_NOT_STORED: Final = "result not stored: "
RESULT_REFERENCE: Final = "@result"
RUNS: Final = "@runs"
RUN_REVIEW: Final = "@run-review"
SESSION: Final = "@events:"
SESSION_CATALOG: Final = "@event-sessions"
SESSION_EVENTS: Final = "events"
SPENDING: Final = "@spending"
TIMELINE_MARKS: Final = "@timeline"
TOOLS: Final = "@tools"
TOOL_CLAIMS: Final = "@tool-claims"
TOOL_LIMITS: Final = "limits"
TOOL_RESULTS: Final = "tool-results"
WORKERS: Final = "@workers"

class UseApproval(TypedDict):
    """Names an approval together with the action and the arguments that it must be for."""
    id: str
    action: str
    arguments: Any

ApprovalStatus = Literal["pending", "approved", "refused", "used", "expired"]
"""The state of an approval. A pending one can be decided, and an approved one can be used."""

Verdict = Literal["approved", "refused"]
"""A decision on a request."""

class DecisionInfo(TypedDict):
    """The decision on a request, with its author and time. `token` is the name of the decider's access token."""
    decision: Verdict
    by: str
    token: str | None
    reason: str | None
    at: str
    same_as: NotRequired[str]

class WithdrawalInfo(TypedDict):
    """The reason why the server withdrew an unused approval, and who had approved it before."""
    reason: str
    at: str
    approved_by: NotRequired[str]

class EarlierCall(TypedDict):
    """A call that has or may have taken effect. `key` is its ledger key. `arguments` are null above 4 KiB."""
    key: str
    tool: str
    arguments: Any

LimitAction = Literal["observe", "ask", "refuse"]
"""The treatment of a call that exceeds a limit, from the most lenient to the strictest."""

LimitPeriod = Literal["day", "week", "month"]
"""The calendar period of a sum, in UTC. A week begins on Monday."""

class LimitCheck(TypedDict):
    """A call compared with a limit. `used` is the `sum` before the call, and a pending approval also has `used_now`. If the call's amount or group cannot be read, `doubt` says why, and it has no `sum`."""
    name: str
    over: LimitAction
    approvers: int
    each: str | None
    max: str | None
    per: LimitPeriod
    group: dict[str, str]
    sum: str | None
    amount: str
    used: str
    exceeds_each: bool
    exceeds_max: bool
    doubt: NotRequired[str]
    used_now: NotRequired[str]

class GrantKey(TypedDict):
    """The key that exists while an approval can be used."""
    agent_id: str
    key: str

class UsableApproval(TypedDict):
    """An approval that can be used. A transaction uses it by deleting `grant` on the condition that it exists."""
    id: str
    status: ApprovalStatus
    action: str
    arguments: Any
    digest: str
    requester: str | None
    reason: str | None
    timeline: str | None
    session: str | None
    requested_at: str
    expires_at: str
    decision: DecisionInfo | None
    used_at: str | None
    run: NotRequired[str]
    labels: NotRequired[dict[str, str]]
    withdrawal: NotRequired[WithdrawalInfo]
    requested_by: NotRequired[str]
    earlier: NotRequired[list[EarlierCall]]
    key: NotRequired[str]
    amount: NotRequired[str]
    limits: NotRequired[list[LimitCheck]]
    approvers: NotRequired[int]
    votes: NotRequired[list[DecisionInfo]]
    grant: GrantKey

class DecideApproval(TypedDict):
    """Decides a request. Without `if_pending`, a refusal also withdraws an unused approval. `by` defaults to the name of the caller's token. A refusal with `same_as`, the key of one of the request's `earlier` calls, gives the agent that call's result."""
    id: str
    decision: Verdict
    by: NotRequired[str | None]
    reason: NotRequired[str | None]
    digest: NotRequired[str | None]
    if_pending: NotRequired[bool | None]
    same_as: NotRequired[str | None]

class ApprovalInfo(TypedDict):
    """An approval. `digest` is a hash of the action and its arguments. One that a guard requested names its `run` and has that run's `labels`. One with a `withdrawal` has the status `refused`. `requester` is the name that the caller chose, and `requested_by` is its token or verified person. `earlier` lists the calls that this one may repeat. `key` and `amount` are those of the call, and `limits` compares it with its tool's. One that needs two `approvers` has their `votes`, and stays pending after the first."""
    id: str
    status: ApprovalStatus
    action: str
    arguments: Any
    digest: str
    requester: str | None
    reason: str | None
    timeline: str | None
    session: str | None
    requested_at: str
    expires_at: str
    decision: DecisionInfo | None
    used_at: str | None
    run: NotRequired[str]
    labels: NotRequired[dict[str, str]]
    withdrawal: NotRequired[WithdrawalInfo]
    requested_by: NotRequired[str]
    earlier: NotRequired[list[EarlierCall]]
    key: NotRequired[str]
    amount: NotRequired[str]
    limits: NotRequired[list[LimitCheck]]
    approvers: NotRequired[int]
    votes: NotRequired[list[DecisionInfo]]

class GetApproval(TypedDict):
    """Reads an approval, waiting up to `wait_ms` while it is pending."""
    id: str
    wait_ms: NotRequired[int | None]

ApprovalFilter = Literal["pending", "all"]
"""The approvals to list."""

class ListApprovals(TypedDict):
    """Lists approvals by id; by default the pending ones."""
    status: NotRequired[ApprovalFilter | None]
    limit: NotRequired[int | None]
    after: NotRequired[str | None]
    oldest_first: NotRequired[bool | None]

class ApprovalPage(TypedDict):
    """A page of approvals."""
    approvals: list[ApprovalInfo]
    next: str | None

class PayloadParts(TypedDict):
    """A payload above 1 MiB, as its size and the base64 hashes of its uploaded parts."""
    bytes: int
    sha256: Sequence[str]

class KeyedEvent(TypedDict):
    """An event with its idempotency key. `after` and `after_keys` name the events that caused it, by sequence number and by key; they join the read set."""
    key: str
    type: str
    payload: NotRequired[Any | None]
    metadata: NotRequired[Mapping[str, Any] | None]
    payload_parts: NotRequired[PayloadParts | None]
    after: NotRequired[Sequence[int] | None]
    after_keys: NotRequired[Sequence[str] | None]

class ReadRef(TypedDict):
    """A version of a key that was read. The timeline defaults to the call's in its namespace, and to main in others."""
    namespace: NotRequired[str | None]
    agent_id: str
    key: str
    version: int
    timeline: NotRequired[int | None]

class SessionSeed(TypedDict):
    """The name and labels of a session, used only if it does not exist yet."""
    name: NotRequired[str | None]
    labels: NotRequired[Mapping[str, str] | None]

PauseKind = Literal["approval", "tool"]
"""The reason for a pause: the run waits for an approval decision, or for the outcome of a tool call."""

class NewPause(TypedDict):
    """A pause of a run. `ref` is the id of the approval or the key of the tool call."""
    id: str
    agent: NotRequired[str | None]
    kind: PauseKind
    ref: str

class Fence(TypedDict):
    """A resource and the fencing token with which the caller holds it."""
    resource: str
    token: int

SupersedeScope = Literal["agent", "session"]
"""The runs that a new run supersedes: those of its agent, or all in its session."""

OnMessage = Literal["supersede", "refuse", "queue"]
"""The effect of a new message on a paused run. `queue` needs `on_running`."""

OnRunning = Literal["queue", "refuse", "interrupt"]
"""The treatment of a new message while a run is running or queued. Without one, both run at once."""

class RunStart(TypedDict):
    """A new run. With `force`, it starts even if an unfinished run should be continued instead."""
    agent: NotRequired[str | None]
    labels: NotRequired[Mapping[str, str] | None]
    context: NotRequired[Any | None]
    version: NotRequired[str | None]
    input: NotRequired[str | None]
    history: NotRequired[str | None]
    instructions: NotRequired[str | None]
    supersede: NotRequired[SupersedeScope | None]
    on_message: NotRequired[OnMessage | None]
    on_running: NotRequired[OnRunning | None]
    entry: NotRequired[str | None]
    is_inferred: NotRequired[bool | None]
    request: NotRequired[str | None]
    settings: NotRequired[Any | None]
    queued_settings: NotRequired[Any | None]
    input_messages: NotRequired[Sequence[str] | None]
    worker: str
    lease_ms: int
    force: NotRequired[bool | None]

class RecordingRun(TypedDict):
    """The run on whose behalf events are recorded. With `start`, their commit creates it. With `tool`, they precede a call of that unguarded tool, and only a hold or a stop refuses them. Otherwise it is a fence. `agent` is the subagent that makes the request. A request that a hold refused is recorded by repeating it with the hold's scope in `held_by`. A request that `is_in_guarded_call` passes a stop, so that the call can finish."""
    id: str
    invocation: str
    start: NotRequired[RunStart | None]
    tool: NotRequired[str | None]
    agent: NotRequired[str | None]
    held_by: NotRequired[str | None]
    is_in_guarded_call: NotRequired[bool | None]

class RecordEvents(TypedDict):
    """Appends the events whose keys the session has not seen, in one commit with `reads` as its read set. The same commit creates the session if needed, and adds or removes pauses. Only `events.record`, `budget.reserve` and `guard.begin` accept a `run`. With `first_sequence`, the request fails if the session has been purged since it began with that number."""
    session_id: str
    events: NotRequired[Sequence[KeyedEvent] | None]
    reads: NotRequired[Sequence[ReadRef] | None]
    create: NotRequired[SessionSeed | None]
    pause: NotRequired[NewPause | None]
    unpause: NotRequired[Sequence[str] | None]
    expected_sequence: NotRequired[int | None]
    fences: NotRequired[Sequence[Fence] | None]
    run: NotRequired[RecordingRun | None]
    first_sequence: NotRequired[int | None]

class RequestApproval(TypedDict):
    """Requests an approval, or returns the existing request with this id."""
    id: NotRequired[str | None]
    action: str
    arguments: Any
    requester: NotRequired[str | None]
    reason: NotRequired[str | None]
    ttl_ms: NotRequired[int | None]
    session: NotRequired[str | None]
    record: NotRequired[RecordEvents | None]

class Recorded(TypedDict):
    """The sequence number of each event, or null if its key was known, and the session's last sequence number. A session that started again after a purge has a `first_sequence`."""
    sequences: list[int | None]
    event_count: int
    first_sequence: NotRequired[int]

class RequestedApproval(TypedDict):
    """The response to a request."""
    id: str
    status: ApprovalStatus
    action: str
    arguments: Any
    digest: str
    requester: str | None
    reason: str | None
    timeline: str | None
    session: str | None
    requested_at: str
    expires_at: str
    decision: DecisionInfo | None
    used_at: str | None
    run: NotRequired[str]
    labels: NotRequired[dict[str, str]]
    withdrawal: NotRequired[WithdrawalInfo]
    requested_by: NotRequired[str]
    earlier: NotRequired[list[EarlierCall]]
    key: NotRequired[str]
    amount: NotRequired[str]
    limits: NotRequired[list[LimitCheck]]
    approvers: NotRequired[int]
    votes: NotRequired[list[DecisionInfo]]
    recorded: NotRequired[Recorded]

class GetBudget(TypedDict):
    """Reads a budget for each period that has limits."""
    budget: str

BudgetPeriod = Literal["total", "day", "month"]
"""The period over which spending accumulates. Days and months are in UTC."""

class Quantities(TypedDict):
    """Exact amounts. A unit that is left out has no amount, which differs from zero."""
    tokens: NotRequired[int]
    money: NotRequired[Decimal | float]
    calls: NotRequired[int]

ReservationStatus = Literal["reserved", "settled", "released"]
"""The state of a reservation."""

class BudgetSpan(TypedDict):
    """A budget and the period of it that a reservation counts toward."""
    budget: str
    span: str

class ReservationInfo(TypedDict):
    """Amounts that are held for one call."""
    id: str
    status: ReservationStatus
    agent: str | None
    session: str | None
    model: str | None
    tool: str | None
    reserved: Quantities
    budgets: list[BudgetSpan]
    reserved_at: str
    expires_at: str

class BudgetDetail(TypedDict):
    """A budget with up to 100 of its open reservations."""
    budget: str
    period: BudgetPeriod
    span: str
    limits: Quantities
    spent: Quantities
    reserved: Quantities
    left: Quantities
    reservations: int
    inherited_from: NotRequired[str]
    held_by: list[ReservationInfo]

class ListBudgets(TypedDict):
    """Lists budgets by name."""
    limit: NotRequired[int | None]
    after: NotRequired[str | None]

class BudgetInfo(TypedDict):
    """A budget in its current period, which `span` names. `inherited_from` is the default that sets its limits."""
    budget: str
    period: BudgetPeriod
    span: str
    limits: Quantities
    spent: Quantities
    reserved: Quantities
    left: Quantities
    reservations: int
    inherited_from: NotRequired[str]

class BudgetPage(TypedDict):
    """A page of budgets."""
    budgets: list[BudgetInfo]
    next: str | None

class ReleaseReservation(TypedDict):
    """Frees a reservation without charging it."""
    id: str
    record: NotRequired[RecordEvents | None]

class ChangedReservation(TypedDict):
    """A reservation that was just made or released."""
    id: str
    status: ReservationStatus
    agent: str | None
    session: str | None
    model: str | None
    tool: str | None
    reserved: Quantities
    budgets: list[BudgetSpan]
    reserved_at: str
    expires_at: str
    recorded: NotRequired[Recorded]

class RemoveBudget(TypedDict):
    """Removes the limits of a budget for one period."""
    budget: str
    period: NotRequired[BudgetPeriod | None]

OnExpiry = Literal["release", "charge"]
"""The fate of a reservation that is neither settled nor released in time: it is freed, or charged as an estimate."""

class Reserve(TypedDict):
    """Reserves amounts from every budget that applies, or from none. The labels of the event session `session` apply too, except those whose names are in `labels`."""
    agent: NotRequired[str | None]
    session: NotRequired[str | None]
    labels: NotRequired[Sequence[str] | None]
    model: NotRequired[str | None]
    tool: NotRequired[str | None]
    tokens: NotRequired[int | str | None]
    money: NotRequired[Decimal | float | str | None]
    calls: NotRequired[int | str | None]
    ttl_ms: NotRequired[int | None]
    record: NotRequired[RecordEvents | None]
    on_expiry: NotRequired[OnExpiry | None]

class SetBudget(TypedDict):
    """Replaces all limits of a budget. A unit that is left out is unlimited."""
    budget: str
    period: NotRequired[BudgetPeriod | None]
    tokens: NotRequired[int | str | None]
    money: NotRequired[Decimal | float | str | None]
    calls: NotRequired[int | str | None]

class BudgetLimits(TypedDict):
    """The limits of a budget."""
    budget: str
    period: BudgetPeriod
    limits: Quantities

class SettleReservation(TypedDict):
    """Charges the actual or `estimated` amounts. A unit that is left out is charged as reserved."""
    id: str
    tokens: NotRequired[int | str | None]
    money: NotRequired[Decimal | float | str | None]
    calls: NotRequired[int | str | None]
    model: NotRequired[str | None]
    tool: NotRequired[str | None]
    record: NotRequired[RecordEvents | None]
    estimated: NotRequired[bool | None]

class SettledReservation(TypedDict):
    """A settled reservation. `over` is the excess, and `late` says that it had expired."""
    id: str
    status: ReservationStatus
    agent: str | None
    session: str | None
    model: str | None
    tool: str | None
    reserved: Quantities
    budgets: list[BudgetSpan]
    reserved_at: str
    expires_at: str
    spent: Quantities
    over: Quantities | None
    late: bool
    recorded: NotRequired[Recorded]

GetUsage = TypedDict("GetUsage", {
    "by": "NotRequired[Sequence[str] | None]",
    "from": "NotRequired[str | None]",
    "to": "NotRequired[str | None]",
})
"""Sums spending between two dates, grouped by any of `day`, `agent`, `model` and `tool`."""

class UsageRow(TypedDict):
    """The spending of one group. It has the members that `by` names. `estimated` is the part of it that is estimated, which includes the open reservations that are charged on expiry."""
    day: NotRequired[str]
    agent: NotRequired[str]
    model: NotRequired[str]
    tool: NotRequired[str]
    tokens: int
    money: Decimal | float
    calls: int
    estimated: NotRequired[Quantities]

class AppendEvent(TypedDict):
    """Appends one event. Metadata members that the server does not know are kept as text in `extra`."""
    session_id: str
    type: str
    payload: NotRequired[Any | None]
    metadata: NotRequired[Mapping[str, Any] | None]
    expected_sequence: NotRequired[int | None]
    fences: NotRequired[Sequence[Fence] | None]
    payload_parts: NotRequired[PayloadParts | None]

class MetadataInfo(TypedDict):
    """The usage and attribution of an event. Empty and zero members are left out."""
    worker_id: NotRequired[str]
    model: NotRequired[str]
    tool_name: NotRequired[str]
    tokens_in: NotRequired[int]
    tokens_out: NotRequired[int]
    duration_ms: NotRequired[int]
    cost_usd: NotRequired[Decimal | float]
    extra: NotRequired[dict[str, str]]

class EventInfo(TypedDict):
    """An event. With `payload_parts`, the payload is only a notice, and the client fetches the parts."""
    session_id: str
    sequence_number: int
    type: str
    payload: Any
    timestamp: str
    metadata: MetadataInfo
    payload_parts: NotRequired[PayloadParts]

WriterPolicy = Literal["append", "reject", "fenced"]
"""The policy for a second writer: both may append, it is rejected, or it takes over and fences the first."""

class CreateSession(TypedDict):
    """Creates a session. Without an id, the server chooses one."""
    id: NotRequired[str | None]
    name: NotRequired[str | None]
    labels: NotRequired[Mapping[str, str] | None]
    writers: NotRequired[WriterPolicy | None]

SessionStatus = Literal["paused", "failed", "ok"]
"""Whether a session has an open pause, has an abandoned run or ends with an `error` event, or neither."""

TokenTotals = TypedDict("TokenTotals", {
    "in": "int",
    "out": "int",
    "cost_usd": "Decimal | float",
    "estimated_calls": "NotRequired[int]",
    "unpriced_calls": "NotRequired[int]",
    "estimated_usd": "NotRequired[Decimal | float]",
})
"""The sums over `llm_request` and `llm_response` events, and the failed model calls of recorded runs. `cost_usd` includes `estimated_usd` for `estimated_calls`, and nothing for `unpriced_calls`."""

class SessionSummary(TypedDict):
    """The status and totals of a session."""
    status: SessionStatus
    last_event_type: str | None
    pauses: int
    tokens: TokenTotals
    tool_calls: int
    errors: int

class SessionInfo(TypedDict):
    """An event session. It has a `summary` only on request. If it started again after a purge, its events are those from `first_sequence` to `event_count`."""
    id: str
    name: NotRequired[str]
    created_at: str
    updated_at: str
    event_count: int
    labels: NotRequired[dict[str, str]]
    writers: WriterPolicy
    summary: NotRequired[SessionSummary]
    first_sequence: NotRequired[int]

class DeleteSession(TypedDict):
    """Hides a session, or with `purge` deletes its events too."""
    id: str
    purge: NotRequired[bool | None]

class Purge(TypedDict):
    """The progress of a purge. Repeat the call until `purged` is true."""
    purged: bool

class FoldEvents(TypedDict):
    """Runs a reducer that is installed on the server."""
    id: str
    reducer: str

class FoldInfo(TypedDict):
    """The state that a reducer computed from the first `version` events."""
    session_id: str
    version: int
    reducer: str
    reducer_version: str
    state: Any

class GetSession(TypedDict):
    """Reads a session without its events."""
    id: str
    summary: NotRequired[bool | None]

class ImportedSession(TypedDict):
    """A session to import."""
    id: str
    name: NotRequired[str | None]
    labels: NotRequired[Mapping[str, str] | None]
    created_at: str

class ImportedEvent(TypedDict):
    """An event to import."""
    sequence_number: int
    timestamp: str
    type: str
    payload: NotRequired[Any | None]
    metadata: NotRequired[Mapping[str, Any] | None]
    payload_parts: NotRequired[PayloadParts | None]

class ImportEvents(TypedDict):
    """Adds events with their own numbers and times to a session, which the first call creates."""
    session: ImportedSession
    events: NotRequired[Sequence[ImportedEvent] | None]
    writers: NotRequired[WriterPolicy | None]

class ListPauses(TypedDict):
    """Lists open pauses in no particular order. A page may be empty before `next` is null."""
    agent: NotRequired[str | None]
    session_id: NotRequired[str | None]
    ready: NotRequired[bool | None]
    limit: NotRequired[int | None]
    after: NotRequired[str | None]

class PauseInfo(TypedDict):
    """An open pause. `status` is that of its approval or tool call, or `missing`."""
    session_id: str
    id: str
    agent: str | None
    kind: PauseKind
    ref: str
    paused_at: str
    status: str
    ready: bool
    run: NotRequired[str]

class PausePage(TypedDict):
    """A page of pauses."""
    pauses: list[PauseInfo]
    next: str | None

class ListSessions(TypedDict):
    """Lists the matching sessions, newest first. Labels and creation times are indexed, and the other filters scan. `search` looks for text in ids, names and label values, ignoring case."""
    limit: NotRequired[int | None]
    offset: NotRequired[int | None]
    labels: NotRequired[Mapping[str, str] | None]
    from_time: NotRequired[str | None]
    to_time: NotRequired[str | None]
    summary: NotRequired[bool | None]
    status: NotRequired[SessionStatus | None]
    has_errors: NotRequired[bool | None]
    search: NotRequired[str | None]

class OpenWriter(TypedDict):
    """Acquires the lease that makes the caller the session's only writer."""
    id: str
    writer: str
    ttl_ms: NotRequired[int | None]
    wait_ms: NotRequired[int | None]

class HeldLease(TypedDict):
    """The lease on one resource."""
    resource: str
    token: int
    holder: str
    expires_at: str

class LeaseGrant(TypedDict):
    """The outcome of an acquisition. `leases` is empty unless it was granted."""
    granted: bool
    leases: list[HeldLease]

PruneSessions = TypedDict("PruneSessions", {
    "older_than_ms": "int",
    "from": "NotRequired[int | None]",
    "dry_run": "NotRequired[bool | None]",
})
"""Purges idle sessions, oldest first. Repeat with `from` until `next` is null."""

class SessionIdPage(TypedDict):
    """A page of session ids."""
    ids: list[str]
    next: int | None

class ReadEvents(TypedDict):
    """Reads a page of events. A filtered page may be empty before `next_seq` is null."""
    id: str
    from_seq: NotRequired[int | None]
    limit: NotRequired[int | None]
    types: NotRequired[Sequence[str] | None]
    from_time: NotRequired[str | None]
    to_time: NotRequired[str | None]

class EventsPage(TypedDict):
    """A page of events."""
    events: list[EventInfo]
    next_seq: int | None

class ListReducers(TypedDict):
    """Lists the reducers that are installed on the server."""

class ReducerInfo(TypedDict):
    """An installed reducer."""
    name: str
    version: str

ListSessionIds = TypedDict("ListSessionIds", {
    "from": "NotRequired[int | None]",
    "limit": "NotRequired[int | None]",
})
"""Lists all session ids, oldest first. A page may be empty before `next` is null."""

class GetState(TypedDict):
    """Reads the totals and the latest payloads of a session."""
    id: str

class StateInfo(TypedDict):
    """The state of a session. `data` has the latest appended payload of each event type."""
    session_id: str
    version: int
    data: dict[str, Any]
    last_event_at: str | None
    event_count: int
    tokens: TokenTotals
    tool_calls: int
    errors: int
    data_parts: NotRequired[dict[str, PayloadParts]]

TotalsBy = Literal["all", "model", "tool", "worker"]
"""The grouping of a session's totals."""

class GetTotals(TypedDict):
    """Reads the totals of a session, now or as of the time `at`."""
    id: str
    by: NotRequired[TotalsBy | None]
    at: NotRequired[str | None]

class EventTotals(TypedDict):
    """The sums over events. `types` counts them by type."""
    events: NotRequired[int]
    tokens: NotRequired[TokenTotals]
    tool_calls: NotRequired[int]
    errors: NotRequired[int]
    duration_ms: NotRequired[int]
    types: NotRequired[dict[str, int]]

class RunFence(TypedDict):
    """One attempt of a run."""
    id: str
    invocation: str

class AbandonGuard(TypedDict):
    """Declares that the caller got no verdict from the `guard.begin` that it sent under the transaction id `request`, and will not run the tool. A claim that this request got is released, and it can no longer get one. It is never fenced."""
    session_id: str
    run: RunFence
    agent: str
    parent: NotRequired[str | None]
    step: str
    call_id: str
    request: str

class GuardAbandoned(TypedDict):
    """`released` is whether the request had an unsettled claim."""
    released: bool

class BusinessKey(TypedDict):
    """A business key. `name` is its masked ledger key, and `sha256` the hash of the unmasked one."""
    name: str
    sha256: str

class DefaultArgument(TypedDict):
    """A validated argument that the model did not send. `path` is an array of member names and indices."""
    path: Any
    value: Any

class TypedArgument(TypedDict):
    """An argument that guard functions receive as a type that JSON lacks, such as `decimal` or `bigint`."""
    path: Any
    type: str

FindingOutcome = Literal["succeeded", "not_done", "unknown"]
"""The answer of an application's `reconcile` function."""

class GuardFinding(TypedDict):
    """The result of reconciling a claim. `claim` and `asked_at_ms` repeat those of the verdict, and `blocking_key` the key of its `blocking` call. With `is_masked`, the mask has changed the `output`."""
    claim: int
    asked_at_ms: int
    outcome: FindingOutcome
    output: NotRequired[Any | None]
    blocking_key: NotRequired[str | None]
    is_masked: NotRequired[bool | None]

class EnclosingSteps(TypedDict):
    """The tool calls inside which a guarded function is called. `steps` are the guarded ones, innermost first, and `plan` is that of the nearest. `token` is random, and tells a second call of the function from a retry."""
    steps: Sequence[str]
    plan: NotRequired[str | None]
    token: str

class ReleasedArguments(TypedDict):
    """The digests that a client of release 0.4 gave the same arguments. They match its approvals and claims, and are not stored."""
    digest: str
    given: str
    defaults: NotRequired[Sequence[DefaultArgument] | None]

class ReplayedCall(TypedDict):
    """Marks a call in code that a later attempt executes from the start: an entry function, or the tool call or graph node that `task` identifies. It has no new effect until the attempt has met the recorded ones of the entry function and of its task. A call `is_own` if that code makes it, and no model has planned it. `errors` counts the safe errors that this attempt has had from the step."""
    is_own: bool
    errors: int
    task: NotRequired[str | None]

class GuardedFunction(TypedDict):
    """Identifies a guarded function among the `rivals` that have its name. A request that meets a rival's call or claim is refused with the reason `other_function`."""
    id: str
    rivals: Sequence[str]

class BeginGuard(TypedDict):
    """Decides a guarded call. `plan` is the event key of the response that planned it. `has_result` says that the caller has the step's recorded result, for which `reuse` then stands. Clients of release 0.3 list the steps of replaced plans in `displaced`. With `check_only`, it never claims, waits or asks for a reconciliation. The first `idempotency_key` of an effect is stored with its claim. `lookup_error` is the masked text of the exception that made the `finding` unknown. Holds apply to the guard's `labels` as to the run's. A call outside any run may send `record.run.start`. The commit then also starts the first run of its session. If the call has succeeded and the session's last run has completed, the verdict is `reuse` with `is_repeat`, and nothing is committed. In any other case the request is refused, and the caller uses `runs.acquire`."""
    session_id: str
    run: RunFence
    agent: str
    parent: NotRequired[str | None]
    step: str
    call_id: str
    plan: NotRequired[str | None]
    tool: str
    holder: str
    id: str
    key: NotRequired[BusinessKey | None]
    input: Any
    digest: str
    given: str
    defaults: NotRequired[Sequence[DefaultArgument] | None]
    notes: NotRequired[Sequence[DefaultArgument] | None]
    types: NotRequired[Sequence[TypedArgument] | None]
    displaced: NotRequired[Sequence[str] | None]
    approval: bool
    approval_ttl_ms: int
    claim_ms: int
    keep_ms: int
    settle_after_ms: int
    can_reconcile: bool
    is_strict: NotRequired[bool | None]
    finding: NotRequired[GuardFinding | None]
    reason: NotRequired[str | None]
    within: NotRequired[EnclosingSteps | None]
    idempotency_key: NotRequired[str | None]
    check_only: NotRequired[bool | None]
    has_result: NotRequired[bool | None]
    wait_ms: NotRequired[int | None]
    record: NotRequired[RecordEvents | None]
    lookup_error: NotRequired[str | None]
    labels: NotRequired[Mapping[str, str] | None]
    released: NotRequired[ReleasedArguments | None]
    replay: NotRequired[ReplayedCall | None]
    function: NotRequired[GuardedFunction | None]

GuardVerdict = Literal["execute", "reuse", "refuse", "pause", "wait", "reconcile", "revise"]
"""The next action of the caller of `guard.begin`. After the last three, it repeats the request."""

RefusalStatus = Literal["rejected", "conflict", "error"]
"""The status of the tool result that reports a refusal to the model."""

GuardPauseKind = Literal["approval", "outcome_unknown", "hold"]
"""The reason why a guarded call pauses."""

class BlockingCall(TypedDict):
    """An earlier call whose unknown outcome blocks the caller's. The caller must report `unknown` unless it can restore the `types` in the `input`, the result has the `digest`, and its guard derives `key_sha256` from it."""
    key: str
    key_sha256: NotRequired[str]
    call_id: str
    idempotency_key: str
    input: Any
    digest: str
    types: list[TypedArgument]

class AddedEvent(TypedDict):
    """An event that the server added to the session."""
    type: str
    payload: Any
    sequence: int

class GuardDecision(TypedDict):
    """The response to `guard.begin`, with the call's ledger `key`. The verdict `execute` has a `claim`, unless an enclosing call holds it; `reuse` an `output`; `refuse` a `status` and a `text`; `pause` a `kind` and an `id`; `reconcile` a `claim` and `asked_at_ms`; and `revise` the `defaults` to use or a `reason` to mask. `execute` and `reconcile` have the stored `idempotency_key`. `execute` has `is_identified`, except from a node of release 0.3, which relies on `displaced` and so must not decide a call without a key. With `blocking`, `reconcile` asks about that call instead of the caller's. `reuse` says whether its output `is_masked`. `refuse` has `raised` if it repeats a recorded error. `execute` has a `warning` where a strict guard would have asked a person. `reuse` with `is_repeat` has started no run, and needs no `guard.finish`."""
    verdict: GuardVerdict
    key: str
    claim: NotRequired[int]
    output: NotRequired[Any]
    status: NotRequired[RefusalStatus]
    text: NotRequired[str]
    kind: NotRequired[GuardPauseKind]
    id: NotRequired[str]
    asked_at_ms: NotRequired[int]
    defaults: NotRequired[list[DefaultArgument]]
    reason: NotRequired[str]
    idempotency_key: NotRequired[str]
    is_identified: NotRequired[bool]
    blocking: NotRequired[BlockingCall]
    is_masked: NotRequired[bool]
    raised: NotRequired[Any]
    warning: NotRequired[str]
    is_repeat: NotRequired[bool]
    recorded: NotRequired[Recorded]
    events: NotRequired[list[AddedEvent]]

ToolOutcome = Literal["succeeded", "failed", "unknown"]
"""The outcome that the holder of a claim reports. `unknown` makes the call ambiguous."""

class RaisedError(TypedDict):
    """A safe error that later attempts get again. `number` repeats the call's `errors`, and `value` is the client's."""
    number: int
    value: Any

class FinishGuard(TypedDict):
    """Records the end of a guarded call, with the `outcome` of its `claim` if it has one. It is never fenced. A failure with `is_safe_error` gives the next claim another idempotency key. `lookup_error` is the masked text of the exception that `reconcile` raised for an unknown outcome. With `is_masked`, the mask has changed the `output`. With `completes_run`, the same commit releases the run as completed, if the attempt owns it and the session has no pause."""
    session_id: str
    run: RunFence
    agent: str
    parent: NotRequired[str | None]
    step: str
    call_id: str
    key: str
    claim: NotRequired[int | None]
    outcome: NotRequired[ToolOutcome | None]
    output: NotRequired[Any | None]
    error: NotRequired[str | None]
    is_error_result: NotRequired[bool | None]
    record: NotRequired[RecordEvents | None]
    is_safe_error: NotRequired[bool | None]
    lookup_error: NotRequired[str | None]
    is_masked: NotRequired[bool | None]
    raised: NotRequired[RaisedError | None]
    completes_run: NotRequired[bool | None]

class GuardFinished(TypedDict):
    """The response to `guard.finish`. It has `released` if `completes_run` has taken effect."""
    released: NotRequired[bool]
    recorded: NotRequired[Recorded]
    events: NotRequired[list[AddedEvent]]

class GetGuardResult(TypedDict):
    """Reads what a later turn's model is told about a tool call whose run recorded no result."""
    session_id: str
    step: str

class GuardResult(TypedDict):
    """`output` is the call's result if it is known to have succeeded, and otherwise a text that says what is known."""
    succeeded: bool
    output: Any

class CheckpointRef(TypedDict):
    """Names a checkpoint of all documents of a guild."""
    guild_id: str
    name: str

class CheckpointInfo(TypedDict):
    """A checkpoint of a guild."""
    name: str
    timestamp: int

class GuildRef(TypedDict):
    """Names a guild."""
    guild_id: str

class LiftHold(TypedDict):
    """Lifts a hold, which makes the runs that it paused ready."""
    scope: str

class LiftedHold(TypedDict):
    """The response to `holds.lift`. `lifted` is false if the scope had no hold."""
    lifted: bool

class ListHolds(TypedDict):
    """Lists all holds by scope."""

class HoldInfo(TypedDict):
    """A hold, with the person who set it."""
    scope: str
    reason: str | None
    by: str | None
    set_at: str

class HoldList(TypedDict):
    """The holds of a namespace."""
    holds: list[HoldInfo]

class SetHold(TypedDict):
    """Sets or replaces a hold. `by` defaults to the name of the caller's token."""
    scope: str
    reason: NotRequired[str | None]
    by: NotRequired[str | None]

class CallInFlight(TypedDict):
    """A tool call with a live claim, whose side effect may still happen."""
    key: str
    tool: str
    session: str | None
    run: str | None
    claimed_at: str

class PlacedHold(TypedDict):
    """Nothing in the hold's scope is claimed after `commit_ts`. `in_flight` has its guarded calls as of that commit. `warnings` says why the hold may not stop what it is meant to."""
    hold: HoldInfo
    commit_ts: int
    in_flight: list[CallInFlight]
    warnings: NotRequired[list[str]]

class AcquireLease(TypedDict):
    """Acquires all the resources or none. With `take_over`, fences their current holders."""
    resources: Sequence[str]
    holder: str
    ttl_ms: NotRequired[int | None]
    wait_ms: NotRequired[int | None]
    take_over: NotRequired[bool | None]

class GetLease(TypedDict):
    """Reads the state of one resource."""
    resource: str

class LeaseInfo(TypedDict):
    """The state of a resource. `queue` names the first ten waiters."""
    resource: str
    held: bool
    holder: str | None
    token: int
    expires_at: str | None
    waiting: int
    queue: list[str]

class ReleaseLease(TypedDict):
    """Releases leases that the caller still holds."""
    fences: Sequence[Fence]

class RenewLease(TypedDict):
    """Extends leases that the caller still holds."""
    fences: Sequence[Fence]
    holder: str
    ttl_ms: NotRequired[int | None]

class ListLimits(TypedDict):
    """Lists all limits by name."""

class LimitInfo(TypedDict):
    """A limit, with the token or person that set it. `warnings` says why it may not bind what it is meant to."""
    name: str
    tools: list[str]
    amount: str | None
    each: str | None
    max: str | None
    per: LimitPeriod
    by: list[str]
    over: LimitAction
    approvers: int
    approver_settles: bool
    set_by: str | None
    set_at: str
    warnings: NotRequired[list[str]]

class LimitList(TypedDict):
    """The limits of a namespace."""
    limits: list[LimitInfo]

class RemoveLimit(TypedDict):
    """Removes a limit. Its sums stay until their period ends, and count again if it is set again."""
    name: str

class RemovedLimit(TypedDict):
    """The response to `limits.remove`. `removed` is false if there was no such limit."""
    removed: bool

class SetLimit(TypedDict):
    """Sets or replaces a limit on the calls of `tools`. `amount` is the path of an argument, such as `payment.total`; without it, each call counts as 1. `each` bounds one call, and `max` the sum `per` period. Each item of `by` is `label:NAME` or `argument:PATH`, whose values get separate sums. `over` defaults to `refuse`. With `approver_settles`, only an approver can reconcile a call as failed by hand."""
    name: str
    tools: Sequence[str]
    amount: NotRequired[str | None]
    each: NotRequired[str | None]
    max: NotRequired[str | None]
    per: NotRequired[LimitPeriod | None]
    by: NotRequired[Sequence[str] | None]
    over: NotRequired[LimitAction | None]
    approvers: NotRequired[int | None]
    approver_settles: NotRequired[bool | None]

class GetLimitUsage(TypedDict):
    """Reads the sums of a limit in the current period, in no particular order. `group` selects one by its values, in the order of `by`, and `percent_min` those that have reached this share of `max`. A page may be empty before the end."""
    name: str
    group: NotRequired[Sequence[str] | None]
    percent_min: NotRequired[int | None]
    limit: NotRequired[int | None]
    after: NotRequired[str | None]

class LimitSum(TypedDict):
    """The sum of one group in one period, which `id` identifies. `group` maps each item of `by` to its value, and is null once the record of the group's first call is erased or gone. `exceeded` counts the calls that were admitted although they exceeded the limit."""
    id: str
    group: dict[str, str] | None
    used: str
    exceeded: int

class LimitUsage(TypedDict):
    """A page of a limit's sums in the period that begins on the date `period`."""
    sums: list[LimitSum]
    limit: LimitInfo
    period: str
    ends_at: str
    next: str | None

class GetRerun(TypedDict):
    """Reads a report's cases in order; 200 by default."""
    id: str
    limit: NotRequired[int | None]
    cursor: NotRequired[str | None]

RerunModel = Literal["recorded", "live"]
"""The source of a rerun's model responses."""

class RerunCounts(TypedDict):
    """The number of finished cases with each status."""
    same: NotRequired[int]
    minor: NotRequired[int]
    different: NotRequired[int]
    failed: NotRequired[int]
    error: NotRequired[int]
    skipped: NotRequired[int]

class RerunInfo(TypedDict):
    """A stored header."""
    id: str
    name: str | None
    model: RerunModel
    conversations: int
    repeats: int
    counts: RerunCounts
    cost_usd: Decimal | float
    updated_at: str

class RerunCase(TypedDict):
    """A stored case."""
    number: int
    session_id: str
    result: dict[str, Any]

class RerunCasePage(TypedDict):
    """A page of cases, which may be short; `cursor` is null after the last."""
    report: RerunInfo
    cases: list[RerunCase]
    cursor: str | None

class ListReruns(TypedDict):
    """Lists reports, newest first; 50 by default."""
    limit: NotRequired[int | None]
    cursor: NotRequired[str | None]

class RerunPage(TypedDict):
    """A page of reports; `cursor` is null after the last."""
    reports: list[RerunInfo]
    cursor: str | None

class RerunHeader(TypedDict):
    """The part of a report that survives the erasure of its conversations. `id` is a version 7 UUID."""
    id: str
    name: NotRequired[str | None]
    model: RerunModel
    conversations: int
    repeats: int
    counts: RerunCounts
    cost_usd: Decimal | float

class NewRerunCase(TypedDict):
    """One rerun of a session. `event_key` names a recorded event, which a new session with the same id lacks."""
    number: int
    session_id: str
    event_key: str
    result: Mapping[str, Any]

class SaveRerun(TypedDict):
    """Creates or replaces a report's header, and optionally one of its cases."""
    report: RerunHeader
    entry: NotRequired[NewRerunCase | None]

class SavedRerun(TypedDict):
    """`is_stored` is false if the case's session no longer exists."""
    is_stored: bool

AcquireMode = Literal["new", "continue", "resume"]
"""The kind of an invocation: a new message, a continuation by the framework, or an explicit resume."""

class RunAnswer(TypedDict):
    """An answer to an interrupt. `question` identifies the interrupt in the framework's terms."""
    digest: str
    question: NotRequired[str | None]

class AcquireRun(TypedDict):
    """Takes over the run that an invocation continues, or starts one. With `is_named`, only `id` selects it. With `if_ready`, a named run is skipped unless `runs.poll` would offer it. With `answer`, an `id` that names no run identifies that answer, and selects the run that received it or waits for it. After the verdict `queued`, the caller renews its lease and repeats the request with that run's `id` and `is_waiting`. It is `skipped` if another worker has taken the run. With `accepts_result`, a run that has stored its result is not acquired, and the verdict is `completed`."""
    session_id: str
    id: str
    is_named: NotRequired[bool | None]
    mode: AcquireMode
    agent: NotRequired[str | None]
    labels: NotRequired[Mapping[str, str] | None]
    context: NotRequired[Any | None]
    version: NotRequired[str | None]
    input: NotRequired[str | None]
    history: NotRequired[str | None]
    instructions: NotRequired[str | None]
    supersede: NotRequired[SupersedeScope | None]
    on_message: NotRequired[OnMessage | None]
    on_running: NotRequired[OnRunning | None]
    entry: NotRequired[str | None]
    is_inferred: NotRequired[bool | None]
    request: NotRequired[str | None]
    settings: NotRequired[Any | None]
    queued_settings: NotRequired[Any | None]
    input_messages: NotRequired[Sequence[str] | None]
    worker: str
    invocation: str
    lease_ms: int
    create: NotRequired[SessionSeed | None]
    wait_ms: NotRequired[int | None]
    if_ready: NotRequired[bool | None]
    answer: NotRequired[RunAnswer | None]
    is_waiting: NotRequired[bool | None]
    accepts_result: NotRequired[bool | None]

AcquireVerdict = Literal["started", "acquired", "wait", "paused", "superseded", "cancelled", "skipped", "queued", "completed"]
"""The answer to `runs.acquire`. The caller owns the run only if it is `started` or `acquired`."""

RunStatus = Literal["running", "paused", "ready", "abandoned", "completed", "failed", "superseded", "parked", "cancelled"]
"""The state of a run. An abandoned run's owner has no lease, a parked run was abandoned three times, and a ready run waits only for a worker."""

class RunCancellation(TypedDict):
    """The person who cancelled a run, and the reason. With `is_stop`, `runs.stop` or a later message did."""
    by: str | None
    reason: str | None
    is_stop: NotRequired[bool]

class RunInfo(TypedDict):
    """A run. `owner` is the worker of a running run. Only `runs.get` returns the user messages in `input`, and the granted approvals whose calls the run has not reached. Only that method and `runs.acquire` return `settings`, and `undelivered_calls`: the keys of the strict calls that earlier attempts have claimed, that may have taken effect, and whose results the run has not received. A paused run that `is_queued` waits for its turn."""
    id: str
    session_id: str
    agent: str
    status: RunStatus
    labels: dict[str, str]
    context: Any
    version: str | None
    attempt: int
    owner: str | None
    started_at: str
    updated_at: str
    error: str | None
    input: NotRequired[list[Any]]
    crashes: int
    hold: NotRequired[HoldInfo]
    cancellation: NotRequired[RunCancellation]
    entry: NotRequired[str]
    settings: NotRequired[Any]
    unused_approvals: NotRequired[list[str]]
    undelivered_calls: NotRequired[list[str]]
    is_queued: NotRequired[bool]

class PausedCall(TypedDict):
    """The tool call at which a run waits. `ref` is the id of the approval or the key of the tool call."""
    kind: PauseKind
    ref: str
    tool: str
    arguments: Any

class RunAcquisition(TypedDict):
    """The response to `runs.acquire`. `previous` is the status that an acquired run had before. `answered` is present if the answer was delivered before, and has the `question` of that delivery. With `follows_cut_off`, the previous turn was cancelled or abandoned, and its worker may still write the history. The verdict `completed` has the stored `result`."""
    verdict: AcquireVerdict
    run: NotRequired[RunInfo]
    previous: NotRequired[RunStatus]
    pause: NotRequired[PausedCall]
    answered: NotRequired[str]
    follows_cut_off: NotRequired[bool]
    result: NotRequired[Any]

class GetAttention(TypedDict):
    """Summarizes stalled work. Ready runs and granted approvals count after `overdue_ms`, by default 30 seconds."""
    overdue_ms: NotRequired[int | None]
    limit: NotRequired[int | None]

class AttentionCounts(TypedDict):
    """The numbers of stalled runs and approvals. `unserved` counts the overdue ready runs."""
    parked: int
    abandoned: int
    unserved: int
    held: int
    unused_approvals: int

class StalledRun(TypedDict):
    """A run that has been parked, abandoned or ready `since` some time."""
    session_id: str
    id: str
    agent: str
    status: RunStatus
    attempt: int
    crashes: int
    since: str

class UnusedApproval(TypedDict):
    """An approval that was granted, but whose action has not been executed."""
    id: str
    action: str
    session: str | None
    since: str

class RestoredRun(TypedDict):
    """A run that waits for its release after a restore. The pause of a client without runs has no `id`."""
    session_id: str
    id: str | None
    agent: str
    status: RunStatus
    since: str

FoundingRisk = Literal["other_archive", "unreadable_archive"]
"""Why an empty cluster may replace a lost one: its archive holds another cluster, or could not be listed."""

class RestoreBacklog(TypedDict):
    """The work that a restore to the time `point` has left for an operator. `runs` has up to `limit` of the `waiting` runs. With `is_holding_new_runs`, commits may be lost, and every run that begins now also waits. With `founding`, there was no restore: the cluster was founded empty at that time, and may replace a lost one."""
    point: str
    waiting: int
    runs: list[RestoredRun]
    is_deletion_suspended: bool
    is_holding_new_runs: bool
    founding: NotRequired[FoundingRisk]

class AttentionSummary(TypedDict):
    """Stalled work, oldest first, with up to `limit` approvals and runs of each status. With `is_partial`, there was too much to examine, and the counts are lower bounds. `restore` is absent unless a restore has left something to do."""
    counts: AttentionCounts
    runs: list[StalledRun]
    approvals: list[UnusedApproval]
    holds: list[HoldInfo]
    is_partial: bool
    restore: NotRequired[RestoreBacklog]

class AwaitStops(TypedDict):
    """Waits until one of a worker's attempts is stopped whose `invocation` is not `known`."""
    worker: str
    known: NotRequired[Sequence[str] | None]
    wait_ms: NotRequired[int | None]

class StoppedAttempts(TypedDict):
    """The stopped attempts that a worker has yet to release."""
    invocations: list[str]

class CancelRun(TypedDict):
    """Ends an unfinished or failed run, and withdraws its approvals. `by` defaults to the name of the caller's token."""
    session_id: str
    id: str
    reason: NotRequired[str | None]
    by: NotRequired[str | None]

class CancelledRun(TypedDict):
    """The run claims nothing after `commit_ts`, which is null if it had already completed or been superseded."""
    run: RunInfo
    commit_ts: int | None
    in_flight: list[CallInFlight]

class ExportCalls(TypedDict):
    """Reads up to `limit` calls (default 1,000) after a cursor, by day and then in commit order."""
    cursor: NotRequired[str | None]
    since: NotRequired[str | None]
    until: NotRequired[str | None]
    include_text: NotRequired[bool | None]
    limit: NotRequired[int | None]

CallKind = Literal["model", "tool"]
"""The kind of an exported call."""

class RegisterApprover(TypedDict):
    """A person who has `approved` or `refused` a call, with the name of the token that was used."""
    by: str
    token: str | None
    decision: str
    at: str

class ExportedCall(TypedDict):
    """A model or tool call, identified by its session and the sequence number of its last event. With `include_text`, `input` is the run's user message or the tool's arguments, and `output` the response, result or error. A guarded call that was claimed or refused also has the last five members, from its row of the register."""
    day: str
    time: str
    session_id: str
    sequence: int
    run_id: str | None
    agent: str | None
    kind: CallKind
    model: str | None
    tool: str | None
    node: str | None
    status: str
    tokens_in: int
    tokens_out: int
    cost_usd: Decimal | float
    cost_basis: str | None
    duration_ms: int | None
    trace_id: str | None
    user: str | None
    labels: dict[str, str]
    input: NotRequired[str]
    output: NotRequired[str]
    key: NotRequired[str]
    amount: NotRequired[str]
    limits: NotRequired[list[str]]
    approval_id: NotRequired[str]
    approvers: NotRequired[list[RegisterApprover]]

class ExportedCalls(TypedDict):
    """A page of calls, which may be empty before it is `done`. Keep the last cursor for the next export."""
    calls: list[ExportedCall]
    cursor: str
    done: bool

class ScoreFilter(TypedDict):
    """Matches a run that has a score with this name, within these inclusive bounds."""
    name: NotRequired[str | None]
    min: NotRequired[Decimal | float | None]
    max: NotRequired[Decimal | float | None]

RunOrder = Literal["time", "cost", "duration", "estimate"]
"""The order of found runs: the newest, the most expensive or the slowest first. `cost` leaves out estimates, and `estimate` ranks only the runs that have any."""

class FindRuns(TypedDict):
    """Finds up to `limit` runs (default 50) that match all filters. `text` searches messages, ignoring case."""
    since: NotRequired[str | None]
    until: NotRequired[str | None]
    agent: NotRequired[str | None]
    labels: NotRequired[Mapping[str, str] | None]
    status: NotRequired[RunStatus | None]
    tool: NotRequired[str | None]
    score: NotRequired[ScoreFilter | None]
    text: NotRequired[str | None]
    sort: NotRequired[RunOrder | None]
    limit: NotRequired[int | None]
    cursor: NotRequired[str | None]

class RunScore(TypedDict):
    """A score of a run."""
    name: str
    value: Decimal | float
    comment: str | None
    author: str | None

class MessageMatch(TypedDict):
    """The first event of a run that contains the text, and the text around the match."""
    sequence: int
    excerpt: str

class FoundRun(TypedDict):
    """A run with its sums. `duration_ms` excludes pauses. Its events begin at or after `first_sequence`, and `input` is the start of its user message. A paused run that `is_queued` waits for its turn."""
    session_id: str
    id: str
    agent: str
    status: RunStatus
    labels: dict[str, str]
    started_at: str
    duration_ms: int
    model_calls: int
    tool_calls: int
    errors: int
    tokens_in: int
    tokens_out: int
    cost_usd: Decimal | float
    estimated_calls: int
    unpriced_calls: int
    estimated_usd: NotRequired[Decimal | float]
    tools: list[str]
    scores: list[RunScore]
    first_sequence: int
    input: str | None
    match: NotRequired[MessageMatch]
    is_queued: NotRequired[bool]

class FoundRuns(TypedDict):
    """A page of runs, which may be empty before `cursor` is null. The search has examined `scanned` of at most `total` runs so far. With `is_partial`, there were too many running or abandoned runs to sort them all."""
    runs: list[FoundRun]
    cursor: str | None
    scanned: int
    total: int
    is_partial: bool

class FollowRun(TypedDict):
    """Waits until a run has events after the sequence number `after`, leaves the given `status`, or ends."""
    session_id: str
    id: str
    after: NotRequired[int | None]
    status: NotRequired[RunStatus | None]
    limit: NotRequired[int | None]
    wait_ms: NotRequired[int | None]

class RunProgress(TypedDict):
    """A run's next events, and the `after` of the next request. `run` is null until it starts. The last page is `done`, and has the event with a completed run's answer as its `result`."""
    run: RunInfo | None
    events: list[EventInfo]
    after: int
    done: bool
    result: NotRequired[EventInfo]

class GetRun(TypedDict):
    """Reads a run with its input."""
    session_id: str
    id: str

class RenewWorker(TypedDict):
    """Renews the lease under which a worker owns all its runs."""
    worker: str
    lease_ms: int

class RegisterPeriod(TypedDict):
    """The lifetime of new rows of the register, which then outlive their sessions. With 0, each row is deleted with its session."""
    keep_ms: int

class ListRuns(TypedDict):
    """Lists the runs of a session, oldest first, or the unfinished runs of the namespace in no particular order. A page may be empty before `next` is null."""
    session_id: NotRequired[str | None]
    agent: NotRequired[str | None]
    status: NotRequired[RunStatus | None]
    limit: NotRequired[int | None]
    after: NotRequired[str | None]

class RunPage(TypedDict):
    """A page of runs."""
    runs: list[RunInfo]
    next: str | None

class ServedEntry(TypedDict):
    """The runs that began at one entry point of an agent, or without any."""
    agent: str
    entry: NotRequired[str | None]

class RunRef(TypedDict):
    """The identity of a run."""
    session_id: str
    id: str

class PollRuns(TypedDict):
    """Waits for the ready and abandoned runs of `entries`; without them, for those of `agent` that have neither an entry point nor settings. With `version`, it waits only for runs that this version started."""
    agent: str
    entries: NotRequired[Sequence[ServedEntry] | None]
    version: NotRequired[str | None]
    exclude: NotRequired[Sequence[RunRef] | None]
    limit: NotRequired[int | None]
    wait_ms: NotRequired[int | None]

class OfferedRuns(TypedDict):
    """Runs to acquire with `if_ready`. Other workers are offered the same ones."""
    runs: list[RunInfo]

class ReadRegister(TypedDict):
    """Reads up to `limit` rows of the register (default 1,000) after a cursor, oldest first. `key` is a ledger key or a business key."""
    cursor: NotRequired[str | None]
    since: NotRequired[str | None]
    until: NotRequired[str | None]
    tool: NotRequired[str | None]
    key: NotRequired[str | None]
    include_text: NotRequired[bool | None]
    limit: NotRequired[int | None]

CallOutcome = Literal["succeeded", "failed", "refused", "unknown", "running"]
"""The state of a row of the register. A call that is `running` or `unknown` may have taken effect."""

class RegisterRow(TypedDict):
    """A claim or a refusal of a guarded call, as of now. `amount` is the exact decimal that the first of its `limits` with an amount has read. `requester` is the worker's token. An erasure leaves no key, requester, approval, reason, run or input."""
    time: str
    commit: int
    tool: str
    key: str | None
    outcome: CallOutcome
    amount: str | None
    limits: list[str]
    requester: str | None
    approval_id: str | None
    approvers: list[RegisterApprover]
    reconciled_by: str | None
    reason: str | None
    session_id: str | None
    run_id: str | None
    agent: str | None
    user: str | None
    labels: dict[str, str]
    input: NotRequired[str]

class RegisterPage(TypedDict):
    """A page of rows, which may be empty before `cursor` is null. `since` and `until` are the request's, as dates."""
    rows: list[RegisterRow]
    cursor: str | None
    since: str | None
    until: str | None
    keep_ms: int

ReleaseStatus = Literal["completed", "failed", "paused", "ready"]
"""The status in which an attempt leaves its run. `ready` hands it back for another worker."""

class AwaitedCall(TypedDict):
    """The pause of a guarded call in another session, as `guard.begin` reported it."""
    kind: GuardPauseKind
    id: str

class ReleaseRun(TypedDict):
    """Ends an attempt. `record` is written even if the attempt no longer owns the run. A paused run also `awaits` the calls that its threads have made as runs of their own. A completed run may store a `result` for later deliveries of its input. A failed one names in `unhandled` the steps whose safe errors have ended it, which a retry executes again."""
    session_id: str
    id: str
    invocation: str
    status: ReleaseStatus
    error: NotRequired[str | None]
    awaits: NotRequired[Sequence[AwaitedCall] | None]
    result: NotRequired[Any | None]
    unhandled: NotRequired[Sequence[str] | None]
    record: NotRequired[RecordEvents | None]

class RunRelease(TypedDict):
    """The response to `runs.release`. `released` is false if the attempt no longer owned the run."""
    released: bool
    recorded: NotRequired[Recorded]

class ReleaseRestored(TypedDict):
    """Lets the restored runs of a session continue. Each of their guarded calls is then reconciled before it executes."""
    session_id: str

class ReleasedRestored(TypedDict):
    """The response to `runs.release_restored`. `released` is false if nothing in the session was waiting."""
    released: bool

class RetryRun(TypedDict):
    """Makes a parked, abandoned or failed run ready, and resets its count of crashes."""
    session_id: str
    id: str

class ScoreRun(TypedDict):
    """Scores a run, by default the session's latest. It replaces the score with the same name and author. `author` defaults to the name of the caller's token."""
    session_id: str
    run_id: NotRequired[str | None]
    name: str
    value: Decimal | float
    comment: NotRequired[str | None]
    author: NotRequired[str | None]

class ScoredRun(TypedDict):
    """The sequence number of a score's event. `run_id` is null if the session has no runs."""
    session_id: str
    run_id: str | None
    sequence: int

class StopRuns(TypedDict):
    """Cancels the unfinished runs of a session, including the queued ones, and makes their workers abort their model calls."""
    session_id: str
    reason: NotRequired[str | None]
    by: NotRequired[str | None]

class StoppedRuns(TypedDict):
    """The runs that were stopped, oldest first."""
    runs: list[RunInfo]

RunGrouping = Literal["agent", "model", "tool", "label", "node"]
"""The grouping of daily totals."""

class GetRunTotals(TypedDict):
    """Reads daily totals, and those of the top `limit` groups (default 10). `label` names the label to group by."""
    since: NotRequired[str | None]
    until: NotRequired[str | None]
    by: NotRequired[RunGrouping | None]
    label: NotRequired[str | None]
    limit: NotRequired[int | None]

class RunSums(TypedDict):
    """Exact sums. `errors` counts failed calls. The percentiles are within 10% or 1 ms; they describe completed and failed runs, or the calls of a model, tool or node. `estimated_usd` is the part of `cost_usd` that is estimated."""
    runs: int
    failed_runs: int
    model_calls: int
    tool_calls: int
    errors: int
    tokens_in: int
    tokens_out: int
    cost_usd: Decimal | float
    estimated_calls: int
    unpriced_calls: int
    estimated_usd: NotRequired[Decimal | float]
    p50_ms: int | None
    p95_ms: int | None

class DaySums(TypedDict):
    """The sums of one day."""
    day: str
    sums: RunSums

class GroupSums(TypedDict):
    """The sums of one group, and of the days on which it was active."""
    name: str
    sums: RunSums
    days: list[DaySums]

class UnsettledCalls(TypedDict):
    """Budgeted model calls that are in flight or were cut off by a crash, and their reservations. No sum includes them."""
    calls: int
    reserved_usd: Decimal | float

class RunTotals(TypedDict):
    """The totals of a period, and of each of its days. Groups are sorted by their cost without estimates, then by calls. `other` is the rest of the total. `labels` lists label names. With `is_partial`, some groups were not examined or did not fit, and count in `other`."""
    since: str
    until: str
    sums: RunSums
    days: list[DaySums]
    groups: list[GroupSums]
    other: GroupSums | None
    group_count: int
    labels: list[str]
    unsettled: UnsettledCalls
    is_partial: bool

StateOwner = Literal["agent", "guild", "global"]
"""The kind of owner of a document."""

class FetchDocument(TypedDict):
    """Reads a document or a path in it: now, at a version, or at a time."""
    state_owner: NotRequired[StateOwner | None]
    guild_id: NotRequired[str | None]
    agent_id: NotRequired[str | None]
    state_path: NotRequired[str | None]
    version: NotRequired[int | None]
    timestamp: NotRequired[int | None]

class FetchedDocument(TypedDict):
    """A document as it was read."""
    state_owner: StateOwner
    guild_id: str | None
    agent_id: str | None
    state: dict[str, Any]
    version: int
    timestamp: int
    state_path: str | None
    fetch_timestamp: int
    is_latest: bool

class LoadDocument(TypedDict):
    """Replaces a document and sets its version."""
    state_owner: NotRequired[StateOwner | None]
    guild_id: NotRequired[str | None]
    agent_id: NotRequired[str | None]
    state: Mapping[str, Any]
    version: NotRequired[int | None]

class DocumentInfo(TypedDict):
    """A version of a document. One that was never written is empty, with version and timestamp 0."""
    state_owner: StateOwner
    guild_id: str | None
    agent_id: str | None
    state: dict[str, Any]
    version: int
    timestamp: int

class DocumentRef(TypedDict):
    """Names a document; by default that of a guild."""
    state_owner: NotRequired[StateOwner | None]
    guild_id: NotRequired[str | None]
    agent_id: NotRequired[str | None]

UpdateFormat = Literal["json-merge-patch", "json-patch"]
"""The format of an update: RFC 7396 or RFC 6902."""

class UpdateDocument(TypedDict):
    """Patches a document. A JSON Patch goes in the member `operations` of `state_update`."""
    state_owner: NotRequired[StateOwner | None]
    guild_id: NotRequired[str | None]
    agent_id: NotRequired[str | None]
    update_format: NotRequired[UpdateFormat | None]
    state_update: Mapping[str, Any]
    update_path: NotRequired[str | None]
    update_version: NotRequired[int | None]
    update_timestamp: NotRequired[int | None]
    fences: NotRequired[Sequence[Fence] | None]

class AskAgain(TypedDict):
    """Makes the next `lookup` of an ambiguous call due at once, and restarts its backoff."""
    key: str

class ToolLookup(TypedDict):
    """The latest call of a guard's `reconcile` function that left an outcome unknown, with the `error` that it raised. From `next_at`, the runs that wait for the outcome are offered to serving workers; if it is null, they wait for a person."""
    at: str
    error: str | None
    next_at: str | None

class ClaimTool(TypedDict):
    """Claims a call, or returns its state. Without a key, one is derived from the tool and the input. With `replace_failed`, a key whose last attempt failed accepts different input."""
    key: NotRequired[str | None]
    tool: str
    input: Any
    holder: str
    ttl_ms: NotRequired[int | None]
    wait_ms: NotRequired[int | None]
    keep_ms: NotRequired[int | None]
    is_repeatable: NotRequired[bool | None]
    attempts_max: NotRequired[int | None]
    approval: NotRequired[str | None]
    replace_failed: NotRequired[bool | None]
    session: NotRequired[str | None]
    record: NotRequired[RecordEvents | None]

ToolStatus = Literal["running", "succeeded", "failed", "ambiguous"]
"""The state of a tool call. An ambiguous call may or may not have had its side effect."""

class ToolClaim(TypedDict):
    """The response to a claim. It has a `token` only if the caller must now run the tool."""
    key: str
    tool: str
    status: ToolStatus
    attempt: int
    holder: str
    output: Any
    error: str | None
    retry_at: str | None
    ambiguous_ms: NotRequired[int]
    session: NotRequired[str]
    reconciled_by: NotRequired[str]
    claim: NotRequired[int]
    lookup: NotRequired[ToolLookup]
    amount: NotRequired[str]
    limits: NotRequired[list[LimitCheck]]
    token: NotRequired[int]
    recorded: NotRequired[Recorded]

class FinishTool(TypedDict):
    """Records the outcome of a claimed call."""
    key: str
    token: int
    outcome: ToolOutcome
    output: NotRequired[Any | None]
    error: NotRequired[str | None]
    retry_after_ms: NotRequired[int | None]
    record: NotRequired[RecordEvents | None]

class SettledTool(TypedDict):
    """A tool call whose outcome was just recorded."""
    key: str
    tool: str
    status: ToolStatus
    attempt: int
    holder: str
    output: Any
    error: str | None
    retry_at: str | None
    ambiguous_ms: NotRequired[int]
    session: NotRequired[str]
    reconciled_by: NotRequired[str]
    claim: NotRequired[int]
    lookup: NotRequired[ToolLookup]
    amount: NotRequired[str]
    limits: NotRequired[list[LimitCheck]]
    recorded: NotRequired[Recorded]

class GetTool(TypedDict):
    """Reads one call."""
    key: str

class ToolInfo(TypedDict):
    """A tool call. A failed one can be retried from `retry_at`. An ambiguous one has been so for `ambiguous_ms`, and has the number of its `claim` and its latest `lookup`. `amount` and `limits` are those of the latest claim."""
    key: str
    tool: str
    status: ToolStatus
    attempt: int
    holder: str
    output: Any
    error: str | None
    retry_at: str | None
    ambiguous_ms: NotRequired[int]
    session: NotRequired[str]
    reconciled_by: NotRequired[str]
    claim: NotRequired[int]
    lookup: NotRequired[ToolLookup]
    amount: NotRequired[str]
    limits: NotRequired[list[LimitCheck]]

ToolFilter = Literal["all", "running", "succeeded", "failed", "ambiguous", "unknown"]
"""The calls to list. `unknown` is the same as `ambiguous`."""

class ListTools(TypedDict):
    """Lists calls in no particular order. A page may be empty before `next` is null."""
    status: NotRequired[ToolFilter | None]
    limit: NotRequired[int | None]
    after: NotRequired[str | None]

class ToolSummary(TypedDict):
    """A tool call without its output. `session` is the one that its latest claim named."""
    key: str
    tool: str
    status: ToolStatus
    attempt: int
    holder: str
    claimed_at: str
    error: str | None
    session: str | None
    claim: NotRequired[int]
    lookup: NotRequired[ToolLookup]
    amount: NotRequired[str]
    limits: NotRequired[list[LimitCheck]]

class ToolPage(TypedDict):
    """A page of tool calls."""
    calls: list[ToolSummary]
    next: str | None

KnownOutcome = Literal["succeeded", "failed"]
"""The outcome that settles an ambiguous call."""

class ReconcileTool(TypedDict):
    """Records the outcome of an ambiguous call. With `attempt` or `claim`, only if the call still has that value. Attempts restart at 1 when a key is reused; claim numbers do not."""
    key: str
    outcome: KnownOutcome
    output: NotRequired[Any | None]
    error: NotRequired[str | None]
    attempt: NotRequired[int | None]
    by: NotRequired[str | None]
    record: NotRequired[RecordEvents | None]
    claim: NotRequired[int | None]

class RenewClaim(TypedDict):
    """Sends a heartbeat for a claim."""
    key: str
    token: int
    ttl_ms: NotRequired[int | None]

APPROVAL_CHECK: Method[UseApproval, UsableApproval] = Method("approval.check")
APPROVAL_DECIDE: Method[DecideApproval, ApprovalInfo] = Method("approval.decide")
APPROVAL_GET: Method[GetApproval, ApprovalInfo] = Method("approval.get")
APPROVAL_LIST: Method[ListApprovals, ApprovalPage] = Method("approval.list")
APPROVAL_REQUEST: Method[RequestApproval, RequestedApproval] = Method("approval.request")
APPROVAL_USE: Method[UseApproval, ApprovalInfo] = Method("approval.use")
BUDGET_GET: Method[GetBudget, list[BudgetDetail]] = Method("budget.get")
BUDGET_LIST: Method[ListBudgets, BudgetPage] = Method("budget.list")
BUDGET_RELEASE: Method[ReleaseReservation, ChangedReservation] = Method("budget.release")
BUDGET_REMOVE: Method[RemoveBudget, None] = Method("budget.remove")
BUDGET_RESERVE: Method[Reserve, ChangedReservation] = Method("budget.reserve")
BUDGET_SET: Method[SetBudget, BudgetLimits] = Method("budget.set")
BUDGET_SETTLE: Method[SettleReservation, SettledReservation] = Method("budget.settle")
BUDGET_USAGE: Method[GetUsage, list[UsageRow]] = Method("budget.usage")
EVENTS_APPEND: Method[AppendEvent, EventInfo] = Method("events.append")
EVENTS_CREATE_SESSION: Method[CreateSession, SessionInfo] = Method("events.create_session")
EVENTS_DELETE_SESSION: Method[DeleteSession, Purge | None] = Method("events.delete_session")
EVENTS_FOLD: Method[FoldEvents, FoldInfo] = Method("events.fold")
EVENTS_GET_SESSION: Method[GetSession, SessionInfo] = Method("events.get_session")
EVENTS_IMPORT: Method[ImportEvents, None] = Method("events.import")
EVENTS_LIST_PAUSES: Method[ListPauses, PausePage] = Method("events.list_pauses")
EVENTS_LIST_SESSIONS: Method[ListSessions, list[SessionInfo]] = Method("events.list_sessions")
EVENTS_OPEN_WRITER: Method[OpenWriter, LeaseGrant] = Method("events.open_writer")
EVENTS_PRUNE_SESSIONS: Method[PruneSessions, SessionIdPage] = Method("events.prune_sessions")
EVENTS_READ: Method[ReadEvents, EventsPage] = Method("events.read")
EVENTS_RECORD: Method[RecordEvents, Recorded] = Method("events.record")
EVENTS_REDUCERS: Method[ListReducers, list[ReducerInfo]] = Method("events.reducers")
EVENTS_SESSION_IDS: Method[ListSessionIds, SessionIdPage] = Method("events.session_ids")
EVENTS_STATE: Method[GetState, StateInfo] = Method("events.state")
EVENTS_TOTALS: Method[GetTotals, EventTotals | dict[str, EventTotals]] = Method("events.totals")
GUARD_ABANDON: Method[AbandonGuard, GuardAbandoned] = Method("guard.abandon")
GUARD_BEGIN: Method[BeginGuard, GuardDecision] = Method("guard.begin")
GUARD_FINISH: Method[FinishGuard, GuardFinished] = Method("guard.finish")
GUARD_RESULT: Method[GetGuardResult, GuardResult] = Method("guard.result")
GUILD_CHECKPOINT: Method[CheckpointRef, CheckpointInfo] = Method("guild.checkpoint")
GUILD_DOCUMENTS: Method[GuildRef, list[str]] = Method("guild.documents")
GUILD_PAUSE: Method[GuildRef, None] = Method("guild.pause")
GUILD_RESTORE: Method[CheckpointRef, None] = Method("guild.restore")
GUILD_RESUME: Method[GuildRef, None] = Method("guild.resume")
HOLDS_LIFT: Method[LiftHold, LiftedHold] = Method("holds.lift")
HOLDS_LIST: Method[ListHolds, HoldList] = Method("holds.list")
HOLDS_SET: Method[SetHold, PlacedHold] = Method("holds.set")
LEASE_ACQUIRE: Method[AcquireLease, LeaseGrant] = Method("lease.acquire")
LEASE_GET: Method[GetLease, LeaseInfo] = Method("lease.get")
LEASE_RELEASE: Method[ReleaseLease, None] = Method("lease.release")
LEASE_RENEW: Method[RenewLease, list[HeldLease]] = Method("lease.renew")
LIMITS_LIST: Method[ListLimits, LimitList] = Method("limits.list")
LIMITS_REMOVE: Method[RemoveLimit, RemovedLimit] = Method("limits.remove")
LIMITS_SET: Method[SetLimit, LimitInfo] = Method("limits.set")
LIMITS_USAGE: Method[GetLimitUsage, LimitUsage] = Method("limits.usage")
RERUNS_GET: Method[GetRerun, RerunCasePage] = Method("reruns.get")
RERUNS_LIST: Method[ListReruns, RerunPage] = Method("reruns.list")
RERUNS_SAVE: Method[SaveRerun, SavedRerun] = Method("reruns.save")
RUNS_ACQUIRE: Method[AcquireRun, RunAcquisition] = Method("runs.acquire")
RUNS_ATTENTION: Method[GetAttention, AttentionSummary] = Method("runs.attention")
RUNS_AWAIT_STOPS: Method[AwaitStops, StoppedAttempts] = Method("runs.await_stops")
RUNS_CANCEL: Method[CancelRun, CancelledRun] = Method("runs.cancel")
RUNS_EXPORT: Method[ExportCalls, ExportedCalls] = Method("runs.export")
RUNS_FIND: Method[FindRuns, FoundRuns] = Method("runs.find")
RUNS_FOLLOW: Method[FollowRun, RunProgress] = Method("runs.follow")
RUNS_GET: Method[GetRun, RunInfo] = Method("runs.get")
RUNS_HEARTBEAT: Method[RenewWorker, None] = Method("runs.heartbeat")
RUNS_KEEP_REGISTER: Method[RegisterPeriod, RegisterPeriod] = Method("runs.keep_register")
RUNS_LIST: Method[ListRuns, RunPage] = Method("runs.list")
RUNS_POLL: Method[PollRuns, OfferedRuns] = Method("runs.poll")
RUNS_REGISTER: Method[ReadRegister, RegisterPage] = Method("runs.register")
RUNS_RELEASE: Method[ReleaseRun, RunRelease] = Method("runs.release")
RUNS_RELEASE_RESTORED: Method[ReleaseRestored, ReleasedRestored] = Method("runs.release_restored")
RUNS_RETRY: Method[RetryRun, RunInfo] = Method("runs.retry")
RUNS_SCORE: Method[ScoreRun, ScoredRun] = Method("runs.score")
RUNS_STOP: Method[StopRuns, StoppedRuns] = Method("runs.stop")
RUNS_TOTALS: Method[GetRunTotals, RunTotals] = Method("runs.totals")
STATE_FETCH: Method[FetchDocument, FetchedDocument] = Method("state.fetch")
STATE_LOAD: Method[LoadDocument, DocumentInfo] = Method("state.load")
STATE_REMOVE: Method[DocumentRef, None] = Method("state.remove")
STATE_UPDATE: Method[UpdateDocument, DocumentInfo] = Method("state.update")
TOOLS_ASK_AGAIN: Method[AskAgain, ToolLookup] = Method("tools.ask_again")
TOOLS_CLAIM: Method[ClaimTool, ToolClaim] = Method("tools.claim")
TOOLS_FINISH: Method[FinishTool, SettledTool] = Method("tools.finish")
TOOLS_GET: Method[GetTool, ToolInfo] = Method("tools.get")
TOOLS_LIST: Method[ListTools, ToolPage] = Method("tools.list")
TOOLS_RECONCILE: Method[ReconcileTool, SettledTool] = Method("tools.reconcile")
TOOLS_RENEW: Method[RenewClaim, None] = Method("tools.renew")

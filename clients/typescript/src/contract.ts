// Generated from io.statehouse.proto.agent by GeneratedContractTest. Do not edit.
// biome-ignore-all format: generated
// biome-ignore-all lint: generated
import type { Json, JsonText } from "./json.js";

export const LEASES = "@leases";
export const LEASE_HELD = "held/";
export const LEASE_TOKEN = "token/";
export const RESULT_NOT_STORED = "result not stored: ";
export const RESULT_REFERENCE = "@result";
export const TOOL_RESULTS = "tool-results";

/** Names an approval together with the action and the arguments that it must be for. */
export type UseApproval = {
  readonly id: string;
  readonly action: string;
  readonly arguments: unknown;
};

/** The state of an approval. A pending one can be decided, and an approved one can be used. */
export type ApprovalStatus = "pending" | "approved" | "refused" | "used" | "expired";

/** A decision on a request. */
export type Verdict = "approved" | "refused";

/** The decision on a request, with its author and time. `token` is the name of the decider's access token. */
export type DecisionInfo = {
  readonly decision: Verdict;
  readonly by: string;
  readonly token: string | null;
  readonly reason: string | null;
  readonly at: string;
  readonly same_as?: string;
};

/** The reason why the server withdrew an unused approval, and who had approved it before. */
export type WithdrawalInfo = {
  readonly reason: string;
  readonly at: string;
  readonly approved_by?: string;
};

/** A call that has or may have taken effect. `key` is its ledger key. `arguments` are null above 4 KiB. */
export type EarlierCall = {
  readonly key: string;
  readonly tool: string;
  readonly arguments: Json;
};

/** The treatment of a call that exceeds a limit, from the most lenient to the strictest. */
export type LimitAction = "observe" | "ask" | "refuse";

/** The calendar period of a sum, in UTC. A week begins on Monday. */
export type LimitPeriod = "day" | "week" | "month";

/** A call compared with a limit. `used` is the `sum` before the call, and a pending approval also has `used_now`. If the call's amount or group cannot be read, `doubt` says why, and it has no `sum`. */
export type LimitCheck = {
  readonly name: string;
  readonly over: LimitAction;
  readonly approvers: number;
  readonly each: string | null;
  readonly max: string | null;
  readonly per: LimitPeriod;
  readonly group: Record<string, string>;
  readonly sum: string | null;
  readonly amount: string;
  readonly used: string;
  readonly exceeds_each: boolean;
  readonly exceeds_max: boolean;
  readonly doubt?: string;
  readonly used_now?: string;
};

/** The key that exists while an approval can be used. */
export type GrantKey = {
  readonly agent_id: string;
  readonly key: string;
};

/** An approval that can be used. A transaction uses it by deleting `grant` on the condition that it exists. */
export type UsableApproval = {
  readonly id: string;
  readonly status: ApprovalStatus;
  readonly action: string;
  readonly arguments: Json;
  readonly digest: string;
  readonly requester: string | null;
  readonly reason: string | null;
  readonly timeline: string | null;
  readonly session: string | null;
  readonly requested_at: string;
  readonly expires_at: string;
  readonly decision: DecisionInfo | null;
  readonly used_at: string | null;
  readonly run?: string;
  readonly labels?: Record<string, string>;
  readonly withdrawal?: WithdrawalInfo;
  readonly requested_by?: string;
  readonly earlier?: Array<EarlierCall>;
  readonly key?: string;
  readonly amount?: string;
  readonly limits?: Array<LimitCheck>;
  readonly approvers?: number;
  readonly votes?: Array<DecisionInfo>;
  readonly grant: GrantKey;
};

/** Decides a request. Without `if_pending`, a refusal also withdraws an unused approval. `by` defaults to the name of the caller's token. A refusal with `same_as`, the key of one of the request's `earlier` calls, gives the agent that call's result. */
export type DecideApproval = {
  readonly id: string;
  readonly decision: Verdict;
  readonly by?: string | undefined;
  readonly reason?: string | undefined;
  readonly digest?: string | undefined;
  readonly if_pending?: boolean | undefined;
  readonly same_as?: string | undefined;
};

/** An approval. `digest` is a hash of the action and its arguments. One that a guard requested names its `run` and has that run's `labels`. One with a `withdrawal` has the status `refused`. `requester` is the name that the caller chose, and `requested_by` is its token or verified person. `earlier` lists the calls that this one may repeat. `key` and `amount` are those of the call, and `limits` compares it with its tool's. One that needs two `approvers` has their `votes`, and stays pending after the first. */
export type ApprovalInfo = {
  readonly id: string;
  readonly status: ApprovalStatus;
  readonly action: string;
  readonly arguments: Json;
  readonly digest: string;
  readonly requester: string | null;
  readonly reason: string | null;
  readonly timeline: string | null;
  readonly session: string | null;
  readonly requested_at: string;
  readonly expires_at: string;
  readonly decision: DecisionInfo | null;
  readonly used_at: string | null;
  readonly run?: string;
  readonly labels?: Record<string, string>;
  readonly withdrawal?: WithdrawalInfo;
  readonly requested_by?: string;
  readonly earlier?: Array<EarlierCall>;
  readonly key?: string;
  readonly amount?: string;
  readonly limits?: Array<LimitCheck>;
  readonly approvers?: number;
  readonly votes?: Array<DecisionInfo>;
};

/** Reads an approval, waiting up to `wait_ms` while it is pending. */
export type GetApproval = {
  readonly id: string;
  readonly wait_ms?: number | undefined;
};

/** The approvals to list. */
export type ApprovalFilter = "pending" | "all";

/** Lists approvals by id; by default the pending ones. */
export type ListApprovals = {
  readonly status?: ApprovalFilter | undefined;
  readonly limit?: number | undefined;
  readonly after?: string | undefined;
  readonly oldest_first?: boolean | undefined;
};

/** A page of approvals. */
export type ApprovalPage = {
  readonly approvals: Array<ApprovalInfo>;
  readonly next: string | null;
};

/** A payload above 1 MiB, as its size and the base64 hashes of its uploaded parts. */
export type PayloadParts = {
  readonly bytes: number;
  readonly sha256: ReadonlyArray<string>;
};

/** An event with its idempotency key. `after` and `after_keys` name the events that caused it, by sequence number and by key; they join the read set. */
export type KeyedEvent = {
  readonly key: string;
  readonly type: string;
  readonly payload?: unknown | undefined;
  readonly metadata?: Record<string, unknown> | undefined;
  readonly payload_parts?: PayloadParts | undefined;
  readonly after?: ReadonlyArray<number> | undefined;
  readonly after_keys?: ReadonlyArray<string> | undefined;
};

/** A version of a key that was read. The timeline defaults to the call's in its namespace, and to main in others. */
export type ReadRef = {
  readonly namespace?: string | undefined;
  readonly agent_id: string;
  readonly key: string;
  readonly version: number;
  readonly timeline?: number | undefined;
};

/** The name and labels of a session, used only if it does not exist yet. */
export type SessionSeed = {
  readonly name?: string | undefined;
  readonly labels?: Record<string, string> | undefined;
};

/** The reason for a pause: the run waits for an approval decision, or for the outcome of a tool call. */
export type PauseKind = "approval" | "tool";

/** A pause of a run. `ref` is the id of the approval or the key of the tool call. */
export type NewPause = {
  readonly id: string;
  readonly agent?: string | undefined;
  readonly kind: PauseKind;
  readonly ref: string;
};

/** A resource and the fencing token with which the caller holds it. */
export type Fence = {
  readonly resource: string;
  readonly token: number;
};

/** The runs that a new run supersedes: those of its agent, or all in its session. */
export type SupersedeScope = "agent" | "session";

/** The effect of a new message on a paused run. `queue` needs `on_running`. */
export type OnMessage = "supersede" | "refuse" | "queue";

/** The treatment of a new message while a run is running or queued. Without one, both run at once. */
export type OnRunning = "queue" | "refuse" | "interrupt";

/** A new run. With `force`, it starts even if an unfinished run should be continued instead. */
export type RunStart = {
  readonly agent?: string | undefined;
  readonly labels?: Record<string, string> | undefined;
  readonly context?: unknown | undefined;
  readonly version?: string | undefined;
  readonly input?: string | undefined;
  readonly history?: string | undefined;
  readonly instructions?: string | undefined;
  readonly supersede?: SupersedeScope | undefined;
  readonly on_message?: OnMessage | undefined;
  readonly on_running?: OnRunning | undefined;
  readonly entry?: string | undefined;
  readonly is_inferred?: boolean | undefined;
  readonly request?: string | undefined;
  readonly settings?: unknown | undefined;
  readonly queued_settings?: unknown | undefined;
  readonly input_messages?: ReadonlyArray<string> | undefined;
  readonly worker: string;
  readonly lease_ms: number;
  readonly force?: boolean | undefined;
};

/** The run on whose behalf events are recorded. With `start`, their commit creates it. With `tool`, they precede a call of that unguarded tool, and only a hold or a stop refuses them. Otherwise it is a fence. `agent` is the subagent that makes the request. A request that a hold refused is recorded by repeating it with the hold's scope in `held_by`. A request that `is_in_guarded_call` passes a stop, so that the call can finish. */
export type RecordingRun = {
  readonly id: string;
  readonly invocation: string;
  readonly start?: RunStart | undefined;
  readonly tool?: string | undefined;
  readonly agent?: string | undefined;
  readonly held_by?: string | undefined;
  readonly is_in_guarded_call?: boolean | undefined;
};

/** Appends the events whose keys the session has not seen, in one commit with `reads` as its read set. The same commit creates the session if needed, and adds or removes pauses. Only `events.record`, `budget.reserve` and `guard.begin` accept a `run`. With `first_sequence`, the request fails if the session has been purged since it began with that number. */
export type RecordEvents = {
  readonly session_id: string;
  readonly events?: ReadonlyArray<KeyedEvent> | undefined;
  readonly reads?: ReadonlyArray<ReadRef> | undefined;
  readonly create?: SessionSeed | undefined;
  readonly pause?: NewPause | undefined;
  readonly unpause?: ReadonlyArray<string> | undefined;
  readonly expected_sequence?: number | undefined;
  readonly fences?: ReadonlyArray<Fence> | undefined;
  readonly run?: RecordingRun | undefined;
  readonly first_sequence?: number | undefined;
};

/** Requests an approval, or returns the existing request with this id. */
export type RequestApproval = {
  readonly id?: string | undefined;
  readonly action: string;
  readonly arguments: unknown;
  readonly requester?: string | undefined;
  readonly reason?: string | undefined;
  readonly ttl_ms?: number | undefined;
  readonly session?: string | undefined;
  readonly record?: RecordEvents | undefined;
};

/** The sequence number of each event, or null if its key was known, and the session's last sequence number. A session that started again after a purge has a `first_sequence`. */
export type Recorded = {
  readonly sequences: Array<number | null>;
  readonly event_count: number;
  readonly first_sequence?: number;
};

/** The response to a request. */
export type RequestedApproval = {
  readonly id: string;
  readonly status: ApprovalStatus;
  readonly action: string;
  readonly arguments: Json;
  readonly digest: string;
  readonly requester: string | null;
  readonly reason: string | null;
  readonly timeline: string | null;
  readonly session: string | null;
  readonly requested_at: string;
  readonly expires_at: string;
  readonly decision: DecisionInfo | null;
  readonly used_at: string | null;
  readonly run?: string;
  readonly labels?: Record<string, string>;
  readonly withdrawal?: WithdrawalInfo;
  readonly requested_by?: string;
  readonly earlier?: Array<EarlierCall>;
  readonly key?: string;
  readonly amount?: string;
  readonly limits?: Array<LimitCheck>;
  readonly approvers?: number;
  readonly votes?: Array<DecisionInfo>;
  readonly recorded?: Recorded;
};

/** Reads a budget for each period that has limits. */
export type GetBudget = {
  readonly budget: string;
};

/** The period over which spending accumulates. Days and months are in UTC. */
export type BudgetPeriod = "total" | "day" | "month";

/** Exact amounts. A unit that is left out has no amount, which differs from zero. */
export type Quantities = {
  readonly tokens?: number;
  readonly money?: number;
  readonly calls?: number;
};

/** The state of a reservation. */
export type ReservationStatus = "reserved" | "settled" | "released";

/** A budget and the period of it that a reservation counts toward. */
export type BudgetSpan = {
  readonly budget: string;
  readonly span: string;
};

/** Amounts that are held for one call. */
export type ReservationInfo = {
  readonly id: string;
  readonly status: ReservationStatus;
  readonly agent: string | null;
  readonly session: string | null;
  readonly model: string | null;
  readonly tool: string | null;
  readonly reserved: Quantities;
  readonly budgets: Array<BudgetSpan>;
  readonly reserved_at: string;
  readonly expires_at: string;
};

/** A budget with up to 100 of its open reservations. */
export type BudgetDetail = {
  readonly budget: string;
  readonly period: BudgetPeriod;
  readonly span: string;
  readonly limits: Quantities;
  readonly spent: Quantities;
  readonly reserved: Quantities;
  readonly left: Quantities;
  readonly reservations: number;
  readonly inherited_from?: string;
  readonly held_by: Array<ReservationInfo>;
};

/** Lists budgets by name. */
export type ListBudgets = {
  readonly limit?: number | undefined;
  readonly after?: string | undefined;
};

/** A budget in its current period, which `span` names. `inherited_from` is the default that sets its limits. */
export type BudgetInfo = {
  readonly budget: string;
  readonly period: BudgetPeriod;
  readonly span: string;
  readonly limits: Quantities;
  readonly spent: Quantities;
  readonly reserved: Quantities;
  readonly left: Quantities;
  readonly reservations: number;
  readonly inherited_from?: string;
};

/** A page of budgets. */
export type BudgetPage = {
  readonly budgets: Array<BudgetInfo>;
  readonly next: string | null;
};

/** Frees a reservation without charging it. */
export type ReleaseReservation = {
  readonly id: string;
  readonly record?: RecordEvents | undefined;
};

/** A reservation that was just made or released. */
export type ChangedReservation = {
  readonly id: string;
  readonly status: ReservationStatus;
  readonly agent: string | null;
  readonly session: string | null;
  readonly model: string | null;
  readonly tool: string | null;
  readonly reserved: Quantities;
  readonly budgets: Array<BudgetSpan>;
  readonly reserved_at: string;
  readonly expires_at: string;
  readonly recorded?: Recorded;
};

/** Removes the limits of a budget for one period. */
export type RemoveBudget = {
  readonly budget: string;
  readonly period?: BudgetPeriod | undefined;
};

/** The fate of a reservation that is neither settled nor released in time: it is freed, or charged as an estimate. */
export type OnExpiry = "release" | "charge";

/** Reserves amounts from every budget that applies, or from none. The labels of the event session `session` apply too, except those whose names are in `labels`. */
export type Reserve = {
  readonly agent?: string | undefined;
  readonly session?: string | undefined;
  readonly labels?: ReadonlyArray<string> | undefined;
  readonly model?: string | undefined;
  readonly tool?: string | undefined;
  readonly tokens?: number | string | undefined;
  readonly money?: number | JsonText | string | undefined;
  readonly calls?: number | string | undefined;
  readonly ttl_ms?: number | undefined;
  readonly record?: RecordEvents | undefined;
  readonly on_expiry?: OnExpiry | undefined;
};

/** Replaces all limits of a budget. A unit that is left out is unlimited. */
export type SetBudget = {
  readonly budget: string;
  readonly period?: BudgetPeriod | undefined;
  readonly tokens?: number | string | undefined;
  readonly money?: number | JsonText | string | undefined;
  readonly calls?: number | string | undefined;
};

/** The limits of a budget. */
export type BudgetLimits = {
  readonly budget: string;
  readonly period: BudgetPeriod;
  readonly limits: Quantities;
};

/** Charges the actual or `estimated` amounts. A unit that is left out is charged as reserved. */
export type SettleReservation = {
  readonly id: string;
  readonly tokens?: number | string | undefined;
  readonly money?: number | JsonText | string | undefined;
  readonly calls?: number | string | undefined;
  readonly model?: string | undefined;
  readonly tool?: string | undefined;
  readonly record?: RecordEvents | undefined;
  readonly estimated?: boolean | undefined;
};

/** A settled reservation. `over` is the excess, and `late` says that it had expired. */
export type SettledReservation = {
  readonly id: string;
  readonly status: ReservationStatus;
  readonly agent: string | null;
  readonly session: string | null;
  readonly model: string | null;
  readonly tool: string | null;
  readonly reserved: Quantities;
  readonly budgets: Array<BudgetSpan>;
  readonly reserved_at: string;
  readonly expires_at: string;
  readonly spent: Quantities;
  readonly over: Quantities | null;
  readonly late: boolean;
  readonly recorded?: Recorded;
};

/** Sums spending between two dates, grouped by any of `day`, `agent`, `model` and `tool`. */
export type GetUsage = {
  readonly by?: ReadonlyArray<string> | undefined;
  readonly from?: string | undefined;
  readonly to?: string | undefined;
};

/** The spending of one group. It has the members that `by` names. `estimated` is the part of it that is estimated, which includes the open reservations that are charged on expiry. */
export type UsageRow = {
  readonly day?: string;
  readonly agent?: string;
  readonly model?: string;
  readonly tool?: string;
  readonly tokens: number;
  readonly money: number;
  readonly calls: number;
  readonly estimated?: Quantities;
};

/** Appends one event. Metadata members that the server does not know are kept as text in `extra`. */
export type AppendEvent = {
  readonly session_id: string;
  readonly type: string;
  readonly payload?: unknown | undefined;
  readonly metadata?: Record<string, unknown> | undefined;
  readonly expected_sequence?: number | undefined;
  readonly fences?: ReadonlyArray<Fence> | undefined;
  readonly payload_parts?: PayloadParts | undefined;
};

/** The usage and attribution of an event. Empty and zero members are left out. */
export type MetadataInfo = {
  readonly worker_id?: string;
  readonly model?: string;
  readonly tool_name?: string;
  readonly tokens_in?: number;
  readonly tokens_out?: number;
  readonly duration_ms?: number;
  readonly cost_usd?: number;
  readonly extra?: Record<string, string>;
};

/** An event. With `payload_parts`, the payload is only a notice, and the client fetches the parts. */
export type EventInfo = {
  readonly session_id: string;
  readonly sequence_number: number;
  readonly type: string;
  readonly payload: Json;
  readonly timestamp: string;
  readonly metadata: MetadataInfo;
  readonly payload_parts?: PayloadParts;
};

/** The policy for a second writer: both may append, it is rejected, or it takes over and fences the first. */
export type WriterPolicy = "append" | "reject" | "fenced";

/** Creates a session. Without an id, the server chooses one. */
export type CreateSession = {
  readonly id?: string | undefined;
  readonly name?: string | undefined;
  readonly labels?: Record<string, string> | undefined;
  readonly writers?: WriterPolicy | undefined;
};

/** Whether a session has an open pause, has an abandoned run or ends with an `error` event, or neither. */
export type SessionStatus = "paused" | "failed" | "ok";

/** The sums over `llm_request` and `llm_response` events, and the failed model calls of recorded runs. `cost_usd` includes `estimated_usd` for `estimated_calls`, and nothing for `unpriced_calls`. */
export type TokenTotals = {
  readonly in: number;
  readonly out: number;
  readonly cost_usd: number;
  readonly estimated_calls?: number;
  readonly unpriced_calls?: number;
  readonly estimated_usd?: number;
};

/** The status and totals of a session. */
export type SessionSummary = {
  readonly status: SessionStatus;
  readonly last_event_type: string | null;
  readonly pauses: number;
  readonly tokens: TokenTotals;
  readonly tool_calls: number;
  readonly errors: number;
};

/** An event session. It has a `summary` only on request. If it started again after a purge, its events are those from `first_sequence` to `event_count`. */
export type SessionInfo = {
  readonly id: string;
  readonly name?: string;
  readonly created_at: string;
  readonly updated_at: string;
  readonly event_count: number;
  readonly labels?: Record<string, string>;
  readonly writers: WriterPolicy;
  readonly summary?: SessionSummary;
  readonly first_sequence?: number;
};

/** Hides a session, or with `purge` deletes its events too. */
export type DeleteSession = {
  readonly id: string;
  readonly purge?: boolean | undefined;
};

/** The progress of a purge. Repeat the call until `purged` is true. */
export type Purge = {
  readonly purged: boolean;
};

/** Runs a reducer that is installed on the server. */
export type FoldEvents = {
  readonly id: string;
  readonly reducer: string;
};

/** The state that a reducer computed from the first `version` events. */
export type FoldInfo = {
  readonly session_id: string;
  readonly version: number;
  readonly reducer: string;
  readonly reducer_version: string;
  readonly state: Json;
};

/** Reads a session without its events. */
export type GetSession = {
  readonly id: string;
  readonly summary?: boolean | undefined;
};

/** A session to import. */
export type ImportedSession = {
  readonly id: string;
  readonly name?: string | undefined;
  readonly labels?: Record<string, string> | undefined;
  readonly created_at: string;
};

/** An event to import. */
export type ImportedEvent = {
  readonly sequence_number: number;
  readonly timestamp: string;
  readonly type: string;
  readonly payload?: unknown | undefined;
  readonly metadata?: Record<string, unknown> | undefined;
  readonly payload_parts?: PayloadParts | undefined;
};

/** Adds events with their own numbers and times to a session, which the first call creates. */
export type ImportEvents = {
  readonly session: ImportedSession;
  readonly events?: ReadonlyArray<ImportedEvent> | undefined;
  readonly writers?: WriterPolicy | undefined;
};

/** Lists open pauses in no particular order. A page may be empty before `next` is null. */
export type ListPauses = {
  readonly agent?: string | undefined;
  readonly session_id?: string | undefined;
  readonly ready?: boolean | undefined;
  readonly limit?: number | undefined;
  readonly after?: string | undefined;
};

/** An open pause. `status` is that of its approval or tool call, or `missing`. */
export type PauseInfo = {
  readonly session_id: string;
  readonly id: string;
  readonly agent: string | null;
  readonly kind: PauseKind;
  readonly ref: string;
  readonly paused_at: string;
  readonly status: string;
  readonly ready: boolean;
  readonly run?: string;
};

/** A page of pauses. */
export type PausePage = {
  readonly pauses: Array<PauseInfo>;
  readonly next: string | null;
};

/** Lists the matching sessions, newest first. Labels and creation times are indexed, and the other filters scan. `search` looks for text in ids, names and label values, ignoring case. */
export type ListSessions = {
  readonly limit?: number | undefined;
  readonly offset?: number | undefined;
  readonly labels?: Record<string, string> | undefined;
  readonly from_time?: string | undefined;
  readonly to_time?: string | undefined;
  readonly summary?: boolean | undefined;
  readonly status?: SessionStatus | undefined;
  readonly has_errors?: boolean | undefined;
  readonly search?: string | undefined;
};

/** Acquires the lease that makes the caller the session's only writer. */
export type OpenWriter = {
  readonly id: string;
  readonly writer: string;
  readonly ttl_ms?: number | undefined;
  readonly wait_ms?: number | undefined;
};

/** The lease on one resource. */
export type HeldLease = {
  readonly resource: string;
  readonly token: number;
  readonly holder: string;
  readonly expires_at: string;
};

/** The outcome of an acquisition. `leases` is empty unless it was granted. */
export type LeaseGrant = {
  readonly granted: boolean;
  readonly leases: Array<HeldLease>;
};

/** Purges idle sessions, oldest first. Repeat with `from` until `next` is null. */
export type PruneSessions = {
  readonly older_than_ms: number;
  readonly from?: number | undefined;
  readonly dry_run?: boolean | undefined;
};

/** A page of session ids. */
export type SessionIdPage = {
  readonly ids: Array<string>;
  readonly next: number | null;
};

/** Reads a page of events. A filtered page may be empty before `next_seq` is null. */
export type ReadEvents = {
  readonly id: string;
  readonly from_seq?: number | undefined;
  readonly limit?: number | undefined;
  readonly types?: ReadonlyArray<string> | undefined;
  readonly from_time?: string | undefined;
  readonly to_time?: string | undefined;
};

/** A page of events. */
export type EventsPage = {
  readonly events: Array<EventInfo>;
  readonly next_seq: number | null;
};

/** Lists the reducers that are installed on the server. */
export type ListReducers = {
};

/** An installed reducer. */
export type ReducerInfo = {
  readonly name: string;
  readonly version: string;
};

/** Lists all session ids, oldest first. A page may be empty before `next` is null. */
export type ListSessionIds = {
  readonly from?: number | undefined;
  readonly limit?: number | undefined;
};

/** Reads the totals and the latest payloads of a session. */
export type GetState = {
  readonly id: string;
};

/** The state of a session. `data` has the latest appended payload of each event type. */
export type StateInfo = {
  readonly session_id: string;
  readonly version: number;
  readonly data: Record<string, Json>;
  readonly last_event_at: string | null;
  readonly event_count: number;
  readonly tokens: TokenTotals;
  readonly tool_calls: number;
  readonly errors: number;
  readonly data_parts?: Record<string, PayloadParts>;
};

/** The grouping of a session's totals. */
export type TotalsBy = "all" | "model" | "tool" | "worker";

/** Reads the totals of a session, now or as of the time `at`. */
export type GetTotals = {
  readonly id: string;
  readonly by?: TotalsBy | undefined;
  readonly at?: string | undefined;
};

/** The sums over events. `types` counts them by type. */
export type EventTotals = {
  readonly events?: number;
  readonly tokens?: TokenTotals;
  readonly tool_calls?: number;
  readonly errors?: number;
  readonly duration_ms?: number;
  readonly types?: Record<string, number>;
};

/** One attempt of a run. */
export type RunFence = {
  readonly id: string;
  readonly invocation: string;
};

/** Declares that the caller got no verdict from the `guard.begin` that it sent under the transaction id `request`, and will not run the tool. A claim that this request got is released, and it can no longer get one. It is never fenced. */
export type AbandonGuard = {
  readonly session_id: string;
  readonly run: RunFence;
  readonly agent: string;
  readonly parent?: string | undefined;
  readonly step: string;
  readonly call_id: string;
  readonly request: string;
};

/** `released` is whether the request had an unsettled claim. */
export type GuardAbandoned = {
  readonly released: boolean;
};

/** A business key. `name` is its masked ledger key, and `sha256` the hash of the unmasked one. */
export type BusinessKey = {
  readonly name: string;
  readonly sha256: string;
};

/** A validated argument that the model did not send. `path` is an array of member names and indices. */
export type DefaultArgument = {
  readonly path: unknown;
  readonly value: unknown;
};

/** An argument that guard functions receive as a type that JSON lacks, such as `decimal` or `bigint`. */
export type TypedArgument = {
  readonly path: unknown;
  readonly type: string;
};

/** The answer of an application's `reconcile` function. */
export type FindingOutcome = "succeeded" | "not_done" | "unknown";

/** The result of reconciling a claim. `claim` and `asked_at_ms` repeat those of the verdict, and `blocking_key` the key of its `blocking` call. With `is_masked`, the mask has changed the `output`. */
export type GuardFinding = {
  readonly claim: number;
  readonly asked_at_ms: number;
  readonly outcome: FindingOutcome;
  readonly output?: unknown | undefined;
  readonly blocking_key?: string | undefined;
  readonly is_masked?: boolean | undefined;
};

/** The tool calls inside which a guarded function is called. `steps` are the guarded ones, innermost first, and `plan` is that of the nearest. `token` is random, and tells a second call of the function from a retry. */
export type EnclosingSteps = {
  readonly steps: ReadonlyArray<string>;
  readonly plan?: string | undefined;
  readonly token: string;
};

/** The digests that a client of release 0.4 gave the same arguments. They match its approvals and claims, and are not stored. */
export type ReleasedArguments = {
  readonly digest: string;
  readonly given: string;
  readonly defaults?: ReadonlyArray<DefaultArgument> | undefined;
};

/** Marks a call in code that a later attempt executes from the start: an entry function, or the tool call or graph node that `task` identifies. It has no new effect until the attempt has met the recorded ones of the entry function and of its task. A call `is_own` if that code makes it, and no model has planned it. `errors` counts the safe errors that this attempt has had from the step. */
export type ReplayedCall = {
  readonly is_own: boolean;
  readonly errors: number;
  readonly task?: string | undefined;
};

/** Identifies a guarded function among the `rivals` that have its name. A request that meets a rival's call or claim is refused with the reason `other_function`. */
export type GuardedFunction = {
  readonly id: string;
  readonly rivals: ReadonlyArray<string>;
};

/** Decides a guarded call. `plan` is the event key of the response that planned it. `has_result` says that the caller has the step's recorded result, for which `reuse` then stands. Clients of release 0.3 list the steps of replaced plans in `displaced`. With `check_only`, it never claims, waits or asks for a reconciliation. The first `idempotency_key` of an effect is stored with its claim. `lookup_error` is the masked text of the exception that made the `finding` unknown. Holds apply to the guard's `labels` as to the run's. A call outside any run may send `record.run.start`. The commit then also starts the first run of its session. If the call has succeeded and the session's last run has completed, the verdict is `reuse` with `is_repeat`, and nothing is committed. In any other case the request is refused, and the caller uses `runs.acquire`. */
export type BeginGuard = {
  readonly session_id: string;
  readonly run: RunFence;
  readonly agent: string;
  readonly parent?: string | undefined;
  readonly step: string;
  readonly call_id: string;
  readonly plan?: string | undefined;
  readonly tool: string;
  readonly holder: string;
  readonly id: string;
  readonly key?: BusinessKey | undefined;
  readonly input: unknown;
  readonly digest: string;
  readonly given: string;
  readonly defaults?: ReadonlyArray<DefaultArgument> | undefined;
  readonly notes?: ReadonlyArray<DefaultArgument> | undefined;
  readonly types?: ReadonlyArray<TypedArgument> | undefined;
  readonly displaced?: ReadonlyArray<string> | undefined;
  readonly approval: boolean;
  readonly approval_ttl_ms: number;
  readonly claim_ms: number;
  readonly keep_ms: number;
  readonly settle_after_ms: number;
  readonly can_reconcile: boolean;
  readonly is_strict?: boolean | undefined;
  readonly finding?: GuardFinding | undefined;
  readonly reason?: string | undefined;
  readonly within?: EnclosingSteps | undefined;
  readonly idempotency_key?: string | undefined;
  readonly check_only?: boolean | undefined;
  readonly has_result?: boolean | undefined;
  readonly wait_ms?: number | undefined;
  readonly record?: RecordEvents | undefined;
  readonly lookup_error?: string | undefined;
  readonly labels?: Record<string, string> | undefined;
  readonly released?: ReleasedArguments | undefined;
  readonly replay?: ReplayedCall | undefined;
  readonly function?: GuardedFunction | undefined;
};

/** The next action of the caller of `guard.begin`. After the last three, it repeats the request. */
export type GuardVerdict = "execute" | "reuse" | "refuse" | "pause" | "wait" | "reconcile" | "revise";

/** The status of the tool result that reports a refusal to the model. */
export type RefusalStatus = "rejected" | "conflict" | "error";

/** The reason why a guarded call pauses. */
export type GuardPauseKind = "approval" | "outcome_unknown" | "hold";

/** An earlier call whose unknown outcome blocks the caller's. The caller must report `unknown` unless it can restore the `types` in the `input`, the result has the `digest`, and its guard derives `key_sha256` from it. */
export type BlockingCall = {
  readonly key: string;
  readonly key_sha256?: string;
  readonly call_id: string;
  readonly idempotency_key: string;
  readonly input: Json;
  readonly digest: string;
  readonly types: Array<TypedArgument>;
};

/** An event that the server added to the session. */
export type AddedEvent = {
  readonly type: string;
  readonly payload: Json;
  readonly sequence: number;
};

/** The response to `guard.begin`, with the call's ledger `key`. The verdict `execute` has a `claim`, unless an enclosing call holds it; `reuse` an `output`; `refuse` a `status` and a `text`; `pause` a `kind` and an `id`; `reconcile` a `claim` and `asked_at_ms`; and `revise` the `defaults` to use or a `reason` to mask. `execute` and `reconcile` have the stored `idempotency_key`. `execute` has `is_identified`, except from a node of release 0.3, which relies on `displaced` and so must not decide a call without a key. With `blocking`, `reconcile` asks about that call instead of the caller's. `reuse` says whether its output `is_masked`. `refuse` has `raised` if it repeats a recorded error. `execute` has a `warning` where a strict guard would have asked a person. `reuse` with `is_repeat` has started no run, and needs no `guard.finish`. */
export type GuardDecision = {
  readonly verdict: GuardVerdict;
  readonly key: string;
  readonly claim?: number;
  readonly output?: Json;
  readonly status?: RefusalStatus;
  readonly text?: string;
  readonly kind?: GuardPauseKind;
  readonly id?: string;
  readonly asked_at_ms?: number;
  readonly defaults?: Array<DefaultArgument>;
  readonly reason?: string;
  readonly idempotency_key?: string;
  readonly is_identified?: boolean;
  readonly blocking?: BlockingCall;
  readonly is_masked?: boolean;
  readonly raised?: Json;
  readonly warning?: string;
  readonly is_repeat?: boolean;
  readonly recorded?: Recorded;
  readonly events?: Array<AddedEvent>;
};

/** The outcome that the holder of a claim reports. `unknown` makes the call ambiguous. */
export type ToolOutcome = "succeeded" | "failed" | "unknown";

/** A safe error that later attempts get again. `number` repeats the call's `errors`, and `value` is the client's. */
export type RaisedError = {
  readonly number: number;
  readonly value: unknown;
};

/** Records the end of a guarded call, with the `outcome` of its `claim` if it has one. It is never fenced. A failure with `is_safe_error` gives the next claim another idempotency key. `lookup_error` is the masked text of the exception that `reconcile` raised for an unknown outcome. With `is_masked`, the mask has changed the `output`. With `completes_run`, the same commit releases the run as completed, if the attempt owns it and the session has no pause. */
export type FinishGuard = {
  readonly session_id: string;
  readonly run: RunFence;
  readonly agent: string;
  readonly parent?: string | undefined;
  readonly step: string;
  readonly call_id: string;
  readonly key: string;
  readonly claim?: number | undefined;
  readonly outcome?: ToolOutcome | undefined;
  readonly output?: unknown | undefined;
  readonly error?: string | undefined;
  readonly is_error_result?: boolean | undefined;
  readonly record?: RecordEvents | undefined;
  readonly is_safe_error?: boolean | undefined;
  readonly lookup_error?: string | undefined;
  readonly is_masked?: boolean | undefined;
  readonly raised?: RaisedError | undefined;
  readonly completes_run?: boolean | undefined;
};

/** The response to `guard.finish`. It has `released` if `completes_run` has taken effect. */
export type GuardFinished = {
  readonly released?: boolean;
  readonly recorded?: Recorded;
  readonly events?: Array<AddedEvent>;
};

/** Reads what a later turn's model is told about a tool call whose run recorded no result. */
export type GetGuardResult = {
  readonly session_id: string;
  readonly step: string;
};

/** `output` is the call's result if it is known to have succeeded, and otherwise a text that says what is known. */
export type GuardResult = {
  readonly succeeded: boolean;
  readonly output: Json;
};

/** Names a checkpoint of all documents of a guild. */
export type CheckpointRef = {
  readonly guild_id: string;
  readonly name: string;
};

/** A checkpoint of a guild. */
export type CheckpointInfo = {
  readonly name: string;
  readonly timestamp: number;
};

/** Names a guild. */
export type GuildRef = {
  readonly guild_id: string;
};

/** Lifts a hold, which makes the runs that it paused ready. */
export type LiftHold = {
  readonly scope: string;
};

/** The response to `holds.lift`. `lifted` is false if the scope had no hold. */
export type LiftedHold = {
  readonly lifted: boolean;
};

/** Lists all holds by scope. */
export type ListHolds = {
};

/** A hold, with the person who set it. */
export type HoldInfo = {
  readonly scope: string;
  readonly reason: string | null;
  readonly by: string | null;
  readonly set_at: string;
};

/** The holds of a namespace. */
export type HoldList = {
  readonly holds: Array<HoldInfo>;
};

/** Sets or replaces a hold. `by` defaults to the name of the caller's token. */
export type SetHold = {
  readonly scope: string;
  readonly reason?: string | undefined;
  readonly by?: string | undefined;
};

/** A tool call with a live claim, whose side effect may still happen. */
export type CallInFlight = {
  readonly key: string;
  readonly tool: string;
  readonly session: string | null;
  readonly run: string | null;
  readonly claimed_at: string;
};

/** Nothing in the hold's scope is claimed after `commit_ts`. `in_flight` has its guarded calls as of that commit. `warnings` says why the hold may not stop what it is meant to. */
export type PlacedHold = {
  readonly hold: HoldInfo;
  readonly commit_ts: number;
  readonly in_flight: Array<CallInFlight>;
  readonly warnings?: Array<string>;
};

/** Acquires all the resources or none. With `take_over`, fences their current holders. */
export type AcquireLease = {
  readonly resources: ReadonlyArray<string>;
  readonly holder: string;
  readonly ttl_ms?: number | undefined;
  readonly wait_ms?: number | undefined;
  readonly take_over?: boolean | undefined;
};

/** Reads the state of one resource. */
export type GetLease = {
  readonly resource: string;
};

/** The state of a resource. `queue` names the first ten waiters. */
export type LeaseInfo = {
  readonly resource: string;
  readonly held: boolean;
  readonly holder: string | null;
  readonly token: number;
  readonly expires_at: string | null;
  readonly waiting: number;
  readonly queue: Array<string>;
};

/** Releases leases that the caller still holds. */
export type ReleaseLease = {
  readonly fences: ReadonlyArray<Fence>;
};

/** Extends leases that the caller still holds. */
export type RenewLease = {
  readonly fences: ReadonlyArray<Fence>;
  readonly holder: string;
  readonly ttl_ms?: number | undefined;
};

/** Lists all limits by name. */
export type ListLimits = {
};

/** A limit, with the token or person that set it. `warnings` says why it may not bind what it is meant to. */
export type LimitInfo = {
  readonly name: string;
  readonly tools: Array<string>;
  readonly amount: string | null;
  readonly each: string | null;
  readonly max: string | null;
  readonly per: LimitPeriod;
  readonly by: Array<string>;
  readonly over: LimitAction;
  readonly approvers: number;
  readonly approver_settles: boolean;
  readonly set_by: string | null;
  readonly set_at: string;
  readonly warnings?: Array<string>;
};

/** The limits of a namespace. */
export type LimitList = {
  readonly limits: Array<LimitInfo>;
};

/** Removes a limit. Its sums stay until their period ends, and count again if it is set again. */
export type RemoveLimit = {
  readonly name: string;
};

/** The response to `limits.remove`. `removed` is false if there was no such limit. */
export type RemovedLimit = {
  readonly removed: boolean;
};

/** Sets or replaces a limit on the calls of `tools`. `amount` is the path of an argument, such as `payment.total`; without it, each call counts as 1. `each` bounds one call, and `max` the sum `per` period. Each item of `by` is `label:NAME` or `argument:PATH`, whose values get separate sums. `over` defaults to `refuse`. With `approver_settles`, only an approver can reconcile a call as failed by hand. */
export type SetLimit = {
  readonly name: string;
  readonly tools: ReadonlyArray<string>;
  readonly amount?: string | undefined;
  readonly each?: string | undefined;
  readonly max?: string | undefined;
  readonly per?: LimitPeriod | undefined;
  readonly by?: ReadonlyArray<string> | undefined;
  readonly over?: LimitAction | undefined;
  readonly approvers?: number | undefined;
  readonly approver_settles?: boolean | undefined;
};

/** Reads the sums of a limit in the current period, in no particular order. `group` selects one by its values, in the order of `by`, and `percent_min` those that have reached this share of `max`. A page may be empty before the end. */
export type GetLimitUsage = {
  readonly name: string;
  readonly group?: ReadonlyArray<string> | undefined;
  readonly percent_min?: number | undefined;
  readonly limit?: number | undefined;
  readonly after?: string | undefined;
};

/** The sum of one group in one period, which `id` identifies. `group` maps each item of `by` to its value, and is null once the record of the group's first call is erased or gone. `exceeded` counts the calls that were admitted although they exceeded the limit. */
export type LimitSum = {
  readonly id: string;
  readonly group: Record<string, string> | null;
  readonly used: string;
  readonly exceeded: number;
};

/** A page of a limit's sums in the period that begins on the date `period`. */
export type LimitUsage = {
  readonly sums: Array<LimitSum>;
  readonly limit: LimitInfo;
  readonly period: string;
  readonly ends_at: string;
  readonly next: string | null;
};

/** Reads a report's cases in order; 200 by default. */
export type GetRerun = {
  readonly id: string;
  readonly limit?: number | undefined;
  readonly cursor?: string | undefined;
};

/** The source of a rerun's model responses. */
export type RerunModel = "recorded" | "live";

/** The number of finished cases with each status. */
export type RerunCounts = {
  readonly same?: number;
  readonly minor?: number;
  readonly different?: number;
  readonly failed?: number;
  readonly error?: number;
  readonly skipped?: number;
};

/** A stored header. */
export type RerunInfo = {
  readonly id: string;
  readonly name: string | null;
  readonly model: RerunModel;
  readonly conversations: number;
  readonly repeats: number;
  readonly counts: RerunCounts;
  readonly cost_usd: number;
  readonly updated_at: string;
};

/** A stored case. */
export type RerunCase = {
  readonly number: number;
  readonly session_id: string;
  readonly result: Record<string, Json>;
};

/** A page of cases, which may be short; `cursor` is null after the last. */
export type RerunCasePage = {
  readonly report: RerunInfo;
  readonly cases: Array<RerunCase>;
  readonly cursor: string | null;
};

/** Lists reports, newest first; 50 by default. */
export type ListReruns = {
  readonly limit?: number | undefined;
  readonly cursor?: string | undefined;
};

/** A page of reports; `cursor` is null after the last. */
export type RerunPage = {
  readonly reports: Array<RerunInfo>;
  readonly cursor: string | null;
};

/** The part of a report that survives the erasure of its conversations. `id` is a version 7 UUID. */
export type RerunHeader = {
  readonly id: string;
  readonly name?: string | undefined;
  readonly model: RerunModel;
  readonly conversations: number;
  readonly repeats: number;
  readonly counts: RerunCounts;
  readonly cost_usd: number | JsonText;
};

/** One rerun of a session. `event_key` names a recorded event, which a new session with the same id lacks. */
export type NewRerunCase = {
  readonly number: number;
  readonly session_id: string;
  readonly event_key: string;
  readonly result: Record<string, unknown>;
};

/** Creates or replaces a report's header, and optionally one of its cases. */
export type SaveRerun = {
  readonly report: RerunHeader;
  readonly entry?: NewRerunCase | undefined;
};

/** `is_stored` is false if the case's session no longer exists. */
export type SavedRerun = {
  readonly is_stored: boolean;
};

/** The kind of an invocation: a new message, a continuation by the framework, or an explicit resume. */
export type AcquireMode = "new" | "continue" | "resume";

/** An answer to an interrupt. `question` identifies the interrupt in the framework's terms. */
export type RunAnswer = {
  readonly digest: string;
  readonly question?: string | undefined;
};

/** Takes over the run that an invocation continues, or starts one. With `is_named`, only `id` selects it. With `if_ready`, a named run is skipped unless `runs.poll` would offer it. With `answer`, an `id` that names no run identifies that answer, and selects the run that received it or waits for it. After the verdict `queued`, the caller renews its lease and repeats the request with that run's `id` and `is_waiting`. It is `skipped` if another worker has taken the run. With `accepts_result`, a run that has stored its result is not acquired, and the verdict is `completed`. */
export type AcquireRun = {
  readonly session_id: string;
  readonly id: string;
  readonly is_named?: boolean | undefined;
  readonly mode: AcquireMode;
  readonly agent?: string | undefined;
  readonly labels?: Record<string, string> | undefined;
  readonly context?: unknown | undefined;
  readonly version?: string | undefined;
  readonly input?: string | undefined;
  readonly history?: string | undefined;
  readonly instructions?: string | undefined;
  readonly supersede?: SupersedeScope | undefined;
  readonly on_message?: OnMessage | undefined;
  readonly on_running?: OnRunning | undefined;
  readonly entry?: string | undefined;
  readonly is_inferred?: boolean | undefined;
  readonly request?: string | undefined;
  readonly settings?: unknown | undefined;
  readonly queued_settings?: unknown | undefined;
  readonly input_messages?: ReadonlyArray<string> | undefined;
  readonly worker: string;
  readonly invocation: string;
  readonly lease_ms: number;
  readonly create?: SessionSeed | undefined;
  readonly wait_ms?: number | undefined;
  readonly if_ready?: boolean | undefined;
  readonly answer?: RunAnswer | undefined;
  readonly is_waiting?: boolean | undefined;
  readonly accepts_result?: boolean | undefined;
};

/** The answer to `runs.acquire`. The caller owns the run only if it is `started` or `acquired`. */
export type AcquireVerdict = "started" | "acquired" | "wait" | "paused" | "superseded" | "cancelled" | "skipped" | "queued" | "completed";

/** The state of a run. An abandoned run's owner has no lease, a parked run was abandoned three times, and a ready run waits only for a worker. */
export type RunStatus = "running" | "paused" | "ready" | "abandoned" | "completed" | "failed" | "superseded" | "parked" | "cancelled";

/** The person who cancelled a run, and the reason. With `is_stop`, `runs.stop` or a later message did. */
export type RunCancellation = {
  readonly by: string | null;
  readonly reason: string | null;
  readonly is_stop?: boolean;
};

/** A run. `owner` is the worker of a running run. Only `runs.get` returns the user messages in `input`, and the granted approvals whose calls the run has not reached. Only that method and `runs.acquire` return `settings`, and `undelivered_calls`: the keys of the strict calls that earlier attempts have claimed, that may have taken effect, and whose results the run has not received. A paused run that `is_queued` waits for its turn. */
export type RunInfo = {
  readonly id: string;
  readonly session_id: string;
  readonly agent: string;
  readonly status: RunStatus;
  readonly labels: Record<string, string>;
  readonly context: Json;
  readonly version: string | null;
  readonly attempt: number;
  readonly owner: string | null;
  readonly started_at: string;
  readonly updated_at: string;
  readonly error: string | null;
  readonly input?: Array<Json>;
  readonly crashes: number;
  readonly hold?: HoldInfo;
  readonly cancellation?: RunCancellation;
  readonly entry?: string;
  readonly settings?: Json;
  readonly unused_approvals?: Array<string>;
  readonly undelivered_calls?: Array<string>;
  readonly is_queued?: boolean;
};

/** The tool call at which a run waits. `ref` is the id of the approval or the key of the tool call. */
export type PausedCall = {
  readonly kind: PauseKind;
  readonly ref: string;
  readonly tool: string;
  readonly arguments: Json;
};

/** The response to `runs.acquire`. `previous` is the status that an acquired run had before. `answered` is present if the answer was delivered before, and has the `question` of that delivery. With `follows_cut_off`, the previous turn was cancelled or abandoned, and its worker may still write the history. The verdict `completed` has the stored `result`. */
export type RunAcquisition = {
  readonly verdict: AcquireVerdict;
  readonly run?: RunInfo;
  readonly previous?: RunStatus;
  readonly pause?: PausedCall;
  readonly answered?: string;
  readonly follows_cut_off?: boolean;
  readonly result?: Json;
};

/** Summarizes stalled work. Ready runs and granted approvals count after `overdue_ms`, by default 30 seconds. */
export type GetAttention = {
  readonly overdue_ms?: number | undefined;
  readonly limit?: number | undefined;
};

/** The numbers of stalled runs and approvals. `unserved` counts the overdue ready runs. */
export type AttentionCounts = {
  readonly parked: number;
  readonly abandoned: number;
  readonly unserved: number;
  readonly held: number;
  readonly unused_approvals: number;
};

/** A run that has been parked, abandoned or ready `since` some time. */
export type StalledRun = {
  readonly session_id: string;
  readonly id: string;
  readonly agent: string;
  readonly status: RunStatus;
  readonly attempt: number;
  readonly crashes: number;
  readonly since: string;
};

/** An approval that was granted, but whose action has not been executed. */
export type UnusedApproval = {
  readonly id: string;
  readonly action: string;
  readonly session: string | null;
  readonly since: string;
};

/** A run that waits for its release after a restore. The pause of a client without runs has no `id`. */
export type RestoredRun = {
  readonly session_id: string;
  readonly id: string | null;
  readonly agent: string;
  readonly status: RunStatus;
  readonly since: string;
};

/** Why an empty cluster may replace a lost one: its archive holds another cluster, or could not be listed. */
export type FoundingRisk = "other_archive" | "unreadable_archive";

/** The work that a restore to the time `point` has left for an operator. `runs` has up to `limit` of the `waiting` runs. With `is_holding_new_runs`, commits may be lost, and every run that begins now also waits. With `founding`, there was no restore: the cluster was founded empty at that time, and may replace a lost one. */
export type RestoreBacklog = {
  readonly point: string;
  readonly waiting: number;
  readonly runs: Array<RestoredRun>;
  readonly is_deletion_suspended: boolean;
  readonly is_holding_new_runs: boolean;
  readonly founding?: FoundingRisk;
};

/** Stalled work, oldest first, with up to `limit` approvals and runs of each status. With `is_partial`, there was too much to examine, and the counts are lower bounds. `restore` is absent unless a restore has left something to do. */
export type AttentionSummary = {
  readonly counts: AttentionCounts;
  readonly runs: Array<StalledRun>;
  readonly approvals: Array<UnusedApproval>;
  readonly holds: Array<HoldInfo>;
  readonly is_partial: boolean;
  readonly restore?: RestoreBacklog;
};

/** Waits until one of a worker's attempts is stopped whose `invocation` is not `known`. */
export type AwaitStops = {
  readonly worker: string;
  readonly known?: ReadonlyArray<string> | undefined;
  readonly wait_ms?: number | undefined;
};

/** The stopped attempts that a worker has yet to release. */
export type StoppedAttempts = {
  readonly invocations: Array<string>;
};

/** Ends an unfinished or failed run, and withdraws its approvals. `by` defaults to the name of the caller's token. */
export type CancelRun = {
  readonly session_id: string;
  readonly id: string;
  readonly reason?: string | undefined;
  readonly by?: string | undefined;
};

/** The run claims nothing after `commit_ts`, which is null if it had already completed or been superseded. */
export type CancelledRun = {
  readonly run: RunInfo;
  readonly commit_ts: number | null;
  readonly in_flight: Array<CallInFlight>;
};

/** Reads up to `limit` calls (default 1,000) after a cursor, by day and then in commit order. */
export type ExportCalls = {
  readonly cursor?: string | undefined;
  readonly since?: string | undefined;
  readonly until?: string | undefined;
  readonly include_text?: boolean | undefined;
  readonly limit?: number | undefined;
};

/** The kind of an exported call. */
export type CallKind = "model" | "tool";

/** A person who has `approved` or `refused` a call, with the name of the token that was used. */
export type RegisterApprover = {
  readonly by: string;
  readonly token: string | null;
  readonly decision: string;
  readonly at: string;
};

/** A model or tool call, identified by its session and the sequence number of its last event. With `include_text`, `input` is the run's user message or the tool's arguments, and `output` the response, result or error. A guarded call that was claimed or refused also has the last five members, from its row of the register. */
export type ExportedCall = {
  readonly day: string;
  readonly time: string;
  readonly session_id: string;
  readonly sequence: number;
  readonly run_id: string | null;
  readonly agent: string | null;
  readonly kind: CallKind;
  readonly model: string | null;
  readonly tool: string | null;
  readonly node: string | null;
  readonly status: string;
  readonly tokens_in: number;
  readonly tokens_out: number;
  readonly cost_usd: number;
  readonly cost_basis: string | null;
  readonly duration_ms: number | null;
  readonly trace_id: string | null;
  readonly user: string | null;
  readonly labels: Record<string, string>;
  readonly input?: string;
  readonly output?: string;
  readonly key?: string;
  readonly amount?: string;
  readonly limits?: Array<string>;
  readonly approval_id?: string;
  readonly approvers?: Array<RegisterApprover>;
};

/** A page of calls, which may be empty before it is `done`. Keep the last cursor for the next export. */
export type ExportedCalls = {
  readonly calls: Array<ExportedCall>;
  readonly cursor: string;
  readonly done: boolean;
};

/** Matches a run that has a score with this name, within these inclusive bounds. */
export type ScoreFilter = {
  readonly name?: string | undefined;
  readonly min?: number | JsonText | undefined;
  readonly max?: number | JsonText | undefined;
};

/** The order of found runs: the newest, the most expensive or the slowest first. `cost` leaves out estimates, and `estimate` ranks only the runs that have any. */
export type RunOrder = "time" | "cost" | "duration" | "estimate";

/** Finds up to `limit` runs (default 50) that match all filters. `text` searches messages, ignoring case. */
export type FindRuns = {
  readonly since?: string | undefined;
  readonly until?: string | undefined;
  readonly agent?: string | undefined;
  readonly labels?: Record<string, string> | undefined;
  readonly status?: RunStatus | undefined;
  readonly tool?: string | undefined;
  readonly score?: ScoreFilter | undefined;
  readonly text?: string | undefined;
  readonly sort?: RunOrder | undefined;
  readonly limit?: number | undefined;
  readonly cursor?: string | undefined;
};

/** A score of a run. */
export type RunScore = {
  readonly name: string;
  readonly value: number;
  readonly comment: string | null;
  readonly author: string | null;
};

/** The first event of a run that contains the text, and the text around the match. */
export type MessageMatch = {
  readonly sequence: number;
  readonly excerpt: string;
};

/** A run with its sums. `duration_ms` excludes pauses. Its events begin at or after `first_sequence`, and `input` is the start of its user message. A paused run that `is_queued` waits for its turn. */
export type FoundRun = {
  readonly session_id: string;
  readonly id: string;
  readonly agent: string;
  readonly status: RunStatus;
  readonly labels: Record<string, string>;
  readonly started_at: string;
  readonly duration_ms: number;
  readonly model_calls: number;
  readonly tool_calls: number;
  readonly errors: number;
  readonly tokens_in: number;
  readonly tokens_out: number;
  readonly cost_usd: number;
  readonly estimated_calls: number;
  readonly unpriced_calls: number;
  readonly estimated_usd?: number;
  readonly tools: Array<string>;
  readonly scores: Array<RunScore>;
  readonly first_sequence: number;
  readonly input: string | null;
  readonly match?: MessageMatch;
  readonly is_queued?: boolean;
};

/** A page of runs, which may be empty before `cursor` is null. The search has examined `scanned` of at most `total` runs so far. With `is_partial`, there were too many running or abandoned runs to sort them all. */
export type FoundRuns = {
  readonly runs: Array<FoundRun>;
  readonly cursor: string | null;
  readonly scanned: number;
  readonly total: number;
  readonly is_partial: boolean;
};

/** Waits until a run has events after the sequence number `after`, leaves the given `status`, or ends. */
export type FollowRun = {
  readonly session_id: string;
  readonly id: string;
  readonly after?: number | undefined;
  readonly status?: RunStatus | undefined;
  readonly limit?: number | undefined;
  readonly wait_ms?: number | undefined;
};

/** A run's next events, and the `after` of the next request. `run` is null until it starts. The last page is `done`, and has the event with a completed run's answer as its `result`. */
export type RunProgress = {
  readonly run: RunInfo | null;
  readonly events: Array<EventInfo>;
  readonly after: number;
  readonly done: boolean;
  readonly result?: EventInfo;
};

/** Reads a run with its input. */
export type GetRun = {
  readonly session_id: string;
  readonly id: string;
};

/** Renews the lease under which a worker owns all its runs. */
export type RenewWorker = {
  readonly worker: string;
  readonly lease_ms: number;
};

/** The lifetime of new rows of the register, which then outlive their sessions. With 0, each row is deleted with its session. */
export type RegisterPeriod = {
  readonly keep_ms: number;
};

/** Lists the runs of a session, oldest first, or the unfinished runs of the namespace in no particular order. A page may be empty before `next` is null. */
export type ListRuns = {
  readonly session_id?: string | undefined;
  readonly agent?: string | undefined;
  readonly status?: RunStatus | undefined;
  readonly limit?: number | undefined;
  readonly after?: string | undefined;
};

/** A page of runs. */
export type RunPage = {
  readonly runs: Array<RunInfo>;
  readonly next: string | null;
};

/** The runs that began at one entry point of an agent, or without any. */
export type ServedEntry = {
  readonly agent: string;
  readonly entry?: string | undefined;
};

/** The identity of a run. */
export type RunRef = {
  readonly session_id: string;
  readonly id: string;
};

/** Waits for the ready and abandoned runs of `entries`; without them, for those of `agent` that have neither an entry point nor settings. With `version`, it waits only for runs that this version started. */
export type PollRuns = {
  readonly agent: string;
  readonly entries?: ReadonlyArray<ServedEntry> | undefined;
  readonly version?: string | undefined;
  readonly exclude?: ReadonlyArray<RunRef> | undefined;
  readonly limit?: number | undefined;
  readonly wait_ms?: number | undefined;
};

/** Runs to acquire with `if_ready`. Other workers are offered the same ones. */
export type OfferedRuns = {
  readonly runs: Array<RunInfo>;
};

/** Reads up to `limit` rows of the register (default 1,000) after a cursor, oldest first. `key` is a ledger key or a business key. */
export type ReadRegister = {
  readonly cursor?: string | undefined;
  readonly since?: string | undefined;
  readonly until?: string | undefined;
  readonly tool?: string | undefined;
  readonly key?: string | undefined;
  readonly include_text?: boolean | undefined;
  readonly limit?: number | undefined;
};

/** The state of a row of the register. A call that is `running` or `unknown` may have taken effect. */
export type CallOutcome = "succeeded" | "failed" | "refused" | "unknown" | "running";

/** A claim or a refusal of a guarded call, as of now. `amount` is the exact decimal that the first of its `limits` with an amount has read. `requester` is the worker's token. An erasure leaves no key, requester, approval, reason, run or input. */
export type RegisterRow = {
  readonly time: string;
  readonly commit: number;
  readonly tool: string;
  readonly key: string | null;
  readonly outcome: CallOutcome;
  readonly amount: string | null;
  readonly limits: Array<string>;
  readonly requester: string | null;
  readonly approval_id: string | null;
  readonly approvers: Array<RegisterApprover>;
  readonly reconciled_by: string | null;
  readonly reason: string | null;
  readonly session_id: string | null;
  readonly run_id: string | null;
  readonly agent: string | null;
  readonly user: string | null;
  readonly labels: Record<string, string>;
  readonly input?: string;
};

/** A page of rows, which may be empty before `cursor` is null. `since` and `until` are the request's, as dates. */
export type RegisterPage = {
  readonly rows: Array<RegisterRow>;
  readonly cursor: string | null;
  readonly since: string | null;
  readonly until: string | null;
  readonly keep_ms: number;
};

/** The status in which an attempt leaves its run. `ready` hands it back for another worker. */
export type ReleaseStatus = "completed" | "failed" | "paused" | "ready";

/** The pause of a guarded call in another session, as `guard.begin` reported it. */
export type AwaitedCall = {
  readonly kind: GuardPauseKind;
  readonly id: string;
};

/** Ends an attempt. `record` is written even if the attempt no longer owns the run. A paused run also `awaits` the calls that its threads have made as runs of their own. A completed run may store a `result` for later deliveries of its input. A failed one names in `unhandled` the steps whose safe errors have ended it, which a retry executes again. */
export type ReleaseRun = {
  readonly session_id: string;
  readonly id: string;
  readonly invocation: string;
  readonly status: ReleaseStatus;
  readonly error?: string | undefined;
  readonly awaits?: ReadonlyArray<AwaitedCall> | undefined;
  readonly result?: unknown | undefined;
  readonly unhandled?: ReadonlyArray<string> | undefined;
  readonly record?: RecordEvents | undefined;
};

/** The response to `runs.release`. `released` is false if the attempt no longer owned the run. */
export type RunRelease = {
  readonly released: boolean;
  readonly recorded?: Recorded;
};

/** Lets the restored runs of a session continue. Each of their guarded calls is then reconciled before it executes. */
export type ReleaseRestored = {
  readonly session_id: string;
};

/** The response to `runs.release_restored`. `released` is false if nothing in the session was waiting. */
export type ReleasedRestored = {
  readonly released: boolean;
};

/** Makes a parked, abandoned or failed run ready, and resets its count of crashes. */
export type RetryRun = {
  readonly session_id: string;
  readonly id: string;
};

/** Scores a run, by default the session's latest. It replaces the score with the same name and author. `author` defaults to the name of the caller's token. */
export type ScoreRun = {
  readonly session_id: string;
  readonly run_id?: string | undefined;
  readonly name: string;
  readonly value: number | JsonText;
  readonly comment?: string | undefined;
  readonly author?: string | undefined;
};

/** The sequence number of a score's event. `run_id` is null if the session has no runs. */
export type ScoredRun = {
  readonly session_id: string;
  readonly run_id: string | null;
  readonly sequence: number;
};

/** Cancels the unfinished runs of a session, including the queued ones, and makes their workers abort their model calls. */
export type StopRuns = {
  readonly session_id: string;
  readonly reason?: string | undefined;
  readonly by?: string | undefined;
};

/** The runs that were stopped, oldest first. */
export type StoppedRuns = {
  readonly runs: Array<RunInfo>;
};

/** The grouping of daily totals. */
export type RunGrouping = "agent" | "model" | "tool" | "label" | "node";

/** Reads daily totals, and those of the top `limit` groups (default 10). `label` names the label to group by. */
export type GetRunTotals = {
  readonly since?: string | undefined;
  readonly until?: string | undefined;
  readonly by?: RunGrouping | undefined;
  readonly label?: string | undefined;
  readonly limit?: number | undefined;
};

/** Exact sums. `errors` counts failed calls. The percentiles are within 10% or 1 ms; they describe completed and failed runs, or the calls of a model, tool or node. `estimated_usd` is the part of `cost_usd` that is estimated. */
export type RunSums = {
  readonly runs: number;
  readonly failed_runs: number;
  readonly model_calls: number;
  readonly tool_calls: number;
  readonly errors: number;
  readonly tokens_in: number;
  readonly tokens_out: number;
  readonly cost_usd: number;
  readonly estimated_calls: number;
  readonly unpriced_calls: number;
  readonly estimated_usd?: number;
  readonly p50_ms: number | null;
  readonly p95_ms: number | null;
};

/** The sums of one day. */
export type DaySums = {
  readonly day: string;
  readonly sums: RunSums;
};

/** The sums of one group, and of the days on which it was active. */
export type GroupSums = {
  readonly name: string;
  readonly sums: RunSums;
  readonly days: Array<DaySums>;
};

/** Budgeted model calls that are in flight or were cut off by a crash, and their reservations. No sum includes them. */
export type UnsettledCalls = {
  readonly calls: number;
  readonly reserved_usd: number;
};

/** The totals of a period, and of each of its days. Groups are sorted by their cost without estimates, then by calls. `other` is the rest of the total. `labels` lists label names. With `is_partial`, some groups were not examined or did not fit, and count in `other`. */
export type RunTotals = {
  readonly since: string;
  readonly until: string;
  readonly sums: RunSums;
  readonly days: Array<DaySums>;
  readonly groups: Array<GroupSums>;
  readonly other: GroupSums | null;
  readonly group_count: number;
  readonly labels: Array<string>;
  readonly unsettled: UnsettledCalls;
  readonly is_partial: boolean;
};

/** The kind of owner of a document. */
export type StateOwner = "agent" | "guild" | "global";

/** Reads a document or a path in it: now, at a version, or at a time. */
export type FetchDocument = {
  readonly state_owner?: StateOwner | undefined;
  readonly guild_id?: string | undefined;
  readonly agent_id?: string | undefined;
  readonly state_path?: string | undefined;
  readonly version?: number | undefined;
  readonly timestamp?: number | undefined;
};

/** A document as it was read. */
export type FetchedDocument = {
  readonly state_owner: StateOwner;
  readonly guild_id: string | null;
  readonly agent_id: string | null;
  readonly state: Record<string, Json>;
  readonly version: number;
  readonly timestamp: number;
  readonly state_path: string | null;
  readonly fetch_timestamp: number;
  readonly is_latest: boolean;
};

/** Replaces a document and sets its version. */
export type LoadDocument = {
  readonly state_owner?: StateOwner | undefined;
  readonly guild_id?: string | undefined;
  readonly agent_id?: string | undefined;
  readonly state: Record<string, unknown>;
  readonly version?: number | undefined;
};

/** A version of a document. One that was never written is empty, with version and timestamp 0. */
export type DocumentInfo = {
  readonly state_owner: StateOwner;
  readonly guild_id: string | null;
  readonly agent_id: string | null;
  readonly state: Record<string, Json>;
  readonly version: number;
  readonly timestamp: number;
};

/** Names a document; by default that of a guild. */
export type DocumentRef = {
  readonly state_owner?: StateOwner | undefined;
  readonly guild_id?: string | undefined;
  readonly agent_id?: string | undefined;
};

/** The format of an update: RFC 7396 or RFC 6902. */
export type UpdateFormat = "json-merge-patch" | "json-patch";

/** Patches a document. A JSON Patch goes in the member `operations` of `state_update`. */
export type UpdateDocument = {
  readonly state_owner?: StateOwner | undefined;
  readonly guild_id?: string | undefined;
  readonly agent_id?: string | undefined;
  readonly update_format?: UpdateFormat | undefined;
  readonly state_update: Record<string, unknown>;
  readonly update_path?: string | undefined;
  readonly update_version?: number | undefined;
  readonly update_timestamp?: number | undefined;
  readonly fences?: ReadonlyArray<Fence> | undefined;
};

/** Makes the next `lookup` of an ambiguous call due at once, and restarts its backoff. */
export type AskAgain = {
  readonly key: string;
};

/** The latest call of a guard's `reconcile` function that left an outcome unknown, with the `error` that it raised. From `next_at`, the runs that wait for the outcome are offered to serving workers; if it is null, they wait for a person. */
export type ToolLookup = {
  readonly at: string;
  readonly error: string | null;
  readonly next_at: string | null;
};

/** Claims a call, or returns its state. Without a key, one is derived from the tool and the input. With `replace_failed`, a key whose last attempt failed accepts different input. */
export type ClaimTool = {
  readonly key?: string | undefined;
  readonly tool: string;
  readonly input: unknown;
  readonly holder: string;
  readonly ttl_ms?: number | undefined;
  readonly wait_ms?: number | undefined;
  readonly keep_ms?: number | undefined;
  readonly is_repeatable?: boolean | undefined;
  readonly attempts_max?: number | undefined;
  readonly approval?: string | undefined;
  readonly replace_failed?: boolean | undefined;
  readonly session?: string | undefined;
  readonly record?: RecordEvents | undefined;
};

/** The state of a tool call. An ambiguous call may or may not have had its side effect. */
export type ToolStatus = "running" | "succeeded" | "failed" | "ambiguous";

/** The response to a claim. It has a `token` only if the caller must now run the tool. */
export type ToolClaim = {
  readonly key: string;
  readonly tool: string;
  readonly status: ToolStatus;
  readonly attempt: number;
  readonly holder: string;
  readonly output: Json;
  readonly error: string | null;
  readonly retry_at: string | null;
  readonly ambiguous_ms?: number;
  readonly session?: string;
  readonly reconciled_by?: string;
  readonly claim?: number;
  readonly lookup?: ToolLookup;
  readonly amount?: string;
  readonly limits?: Array<LimitCheck>;
  readonly token?: number;
  readonly recorded?: Recorded;
};

/** Records the outcome of a claimed call. */
export type FinishTool = {
  readonly key: string;
  readonly token: number;
  readonly outcome: ToolOutcome;
  readonly output?: unknown | undefined;
  readonly error?: string | undefined;
  readonly retry_after_ms?: number | undefined;
  readonly record?: RecordEvents | undefined;
};

/** A tool call whose outcome was just recorded. */
export type SettledTool = {
  readonly key: string;
  readonly tool: string;
  readonly status: ToolStatus;
  readonly attempt: number;
  readonly holder: string;
  readonly output: Json;
  readonly error: string | null;
  readonly retry_at: string | null;
  readonly ambiguous_ms?: number;
  readonly session?: string;
  readonly reconciled_by?: string;
  readonly claim?: number;
  readonly lookup?: ToolLookup;
  readonly amount?: string;
  readonly limits?: Array<LimitCheck>;
  readonly recorded?: Recorded;
};

/** Reads one call. */
export type GetTool = {
  readonly key: string;
};

/** A tool call. A failed one can be retried from `retry_at`. An ambiguous one has been so for `ambiguous_ms`, and has the number of its `claim` and its latest `lookup`. `amount` and `limits` are those of the latest claim. */
export type ToolInfo = {
  readonly key: string;
  readonly tool: string;
  readonly status: ToolStatus;
  readonly attempt: number;
  readonly holder: string;
  readonly output: Json;
  readonly error: string | null;
  readonly retry_at: string | null;
  readonly ambiguous_ms?: number;
  readonly session?: string;
  readonly reconciled_by?: string;
  readonly claim?: number;
  readonly lookup?: ToolLookup;
  readonly amount?: string;
  readonly limits?: Array<LimitCheck>;
};

/** The calls to list. `unknown` is the same as `ambiguous`. */
export type ToolFilter = "all" | "running" | "succeeded" | "failed" | "ambiguous" | "unknown";

/** Lists calls in no particular order. A page may be empty before `next` is null. */
export type ListTools = {
  readonly status?: ToolFilter | undefined;
  readonly limit?: number | undefined;
  readonly after?: string | undefined;
};

/** A tool call without its output. `session` is the one that its latest claim named. */
export type ToolSummary = {
  readonly key: string;
  readonly tool: string;
  readonly status: ToolStatus;
  readonly attempt: number;
  readonly holder: string;
  readonly claimed_at: string;
  readonly error: string | null;
  readonly session: string | null;
  readonly claim?: number;
  readonly lookup?: ToolLookup;
  readonly amount?: string;
  readonly limits?: Array<LimitCheck>;
};

/** A page of tool calls. */
export type ToolPage = {
  readonly calls: Array<ToolSummary>;
  readonly next: string | null;
};

/** The outcome that settles an ambiguous call. */
export type KnownOutcome = "succeeded" | "failed";

/** Records the outcome of an ambiguous call. With `attempt` or `claim`, only if the call still has that value. Attempts restart at 1 when a key is reused; claim numbers do not. */
export type ReconcileTool = {
  readonly key: string;
  readonly outcome: KnownOutcome;
  readonly output?: unknown | undefined;
  readonly error?: string | undefined;
  readonly attempt?: number | undefined;
  readonly by?: string | undefined;
  readonly record?: RecordEvents | undefined;
  readonly claim?: number | undefined;
};

/** Sends a heartbeat for a claim. */
export type RenewClaim = {
  readonly key: string;
  readonly token: number;
  readonly ttl_ms?: number | undefined;
};

/** The parameters and the result of each method that only reads. */
export interface Reads {
  "approval.check": [UseApproval, UsableApproval];
  "approval.get": [GetApproval, ApprovalInfo];
  "approval.list": [ListApprovals, ApprovalPage];
  "budget.get": [GetBudget, Array<BudgetDetail>];
  "budget.list": [ListBudgets, BudgetPage];
  "budget.usage": [GetUsage, Array<UsageRow>];
  "events.fold": [FoldEvents, FoldInfo];
  "events.get_session": [GetSession, SessionInfo];
  "events.list_pauses": [ListPauses, PausePage];
  "events.list_sessions": [ListSessions, Array<SessionInfo>];
  "events.read": [ReadEvents, EventsPage];
  "events.reducers": [ListReducers, Array<ReducerInfo>];
  "events.session_ids": [ListSessionIds, SessionIdPage];
  "events.state": [GetState, StateInfo];
  "events.totals": [GetTotals, EventTotals | Record<string, EventTotals>];
  "guard.result": [GetGuardResult, GuardResult];
  "guild.documents": [GuildRef, Array<string>];
  "holds.list": [ListHolds, HoldList];
  "lease.get": [GetLease, LeaseInfo];
  "limits.list": [ListLimits, LimitList];
  "limits.usage": [GetLimitUsage, LimitUsage];
  "reruns.get": [GetRerun, RerunCasePage];
  "reruns.list": [ListReruns, RerunPage];
  "runs.attention": [GetAttention, AttentionSummary];
  "runs.await_stops": [AwaitStops, StoppedAttempts];
  "runs.export": [ExportCalls, ExportedCalls];
  "runs.find": [FindRuns, FoundRuns];
  "runs.follow": [FollowRun, RunProgress];
  "runs.get": [GetRun, RunInfo];
  "runs.list": [ListRuns, RunPage];
  "runs.poll": [PollRuns, OfferedRuns];
  "runs.register": [ReadRegister, RegisterPage];
  "runs.totals": [GetRunTotals, RunTotals];
  "state.fetch": [FetchDocument, FetchedDocument];
  "tools.get": [GetTool, ToolInfo];
  "tools.list": [ListTools, ToolPage];
}

/** The parameters and the result of each method that may write. */
export interface Writes {
  "approval.decide": [DecideApproval, ApprovalInfo];
  "approval.request": [RequestApproval, RequestedApproval];
  "approval.use": [UseApproval, ApprovalInfo];
  "budget.release": [ReleaseReservation, ChangedReservation];
  "budget.remove": [RemoveBudget, null];
  "budget.reserve": [Reserve, ChangedReservation];
  "budget.set": [SetBudget, BudgetLimits];
  "budget.settle": [SettleReservation, SettledReservation];
  "events.append": [AppendEvent, EventInfo];
  "events.create_session": [CreateSession, SessionInfo];
  "events.delete_session": [DeleteSession, Purge | null];
  "events.import": [ImportEvents, null];
  "events.open_writer": [OpenWriter, LeaseGrant];
  "events.prune_sessions": [PruneSessions, SessionIdPage];
  "events.record": [RecordEvents, Recorded];
  "guard.abandon": [AbandonGuard, GuardAbandoned];
  "guard.begin": [BeginGuard, GuardDecision];
  "guard.finish": [FinishGuard, GuardFinished];
  "guild.checkpoint": [CheckpointRef, CheckpointInfo];
  "guild.pause": [GuildRef, null];
  "guild.restore": [CheckpointRef, null];
  "guild.resume": [GuildRef, null];
  "holds.lift": [LiftHold, LiftedHold];
  "holds.set": [SetHold, PlacedHold];
  "lease.acquire": [AcquireLease, LeaseGrant];
  "lease.release": [ReleaseLease, null];
  "lease.renew": [RenewLease, Array<HeldLease>];
  "limits.remove": [RemoveLimit, RemovedLimit];
  "limits.set": [SetLimit, LimitInfo];
  "reruns.save": [SaveRerun, SavedRerun];
  "runs.acquire": [AcquireRun, RunAcquisition];
  "runs.cancel": [CancelRun, CancelledRun];
  "runs.heartbeat": [RenewWorker, null];
  "runs.keep_register": [RegisterPeriod, RegisterPeriod];
  "runs.release": [ReleaseRun, RunRelease];
  "runs.release_restored": [ReleaseRestored, ReleasedRestored];
  "runs.retry": [RetryRun, RunInfo];
  "runs.score": [ScoreRun, ScoredRun];
  "runs.stop": [StopRuns, StoppedRuns];
  "state.load": [LoadDocument, DocumentInfo];
  "state.remove": [DocumentRef, null];
  "state.update": [UpdateDocument, DocumentInfo];
  "tools.ask_again": [AskAgain, ToolLookup];
  "tools.claim": [ClaimTool, ToolClaim];
  "tools.finish": [FinishTool, SettledTool];
  "tools.reconcile": [ReconcileTool, SettledTool];
  "tools.renew": [RenewClaim, null];
}

// Made by tools/make-wire.js from the contract (proto/src/main/protobuf). Do not edit.

/** An integer of 64 bits: text in answers, either in requests. */
export type Long = string | number;

/** A message as it is sent: what is left out is 0, false or empty. */
export type Ask<T> = T extends readonly (infer Item)[]
  ? readonly Ask<Item>[]
  : T extends object
    ? { [Field in keyof T]?: Ask<T[Field]> | undefined }
    : T;

/** The calls, each with what it takes and what it answers. */
export interface Calls {
  "StatehouseService/Health": [Ask<HealthRequest>, HealthResponse];
  "StatehouseService/Version": [Ask<VersionRequest>, VersionResponse];
  "StatehouseService/Commit": [Ask<CommitRequest>, CommitResponse];
  "StatehouseService/GetState": [Ask<GetStateRequest>, GetStateResponse];
  "StatehouseService/GetStates": [Ask<GetStatesRequest>, GetStatesResponse];
  "StatehouseService/GetStateAtVersion": [Ask<GetStateAtVersionRequest>, GetStateAtVersionResponse];
  "StatehouseService/ListKeys": [Ask<ListKeysRequest>, ListKeysResponse];
  "StatehouseService/ScanPrefix": [Ask<ScanPrefixRequest>, ScanPrefixResponse];
  "StatehouseService/ListAgents": [Ask<ListAgentsRequest>, ListAgentsResponse];
  "StatehouseService/ListNamespaces": [Ask<ListNamespacesRequest>, ListNamespacesResponse];
  "StatehouseService/Replay": [Ask<ReplayRequest>, ReplayEvent];
  "StatehouseService/GetTransaction": [Ask<GetTransactionRequest>, GetTransactionResponse];
  "StatehouseService/ResolveTransaction": [Ask<ResolveTransactionRequest>, ResolveTransactionResponse];
  "WatchService/Watch": [Ask<WatchRequest>, WatchResponse];
  "HistoryService/ListVersions": [Ask<ListVersionsRequest>, ListVersionsResponse];
  "HistoryService/Diff": [Ask<DiffRequest>, DiffResponse];
  "HistoryService/Revert": [Ask<RevertRequest>, RevertResponse];
  "HistoryService/Explain": [Ask<ExplainRequest>, ExplainResponse];
  "HistoryService/GetRetention": [Ask<GetRetentionRequest>, GetRetentionResponse];
  "HistoryService/SetRetention": [Ask<SetRetentionRequest>, SetRetentionResponse];
  "ActivityService/GetActivity": [Ask<GetActivityRequest>, GetActivityResponse];
  "LargeValueService/PutPart": [Ask<PutPartRequest>, PutPartResponse];
  "LargeValueService/GetPart": [Ask<GetPartRequest>, GetPartResponse];
  "LargeValueService/CommitBulk": [Ask<CommitBulkRequest>, CommitResponse];
  "AgentService/Query": [Ask<AgentRequest>, AgentResponse];
  "AgentService/Execute": [Ask<AgentRequest>, AgentResponse];
  "ClusterService/GetClusterStatus": [Ask<GetClusterStatusRequest>, GetClusterStatusResponse];
  "ClusterService/TransferLeadership": [Ask<TransferLeadershipRequest>, TransferLeadershipResponse];
  "ClusterService/ChangeMembers": [Ask<ChangeMembersRequest>, ChangeMembersResponse];
  "ClusterService/ResetLogTime": [Ask<ResetLogTimeRequest>, ResetLogTimeResponse];
  "AccessService/CreateToken": [Ask<CreateTokenRequest>, CreateTokenResponse];
  "AccessService/RevokeToken": [Ask<RevokeTokenRequest>, RevokeTokenResponse];
  "AccessService/ListTokens": [Ask<ListTokensRequest>, ListTokensResponse];
  "CallerService/GetCaller": [Ask<GetCallerRequest>, GetCallerResponse];
  "QuotaService/GetQuota": [Ask<GetQuotaRequest>, GetQuotaResponse];
  "QuotaService/SetQuota": [Ask<SetQuotaRequest>, SetQuotaResponse];
  "ErasureService/Erase": [Ask<EraseRequest>, EraseResponse];
  "ErasureService/PreviewErasure": [Ask<PreviewErasureRequest>, PreviewErasureResponse];
  "ErasureService/ListErasures": [Ask<ListErasuresRequest>, ListErasuresResponse];
  "ErasureService/CleanDisks": [Ask<CleanDisksRequest>, CleanDisksResponse];
  "ErasureService/FindText": [Ask<FindTextRequest>, FindTextResponse];
  "ErasureService/FindLabel": [Ask<FindLabelRequest>, FindLabelResponse];
  "TimelineService/CreateTimeline": [Ask<CreateTimelineRequest>, CreateTimelineResponse];
  "TimelineService/GetTimeline": [Ask<GetTimelineRequest>, TimelineInfo];
  "TimelineService/ListTimelines": [Ask<ListTimelinesRequest>, ListTimelinesResponse];
  "TimelineService/DeleteTimeline": [Ask<DeleteTimelineRequest>, DeleteTimelineResponse];
  "TimelineService/CompareTimeline": [Ask<CompareTimelineRequest>, CompareTimelineResponse];
  "TimelineService/MergeTimeline": [Ask<MergeTimelineRequest>, MergeTimelineResponse];
}

export interface AccessGrant {
  role: AccessRole;
  namespace: string;
  tools: string[];
}

export type AccessRole =
  | "ACCESS_ROLE_UNSPECIFIED"
  | "ACCESS_ROLE_READER"
  | "ACCESS_ROLE_WRITER"
  | "ACCESS_ROLE_OPERATOR"
  | "ACCESS_ROLE_ADMIN"
  | "ACCESS_ROLE_APPROVER";

export interface ActivitySpan {
  index: number;
  commits: Long;
  isEstimate: boolean;
  firstCommitTs: Long;
  firstTimeMs: Long;
  lastCommitTs: Long;
  lastTimeMs: Long;
}

export interface AgentRequest {
  namespace: string;
  method: string;
  params: unknown;
  txnId: string;
  items: CompoundItem[];
  timeline: number;
}

export interface AgentResponse {
  result: unknown;
}

export type Archive =
  | "ARCHIVE_UNSPECIFIED"
  | "ARCHIVE_PENDING"
  | "ARCHIVE_RECORDED"
  | "ARCHIVE_EXPIRED";

export interface ChangeMembersRequest {
  replace?: ReplaceMember;
  add?: NewMember;
  remove?: RemoveMember;
}

export type ChangeMembersResponse = Record<string, never>;

export interface CleanDisksRequest {
  namespace: string;
}

export type CleanDisksResponse = Record<string, never>;

export interface ClusterMember {
  nodeId: string;
  raftAddress: string;
  apiAddress: string;
  role: MemberRole;
  lagEntries?: Long;
  copiedBytes: Long;
  copyBytes: Long;
}

export interface CommitBulkRequest {
  txnId: string;
  namespace: string;
  sha256: string[];
}

export interface CommitRequest {
  txnId: string;
  transaction?: Transaction;
}

export interface CommitResponse {
  commitTs: Long;
  wallTimeMs: Long;
  versions: Long[];
  replayed: boolean;
  deleted: DeletedKey[];
}

export interface CompareTimelineRequest {
  namespace: string;
  number: number;
}

export interface CompareTimelineResponse {
  keys: TimelineDifference[];
  baseTs: Long;
  readTs: Long;
}

export type Comparison =
  | "COMPARISON_EQUAL"
  | "COMPARISON_NOT_EQUAL"
  | "COMPARISON_LESS"
  | "COMPARISON_LESS_OR_EQUAL"
  | "COMPARISON_GREATER"
  | "COMPARISON_GREATER_OR_EQUAL";

export interface CompoundItem {
  method: string;
  params: unknown;
  transaction?: Transaction;
}

export interface Condition {
  namespace: string;
  agentId: string;
  key: string;
  versionEquals?: Long;
  exists?: boolean;
  unchangedSince?: Long;
  agentUnchangedSince?: Long;
  sumAtMost?: SumBound;
  timeline: number;
}

export type Consistency =
  | "CONSISTENCY_LINEARIZABLE"
  | "CONSISTENCY_AT_LEAST"
  | "CONSISTENCY_LOCAL";

export interface CreateTimelineRequest {
  namespace: string;
  name: string;
  parent: number;
  at?: Point;
  ttlMs: Long;
  txnId: string;
  origin?: Origin;
  withoutEffects: boolean;
}

export interface CreateTimelineResponse {
  number: number;
  commitTs: Long;
  replayed: boolean;
}

export interface CreateTokenRequest {
  name: string;
  secretSha256: string;
  grants: AccessGrant[];
  txnId: string;
  expiresTimeMs: Long;
}

export type CreateTokenResponse = Record<string, never>;

export interface Data {
  contentType: string;
  content: string;
}

export type DeleteKey = Record<string, never>;

export type DeletePrefix = Record<string, never>;

export interface DeleteTimelineRequest {
  namespace: string;
  number: number;
  txnId: string;
  origin?: Origin;
}

export interface DeleteTimelineResponse {
  commitTs: Long;
}

export interface DeletedKey {
  namespace: string;
  agentId: string;
  key: string;
  version: Long;
  timeline: number;
}

export interface DiffRequest {
  before?: DiffSide;
  after?: DiffSide;
  options?: ReadOptions;
  pageSize: number;
  pageToken: string;
  namesOnly: boolean;
}

export interface DiffResponse {
  keys: KeyDiff[];
  beforeTs: Long;
  afterTs: Long;
  nextPageToken: string;
}

export interface DiffSide {
  namespace: string;
  agentId: string;
  key: string;
  version?: Long;
  point?: Point;
  timeline: number;
}

export interface DownstreamRead {
  txnId: string;
  commitTs: Long;
  ref?: VersionRef;
  labels: Label[];
}

export interface EraseRequest {
  namespace: string;
  targets: ErasureTarget[];
  names: boolean;
  reason: string;
  txnId: string;
}

export interface EraseResponse {
  receipt?: ErasureReceipt;
  more: boolean;
}

export interface ErasureReceipt {
  number: Long;
  namespace: string;
  reason: string;
  actor: string;
  names: boolean;
  requestedMs: Long;
  finishedTs: Long;
  finishedMs: Long;
  versions: Long;
  commits: Long;
  legacyCommits: Long;
  sharedParts: Long;
  members: MemberCleanup[];
  clean: boolean;
  archive: Archive;
}

export interface ErasureTarget {
  kind: Kind;
  agentId: string;
  name: string;
  version: Long;
  timelineId: number;
  commitTs: Long;
}

export type ErrorCode =
  | "UNKNOWN"
  | "INVALID_REQUEST"
  | "TXN_NOT_FOUND"
  | "TXN_EXPIRED"
  | "TXN_ALREADY_COMMITTED"
  | "KEY_NOT_FOUND"
  | "VERSION_NOT_FOUND"
  | "STORAGE_ERROR"
  | "INTERNAL_ERROR"
  | "CONFLICT"
  | "OUTCOME_UNKNOWN"
  | "NOT_LEADER"
  | "NOT_READY"
  | "LIMIT_EXCEEDED"
  | "TXN_LOST"
  | "TXN_ID_REUSED"
  | "TXN_ABORTED"
  | "COMPACTED"
  | "FUTURE_POINT"
  | "OVERLOADED"
  | "STORAGE_FULL"
  | "TXN_ID_EXPIRED"
  | "CHANGE_REFUSED"
  | "UNAUTHENTICATED"
  | "PERMISSION_DENIED"
  | "QUOTA_EXCEEDED"
  | "PARTS_MISSING"
  | "NOT_APPLICABLE"
  | "RULE_BROKEN"
  | "FENCED";

export interface EventFilter {
  keyPrefix: string;
  kind: OperationKind;
  labels: Label[];
  actor: string;
  fromWallTimeMs?: Long;
  toWallTimeMs?: Long;
}

export interface ExplainRequest {
  txnId?: string;
  version?: VersionRef;
  downstream: boolean;
  options?: ReadOptions;
  downstreamPageSize: number;
  downstreamPageToken: string;
}

export interface ExplainResponse {
  event?: ReplayEvent;
  reads: ExplainedRead[];
  downstream: DownstreamRead[];
  nextDownstreamPageToken: string;
}

export interface ExplainedRead {
  ref?: VersionRef;
  commitTs: Long;
  txnId: string;
  exists: boolean;
  json?: unknown;
  erased: boolean;
  start?: string;
  valueBytes?: Long;
  parts?: ValueParts;
}

export interface FieldCondition {
  field: string;
  comparison: Comparison;
  json: unknown;
}

export interface FindLabelRequest {
  namespace: string;
  label: string;
  cursor: string;
  shared: string;
}

export interface FindLabelResponse {
  sessions: LabeledSession[];
  cursor: string;
  held: boolean;
}

export interface FindTextRequest {
  namespace: string;
  text: string;
  timelineId: number;
  afterTs: Long;
}

export interface FindTextResponse {
  matches: TextMatch[];
  done: boolean;
  timelineId: number;
  afterTs: Long;
  lastTs: Long;
}

export interface GetActivityRequest {
  namespace: string;
  agentId: string;
  start?: Point;
  end?: Point;
  spans: number;
  options?: ReadOptions;
}

export interface GetActivityResponse {
  spans: ActivitySpan[];
  startTimeMs: Long;
  endTimeMs: Long;
  floorTs: Long;
  floorTimeMs: Long;
  readTs: Long;
}

export type GetCallerRequest = Record<string, never>;

export interface GetCallerResponse {
  asksForTokens: boolean;
  token?: TokenInfo;
  logTimeMs: Long;
  isPerson: boolean;
}

export type GetClusterStatusRequest = Record<string, never>;

export interface GetClusterStatusResponse {
  clusterId: string;
  nodeId: string;
  role: MemberRole;
  term: Long;
  leaderId: string;
  appliedCommitTs: Long;
  durableCommitTs: Long;
  applyLagEntries: Long;
  members: ClusterMember[];
  version: string;
  featureLevel: number;
  featureLevelMax: number;
}

export interface GetPartRequest {
  namespace: string;
  sha256: string;
}

export interface GetPartResponse {
  content: string;
}

export interface GetQuotaRequest {
  namespace: string;
}

export interface GetQuotaResponse {
  quota?: NamespaceQuota;
  bytes: Long;
  agents: Long;
  isCounted: boolean;
}

export interface GetRetentionRequest {
  namespace: string;
  options?: ReadOptions;
}

export interface GetRetentionResponse {
  policy?: RetentionPolicy;
  floorTs: Long;
  readTs: Long;
  suspended: boolean;
}

export interface GetStateAtVersionRequest {
  namespace: string;
  agentId: string;
  key: string;
  version: Long;
  options?: ReadOptions;
}

export interface GetStateAtVersionResponse {
  version: Long;
  commitTs: Long;
  exists: boolean;
  json?: unknown;
  wallTimeMs: Long;
  readTs: Long;
  data?: Data;
  start?: string;
  valueBytes?: Long;
  parts?: ValueParts;
}

export interface GetStateRequest {
  namespace: string;
  agentId: string;
  key: string;
  options?: ReadOptions;
}

export interface GetStateResponse {
  version: Long;
  commitTs: Long;
  exists: boolean;
  json?: unknown;
  wallTimeMs: Long;
  readTs: Long;
  data?: Data;
  start?: string;
  valueBytes?: Long;
  parts?: ValueParts;
}

export interface GetStatesRequest {
  gets: GetStateRequest[];
  scans: ScanPrefixRequest[];
  options?: ReadOptions;
  follow: string;
}

export interface GetStatesResponse {
  gets: GetStateResponse[];
  scans: ScanPrefixResponse[];
  readTs: Long;
  erasureEpoch: Long;
  followed: StateEntry[];
  followedAll: boolean;
}

export interface GetTimelineRequest {
  namespace: string;
  name: string;
}

export interface GetTransactionRequest {
  txnId: string;
}

export interface GetTransactionResponse {
  status: TransactionStatus;
  commitTs: Long;
  wallTimeMs: Long;
  versions: Long[];
  refusal?: StatehouseError;
  changed: string;
  deleted: DeletedKey[];
}

export type HealthRequest = Record<string, never>;

export interface HealthResponse {
  status: string;
}

export interface KeyDiff {
  key: string;
  versionBefore: Long;
  versionAfter: Long;
  jsonPatch: unknown;
  deleted: boolean;
  parts?: ValueParts;
}

export interface KeyVersion {
  version: Long;
  commitTs: Long;
  wallTimeMs: Long;
  txnId: string;
  origin?: Origin;
  exists: boolean;
  json?: unknown;
  valueError?: StatehouseError;
  start?: string;
  valueBytes?: Long;
  parts?: ValueParts;
}

export type Kind =
  | "KIND_UNSPECIFIED"
  | "NAMESPACE"
  | "AGENT"
  | "PREFIX"
  | "KEY"
  | "PAST"
  | "VERSION"
  | "SESSION"
  | "TOOL_CALL"
  | "APPROVAL"
  | "INDEX"
  | "LABEL";

export interface Label {
  name: string;
  value: string;
}

export interface LabeledSession {
  id: string;
  runs: number;
  shared: boolean;
  running: boolean;
  kept: boolean;
  ownerUnknown: boolean;
}

export interface ListAgentsRequest {
  namespace: string;
  prefix: string;
  pageSize: number;
  pageToken: string;
  options?: ReadOptions;
  withoutKept: boolean;
}

export interface ListAgentsResponse {
  agentIds: string[];
  nextPageToken: string;
  readTs: Long;
}

export interface ListErasuresRequest {
  namespace: string;
  after: Long;
  number: Long;
}

export interface ListErasuresResponse {
  receipts: ErasureReceipt[];
  next: Long;
}

export interface ListKeysRequest {
  namespace: string;
  agentId: string;
  prefix: string;
  pageSize: number;
  pageToken: string;
  options?: ReadOptions;
  list?: ListOptions;
}

export interface ListKeysResponse {
  keys: string[];
  nextPageToken: string;
  readTs: Long;
  listApplied?: boolean;
}

export interface ListNamespacesRequest {
  options?: ReadOptions;
}

export interface ListNamespacesResponse {
  namespaces: string[];
  readTs: Long;
}

export interface ListOptions {
  order: ListOrder;
  limit: Long;
  where: FieldCondition[];
  startBytes?: number;
  after?: string;
}

export type ListOrder =
  | "LIST_ORDER_FIRST_KEY"
  | "LIST_ORDER_LAST_KEY"
  | "LIST_ORDER_NEWEST";

export interface ListTimelinesRequest {
  namespace: string;
}

export interface ListTimelinesResponse {
  timelines: TimelineInfo[];
}

export type ListTokensRequest = Record<string, never>;

export interface ListTokensResponse {
  tokens: TokenInfo[];
  logTimeMs: Long;
}

export interface ListVersionsRequest {
  namespace: string;
  agentId: string;
  key: string;
  pageSize: number;
  pageToken: string;
  values: boolean;
  options?: ReadOptions;
}

export interface ListVersionsResponse {
  versions: KeyVersion[];
  nextPageToken: string;
  readTs: Long;
}

export interface MemberCleanup {
  nodeId: string;
  cleanMs: Long;
  removed: boolean;
  waitingFor: string;
}

export type MemberRole =
  | "MEMBER_ROLE_UNSPECIFIED"
  | "MEMBER_ROLE_LEADER"
  | "MEMBER_ROLE_FOLLOWER"
  | "MEMBER_ROLE_CANDIDATE"
  | "MEMBER_ROLE_LISTENER"
  | "MEMBER_ROLE_JOINING";

export type MergeChoice =
  | "MERGE_CHOICE_REFUSE"
  | "MERGE_CHOICE_OURS"
  | "MERGE_CHOICE_THEIRS";

export interface MergeDecision {
  agentId: string;
  key: string;
  choice?: MergeChoice;
  json?: unknown;
}

export interface MergeTimelineRequest {
  namespace: string;
  number: number;
  conflicts: MergeChoice;
  txnId: string;
  origin?: Origin;
  decisions: MergeDecision[];
}

export interface MergeTimelineResponse {
  commitTs: Long;
  keys: number;
  replayed: boolean;
}

export interface NamespaceQuota {
  bytesMax: Long;
  agentsMax: Long;
  operationsPerSecondMax: Long;
}

export interface NewMember {
  nodeId: string;
  raftAddress: string;
  apiAddress: string;
}

export interface Operation {
  key: string;
  version: Long;
  json?: unknown;
  namespace: string;
  agentId: string;
  expiresMs: Long;
  expired: boolean;
  erased: boolean;
  valueError?: StatehouseError;
  start?: string;
  valueBytes?: Long;
  parts?: ValueParts;
  timeline: number;
}

export type OperationKind =
  | "OPERATION_KIND_UNSPECIFIED"
  | "OPERATION_KIND_PUT"
  | "OPERATION_KIND_DELETE"
  | "OPERATION_KIND_EXPIRY";

export interface Origin {
  actor: string;
  traceId: string;
  labels: Label[];
}

export interface Point {
  commitTs?: Long;
  wallTimeMs?: Long;
}

export interface PreviewErasureRequest {
  namespace: string;
  targets: ErasureTarget[];
}

export interface PreviewErasureResponse {
  versions: Long;
  commits: Long;
  legacyCommits: Long;
  timelines: number;
  readerTs: Long[];
  complete: boolean;
}

export interface PutIfAbsent {
  json?: unknown;
  data?: Data;
  parts?: ValueParts;
}

export interface PutPartRequest {
  namespace: string;
  content: string;
  upload: string;
  uploadParts: number;
}

export interface PutPartResponse {
  sha256: string;
}

export interface ReadOptions {
  consistency: Consistency;
  atLeastCommitTs: Long;
  format: ValueFormat;
  commitTs?: Long;
  wallTimeMs?: Long;
  txnId: string;
  parts: boolean;
  timeline: number;
}

export interface ReadRecord {
  namespace: string;
  agentId: string;
  key: string;
  version: Long;
  timeline: number;
}

export interface RemoveMember {
  nodeId: string;
}

export interface ReplaceMember {
  nodeId: string;
  successor?: NewMember;
}

export interface ReplayEvent {
  txnId: string;
  commitTs: Long;
  operations: Operation[];
  wallTimeMs: Long;
  origin?: Origin;
  readSet: ReadRecord[];
  namespace: string;
  agentId: string;
  partOf: Long;
}

export interface ReplayRequest {
  namespace: string;
  agentId: string;
  startTs?: Long;
  endTs?: Long;
  limit: Long;
  reverse: boolean;
  filter?: EventFilter;
  options?: ReadOptions;
  allAgents: boolean;
  allNamespaces: boolean;
}

export type ResetLogTimeRequest = Record<string, never>;

export interface ResetLogTimeResponse {
  aheadMs: Long;
}

export interface ResolveTransactionRequest {
  txnId: string;
}

export interface ResolveTransactionResponse {
  status: TransactionStatus;
  commitTs: Long;
  wallTimeMs: Long;
  versions: Long[];
  refusal?: StatehouseError;
  changed: string;
  deleted: DeletedKey[];
}

export interface RetentionPolicy {
  maxAgeMs: Long;
  maxCommits: Long;
  keepVersions: Long;
  idleMs: Long;
}

export interface RevertRequest {
  namespace: string;
  agentId: string;
  key: string;
  to?: Point;
  txnId: string;
  origin?: Origin;
  toVersion: Long;
  timeline: number;
}

export interface RevertResponse {
  commitTs: Long;
  changedKeys: string[];
  wallTimeMs: Long;
  replayed: boolean;
}

export interface RevokeTokenRequest {
  name: string;
  txnId: string;
}

export type RevokeTokenResponse = Record<string, never>;

export interface ScanPrefixRequest {
  namespace: string;
  agentId: string;
  prefix: string;
  pageSize: number;
  pageToken: string;
  options?: ReadOptions;
  list?: ListOptions;
}

export interface ScanPrefixResponse {
  entries: StateEntry[];
  nextPageToken: string;
  readTs: Long;
  listApplied?: boolean;
}

export interface SetQuotaRequest {
  namespace: string;
  quota?: NamespaceQuota;
  txnId: string;
}

export type SetQuotaResponse = Record<string, never>;

export interface SetRetentionRequest {
  namespace: string;
  policy?: RetentionPolicy;
  txnId: string;
}

export type SetRetentionResponse = Record<string, never>;

export interface StateEntry {
  key: string;
  version: Long;
  commitTs: Long;
  json?: unknown;
  wallTimeMs: Long;
  valueError?: StatehouseError;
  data?: Data;
  start: string;
  valueBytes: Long;
  parts?: ValueParts;
}

export interface StatehouseError {
  code: ErrorCode;
  message: string;
  details: Record<string, string>;
}

export interface SumBound {
  fields: string[];
  max: string;
}

export interface TextMatch {
  timelineId: number;
  agentId: string;
  key: string;
  version: Long;
  commitTs: Long;
  place: string;
}

export interface TimelineDifference {
  agentId: string;
  key: string;
  version: Long;
  parentVersion: Long;
  baseVersion: Long;
  deleted: boolean;
  appended: number;
  conflict: boolean;
  parentKey: string;
}

export interface TimelineInfo {
  number: number;
  name: string;
  parent: number;
  parentName: string;
  forkTs: Long;
  createdTs: Long;
  createdTimeMs: Long;
  endsTimeMs: Long;
  withoutEffects: boolean;
  namespace: string;
}

export interface TokenInfo {
  name: string;
  grants: AccessGrant[];
  createdBy: string;
  createdTimeMs: Long;
  expiresTimeMs: Long;
}

export type TouchKey = Record<string, never>;

export interface Transaction {
  operations: TransactionOperation[];
  conditions: Condition[];
  readSet: ReadRecord[];
  origin?: Origin;
}

export interface TransactionOperation {
  namespace: string;
  agentId: string;
  key: string;
  json?: unknown;
  delete?: DeleteKey;
  append?: unknown;
  add?: unknown;
  mergePatch?: unknown;
  jsonPatch?: unknown;
  deletePrefix?: DeletePrefix;
  putIfAbsent?: PutIfAbsent;
  data?: Data;
  touch?: TouchKey;
  parts?: ValueParts;
  appendParts?: ValueParts;
  ttlMs: Long;
  expiresMs?: Long;
  timeline: number;
}

export type TransactionStatus =
  | "TRANSACTION_STATUS_UNKNOWN"
  | "TRANSACTION_STATUS_STAGED"
  | "TRANSACTION_STATUS_COMMITTED"
  | "TRANSACTION_STATUS_ABORTED"
  | "TRANSACTION_STATUS_REFUSED";

export interface TransferLeadershipRequest {
  nodeId: string;
}

export interface TransferLeadershipResponse {
  leaderId: string;
}

export type ValueFormat =
  | "VALUE_FORMAT_STRUCT"
  | "VALUE_FORMAT_JSON"
  | "VALUE_FORMAT_DATA"
  | "VALUE_FORMAT_START";

export interface ValueParts {
  bytes: Long;
  sha256: string[];
}

export interface VersionRef {
  namespace: string;
  agentId: string;
  key: string;
  version: Long;
  timeline: number;
}

export type VersionRequest = Record<string, never>;

export interface VersionResponse {
  version: string;
  gitSha: string;
}

export interface WatchRequest {
  namespace: string;
  agentId: string;
  startTs?: Long;
  filter?: EventFilter;
  format: ValueFormat;
  progressIntervalMs: number;
  timeline: number;
}

export interface WatchResponse {
  event?: ReplayEvent;
  progressTs?: Long;
}

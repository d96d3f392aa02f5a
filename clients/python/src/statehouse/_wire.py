"""Builds the protobuf messages and gRPC methods of the API at import time.

They come from a descriptor set in a private pool. Generated code would require protobuf and grpcio versions at least as
new as its generator, and would clash with another copy of the API's definitions in the same process.
"""

import reprlib
from collections.abc import Mapping
from dataclasses import dataclass
from importlib.resources import files
from typing import Any

from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

_pool = descriptor_pool.DescriptorPool()
for _file in descriptor_pb2.FileDescriptorSet.FromString(
    files("statehouse").joinpath("statehouse.binpb").read_bytes()
).file:
    _pool.AddSerializedFile(_file.SerializeToString())


def message(name: str) -> Any:
    """Returns the message class with this full name."""
    return message_factory.GetMessageClass(_pool.FindMessageTypeByName(name))


@dataclass(frozen=True)
class Method:
    """A gRPC method.

    Requests are built from plain fields: `method.request(agent_id="ada")`.
    """

    name: str
    path: str
    request: Any
    response: Any

    def make_request(self, fields: Mapping[str, Any]) -> Any:
        """Builds a request.

        If a string field has another type, the `TypeError` names the field.
        """
        try:
            return self.request(**fields)
        except TypeError as error:
            found = _no_text(fields, self.request.DESCRIPTOR)
            raise TypeError(f"{found}; it must be a string" if found else str(error)) from None


def _no_text(fields: Mapping[str, Any], kind: Any) -> str:
    """Describes the first string field that holds another type.

    Returns "" if there is none.
    """
    for name, value in fields.items():
        field = kind.fields_by_name[name]
        is_list = isinstance(value, (list, tuple))
        for part in value if is_list else [value]:
            if field.type == field.TYPE_STRING:
                if not isinstance(part, str) and part is not None:
                    return f"{name} is {reprlib.repr(part)}"
            elif field.message_type and isinstance(part, Mapping) and (found := _no_text(part, field.message_type)):
                return f"{name}: {found}" if is_list else found
    return ""


def _method(service: str, name: str) -> Method:
    full = f"statehouse.v1.{service}"
    found = _pool.FindServiceByName(full).FindMethodByName(name)
    request, response = (message_factory.GetMessageClass(kind) for kind in (found.input_type, found.output_type))
    return Method(name, f"/{full}/{name}", request, response)


HEALTH = _method("StatehouseService", "Health")
VERSION = _method("StatehouseService", "Version")
COMMIT = _method("StatehouseService", "Commit")
GET_STATE = _method("StatehouseService", "GetState")
GET_STATES = _method("StatehouseService", "GetStates")
GET_STATE_AT_VERSION = _method("StatehouseService", "GetStateAtVersion")
LIST_KEYS = _method("StatehouseService", "ListKeys")
SCAN_PREFIX = _method("StatehouseService", "ScanPrefix")
LIST_AGENTS = _method("StatehouseService", "ListAgents")
LIST_NAMESPACES = _method("StatehouseService", "ListNamespaces")
REPLAY = _method("StatehouseService", "Replay")
GET_TRANSACTION = _method("StatehouseService", "GetTransaction")
RESOLVE_TRANSACTION = _method("StatehouseService", "ResolveTransaction")
WATCH = _method("WatchService", "Watch")
LIST_VERSIONS = _method("HistoryService", "ListVersions")
DIFF = _method("HistoryService", "Diff")
REVERT = _method("HistoryService", "Revert")
EXPLAIN = _method("HistoryService", "Explain")
GET_ACTIVITY = _method("ActivityService", "GetActivity")
QUERY = _method("AgentService", "Query")
EXECUTE = _method("AgentService", "Execute")
CLUSTER_STATUS = _method("ClusterService", "GetClusterStatus")
TRANSFER_LEADERSHIP = _method("ClusterService", "TransferLeadership")
CHANGE_MEMBERS = _method("ClusterService", "ChangeMembers")
TAKE_SNAPSHOT = _method("ClusterService", "TakeSnapshot")
RESET_LOG_TIME = _method("ClusterService", "ResetLogTime")
VERIFY = _method("HistoryService", "Verify")
GET_RETENTION = _method("HistoryService", "GetRetention")
SET_RETENTION = _method("HistoryService", "SetRetention")
CREATE_TOKEN = _method("AccessService", "CreateToken")
REVOKE_TOKEN = _method("AccessService", "RevokeToken")
LIST_TOKENS = _method("AccessService", "ListTokens")
GET_CALLER = _method("CallerService", "GetCaller")
GET_QUOTA = _method("QuotaService", "GetQuota")
SET_QUOTA = _method("QuotaService", "SetQuota")
ERASE = _method("ErasureService", "Erase")
PREVIEW_ERASURE = _method("ErasureService", "PreviewErasure")
LIST_ERASURES = _method("ErasureService", "ListErasures")
CLEAN_DISKS = _method("ErasureService", "CleanDisks")
FIND_LABEL = _method("ErasureService", "FindLabel")
FIND_TEXT = _method("ErasureService", "FindText")
BACKUP = _method("AdminService", "Backup")
GET_PART = _method("LargeValueService", "GetPart")
PUT_PART = _method("LargeValueService", "PutPart")
COMMIT_BULK = _method("LargeValueService", "CommitBulk")
CREATE_TIMELINE = _method("TimelineService", "CreateTimeline")
GET_TIMELINE = _method("TimelineService", "GetTimeline")
LIST_TIMELINES = _method("TimelineService", "ListTimelines")
DELETE_TIMELINE = _method("TimelineService", "DeleteTimeline")
COMPARE_TIMELINE = _method("TimelineService", "CompareTimeline")
MERGE_TIMELINE = _method("TimelineService", "MergeTimeline")
COMMIT_STREAM = _method("CommitStreamService", "CommitStream")
READ_STREAM = _method("ReadStreamService", "ReadStream")

ReplayEvent = message("statehouse.v1.ReplayEvent")
StatehouseError = message("statehouse.v1.StatehouseError")
Status = message("statehouse.client.Status")

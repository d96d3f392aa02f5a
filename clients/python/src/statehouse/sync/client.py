# Made from aio/client.py by tools/make_sync.py; change that one.
"""The client."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any, TypeVar

from .. import _answers, _json, _requests, _wire
from .._ids import new_id
from .._placing import MAIN
from .._requests import Fields, Fresh, Moment, Order, Where
from ..changes import Condition, Delete, Operation, Put, VersionIs
from ..operators import Token
from ..options import File, Options, Retry, Tls
from ..options import read as read_options
from ..values import ClusterStatus, Commit, Entry, Fate, Lease, Read
from . import _large, _reads
from ._calls import Calls
from .admin import Admin
from .approvals import Approvals
from .budgets import Budgets
from .documents import Documents
from .history import History
from .leases import Leases
from .sessions import Sessions
from .timelines import Timelines
from .tools import Tools
from .transactions import ClientTransaction, transact

T = TypeVar("T")


class Client(History):
    """A connection to a cluster: every call finds a node that can answer it, within its time.

    Nothing is sent before the first call. What is not given comes from the environment (STATEHOUSE_ADDRESS,
    STATEHOUSE_NAMESPACE, STATEHOUSE_TIMELINE, STATEHOUSE_TIMEOUT, STATEHOUSE_TOKEN, STATEHOUSE_TLS_CA) or is the default. One
    client per process and cluster is enough.
    """

    def __init__(
        self,
        addresses: str | None = None,
        *,
        namespace: str | None = None,
        timeline: str | None = None,
        token: str | None = None,
        tls: bool | File | Tls | None = None,
        timeout: float | None = None,
        actor: str = "",
        retry: Retry = Retry(),
    ) -> None:
        given = (addresses, namespace, token, tls, timeout, actor, retry)
        self._calls = Calls(read_options(*given, timeline=timeline))
        self._is_view = False

    @classmethod
    def of(cls, calls: Calls, is_view: bool = False) -> "Client":
        """A client of connections that are there. Closing a view does not close them."""
        client = object.__new__(cls)
        client._calls = calls
        client._is_view = is_view
        return client

    @property
    def options(self) -> Options:
        """What the client was opened with."""
        return self._calls.options

    def with_options(
        self,
        *,
        namespace: str | None = None,
        timeline: str | None = None,
        timeout: float | None = None,
        actor: str | None = None,
    ) -> "Client":
        """This client in another namespace, on another timeline, with another time per call, or for another actor.

        A timeline is looked for by its name in the namespace that the client works in then.
        It shares the connections and ends with this one; closing it does nothing.
        """
        changed = {"namespace": namespace, "timeline": timeline, "timeout": timeout, "actor": actor}
        given = {name: value for name, value in changed.items() if value is not None}
        return Client.of(self._calls.view(**given), is_view=True)

    def get(
        self, agent: str, key: str, *, at: Moment = None, version: int | None = None, fresh: Fresh = "linearizable"
    ) -> Entry:
        """What a key holds; or held right after the commit `at`, at the time `at`, or as its `version`.

        `fresh` says what the node must have applied: every acknowledged commit, at least the one given, or ("local") whatever
        it has.
        """
        home = self.options.namespace
        if version is None:
            return _reads.get(self._calls, home, agent, key, at, fresh)
        if at is not None:
            raise ValueError("a read is of a version or as of a moment, not both")
        request = {"namespace": home, "agent_id": agent, "key": key, "version": version}
        how = {"options": _requests.read(fresh=fresh)}
        answer = self._calls.ask(_wire.GET_STATE_AT_VERSION, request | how)
        return _answers.entry(key, answer, _large.value(self._calls, home, answer))

    def get_many(
        self, agent: str, keys: Iterable[str], *, at: Moment = None, fresh: Fresh = "linearizable"
    ) -> list[Entry]:
        """What some keys of an agent hold, in their order and all as of one moment: one call for up to 1,000."""
        if isinstance(keys, str):
            # Its letters would be taken for keys.
            raise TypeError(f"keys is {keys!r}; it must be a list of keys")
        return self.get_pairs([(agent, key) for key in keys], at=at, fresh=fresh)

    def get_pairs(
        self, pairs: Iterable[tuple[str, str]], *, at: Moment = None, fresh: Fresh = "linearizable"
    ) -> list[Entry]:
        """The same for keys of any agents, each as a pair of agent and key."""
        return _reads.get_many(self._calls, self.options.namespace, list(pairs), at, fresh)

    def put(
        self,
        agent: str,
        key: str,
        value: Any,
        *,
        if_version: int | None = None,
        ttl: float | None = None,
        id: str | None = None,
    ) -> Commit:
        """Writes one value. With `if_version` only if that is the key's version; 0 = it must be new."""
        return self.commit(Put(agent, key, value, ttl), require=self._version(agent, key, if_version), id=id)

    def delete(self, agent: str, key: str, *, if_version: int | None = None, id: str | None = None) -> Commit:
        """Deletes one key; what it held stays in its history."""
        return self.commit(Delete(agent, key), require=self._version(agent, key, if_version), id=id)

    @staticmethod
    def _version(agent: str, key: str, version: int | None) -> list[Condition]:
        return [] if version is None else [VersionIs(agent, key, version)]

    def commit(
        self,
        *operations: Operation,
        require: Iterable[Condition] = (),
        fence: Lease | None = None,
        reads: Iterable[Read] = (),
        id: str | None = None,
        actor: str = "",
        trace_id: str = "",
        labels: Mapping[str, str] = {},
    ) -> Commit:
        """Applies operations all or not at all, once however often they are sent.

        One commit takes up to 50,000 operations and about 400 MiB, and 64 MiB per value; a large one is uploaded first and
        then applied atomically. Nothing is applied unless all that is required holds, and the lease `fence` is still held.
        `reads` is recorded as what the caller had read. A retry with the same `id` (see `new_id`) returns the first result.
        """
        chosen = id or new_id()
        origin = _requests.origin(actor or self.options.actor, trace_id, labels)
        home = self.options.namespace
        staged = [_requests.operation(home, one) for one in operations]
        transaction = _requests.transaction(home, staged, require, fence, reads, origin)
        return _large.commit(self._calls, chosen, transaction)

    def transaction(self) -> ClientTransaction:
        """Reads and writes that become one commit when the block is left, if nothing that was read has changed."""
        return ClientTransaction(self._calls)

    def transact(self, work: Callable[[ClientTransaction], T]) -> T:
        """Runs `work` in a transaction, and after a conflict again, until the time of a call is over.

        It must have no other effects than through its transaction.
        """
        return transact(self._calls, work)

    def fate(self, id: str) -> Fate:
        """The outcome of a transaction id. Changes nothing: "unknown" may still become "committed"."""
        return _answers.fate(id, self._calls.ask(_wire.GET_TRANSACTION, {"txn_id": id}))

    def resolve(self, id: str) -> Fate:
        """Resolves the id of a commit or a revert: one without an outcome is aborted for good."""
        return _answers.fate(id, self._calls.ask(_wire.RESOLVE_TRANSACTION, {"txn_id": id}, id))

    def scan(
        self,
        agent: str,
        prefix: str = "",
        *,
        at: Moment = None,
        fresh: Fresh = "linearizable",
        order: Order = "first_key",
        limit: int | None = None,
        where: Where = (),
        after: str | None = None,
    ) -> Iterator[Entry]:
        """Yields the agent's entries whose keys have the prefix, all from one snapshot; at most `limit` of them.

        `where` selects objects by their fields, such as `[("stars", ">=", 4)]`. `after` starts after that key, which must have
        the prefix; it requires an order by key.
        """
        if limit == 0:
            # For the server that would mean all.
            return
        home = self.options.namespace
        is_plain = order == "first_key" and limit is None and not where and not after
        listing = None if is_plain else _requests.listing(order, limit, where, after)

        def is_wanted(entry: Entry) -> bool:
            return not after or (entry.key < after if order == "last_key" else entry.key > after)

        for entry in _reads.scan(self._calls, home, agent, prefix, at, fresh, listing):
            if not is_wanted(entry):
                break
            yield entry
        else:
            return
        # A node of 0.1 ignores `after`, so the keys before it are skipped here.
        unlimited = _requests.listing(order, None, where, after)
        for entry in _reads.scan(self._calls, home, agent, prefix, at, fresh, unlimited):
            if limit == 0:
                return
            if is_wanted(entry):
                yield entry
                limit = None if limit is None else limit - 1

    def keys(self, agent: str, prefix: str = "", *, at: Moment = None) -> Iterator[str]:
        """The same without what they hold."""
        request = {"namespace": self.options.namespace, "agent_id": agent, "prefix": prefix}
        for page in _reads.pages(self._calls, _wire.LIST_KEYS, request, at):
            for key in page.keys:
                yield key

    def agents(self, prefix: str = "") -> Iterator[str]:
        """The agents of the namespace that have ever been written to."""
        request = {"namespace": self.options.namespace, "prefix": prefix}
        for page in _reads.pages(self._calls, _wire.LIST_AGENTS, request):
            for agent in page.agent_ids:
                yield agent

    def namespaces(self) -> list[str]:
        """All namespaces that have ever been written to."""
        return list((self._calls.ask(_wire.LIST_NAMESPACES, {"options": _requests.read()})).namespaces)

    def tools(self, holder: str) -> Tools:
        """Effects that happen once, however many callers ask for them; claimed in the name of `holder`."""
        return Tools(self._calls, holder, self.with_options(timeline=MAIN).commit)

    def leases(self, holder: str) -> Leases:
        """Leases with fencing tokens, taken in the name of `holder`."""
        return Leases(self._calls, holder)

    def approvals(self, requester: str) -> Approvals:
        """Approvals of what an agent wants to do, requested in the name of `requester`."""
        return Approvals(self._calls, requester, self.commit)

    @property
    def timelines(self) -> Timelines:
        """Branches of the namespace."""
        return Timelines(self._calls)

    @property
    def budgets(self) -> Budgets:
        """What agents may spend, and have spent."""
        return Budgets(self._calls)

    @property
    def sessions(self) -> Sessions:
        """Sessions of typed events, with their tokens and cost."""
        return Sessions(self._calls)

    @property
    def documents(self) -> Documents:
        """State documents of agents, guilds and all."""
        return Documents(self._calls)

    @property
    def admin(self) -> Admin:
        """The calls of an operator: members, tokens, quotas, retention, verification and backups."""
        return Admin(self._calls)

    def query(self, method: str, params: Fields = {}) -> Any:
        """Asks a method of the agent layer by name that changes nothing, such as `get_user`."""
        return _json.decode(self._calls.query(method, params))

    def execute(self, method: str, params: Fields = {}, *, id: str | None = None) -> Any:
        """Calls any method of the agent layer by name, once however often it has to be sent."""
        return self._calls.execute(method, params, id)

    def health(self) -> str:
        """`ok` when a node serves."""
        return str((self._calls.ask(_wire.HEALTH, {})).status)

    def version(self) -> tuple[str, str]:
        """The release of the node that answers, and the commit it was built from."""
        answer = self._calls.ask(_wire.VERSION, {})
        return answer.version, answer.git_sha

    def cluster(self) -> ClusterStatus:
        """Who belongs to the cluster, who leads it, and how far it is."""
        return _answers.cluster(self._calls.ask(_wire.CLUSTER_STATUS, {}))

    def own_token(self) -> Token | None:
        """The token that the client shows, with what it grants and when it ends; None = the cluster asks for none."""
        answer = self._calls.ask(_wire.GET_CALLER, {})
        return _answers.token(answer.token) if answer.HasField("token") else None

    def close(self) -> None:
        """Ends all calls and closes all connections."""
        if not self._is_view:
            self._calls.close()

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

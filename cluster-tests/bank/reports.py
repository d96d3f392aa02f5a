"""Reads a namespace's totals in each way that a user can."""

import http.client
import json
import subprocess
from collections.abc import Sequence
from contextlib import closing
from decimal import Decimal
from pathlib import Path
from tempfile import TemporaryDirectory

import duckdb
from statehouse import Client
from statehouse.testing import Cluster

from .launcher import ROOT
from .logs import Log, Record

_TIMEOUT_SECONDS = 300
_ATTEMPTS_MAX = 10
_USERS_MAX = 10_000
_SUMS = {
    "model_calls": "count(*) FILTER (kind = 'model')",
    "tool_calls": "count(*) FILTER (kind = 'tool')",
    "errors": "count(*) FILTER (status = 'error')",
    "estimated_calls": "count(*) FILTER (cost_basis = 'estimated')",
    "tokens_in": "sum(tokens_in)",
    "tokens_out": "sum(tokens_out)",
    "cost_usd": "sum(cost_usd)",
}
_QUERY = f"""
SELECT if(grouping("user"), 'all', "user"), {", ".join(_SUMS.values())}
FROM read_json($file, format = 'newline_delimited', columns = {{
    "user": 'VARCHAR', kind: 'VARCHAR', status: 'VARCHAR', cost_basis: 'VARCHAR',
    tokens_in: 'BIGINT', tokens_out: 'BIGINT', cost_usd: 'DECIMAL(38, 18)'
}})
GROUP BY ROLLUP ("user")
"""


class Reports:
    """Reads the overview, the command line and the export. The workers must have been killed."""

    def __init__(self, cluster: Cluster, namespace: str) -> None:
        self._cluster, self._namespace = cluster, namespace

    def read(self, sessions: Sequence[str]) -> Log:
        """Returns reports of one state. It reads again if a killed worker's last request committed meanwhile."""
        addresses = self._cluster.addresses
        with Client(addresses, namespace=self._namespace, token="", tls=False, timeout=_TIMEOUT_SECONDS) as db:
            for _ in range(_ATTEMPTS_MAX):
                log, before = Log(), db.runs.totals()
                overview = self._overview()
                if overview is None:
                    continue
                _add_totals(log, "the overview", overview)
                printed = self._runs("totals", "--json", "--by=label:user", f"--limit={_USERS_MAX}")
                _add_totals(log, "statehousectl", json.loads(printed, parse_float=Decimal))
                self._add_export(log)
                for session in sessions:
                    (budget,) = db.budgets.get(f"session:{session}")
                    money = sum(budget[part].get("money", 0) for part in ("spent", "reserved"))
                    log.add("account", session=session, money=str(money), reservations=budget["reservations"])
                log.add("unsettled", calls=before.unsettled_calls, money=str(before.unsettled_usd))
                if db.runs.totals() == before:
                    return log
        raise RuntimeError(f"the totals were unavailable or changed in each of {_ATTEMPTS_MAX} attempts")

    def _overview(self) -> Record | None:
        """Sends the dashboard's request. Returns None if the node is unavailable, as during an election."""
        params = {"by": "label", "label": "user", "limit": _USERS_MAX}
        body = json.dumps({"namespace": self._namespace, "method": "runs.totals", "params": params})
        with closing(http.client.HTTPConnection(self._cluster.leader().http, timeout=_TIMEOUT_SECONDS)) as connection:
            connection.request("POST", "/statehouse.v1.AgentService/Query", body, {"content-type": "application/json"})
            response = connection.getresponse()
            text = response.read().decode()
        if response.status in (503, 504):
            return None
        if response.status != 200:
            raise RuntimeError(f"runs.totals failed with HTTP {response.status}: {text}")
        return dict(json.loads(text, parse_float=Decimal)["result"])

    def _add_export(self, log: Log) -> None:
        with TemporaryDirectory() as directory, duckdb.connect(config={"autoinstall_known_extensions": False}) as db:
            file = Path(directory, "calls.jsonl")
            self._runs("export", f"--output={file}")
            for line in file.read_text().splitlines():
                log.add("exported", **json.loads(line))
            for group, *sums in db.execute(_QUERY, {"file": str(file)}).fetchall():
                if group is not None:
                    _add_sums(log, "DuckDB", group, dict(zip(_SUMS, sums, strict=True)))

    def _runs(self, *words: str) -> bytes:
        place = (f"--address={self._cluster.addresses}", f"--namespace={self._namespace}")
        program = ROOT / "scripts" / "statehousectl"
        return subprocess.check_output([program, "runs", *words, *place, f"--timeout={_TIMEOUT_SECONDS}s"])


def _add_totals(log: Log, source: str, totals: Record) -> None:
    _add_sums(log, source, "all", totals["sums"])
    for group in totals["groups"]:
        _add_sums(log, source, group["name"], group["sums"])


def _add_sums(log: Log, source: str, group: str, sums: Record) -> None:
    log.add("sums", source=source, group=group, sums={name: str(sums[name] or 0) for name in _SUMS})

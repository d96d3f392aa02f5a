"""Runs a program with a binding of release 0.4 and this client, as that binding's version range allows.

Later bindings are pinned to the client of their own release, so these tests stay with 0.4.
"""

import importlib
import os
import pkgutil
import runpy
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

import released_shop
from nodes import ROOT
from released_payables import PAUSED, Bank, Program

import statehouse

RELEASE = "4f60c634"
TIMEOUT_SECONDS = 600
PAYMENTS = """
import released_agent, released_bindings, released_payer
released_bindings.pay_through_guard_by_name(released_agent.Support, address, namespace)
for program in released_payer.PROGRAMS:
    released_bindings.pay_through_guarded_function(program, address, f"{namespace}-{program.name}")
"""
"""The program for a binding that has guards."""


def run_with_released_binding(test: str, program: str, address: str, namespace: str, framework: str = "") -> None:
    """Imports every module of the binding beside the file `test`, and runs `program` with `address` and `namespace` set.

    `framework` is a requirement that replaces the pinned framework, for a binding whose version range excludes that.
    """
    tests = Path(test).parent
    sources = tests.with_name("src").relative_to(ROOT)
    with tempfile.TemporaryDirectory(prefix="statehouse-test-") as home:
        archive = subprocess.check_output(["git", "archive", RELEASE, sources], cwd=ROOT)
        subprocess.run(["tar", "-x", "-C", home], input=archive, check=True)
        Path(home, "program.py").write_text(program, encoding="utf-8")
        packages = Path(home, "packages")
        if framework:
            _install(framework, packages)
        path = os.pathsep.join(map(str, (home / sources, ROOT / "clients/python/src", tests, packages)))
        command = [sys.executable, __file__, home / sources, Path(home, "program.py"), address, namespace]
        subprocess.run(command, env={**os.environ, "PYTHONPATH": path}, check=True, timeout=TIMEOUT_SECONDS)


def pay_through_guard_by_name(agent: Any, address: str, namespace: str) -> None:
    with statehouse.Client(address, namespace=namespace, timeout=60) as db:
        shop, order = released_shop.Shop(address, namespace, db), "refund-pending"
        assert (agent(shop).say(order, order), shop.payments) == (released_shop.PAUSED, [])
        shop.approve(order)
        assert (agent(shop).resume(order), shop.payments) == ("Done: sent 60", [order])
        assert (agent(shop).say("another", order), shop.payments) == ("Done: sent 60", [order])


def pay_through_guarded_function(kind: type[Program], address: str, namespace: str) -> None:
    with statehouse.Client(address, namespace=namespace, timeout=60) as db:
        bank = Bank(address, db, namespace)
        program, invoice = kind(bank), "pending"
        answer, due = program.answer_for(invoice), program.payments_for(invoice)
        assert (program.send(invoice), bank.payments) == (PAUSED, due[:-1])
        bank.approve(invoice)
        assert (program.serve(1), bank.payments) == ([answer], due)
        assert (program.send(invoice), bank.payments) == (answer, due)


def _install(requirement: str, target: Path) -> None:
    uv = Path(sys.executable).with_name("uv")
    options = ["--quiet", "--no-deps", f"--python={sys.executable}", f"--target={target}"]
    subprocess.run([uv, "pip", "install", *options, requirement], env=os.environ | {"UV_SYSTEM_CERTS": "1"}, check=True)


def _import_all(sources: Path) -> None:
    names = [module.name for module in pkgutil.walk_packages([str(sources)])]
    assert len(names) == len(list(sources.rglob("*.py"))), names
    # Importing `__main__` would run a command.
    for name in (one for one in names if not one.endswith(".__main__")):
        assert Path(str(importlib.import_module(name).__file__)).is_relative_to(sources), name
    assert Path(statehouse.__file__).is_relative_to(ROOT / "clients/python/src"), statehouse.__file__


if __name__ == "__main__":
    _import_all(Path(sys.argv[1]))
    runpy.run_path(sys.argv[2], {"address": sys.argv[3], "namespace": sys.argv[4]})

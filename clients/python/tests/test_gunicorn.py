"""Real gunicorn and gevent: the client is created before the workers are forked or monkey patched."""

import os
import subprocess
import sys
import urllib.error
import urllib.request
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from socket import create_server

import pytest

from statehouse import Client

pytestmark = pytest.mark.long

APPLICATION = """
import asyncio, os
from statehouse import Add, AsyncClient, Client

db, async_db = Client(), AsyncClient()
if os.environ["PRELOAD"] == "sync call":
    with Client() as own:
        own.get("shop", "hits")
if os.environ["PRELOAD"] == "async call":
    asyncio.run(async_db.get("shop", "hits"))

def wsgi(environ, start_response):
    db.commit(Add("shop", "hits", 1))
    start_response("200 OK", [])
    return [b"counted"]

async def asgi(scope, receive, send):
    if scope["type"] == "http":
        await async_db.commit(Add("shop", "hits", 1))
        await send({"type": "http.response.start", "status": 200, "headers": []})
        await send({"type": "http.response.body", "body": b"counted"})
"""

PATCHED_LATE = """
import sys
from statehouse import Client, Retry, _wire
from wire import open_stream, wait_for

# A wait that blocks all greenlets outlasts the test.
db = Client(sys.argv[1], namespace=sys.argv[2], timeout=3600, retry=Retry(try_timeout=3600))
if sys.argv[3] == "warm":
    open_stream(db)

import gevent.monkey
gevent.monkey.patch_all()

def together(work):
    gevent.joinall([gevent.spawn(work, f"k{number}") for number in range(8)], raise_error=True)

streams = [open_stream(db), open_stream(db, _wire.READ_STREAM)]
together(lambda key: db.put("ada", key, 1))
with db.transaction() as transaction:
    together(lambda key: transaction.get("ada", key))
assert all(stream.is_ready for stream in streams)

held = db.leases("a").acquire("printer")
waiting = gevent.spawn(db.leases("b").acquire, "printer", wait=3600)
wait_for(lambda: db.query("lease.get", {"resource": "printer"})["waiting"])
db.leases("a").release(held)
assert waiting.get()

assert len(list(db.replay("ada"))) == 8
db.close()
"""

WORKERS = {
    "sync": ["shop:wsgi"],
    "gevent": ["--worker-class=gevent", "shop:wsgi"],
    "uvicorn": ["--worker-class=uvicorn_worker.UvicornWorker", "shop:asgi"],
}
REQUESTS = 20


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The application and its servers, which are installed here because no other test needs them."""
    folder = tmp_path_factory.mktemp("gunicorn")
    install = ["uv", "pip", "install", "--quiet", f"--python={sys.executable}", f"--target={folder}"]
    environment = {**os.environ, "UV_SYSTEM_CERTS": "1"}
    subprocess.run(
        [sys.executable, "-m", *install, "gunicorn", "uvicorn-worker", "gevent"], env=environment, check=True
    )
    (folder / "shop.py").write_text(APPLICATION)
    return folder


@contextmanager
def gunicorn(folder: Path, worker: str, **variables: str) -> Iterator[str]:
    """Yields the URL of two workers; their output is in `folder/log`."""
    with create_server(("127.0.0.1", 0)) as listener, (folder / "log").open("wb") as log:
        command = [sys.executable, "-m", "gunicorn", "--preload", "--workers=2", "--timeout=60", "--graceful-timeout=5"]
        # Workers are replaced, so the master also forks long after its start.
        command += ["--max-requests=8"] if worker == "sync" else []
        command += [f"--bind=fd://{listener.fileno()}", *WORKERS[worker]]
        environment = {**os.environ, "HOME": str(folder), "STATEHOUSE_TIMEOUT": "30", **variables}
        with subprocess.Popen(
            command, cwd=folder, env=environment, pass_fds=[listener.fileno()], stdout=log, stderr=log
        ) as master:
            try:
                yield f"http://127.0.0.1:{listener.getsockname()[1]}/"
            finally:
                master.terminate()


def fetch(url: str) -> bytes:
    with urllib.request.urlopen(url, timeout=90) as response:
        return bytes(response.read())


@pytest.mark.parametrize("worker", WORKERS)
@pytest.mark.parametrize("preload", ["no call", "sync call"])
def test_preloaded_workers_commit(folder: Path, db: Client, address: str, worker: str, preload: str) -> None:
    variables = {"STATEHOUSE_ADDRESS": address, "STATEHOUSE_NAMESPACE": db.options.namespace, "PRELOAD": preload}
    with gunicorn(folder, worker, **variables) as url, ThreadPoolExecutor(4) as pool:
        assert list(pool.map(fetch, [url] * REQUESTS)) == [b"counted"] * REQUESTS
    assert db.get("shop", "hits").value == REQUESTS


@pytest.mark.parametrize("state", ["cold", "warm"])
def test_client_created_before_the_monkey_patch_yields(folder: Path, address: str, namespace: str, state: str) -> None:
    command = [sys.executable, "-c", PATCHED_LATE, address, namespace, state]
    environment = {**os.environ, "PYTHONPATH": str(Path(__file__).parent)}
    subprocess.run(command, cwd=folder, env=environment, check=True, timeout=180)


def test_an_asyncio_call_in_the_master_fails_with_the_remedy(folder: Path, address: str) -> None:
    with gunicorn(folder, "uvicorn", STATEHOUSE_ADDRESS=address, PRELOAD="async call") as url:
        with pytest.raises(urllib.error.HTTPError, match="500"):
            fetch(url)
    assert "first call after the fork" in (folder / "log").read_text()

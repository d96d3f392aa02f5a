"""Controls headless Chromium through the DevTools protocol, which needs no driver."""

import json
import os
import shutil
import signal
import subprocess
from contextlib import ExitStack, contextmanager

import httpx
from support_desk import TIMEOUT, until
from websockets.sync.client import connect

FLAGS = "--headless=new --no-sandbox --disable-gpu --disable-dev-shm-usage --no-first-run --window-size=1100,760"
FLAGS += " --disable-background-networking --disable-component-update --disable-sync --remote-debugging-port=0"


class Tab:
    def __init__(self, socket):
        self._socket = socket

    def send(self, method, **params):
        self._socket.send(json.dumps({"id": 1, "method": method, "params": params}))
        while "id" not in (response := json.loads(self._socket.recv(TIMEOUT))):
            pass
        return response.get("result", {})

    def evaluate(self, script):
        """Returns None if the script throws or the page is still loading."""
        self.send("Page.bringToFront")
        return self.send("Runtime.evaluate", expression=script, returnByValue=True).get("result", {}).get("value")

    def reload(self):
        self.evaluate("window.isOld = true")
        self.send("Page.reload")
        until(lambda: self.evaluate("!window.isOld"), lambda: "the page did not reload")

    def texts(self, selector):
        return self.evaluate(f"[...document.querySelectorAll({selector!r})].map(one => one.innerText)") or []

    def wait_for(self, text, selector="body"):
        until(lambda: any(text in one for one in self.texts(selector)), lambda: (text, self.texts("body")))

    def click(self, label):
        button = f"[...document.querySelectorAll('button:enabled')].findLast(one => one.innerText === {label!r})"
        until(lambda: self.evaluate(f"{button}.click(), true"), lambda: (label, self.texts("body")))

    def fill(self, selector, text):
        field = f"document.querySelector({selector!r})"
        until(lambda: self.evaluate(f"{field}.focus(), {field}.select(), true"), lambda: selector)
        self.send("Input.insertText", text=text)


@contextmanager
def browser(profile):
    """Yields a function that opens a URL in a new tab."""
    assert shutil.which("chromium"), "there is no browser: apt-get install chromium"
    command = ["chromium", *FLAGS.split(), f"--user-data-dir={profile}", "about:blank"]
    with subprocess.Popen(command, stderr=subprocess.DEVNULL, start_new_session=True) as process, ExitStack() as stack:
        stack.callback(os.killpg, process.pid, signal.SIGKILL)
        file = profile / "DevToolsActivePort"
        port, *_ = until(lambda: file.exists() and file.read_text().split(), lambda: "Chromium did not start")

        def open_tab(url):
            target = httpx.put(f"http://127.0.0.1:{port}/json/new", timeout=TIMEOUT, trust_env=False).json()
            socket = connect(target["webSocketDebuggerUrl"], proxy=None, open_timeout=TIMEOUT, ping_interval=None)
            tab = Tab(stack.enter_context(socket))
            tab.send("Page.navigate", url=url)
            return tab

        yield open_tab

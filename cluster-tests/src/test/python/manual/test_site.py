"""Uses the built site in Chromium, at desktop and phone width."""

import re
import shutil
import threading
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
from playwright.sync_api import expect, sync_playwright

ROOT = Path(__file__).resolve().parents[5]
SITE = ROOT / "target/site"
PHONE, DESKTOP = 390, 1400
expect.set_options(timeout=120_000)


def listed(*sections):
    """Returns the pages that llms.txt lists in these sections, or in all."""
    parts = (SITE / "llms.txt").read_text().split("\n## ")[1:]
    chosen = (part for part in parts if not sections or part.partition("\n")[0] in sections)
    return re.findall(r"\]\((.+)\)", "".join(chosen))


def url_of(name):
    return re.sub(r"(index|README)/$", "", name.removesuffix(".md") + "/")


@pytest.fixture(scope="module")
def base():
    """The site is served below a path, as on most static hosts."""
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(SimpleHTTPRequestHandler, directory=SITE.parent)) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}/site/"
        server.shutdown()


@pytest.fixture(scope="module")
def browser():
    chromium = shutil.which("chromium")
    assert chromium, "install chromium"
    with sync_playwright() as playwright:
        yield playwright.chromium.launch(executable_path=chromium)


@pytest.fixture(params=[DESKTOP, PHONE])
def page(request, browser, base):
    problems = []

    def refuse(route):
        problems.append(f"request to {route.request.url}")
        route.abort()

    with browser.new_context(base_url=base, viewport={"width": request.param, "height": 850}) as context:
        context.set_default_timeout(120_000)
        context.route(re.compile(f"^(?!{re.escape(base)})"), refuse)
        page = context.new_page()
        page.on("pageerror", lambda error: problems.append(str(error)))
        yield page
    assert problems == []


def test_search_leads_to_a_guide(page):
    page.goto("./")
    page.get_by_role("button", name="Search").first.click()
    page.get_by_role("combobox", name="Search").fill("reconcile")
    page.locator('a[href*="h=reconcile"]').first.click()
    expect(page.locator(".md-content h1")).to_contain_text("Recover from a crash")


def test_pages_fit_the_window(page):
    for name in [*listed("Guides", "Concepts"), "overview.md", "runs.md", "configuration.md"]:
        assert page.goto(url_of(name)).ok
        assert page.evaluate("document.documentElement.scrollWidth") <= page.viewport_size["width"], name


def test_no_page_shows_markdown():
    for name in listed():
        html = (SITE / url_of(name) / "index.html").read_text()
        prose = re.sub(r"(?s)<(code|script)\b.*?</\1>", "", html)
        assert re.findall(r"(?m)```.*|\|---.*|\]\(.*|^ *- \S.*", prose) == [], name


@pytest.mark.parametrize(
    ("file", "member"),
    [
        ("python/statehouse.runs/index.html", "statehouse.runs.Recorder.mcp_guard"),
        ("python/statehouse/index.html", "statehouse.Client.transaction"),
        ("typescript/classes/runs.Recorder.html", "mcpGuard"),
        ("java/io/statehouse/client/StatehouseClient.html", "transact"),
    ],
)
def test_reference_has_the_api(file, member):
    assert (SITE / "api" / file).read_text().count(member) > 0


def test_llms_txt_has_every_page_of_the_manual():
    manual = {page.relative_to(ROOT / "docs").as_posix() for page in ROOT.glob("docs/**/*.md")}
    assert manual <= set(listed())
    assert [name for name in listed() if not (SITE / name).read_text().startswith("# ")] == []


def test_introductory_sections_are_short():
    assert 0 < sum(len((SITE / name).read_text().split()) for name in listed("Start", "Guides", "Concepts")) <= 12_000

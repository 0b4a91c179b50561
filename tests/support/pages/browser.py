"""Runs Chromium against the application on a loopback port, and checks accessibility with axe."""

from __future__ import annotations

import datetime as dt
import os
import re
import threading
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING

from flask import Flask
from lxml import html
from playwright.sync_api import Browser, Locator, Page, sync_playwright
from werkzeug.serving import make_server

from saanphaen.engine import SYSTEM
from tests.support.environment.programs import skip_without
from tests.support.speedups.sampling import IN_FULL
from tests.support.system_packages import find_chromium

if TYPE_CHECKING:
    from collections.abc import Mapping

    from _typeshed.wsgi import StartResponse, WSGIApplication, WSGIEnvironment

    from tests.support.web import Office

ARGUMENTS = [
    "--no-sandbox",
    "--disable-gpu",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--no-first-run",
    "--js-flags=--max-opt=1",  # no page lives long enough to repay the optimising of its scripts
    # The next page is drawn in the frame of the last one. This replaces Playwright's list, hence the first two.
    "--enable-features=CDPScreenshotNewSurface,SkipListAccountsWithoutGaiaCookies,RenderDocument:level/crashed-frame",
    "--font-render-hinting=none",  # letters as wide as in a browser with windows
]
SIZES = {"desk": (1280, 800), "phone": (360, 740)}
HOME = re.compile(r"/(tasks|first-steps)(\?|$)")
"""The URL after sign-in: the inbox, or the first steps of a new installation."""
AXE = Path(__file__).resolve().parents[3] / "web" / "frontend" / "node_modules" / "axe-core" / "axe.min.js"
AXE_ADDRESS = "/axe.js"  # beside the product: a browser fetches and compiles it once for all its pages
BLANK = "/blank"  # beside it too: where a page waits for its next test
ACCESSIBILITY_SCRIPT = Path(__file__).with_name("accessibility.js").read_text("utf-8")
RULES = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"]


@contextmanager
def running_chromium() -> Iterator[Browser]:
    """Run Chromium, or skip the test. It is looked for first, because Playwright's driver needs its libraries too."""
    path = find_chromium() or skip_without("chromium")
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=path, args=ARGUMENTS)
        yield browser
        browser.close()


@dataclass
class _Site:
    """A WSGI application that serves axe, a blank page and the current test's application."""

    address: str = ""
    app: WSGIApplication | None = None

    def __call__(self, environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        path = environ["PATH_INFO"]
        app = self.app
        if path == AXE_ADDRESS:
            headers = [("Content-Type", "text/javascript;charset=utf-8"), ("Cache-Control", "max-age=3600")]
            start_response("200 OK", headers)
            return [AXE.read_bytes()]
        if path != BLANK and app is not None:
            return app(environ, start_response)
        start_response("200 OK" if path == BLANK else "503 Service Unavailable", [("Content-Type", "text/html")])
        return [b'<!doctype html><link rel="icon" href="data:,">']


_SITE = _Site()


@contextmanager
def one_address() -> Iterator[str]:
    """Serve successive applications on one port, so that the browser's cache stays valid."""
    server = make_server("127.0.0.1", 0, _SITE, threaded=True)
    thread = threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.1}, daemon=True)
    thread.start()
    _SITE.address = f"http://127.0.0.1:{server.server_port}"
    try:
        yield _SITE.address
    finally:
        _SITE.address = ""
        server.shutdown()
        thread.join(timeout=10)
        server.server_close()


@contextmanager
def served(app: Flask) -> Iterator[str]:
    """Serve an application, and axe, at that address."""
    assert _SITE.address, "Expected to be within one_address(), as the tests of tests/browser are."
    assert _SITE.app is None, "Expected one application at a time, but another is still served."
    _SITE.app = _with_buffered_responses(app)
    try:
        yield _SITE.address
    finally:
        _SITE.app = None


def _with_buffered_responses(app: Flask) -> WSGIApplication:
    """Buffer and close every response, because Werkzeug leaves it open if the browser aborts."""

    def answer(environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        parts = app(environ, start_response)
        try:
            return [b"".join(parts)]
        finally:
            if hasattr(parts, "close"):
                parts.close()

    return answer


class ConsoleErrors:
    """Collects a page's script errors and console warnings, including Content Security Policy violations."""

    def __init__(self, page: Page) -> None:
        self.lines: list[str] = []
        page.on("pageerror", lambda error: self.lines.append(f"script: {error}"))
        page.on(
            "console", lambda message: self.lines.append(message.text) if message.type in {"error", "warning"} else None
        )

    def serious(self) -> list[str]:
        """Return the messages except failed requests, which tests check themselves."""
        return [line for line in self.lines if "Failed to load resource" not in line]


def sign_in(page: Page, address: str, name: str = "", *, person: str = "") -> None:
    """Sign in as the demo person with this name or id by posting the form, without opening a page.

    Tests of the sign-in page itself use `click_to_sign_in`.
    """
    asking = page.context.request
    forms = html.fromstring(asking.get(f"{address}/sign-in").text()).forms
    (form, *_others) = (
        form
        for form in forms
        for button in form.iterfind(".//button[@name='person']")
        if (button.get("value") == person if person else name in button.text_content())
    )
    (button,) = form.iterfind(".//button[@name='person']")
    sent = {**dict(form.form_values()), "person": button.get("value")}
    answer = asking.post(f"{address}{form.action}", form=sent, max_redirects=0)
    assert answer.status == 303, answer.text()


def click_to_sign_in(page: Page, address: str, name: str) -> None:
    """Sign in by clicking the first button with a person's name."""
    page.goto(f"{address}/sign-in")
    page.get_by_role("button", name=name).first.click()
    page.wait_for_url(HOME)


def submit_task(page: Page, button: Locator) -> None:
    """Press a button of a task's form, confirm if a confirmation page follows, and wait for the result."""
    with page.expect_navigation():
        button.click()
    if page.locator("[data-confirm]").count():
        with page.expect_navigation():
            page.locator("[data-confirm]").click()


def open_detail(page: Page, name: str) -> Locator:
    """Open a closed detail of the task page, and return it once it has loaded."""
    page.click(f"#open-{name}")
    detail = page.locator(f"details#detail-{name}[open]:not(.htmx-added, .htmx-settling)")
    detail.wait_for()
    return detail


def open_editor(page: Page, address: str, draft: int, view: str = "tools") -> None:
    """Open the editor of a draft, and wait until one can draw. An empty `view` is the one that users get first."""
    page.goto(f"{address}/processes/drafts/{draft}/edit?view={view}")
    page.wait_for_selector("[data-editor][data-state=ready]")


def select_element(page: Page, element: str) -> None:
    """Select a step or flow on the editor's canvas. An unknown id selects nothing."""
    script = """(id) => {
      const { modeler } = window.saanphaenEditor;
      modeler.get("selection").select(modeler.get("elementRegistry").get(id));
    }"""
    page.evaluate(script, element)


def edit_new_draft(page: Page, address: str, office: Office, files: Mapping[str, bytes], view: str = "tools") -> int:
    """Open the editor of a draft with these files as an administrator; returns the draft's number."""
    with office.engine.unit_of_work(SYSTEM) as uow:
        draft = uow.drafts.create(files).id
    sign_in(page, address, "ผู้ดูแลระบบ")
    open_editor(page, address, draft, view)
    return draft


def wait_until(page: Page, holds: str) -> None:
    """Wait until a JavaScript function returns true.

    Playwright's own wait evaluates strings, which the Content Security Policy forbids.
    """
    page.evaluate(
        f"""async () => {{
          const holds = {holds};
          const end = performance.now() + 10000;
          while (!holds()) {{
            if (performance.now() > end) throw new Error("Expected the page to get there within 10 s, but it did not.");
            await new Promise(requestAnimationFrame);
          }}
        }}"""
    )


def violations(page: Page) -> list[str]:
    """Return axe's findings. A sampled run checks only two of each kind of row, item and shape."""
    page.wait_for_load_state()  # a click returns before the next page has been parsed
    problems: list[str] = page.evaluate(ACCESSIBILITY_SCRIPT, [AXE_ADDRESS, RULES, IN_FULL])
    return problems


def overflow(page: Page) -> int:
    """Return by how many pixels a page is wider than its window."""
    page.wait_for_load_state()
    width: int = page.evaluate("document.documentElement.scrollWidth - window.innerWidth")
    return width


def flaws(page: Page) -> list[str]:
    """Return axe's findings and any horizontal overflow at phone and desktop sizes.

    A sampled run uses axe only at the size in which the page was opened.
    """
    opened = page.viewport_size
    problems = []
    in_both = IN_FULL or opened not in [{"width": x, "height": y} for x, y in SIZES.values()]
    for size, (width, height) in SIZES.items():
        page.set_viewport_size({"width": width, "height": height})
        if in_both or page.viewport_size == opened:
            problems += [f"{size}: {violation}" for violation in violations(page)]
        if (wider := overflow(page)) > 0:
            problems.append(f"{size}: {wider} pixels wider than the window")
    if opened is not None:
        page.set_viewport_size(opened)
    return problems


def assert_accessible(page: Page, name: str) -> None:
    """Assert that a page is accessible and fits its width. `SHOTS` names a folder for screenshots."""
    if os.environ.get("SHOTS"):
        page.screenshot(path=f"{os.environ['SHOTS']}/{name}-{page.viewport_size['width']}.png", full_page=True)
    assert (problems := violations(page)) == [], problems
    assert overflow(page) <= 0


def write_date(form: Locator, legend: str, day: dt.date) -> None:
    group = form.get_by_role("group", name=legend).last
    group.locator("input.day").fill(str(day.day))
    group.locator("select.month").select_option(str(day.month))
    group.locator("input.year").fill(str(day.year + 543))


def choose_action(page, name, *, exact=False):
    """Click an entry of the toolbar, after opening the More menu if the entry is in it."""
    entry = page.locator(".toolbar-actions").get_by_text(name, exact=exact)
    entry.wait_for(state="attached")
    if not entry.is_visible():
        page.locator("[data-more-actions] > summary").click()
    entry.click()

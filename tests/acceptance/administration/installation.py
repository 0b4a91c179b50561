"""Helpers that run the manual's commands in a real installation, with service processes and browser users."""

from __future__ import annotations

import os
import re
import shlex
import subprocess
import sys
from collections.abc import Iterator, Mapping
from html import unescape
from pathlib import Path
from types import TracebackType
from typing import Self

from lxml import html

from tests.soak.harness.browser import Browser, HttpResponse, LineBroke
from tests.soak.harness.site import free_port, wait_for

ROOT = Path(__file__).resolve().parents[3]
PROGRAMS = Path(sys.executable).parent
PASSWORD = "ดอกฝ้าย ลำปาง 2569"
_BLOCK = re.compile(r"^ *```console\n(.*?)^ *```", re.MULTILINE | re.DOTALL)
_STEP = re.compile(r"^## \d+\. .*?(?=^## |\Z)", re.MULTILINE | re.DOTALL)
_SLIP = re.compile(r'slip-name">([^<]+)<.*?slip-code"[^>]*>([^<]+)<.*?slip-code"[^>]*>([^<]+)<', re.DOTALL)


def commands_of(page: str) -> Iterator[str]:
    """Yield the commands in the numbered sections of a manual page, leaving out its alternative set-ups."""
    text = (ROOT / "docs" / page).read_text("utf-8")
    for block in _BLOCK.findall("".join(_STEP.findall(text))):
        yield from (line.strip() for line in block.splitlines() if line.strip())


class Installation:
    """One installation; leaving it ends its services."""

    def __init__(self, folder: Path) -> None:
        folder.mkdir(exist_ok=True)
        self.folder = folder
        self.port = free_port()
        self.settings = folder / "environment"
        self.units = folder / "units"
        self._services: list[subprocess.Popen[bytes]] = []
        self._windows: list[Browser] = []

    def __enter__(self) -> Self:
        return self

    def __exit__(
        self, _kind: type[BaseException] | None, _error: BaseException | None, _: TracebackType | None
    ) -> None:
        for window in self._windows:
            window.close()
        for service in self._services:
            service.terminate()
        for service in self._services:
            service.wait(60)

    def run(self, command: str, *more: str, status: int = 0, **environment: str) -> str:
        """Run a command of the documents in the folder; return what it says."""
        done = subprocess.run(
            [PROGRAMS / "saanphaen", *shlex.split(command, comments=True)[1:], *more],
            env=self._environment() | environment,
            cwd=self.folder,
            capture_output=True,
            text=True,
            check=False,
            timeout=600,
        )
        assert done.returncode == status, f"{command}: {done.returncode}: {done.stdout}{done.stderr}"
        return done.stdout

    def start(self, command: str) -> None:
        """Do what `systemctl enable --now UNIT…` does: start each unit by its own file."""
        for unit in [unit for unit in shlex.split(command)[3:] if not unit.endswith(".timer")]:  # those come at night
            name, _at, _instance = unit.partition("@")
            file = self.units / (f"{name}@.service" if _at else f"{name}.service")
            (start,) = re.findall(r"^ExecStart=(.*)$", file.read_text("utf-8"), re.MULTILINE)
            with (self.folder / f"{name}.log").open("ab") as log:
                self._services.append(
                    subprocess.Popen(shlex.split(start), env=self._environment(), stdout=log, stderr=log)
                )
        wait_for(self._answers, "the pages")

    def browser(self, person: str = "") -> Browser:
        """Open a browser."""
        self._windows.append(Browser(self.port, person))
        return self._windows[-1]

    def sign_in_by(self, code: str, password: str = PASSWORD) -> Browser:
        """Open a one-time link and set a password; returns the browser, signed in."""
        browser = self.browser()
        browser.get("/begin")
        page = browser.post("/begin", {"code": code})
        assert page.status == 200, page.text
        again = browser.post("/begin", {"code": code, "new_password": password, "again": password})
        assert again.status == 303, again.text
        browser.get("/tasks")
        return browser

    def _answers(self) -> bool:
        try:
            return Browser(self.port, "", keep_alive=False).get("/sign-in").status == 200
        except LineBroke:
            return False

    def _environment(self) -> dict[str, str]:
        clean = {name: value for name, value in os.environ.items() if not name.startswith(("SAANPHAEN_", "DATABASE_"))}
        return clean | {"SAANPHAEN_SETTINGS": str(self.settings), "LC_ALL": "C.UTF-8"}


def slips_of(page: HttpResponse) -> dict[str, tuple[str, str]]:
    """Return code and account name by person, from a page of slips."""
    return {unescape(name): (code, login) for name, code, login in _SLIP.findall(page.text)}


def finish_first_task(browser: Browser, answers: Mapping[str, str]) -> str:
    """Take the first task that one may take and send its form as its page has it, with these answers; returns its name."""
    task = browser.task_ids("takeable")[0]
    browser.post(f"/tasks/{task}/claim")
    page = html.fromstring(browser.get(f"/tasks/{task}").text)
    (form,) = (form for form in page.forms if str(form.action).endswith("/complete"))
    filled: dict[str, str | list[str]] = {}
    for name, value in form.form_values():  # as a browser sends them: a list has its rows under one name
        filled[name] = [*filled.get(name, []), value]
    answer = browser.post(f"/tasks/{task}/complete", {**filled, **answers})
    if "data-confirmation" in answer.text:
        (mark,) = html.fromstring(answer.text).xpath("//input[@name='effects']/@value")
        answer = browser.post(f"/tasks/{task}/complete", {**filled, **answers, "effects": mark})
    assert answer.status == 303, " ".join(html.fromstring(answer.text).find(".//main").text_content().split())[:2000]
    return str(page.findtext(".//h1")).strip()

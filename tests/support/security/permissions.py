"""The installation of the permission tests: it sends requests as any identity and undoes their changes."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Final

from werkzeug.datastructures import MultiDict
from werkzeug.test import TestResponse

from saanphaen.engine import sqlite3
from saanphaen.web.core.http.cookies import COOKIE_NAME, SECURE_COOKIE_NAME
from tests.support.engine.bpmn import process
from tests.support.product import Product
from tests.support.web import token_of

CYCLE: Final = "FY2571-NEW"
LAMPANG = f"{CYCLE}/TH-52"
LAMPHUN = f"{CYCLE}/TH-51"
KRABI = f"{CYCLE}/TH-81"
FINISHED: Final = "FY2566-NEW/TH-52"
FAR_CYCLE: Final = "FY2576-NEW"
FEED_SECRET: Final = "of-the-governors-dates"
A_FORM: Final = b'{"type":"default","id":"note","components":[{"type":"textfield","key":"note","label":"Note"}]}'
A_PROCESS: Final = (
    process("wall", "งานทดสอบ")
    .start()
    .user_task("work", name="งาน", groups="=who", form="note")
    .user_task("after", name="งานต่อไป", groups="=next", form="note")
    .end()
).xml()
PDF: Final = b"%PDF-1.4\n1 0 obj<<>>endobj\ntrailer<<>>\n%%EOF\n"


@dataclass
class PermissionSite:
    """The prepared product with a session for each identity. `restore` undoes a request's changes."""

    product: Product
    path: Path
    cookies: dict[str, str] = field(default_factory=dict)  # as they were after signing in: no answer changes them
    tokens: dict[str, str] = field(default_factory=dict)
    old_tokens: dict[str, str] = field(default_factory=dict)  # from before signing in
    tasks: dict[tuple[str, str], str] = field(default_factory=dict)  # by identity or role, and kind
    messages: dict[str, int] = field(default_factory=dict)
    sessions: dict[str, str] = field(default_factory=dict)  # the open session, by identity
    account: int = 0  # somebody's
    files: dict[str, int] = field(default_factory=dict)
    remarks: dict[str, int] = field(default_factory=dict)
    deadline_tasks: dict[str, int] = field(default_factory=dict)
    deadlines: dict[str, int] = field(default_factory=dict)  # the clock of a plan's open step, by the plan's key
    rounds: dict[str, int] = field(default_factory=dict)  # the id of a round, its group and its opinion, by plan
    spending_import: int = 0
    budget_import: int = 0
    sheet_import: int = 0
    stakeholder_import: int = 0
    survey: tuple[str, int] = ("", 0)  # an invitee's code and a previewed import
    action_plans: dict[str, int] = field(default_factory=dict)  # document ids, by the access table's thing
    screening: tuple[int, int] = (0, 0)  # a submitted action plan and its import
    action_cycle: int = 0
    invitation: tuple[int, str] = (0, "")  # a meeting in Lampang, and its invitee's code
    receipt: str = ""  # the code for one of these opinions
    mark: str = ""  # on the papers of the finished plan
    case: int = 0
    closable_incident: int = 0
    absence: int = 0  # somebody's
    staff_list: int = 0  # of Lampang
    service_account: int = 0
    subscription: int = 0  # of Lampang
    run: str = ""
    definition: int = 0
    dues: dict[str, str] = field(default_factory=dict)  # a step with a due date, by plan
    draft: int = 0
    request: int = 0  # a repair that somebody has asked for
    asked: int = 0  # another request for two-person approval

    def __post_init__(self) -> None:
        self._client = self.product.app.test_client(use_cookies=False)
        self._kept = sqlite3.connect(":memory:")
        self._live = sqlite3.connect(self.path)

    def close(self) -> None:
        """Close the database connections and the product."""
        self._kept.close()
        self._live.close()
        self.product.close()

    def keep(self) -> None:
        """Take the database snapshot that `restore` returns to."""
        self._live.backup(self._kept)
        self._seen, self._tables = self._version(), self._schema()
        self._rows: dict[str, list[tuple[Any, ...]]] | None = None  # of the kept database, once somebody has asked

    @contextmanager
    def starting_here(self) -> Iterator[None]:
        """Make `restore` return to the current state until the block ends."""
        before = self._kept
        self._kept = sqlite3.connect(":memory:")
        self.keep()
        yield
        self._kept.close()
        self._kept = before
        self._seen = -1
        self._tables = -1
        self._rows = None

    def has_changed(self) -> bool:
        """Return whether the database has changed since the last snapshot or restore."""
        return self._version() != self._seen

    def restore(self) -> None:
        """Restore the snapshot. An unchanged schema keeps its version, so prepared statements stay valid."""
        if not self.has_changed():
            return
        is_same = self._schema() == self._tables
        self._kept.backup(self._live)
        if is_same:
            self._live.execute(f"PRAGMA schema_version = {self._tables}")
        self._seen, self._tables = self._version(), self._schema()

    def kept_only_a_hash(self, answer: TestResponse) -> bool:
        """Return whether a download stored nothing but its file's hash, which names no reader. This restores."""
        if "Content-Disposition" not in answer.headers:
            return False
        after = self.dump()
        self.restore()
        return {table for table, rows in self.dump().items() if rows != after[table]} == {"paper_printed_file"}

    def dump(self) -> dict[str, list[tuple[Any, ...]]]:
        """Return every row of every table."""
        if self.has_changed():
            return self._read()
        if self._rows is None:
            self._rows = self._read()
        return self._rows

    def _read(self) -> dict[str, list[tuple[Any, ...]]]:
        tables = [row[0] for row in self._live.execute("SELECT name FROM sqlite_master WHERE type='table' ORDER BY 1")]
        return {table: self._live.execute(f'SELECT * FROM "{table}"').fetchall() for table in tables}

    def sign_in(self, who: str) -> None:
        """Sign somebody in, and keep the cookie and the form token of their pages."""
        client = self.product.app.test_client()
        self.old_tokens[who] = token_of(client)
        if who != "anonymous":
            form = {"person": f"wall-{who}", "csrf_token": self.old_tokens[who]}
            answer = client.post("/demo/switch", data=form)
            assert answer.status_code == 303, (who, answer.status_code)
        else:
            client = self.product.app.test_client()
        self.tokens[who] = token_of(client)
        cookie = client.get_cookie(COOKIE_NAME)
        assert cookie is not None
        self.cookies[who] = cookie.value

    def columns(self, table: str) -> list[str]:
        """Return the names of the columns of a table."""
        return [row[1] for row in self._live.execute(f'PRAGMA table_info("{table}")')]

    def ask(
        self, who: str, method: str, address: str, form: Mapping[str, Any] | None = None, **options: Any
    ) -> TestResponse:
        """Send a request as somebody, with the form token that their page would send."""
        data = {**(form or {}), "csrf_token": self.tokens[who]} if method == "POST" else None
        return self.send(who, method, address, data, **options)

    def send(
        self, who: str, method: str, address: str, data: Mapping[str, Any] | None = None, **options: Any
    ) -> TestResponse:
        """Send a request with somebody's cookie and exactly these entries; None is not sent."""
        sent: Any = data
        if data is not None and not isinstance(data, MultiDict):
            sent = {name: value for name, value in data.items() if value is not None}
        return self.send_raw(who, address, sent, method=method, **options)

    def send_raw(self, who: str, address: str, body: Any, *, method: str = "POST", **options: Any) -> TestResponse:
        """Send a request with somebody's cookie and this body."""
        name = SECURE_COOKIE_NAME if str(options.get("base_url", "")).startswith("https:") else COOKIE_NAME
        headers = {"Cookie": f"{name}={self.cookies[who]}", **options.pop("headers", {})}
        answer = self._client.open(address, method=method, data=body, buffered=True, headers=headers, **options)
        answer.close()
        return answer

    def _version(self) -> int:
        return int(self._live.execute("PRAGMA data_version").fetchone()[0])

    def _schema(self) -> int:
        return int(self._live.execute("PRAGMA schema_version").fetchone()[0])

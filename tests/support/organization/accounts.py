"""Helpers for the tests of accounts, sign-in, sessions and two-factor authentication."""

from __future__ import annotations

import dataclasses
import datetime as dt
import re
import shutil
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pyotp
import pytest
from flask import Flask
from sqlalchemy import delete, event, update
from typing_extensions import override
from werkzeug.test import TestResponse

from saanphaen.engine import SYSTEM
from saanphaen.web import create_app
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.encryption import SecretCipher
from saanphaen.web.organization.accounts import service
from saanphaen.web.organization.accounts.credentials import password_hashing, two_factor
from saanphaen.web.organization.accounts.models import (
    Account,
    OneTimeLink,
    PasswordRequest,
    RecoveryCode,
    SecondFactor,
    Throttle,
    WebSession,
)
from tests.support.web import MORNING, PASSWORD, PEOPLE, Browser, Office

HERE = "203.0.113.7"
ELSEWHERE = "198.51.100.9"
_HASH = password_hashing.Hasher(passes=1, kibibytes=8).hash(PASSWORD)


class CountingHasher(password_hashing.Hasher):
    """Counts what is hashed; costs next to nothing."""

    verified: list[str]

    def __init__(self) -> None:
        super().__init__(passes=1, kibibytes=8)
        object.__setattr__(self, "verified", [])

    @override
    def verify(self, stored: str, secret: str) -> bool:
        self.verified.append(stored.rpartition("$")[0].rpartition("$")[0])  # algorithm and costs
        return super().verify(stored, secret)


class Accounts(Office):
    """A shared test office whose accounts `begin` resets before each test."""

    def __init__(self, database_url: str, **settings: Any) -> None:
        super().__init__(database_url, **settings)
        self.hasher = CountingHasher()
        self._settings: Settings = self.app.extensions["saanphaen"].settings

    def begin(self) -> None:
        """Reset the clock, people, settings and accounts."""
        self.clock.set(MORNING)
        self.directory.people.clear()
        self.directory.people.update(PEOPLE)
        self.hasher.verified.clear()
        self.configure()
        with self.engine.unit_of_work(SYSTEM) as uow:
            for table in (PasswordRequest, Throttle, RecoveryCode, SecondFactor, OneTimeLink, WebSession):
                uow.session.execute(delete(table))
            uow.session.execute(delete(Account).where(Account.person_id.not_in(PEOPLE)))
            uow.session.execute(
                update(Account).values(password_hash=_HASH, must_choose=False, disabled_at=None, last_sign_in_at=None)
            )

    def configure(self, **changes: Any) -> Settings:
        """Change the settings of the running application."""
        parts = self.app.extensions["saanphaen"]
        settings = dataclasses.replace(self._settings, **changes)
        self.app.extensions["saanphaen"] = dataclasses.replace(parts, settings=settings)
        return settings

    def another_process(self, **changes: Any) -> Flask:
        """Make the application once more on the same database."""
        settings = dataclasses.replace(self.app.extensions["saanphaen"].settings, **changes)
        return create_app(settings, engine=self.engine, people=self.directory)

    def visitor(self, address: str = HERE, app: Flask | None = None) -> Browser:
        """Open a browser at an address."""
        client = (app or self.app).test_client()
        client.environ_base["REMOTE_ADDR"] = address
        return Browser(client)

    def sign_in(self, person: str = "somchai", *, address: str = HERE, app: Flask | None = None) -> Browser:
        """Open a browser at an address, signed in."""
        browser = self.visitor(address, app)
        browser.sign_in(person)
        return browser

    def account(self, login: str = "somchai") -> Account:
        """Return an account, detached from its session."""
        with self.engine.reading() as read:
            account = service.any_account(read.session, login=login)
            assert account is not None
            read.session.expunge(account)
            return account

    def change(self, login: str, act: Callable[..., Any], *arguments: Any) -> None:
        """Do something with an account, in a transaction of its own."""
        with self.engine.unit_of_work(SYSTEM) as uow:
            account = service.any_account(uow.session, login=login)
            act(uow.session, account, *arguments, now=uow.now)

    def sessions(self, login: str = "somchai") -> list[WebSession]:
        """Return all sessions of an account, the oldest first."""
        with self.engine.reading() as read:
            rows = list(
                read.session.query(WebSession)
                .join(Account, Account.id == WebSession.account_id)
                .where(Account.login == login)
                .order_by(WebSession.id)
            )
            for row in rows:
                read.session.expunge(row)
            return rows

    def give_factor(self, login: str = "somchai") -> pyotp.TOTP:
        """Enable two-factor authentication for an account, and return its authenticator."""
        secret = two_factor.new_secret()
        account = self.account(login)
        sealed = SecretCipher(self._settings.secret_key).seal(
            secret, purpose=two_factor.secret_encryption_purpose(account.id)
        )
        with self.engine.unit_of_work(SYSTEM) as uow:
            two_factor.enable(uow.session, account.id, sealed, step=0, now=uow.now)
        return pyotp.TOTP(secret)

    def code(self, authenticator: pyotp.TOTP, *, steps: int = 0) -> str:
        """Return the code that an authenticator shows now, or some steps away."""
        return code_at(authenticator, self.clock.now(), steps=steps)

    def statements(self) -> Any:
        """Collect the statements that the database is sent."""
        return _statements(self)


def code_at(authenticator: pyotp.TOTP, moment: dt.datetime, *, steps: int = 0) -> str:
    """Return the code that an authenticator shows at a moment, or some steps away from it."""
    return authenticator.generate_otp(int(moment.timestamp()) // two_factor.STEP_SECONDS + steps)


def attempt_sign_in(browser: Browser, login: str, password: str = PASSWORD, **options: Any) -> TestResponse:
    """Send the sign-in form."""
    return browser.post("/sign-in", {"login": login, "password": password, **options})


def submit_password(office: Accounts, login: str = "somchai", *, address: str = HERE) -> Browser:
    browser = office.visitor(address)
    assert attempt_sign_in(browser, login).location.startswith("/sign-in/code")
    return browser


def submit_two_factor_code(browser: Browser, code: str, **options: str) -> int:
    return browser.post("/sign-in/code", {"code": code, **options}).status_code


def enrol(office: Accounts, browser: Browser) -> tuple[pyotp.TOTP, list[str]]:
    """Set up two-factor authentication, and return the authenticator and the recovery codes."""
    page = browser.get("/account/second-factor/set-up").text
    key = re.search(r'key-text" translate="no">([A-Z2-7 ]+)<', page)
    sealed = re.search(r'name="secret" value="([^"]+)"', page)
    assert key is not None
    assert sealed is not None
    authenticator = pyotp.TOTP(key[1].replace(" ", ""))
    answer = browser.post("/account/second-factor/set-up", {"secret": sealed[1], "code": office.code(authenticator)})
    assert answer.status_code == 200, answer.text
    return authenticator, re.findall(r'<li class="mono">([A-Z0-9-]+)</li>', answer.text)


def cookie_of(browser: Browser, name: str = "saanphaen") -> str:
    """Return the value of a browser's cookie."""
    cookie = browser.client.get_cookie(name)
    assert cookie is not None
    return str(cookie.value)


def with_cookie(office: Accounts, value: str) -> Browser:
    """Open a browser that has got hold of a cookie."""
    browser = office.visitor()
    browser.client.set_cookie("saanphaen", value)
    return browser


def is_open(browser: Browser) -> bool:
    """Return whether a browser can open the task list."""
    return browser.get("/tasks").status_code == 200


def normalized_page(answer: TestResponse) -> str:
    """Return a page without its CSRF token and entered login, so that responses can be compared."""
    text = re.sub(r'((?:csrf|form)[-_]token" (?:content|value)=")[^"]*', r"\1", answer.text)
    return re.sub(r'(id="login" name="login" type="text" value=")[^"]*', r"\1", text)


def open_accounts(request: pytest.FixtureRequest, folder: Path) -> Iterator[Accounts]:
    """Open an office for a module's tests on the kind of database that the fixture's parameter names."""
    if request.param == "sqlite":
        path = folder / "accounts.db"
        shutil.copyfile(request.getfixturevalue("sqlite_template"), path)
        office = Accounts(f"sqlite:///{path}")
        yield office
        office.close()
        return
    server = request.getfixturevalue("postgres")
    url = server.create()
    office = Accounts(url)
    yield office
    office.close()
    server.drop(url)


def begin(office: Accounts, monkeypatch: pytest.MonkeyPatch) -> Accounts:
    """Reset an office, and use its fast, counting hasher for all passwords."""
    monkeypatch.setattr(password_hashing, "_HASHER", office.hasher)
    monkeypatch.setattr(password_hashing, "_DECOY_HASH", office.hasher.hash("nobody has this password"))
    office.begin()
    return office


@contextmanager
def _statements(office: Accounts) -> Iterator[list[str]]:
    sent: list[str] = []

    def collect(_connection: Any, _cursor: Any, statement: str, *_rest: Any) -> None:
        sent.append(" ".join(statement.split()))

    engine = office.engine._database.engine
    event.listen(engine, "before_cursor_execute", collect)
    try:
        yield sent
    finally:
        event.remove(engine, "before_cursor_execute", collect)

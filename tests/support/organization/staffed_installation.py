"""An installation with registered people, an administrator's account and an optional mail server."""

from __future__ import annotations

import re
from email.message import EmailMessage
from pathlib import Path
from typing import Any

from saanphaen.engine import SYSTEM
from saanphaen.web import create_app
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.display.people_directory import OrganizationDirectory
from saanphaen.web.notifications.delivery.channels import transports_of
from saanphaen.web.notifications.delivery.worker import Courier
from saanphaen.web.organization.accounts.credentials.password_hashing import hash_password
from saanphaen.web.organization.accounts.models import Account
from saanphaen.web.organization.accounts.service import create_account
from saanphaen.workflows import install
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.organization.positions.appointments import appoint, register_person
from tests.support.clock import ManualClock
from tests.support.servers.smtp_process import SmtpProcess
from tests.support.web import PASSWORD, Browser

SITE = "https://plans.example.go.th"
PLANNERS = "province_strategy@TH-52"
TUESDAY = "2026-11-24T09:30:00+07:00"


class StaffedInstallation:
    """The application, its engine and its delivery worker, with a manual clock."""

    def __init__(
        self, url: str, data_dir: Path, mail: SmtpProcess | None = None, *, prepared: bool = False, **settings: Any
    ) -> None:
        """Open the installation. With `prepared`, the database already has its administrator."""
        self.clock = ManualClock(TUESDAY)
        self.mail = mail
        self.engine = install.open_engine(url, clock=self.clock)
        if mail is not None:
            settings |= {"smtp_url": mail.url, "mail_from": "plans@lampang.go.th", "site_url": SITE}
        self.settings = Settings(database_url=url, data_dir=data_dir, secret_key="k" * 40, **settings)
        self.app = create_app(self.settings, engine=self.engine, people=OrganizationDirectory())
        self.courier = Courier(self.engine, transports_of(self.settings), lambda: self.app, site=SITE)
        if prepared:
            return
        self.employ("admin", "นางวนิดา ดูแลดี", "system_admin@TH", email="admin@example.go.th")
        with self.engine.unit_of_work(SYSTEM) as uow:
            hashed = hash_password(PASSWORD)
            create_account(uow.session, person_id="admin", login="admin", password_hash=hashed, now=uow.now)

    def employ(self, person: str, name: str, position: str = PLANNERS, *, email: str | None = None) -> None:
        """Write somebody into the register, with a position."""
        with self.engine.unit_of_work(SYSTEM) as uow:
            register_person(uow.session, name, email=email, person_id=person)
            appoint(uow.session, person, position, start=uow.now, actor=uow.actor, now=uow.now)

    def visitor(self) -> Browser:
        """Open a browser."""
        return Browser(self.app.test_client())

    def admin(self) -> Browser:
        """Open the administrator's browser."""
        browser = self.visitor()
        browser.sign_in("admin")
        return browser

    def deliver(self) -> list[EmailMessage]:
        """Send the due emails, and return only those that this call delivered."""
        assert self.mail is not None
        self.mail.empty()
        self.courier.deliver(Channel.EMAIL)
        return self.mail.messages()

    def account(self, person: str) -> Account | None:
        """Return a person's account, or None."""
        with self.engine.reading() as read:
            account = read.session.query(Account).filter_by(person_id=person).one_or_none()
            if account is not None:
                read.session.expunge(account)
            return account


def code_in(letter: EmailMessage) -> str:
    """Return the code of the one-time link in an email."""
    body = letter.get_body(("plain",))
    assert body is not None
    match = re.search(rf"{SITE}/begin#([A-Z0-9-]{{19}})\s", body.get_content())
    assert match is not None
    return match[1]


def set_password(browser: Browser, code: str, password: str = PASSWORD) -> int:
    """Set a password by the code of a link; returns the status."""
    return browser.post("/begin", {"code": code, "new_password": password, "again": password}).status_code

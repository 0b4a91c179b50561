"""An installation with a local OpenID Connect provider, and the steps of signing in through it."""

from __future__ import annotations

import dataclasses
import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import requests
from werkzeug.test import TestResponse

from saanphaen.engine import SYSTEM
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.organization.accounts import identities, service
from saanphaen.web.organization.accounts.credentials import one_time_links
from saanphaen.web.organization.accounts.credentials.one_time_links import Purpose
from saanphaen.web.organization.accounts.credentials.password_hashing import hash_password
from saanphaen.web.organization.accounts.service import create_account
from tests.support.organization.staffed_installation import SITE, StaffedInstallation
from tests.support.servers.openid_provider import OpenIdProvider, open_provider
from tests.support.web import PASSWORD, Browser

EMAIL = "somchai@lampang.go.th"


class Site(StaffedInstallation):
    """The installation with a provider; its settings can be changed while it runs."""

    provider: OpenIdProvider

    def configure(self, provider: dict[str, Any] | None = None, **changes: Any) -> None:
        named = self.provider.as_setting(**(provider or {}))
        parts = self.app.extensions["saanphaen"]
        settings: Settings = dataclasses.replace(
            self.settings, site_url=SITE, **{"sign_in_providers": (named,), **changes}
        )
        self.app.extensions["saanphaen"] = dataclasses.replace(parts, settings=settings)

    def open_account(self, person: str = "somchai", password: str | None = PASSWORD) -> int:
        hashed = hash_password(password) if password else None
        with self.engine.unit_of_work(SYSTEM) as uow:
            return create_account(uow.session, person_id=person, login=person, password_hash=hashed, now=uow.now).id

    def invitation(self, account: int) -> str:
        with self.engine.unit_of_work(SYSTEM) as uow:
            return one_time_links.new_link(uow.session, account_id=account, purpose=Purpose.INVITATION, now=uow.now)

    def tie(self, account: int) -> None:
        """Let the person of the provider open an account."""
        visitor = identities.Visitor(issuer=self.provider.issuer, subject=self.provider.person["sub"])
        with self.engine.unit_of_work(SYSTEM) as uow:
            identities.link_identity(
                uow.session, uow.session.get_one(service.Account, account), visitor, self.settings, now=uow.now
            )


@pytest.fixture(scope="module")
def prepared(sqlite_template: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    path = tmp_path_factory.mktemp("office") / "prepared.db"
    shutil.copyfile(sqlite_template, path)
    staffed = StaffedInstallation(f"sqlite:///{path}", path.parent)
    staffed.employ("somchai", "นายสมมติ ใจดี", email=EMAIL)
    staffed.engine.close()
    return path


@pytest.fixture
def site(prepared: Path, tmp_path: Path) -> Iterator[Site]:
    path = tmp_path / "site.db"
    shutil.copyfile(prepared, path)
    site = Site(f"sqlite:///{path}", tmp_path, prepared=True)
    with open_provider() as provider:
        site.provider = provider
        site.configure()
        yield site
    site.engine.close()


def at_provider(answer: TestResponse) -> str:
    """Go where a page leads, and return where the provider leads back to."""
    assert answer.status_code == 200, answer.text
    back = requests.get(answer.headers["Refresh"].partition("url=")[2], allow_redirects=False, timeout=10)
    return back.headers["Location"].removeprefix(SITE)


def come(browser: Browser, **form: str) -> TestResponse:
    """Sign in with the account of the office."""
    return browser.get(at_provider(browser.post("/sign-in/with/office", form)))

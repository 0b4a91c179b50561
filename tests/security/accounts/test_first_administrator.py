"""The first administrator is made by command only: no page makes an account, whatever is in the database."""

from __future__ import annotations

from sqlalchemy import select

from saanphaen.engine import ProcessEngine
from saanphaen.web import create_app
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.organization.accounts.models import Account
from tests.support.security.route_urls import addresses
from tests.support.web import PASSWORD, Browser, OfficeDirectory


def test_no_page_makes_an_account_not_even_on_an_empty_database(sqlite_url: str) -> None:
    engine = ProcessEngine.open(sqlite_url)
    app = create_app(Settings(secret_key="k" * 40), engine=engine, people=OfficeDirectory())
    browser = Browser(app.test_client())
    form = {"login": "admin", "password": PASSWORD, "person": "admin", "next": "/", "new_password": PASSWORD}

    for rule, path in addresses(app):
        for method in (rule.methods or set()) & {"GET", "POST"}:
            answer = browser.post(path, form) if method == "POST" else browser.get(path)
            assert answer.status_code != 500, path

    with engine.reading() as read:
        assert list(read.session.scalars(select(Account))) == []
    assert browser.post("/sign-in", form).status_code == 422
    engine.close()

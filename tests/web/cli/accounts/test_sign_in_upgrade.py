"""Account links and provider exceptions across an upgrade, a key rotation and a restore."""

from __future__ import annotations

from contextlib import closing, contextmanager

import click
import pytest
from sqlalchemy import select

from saanphaen.engine import ProcessEngine
from saanphaen.web.cli.context import prepare_service
from saanphaen.web.cli.doctor.providers import single_sign_on
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.organization.accounts import identities
from saanphaen.web.organization.accounts.credentials.one_time_links import LinkStatus, Purpose, find_link, new_link
from saanphaen.web.organization.accounts.credentials.sessions import SignInStage, open_session
from saanphaen.web.organization.accounts.models import Account, Identity
from saanphaen.web.organization.accounts.service import create_account
from tests.support.command import Command

THAID, NUMBER = "https://imauth.bora.dopa.go.th", "1101700230708"
OLD_KEY, NEW_KEY, OLD_REVISION = "o" * 40, "n" * 40, "20261231_0940"


class Installation(Command):
    """Runs commands with changing settings. Nothing here contacts a provider."""

    def set(self, **settings):
        self.environment |= {f"SAANPHAEN_{name.upper()}": str(value) for name, value in settings.items()}

    def run(self, *arguments):
        result = self(*arguments)
        assert result.exit_code == 0, (result.output, result.exception)

    @contextmanager
    def opened(self):
        settings = Settings.from_env(self.environment, signs_cookies=False)
        with closing(ProcessEngine.open(settings.database_url)) as engine, engine.unit_of_work() as uow:
            yield uow, settings

    def knows(self, subject=NUMBER):
        with self.opened() as (uow, settings):
            visitor = identities.Visitor(issuer=THAID, subject=subject)
            return identities.account_of(uow.session, visitor, settings, now=uow.now) is not None

    def findings(self):
        with self.opened() as (uow, settings):
            return [one.facts.get("provider", one.check) for one in single_sign_on(uow.session, settings)]


@pytest.fixture
def old(database_url, tmp_path):
    """An earlier release's database with one ThaID link."""
    site = Installation(database_url, tmp_path / "data")
    site.set(secret_key=OLD_KEY, site_url="https://plan.example", backup_dir=tmp_path / "backups")
    with site.opened() as (uow, _settings):
        account = create_account(uow.session, person_id="p", login="somchai", password_hash=None, now=uow.now)
        times = {"linked_at": uow.now, "used_at": uow.now}
        uow.session.add(Identity(account_id=account.id, issuer=THAID, subject=NUMBER, shown=NUMBER, **times))
    site.run("db", "downgrade", OLD_REVISION, "--yes")
    return site


def test_a_link_is_hashed_and_survives_a_rotation_without_a_sign_in(old):
    old.run("db", "upgrade")
    with old.opened() as (uow, _settings):
        subject, shown = uow.session.execute(select(Identity.subject, Identity.shown)).one()
    assert NUMBER not in subject + shown

    old.set(secret_key=NEW_KEY, previous_key=OLD_KEY)
    assert old.findings() == ["account_links"], "the previous key is still needed"
    old.run("db", "upgrade")
    old.set(previous_key="")
    assert (old.findings(), old.knows(), old.knows("1101700230709"), old.knows(subject)) == ([], True, False, False)
    old.set(secret_key="t" * 40, factor_key=NEW_KEY)
    assert old.knows()


@pytest.mark.both_databases
@pytest.mark.parametrize("database_url", ["sqlite"], indirect=True)
def test_a_backup_needs_its_key_and_a_wrong_key_destroys_nothing(old, tmp_path):
    old.run("db", "upgrade")
    (tmp_path / "backups").mkdir()
    old.run("backup")
    old.set(database_url=f"sqlite:///{tmp_path}/restored.db", secret_key=NEW_KEY)
    old.run("restore", str(max((tmp_path / "backups").iterdir(), key=lambda file: file.stat().st_size)))
    assert NUMBER.encode() not in (tmp_path / "restored.db").read_bytes()
    assert (old.knows(), old.findings()) == (False, ["account_links"])

    old.set(previous_key=OLD_KEY)
    old.run("db", "upgrade")
    old.set(previous_key="")
    assert (old.knows(), old.findings()) == (True, [])


def test_without_a_key_the_link_waits_and_after_losing_the_key_it_is_made_again(old):
    old.set(secret_key="")
    old.run("db", "upgrade")
    old.set(secret_key=OLD_KEY)
    assert (old.findings(), old.knows(), old.findings()) == (["account_links"], True, [])

    old.set(secret_key=NEW_KEY)
    with old.opened() as (uow, settings):
        visitor = identities.Visitor(issuer=THAID, subject=NUMBER)
        identities.link_identity(
            uow.session, uow.session.scalars(select(Account)).one(), visitor, settings, now=uow.now
        )
    assert (old.knows(), old.findings()) == (True, [])


@pytest.mark.both_databases
def test_only_providers_from_before_the_upgrade_start_with_the_exception(old, tmp_path):
    def table(key, issuer, more=""):
        return f'[{key}]\nname = "{key}"\nissuer = "{issuer}"\nclient_id = "{key}"\nclient_secret = "s"\n{more}\n'

    file, unused = tmp_path / "providers.toml", table("unused", "https://a.example")
    file.write_text(table("thaid", THAID) + unused)
    old.set(sign_in_providers=file)
    old.run("db", "upgrade")
    file.write_text(file.read_text() + table("new", "https://b.example") + table("second-client", THAID))
    old.run("db", "upgrade")
    assert old.findings() == ["thaid", "unused"]

    strict = table("thaid", THAID, "require_auth_time = true")
    file.write_text(strict + table("new", "https://b.example", "require_auth_time = false"))
    assert old.findings() == ["new"]


def test_starting_a_service_completes_a_rotation(old, tmp_path, monkeypatch):
    old.run("db", "upgrade")
    file = tmp_path / "providers.toml"
    file.write_text(f'[thaid]\nname = "ThaID"\nissuer = "{THAID}"\nclient_id = "c"\nclient_secret = "s"\n')
    old.set(sign_in_providers=file, secret_key=NEW_KEY, previous_key=OLD_KEY)

    monkeypatch.setattr("saanphaen.web.core.runtime.logs.configure_logging", lambda _settings: None)
    with click.Context(click.Command("worker")):
        prepare_service(Settings.from_env(old.environment, signs_cookies=True))

    old.set(previous_key="")
    assert (old.knows(), old.findings()) == (True, ["thaid"])


def test_a_new_installation_starts_without_an_exception(tmp_path):
    site, file = Installation(f"sqlite:///{tmp_path}/new.db", tmp_path / "data"), tmp_path / "providers.toml"
    file.write_text(f'[thaid]\nname = "ThaID"\nissuer = "{THAID}"\nclient_id = "c"\nclient_secret = "s"\n')
    site.set(secret_key=OLD_KEY, site_url="https://plan.example", sign_in_providers=file)

    site.run("db", "upgrade")
    site.run("db", "upgrade")

    assert site.findings() == []


@pytest.mark.both_databases
def test_an_upgrade_finds_last_sign_ins_and_ends_the_links_of_closed_accounts(database_url, tmp_path):
    site = Installation(database_url, tmp_path / "data")
    site.set(secret_key=OLD_KEY, backup_dir=tmp_path / "backups")
    tokens = []
    with site.opened() as (uow, settings):
        then, origin = uow.now, dict.fromkeys(("capacity", "authority", "address", "browser"), "")
        for login, stage, disabled_at in (("closed", SignInStage.CODE, then), ("open", SignInStage.FULL, None)):
            account = create_account(uow.session, person_id=login, login=login, password_hash=None, now=then)
            account.disabled_at = disabled_at
            open_session(uow.session, account.id, stage=stage, now=then, settings=settings, **origin)
            tokens.append(new_link(uow.session, account_id=account.id, purpose=Purpose.NEW_PASSWORD, now=then))
    site.run("db", "downgrade", OLD_REVISION, "--yes")

    site.run("db", "upgrade")

    with site.opened() as (uow, _settings):
        closed, in_use = uow.session.scalars(select(Account).order_by(Account.login))
        closed.disabled_at = None
        assert (closed.last_sign_in_at, in_use.last_sign_in_at) == (None, then)
        statuses = [find_link(uow.session, token, now=uow.now)[1] for token in tokens]
        assert statuses == [LinkStatus.REPLACED, LinkStatus.OPEN]

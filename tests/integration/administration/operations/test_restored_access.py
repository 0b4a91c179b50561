"""A restore revives no access and no erased name, whether or not the replaced database is still there."""

from __future__ import annotations

import datetime as dt
import json
from contextlib import closing
from dataclasses import replace

import pytest
from sqlalchemy import delete, select, update

from saanphaen.engine import SYSTEM
from saanphaen.web.administration.backups.data_folder import belong_together
from saanphaen.web.administration.restores.erased_names import names_behind_references
from saanphaen.web.organization.accounts import service
from saanphaen.web.organization.accounts.credentials import one_time_links, sessions, two_factor
from saanphaen.web.organization.accounts.credentials.one_time_links import LinkStatus, Purpose
from saanphaen.web.organization.accounts.models import Account, Identity, SecondFactor, WebSession
from saanphaen.workflows.administration.service_accounts.authentication import find_caller, hash_service_token
from saanphaen.workflows.notifications.models import Address
from saanphaen.workflows.notifications.preference_commands import add_address
from saanphaen.workflows.organization.models import Person, PositionAppointment
from saanphaen.workflows.organization.positions.appointments import record_departure
from saanphaen.workflows.organization.safeguards.two_person_rule import actions_needing_approval, save_rule
from saanphaen.workflows.participation.invitations import links
from saanphaen.workflows.participation.invitations.models import PersonalLink
from saanphaen.workflows.plans.seals.models import SealCertificate
from tests.integration.administration.operations.conftest import Installation, checks, succeed, working
from tests.support.engine.bpmn import process

NAMES = {"malee": "นางมาลี สมมติดี", "somsak": "นายสมศักดิ์ สมมติงาม", "wichai": "นายวิชัย สมมติชอบ"}
GUEST = "นายแขก สมมติเยือน"
BEFORE_IDENTITY = "20270104_0900"
REFERENCE = "[บุคคล 1A2B3C4D]"


def account(uow, person):
    return uow.session.scalars(select(Account).filter_by(person_id=person)).one()


def states(installation):
    return {
        one["name"]: one["state"] for one in json.loads(succeed(installation, "service-accounts", "list", "--json"))
    }


def link_status(installation, token):
    with working(installation) as uow:
        return one_time_links.find_link(uow.session, token, now=uow.now)[1]


def add_person(uow, person, name):
    since = uow.now - dt.timedelta(days=30)
    uow.session.add(Person(id=person, name=name, email=f"{person}@example.org"))
    uow.session.flush()
    term = {"valid_from": since, "recorded_at": since, "recorded_by": "system", "title": "", "end_reason": ""}
    uow.session.add(PositionAppointment(person_id=person, position="province_strategy@TH-52", **term))
    uow.session.add(Account(person_id=person, login=person, password_hash="old", created_at=uow.now))
    add_address(uow.session, person, "feed", lookup=person, address="", now=uow.now)


@pytest.fixture
def secrets(installation):
    """Fill the installation with every kind of access, and return a service token and a password link."""
    installation.forge("UPDATE web_installation SET id = 'real'")  # New databases of tests are copies of one template.
    with working(installation) as uow:
        for person, name in NAMES.items():
            add_person(uow, person, name)
        malee, now = account(uow, "malee").id, uow.now
        two_factor.enable(uow.session, malee, "old secret", step=1, now=now)
        uow.session.add(Identity(account_id=malee, issuer="idp", subject="1", shown="", linked_at=now, used_at=now))
        times = dict.fromkeys(("created_at", "last_seen_at", "confirmed_at"), now)
        texts = dict.fromkeys(("token_hash", "capacity", "authority", "address", "browser"), "")
        end = now + dt.timedelta(days=1)
        uow.session.add(WebSession(account_id=malee, stage="full", expires_at=end, **times, **texts))
        uow.session.add_all(links.new_link("survey", end) for _ in range(3))
        validity = {"valid_from": now, "valid_until": end, "registered_at": now}
        uow.session.add(SealCertificate(fingerprint="ab", unit="TH-55", pem="", subject="", **validity))
        link = one_time_links.new_link(uow.session, account_id=malee, purpose=Purpose.NEW_PASSWORD, now=now)
    with closing(installation.open()) as engine:
        engine.deploy(process("p").start().user_task("work").end().file())
        engine.start("p", {"note": f"เชิญ {GUEST} และ {NAMES['somsak']} มาประชุม"})
    for name in ("leaked", "records"):
        added = succeed(installation, "service-accounts", "add", name, "--unit", "TH-52", "--scopes", "read", "--json")
    installation.upload(b"%PDF-1.7 one")
    return json.loads(added)["token"], link


@pytest.fixture
def monday(installation, secrets, tmp_path):
    succeed(installation, "backup", tmp_path / "monday.backup")
    return tmp_path / "monday.backup"


def take_access_away(installation):
    succeed(installation, "service-accounts", "revoke", "leaked")
    with working(installation) as uow:
        session, now, malee = uow.session, uow.now, account(uow, "malee")
        malee.password_hash = "new"
        session.get(Person, "malee").email = "new@example.org"
        session.get(Person, "malee").email_supplied_by = "wichai"
        one_time_links.end_links(session, [malee.id], now=now)
        two_factor.enable(session, malee.id, "new secret", step=2, now=now)
        sessions.end_all_sessions(session, malee.id, sessions.EndReason.BY_OWNER, now=now)
        session.execute(delete(Identity))
        session.execute(delete(Address).filter_by(person_id="malee"))
        service.disable_account(session, account(uow, "somsak"), now=now)
        record_departure(session, "somsak", at=now, reason="ลาออก", actor=SYSTEM)
        links.revoke(session.get(PersonalLink, 1), now)
        links.reissue(session.get(PersonalLink, 2))
        session.execute(update(SealCertificate).values(withdrawn_at=now))
    succeed(installation, "privacy", "anonymise", "somsak", "--reason", "คำขอที่ 1", "--yes")
    succeed(installation, "privacy", "anonymise", GUEST, "--named", "--reason", "คำขอที่ 2", "--yes")


def access(installation):
    columns = (
        (Person.id, Person.name, Person.email, Person.email_supplied_by, Person.left_at),
        (Account.person_id, Account.password_hash, Account.disabled_at),
        (PositionAppointment.id, PositionAppointment.valid_to),
        (SecondFactor.account_id, SecondFactor.sealed),
        (Identity.id,),
        (WebSession.id, WebSession.ended_at.is_(None)),
        (Address.lookup,),
        (PersonalLink.id, PersonalLink.salt, PersonalLink.revoked_at),
        (SealCertificate.withdrawn_at,),
    )
    with working(installation) as uow:
        rows = [uow.session.execute(select(*each).order_by(each[0])).all() for each in columns]
    with closing(installation.open()) as engine:
        return rows, engine.variables("1"), states(installation)


@pytest.mark.both_databases
def test_what_was_taken_away_after_the_backup_stays_away(installation, secrets, monday):
    take_access_away(installation)
    expected = access(installation)
    with working(installation) as uow:
        reissued = uow.session.get(PersonalLink, 2)
        printed_code = links.link_code(reissued, "old key")
        links.move_to_key(reissued, "old key", "new key")

    told = succeed(installation, "restore", monday, "--force")

    with working(installation) as uow:
        assert links.link_code(uow.session.get(PersonalLink, 2), "new key") == printed_code
    assert access(installation) == expected
    assert states(installation) == {"leaked": "revoked", "records": "active"}
    assert link_status(installation, secrets[1]) is LinkStatus.REPLACED
    assert ("revoked service accounts: 1" in told, "คำขอที่ 2" in told, "Suspended" in told) == (True, True, False)
    succeed(installation, "audit", "verify")


def test_a_rule_of_two_person_approval_that_was_turned_on_stays_on(installation, secrets, tmp_path):
    def require(*actions):
        with working(installation) as uow:
            save_rule(uow.session, actions, reason="x", actor=SYSTEM, now=uow.now)

    require("cancel")
    succeed(installation, "backup", tmp_path / "relaxed.backup")
    require("appoint")

    succeed(installation, "restore", tmp_path / "relaxed.backup", "--force")

    with working(installation) as uow:
        assert actions_needing_approval(uow.session) == {"appoint", "cancel"}


@pytest.mark.both_databases
def test_an_interrupted_restore_serves_nobody_and_can_be_finished_or_repeated(installation, monday, monkeypatch):
    take_access_away(installation)
    expected = access(installation)

    installation.environment["SAANPHAEN_SECRET_KEY"] = "k" * 40

    def interrupt(*_arguments, **_options):
        raise KeyboardInterrupt

    for remedy in (("db", "upgrade"), ("restore", monday, "--force")):
        with monkeypatch.context() as patch:
            patch.setattr("saanphaen.web.administration.restores.finish.repeat_anonymisations", interrupt)
            assert installation("restore", str(monday), "--force").exit_code != 0
        for command in (("serve",), ("worker",), ("service-accounts", "list")):
            assert "`saanphaen db upgrade` finishes it" in installation(*command).output
        assert checks(installation)["restore"][0] == "failing"

        succeed(installation, *remedy)

        assert access(installation) == expected


@pytest.mark.both_databases
@pytest.mark.parametrize("replaced_is_old_too", [False, True])
def test_a_backup_without_an_identity_is_recognised(installation, secrets, tmp_path, replaced_is_old_too):
    def downgrade():
        succeed(installation, "db", "downgrade", BEFORE_IDENTITY, "--yes")
        (installation.data_dir / "installation-id").unlink(missing_ok=True)

    downgrade()
    succeed(installation, "backup", tmp_path / "old.backup")
    succeed(installation, "db", "upgrade")
    take_access_away(installation)
    if replaced_is_old_too:
        with working(installation) as uow:  # The old schema has no column for who supplied an address.
            uow.session.get(Person, "malee").email_supplied_by = ""
    expected = access(installation)
    if replaced_is_old_too:
        downgrade()

    assert "db upgrade" in succeed(installation, "restore", tmp_path / "old.backup", "--force")
    succeed(installation, "db", "upgrade")

    assert access(installation) == expected
    assert belong_together(installation.url, installation.data_dir)


@pytest.mark.both_databases
@pytest.mark.parametrize("after_init", [False, True])
def test_without_the_database_tokens_and_links_wait_for_the_operator(other, secrets, monday, after_init):
    token, link = secrets
    if after_init:
        other.data_dir.mkdir()
        succeed(other, "db", "upgrade")

    told = succeed(other, "restore", monday, "--force")

    assert ("--resume-access" in told, "privacy anonymise" in told) == (True, True)
    assert belong_together(other.url, other.data_dir)
    assert link_status(other, link) is LinkStatus.SUSPENDED
    with working(other) as uow:
        assert find_caller(uow.session, hash_service_token(token), uow.now) is None
        assert not one_time_links.use_link(uow.session, 1, now=uow.now)
        assert len(uow.session.scalars(select(Address)).all()) == len(NAMES)
        assert not uow.session.scalars(select(PersonalLink.revoked_at)).first()
    succeed(other, "restore", monday, "--force")
    assert states(other) == {"leaked": "suspended", "records": "suspended"}
    succeed(other, "service-accounts", "revoke", "leaked")
    assert "1 service tokens (records) and 1 password links" in succeed(other, "restore", "--resume-access")
    assert (states(other), link_status(other, link)) == ({"leaked": "revoked", "records": "active"}, LinkStatus.OPEN)


def test_a_database_that_is_older_than_the_backup_brings_no_old_password_back(installation, other, monday, tmp_path):
    succeed(other, "restore", monday, "--planned-move")
    assert set(states(other).values()) == {"active"}
    with working(installation) as uow:
        account(uow, "malee").password_hash = "new"
        uow.session.execute(update(WebSession).values(last_seen_at=uow.now))
    succeed(installation, "backup", tmp_path / "tuesday.backup")

    succeed(other, "restore", tmp_path / "tuesday.backup", "--force")

    assert set(states(other).values()) == {"suspended"}
    for backup in (monday, tmp_path / "tuesday.backup"):
        succeed(other, "restore", backup, "--force")
        with working(other) as uow:
            assert account(uow, "malee").password_hash == "new"


@pytest.mark.both_databases
def test_restoring_a_later_backup_after_an_earlier_one_keeps_its_feeds_and_links(
    installation, monday, tmp_path, set_clock
):
    def add_link():
        with working(installation) as uow:
            uow.session.add(links.new_link("survey", uow.now + dt.timedelta(days=9)))

    set_clock(minutes=1)
    add_link()
    with working(installation) as uow:
        add_address(uow.session, "malee", "line", lookup="tuesday", address="", now=uow.now)
    succeed(installation, "backup", tmp_path / "tuesday.backup")
    expected, _variables, _states = access(installation)
    for _repeat in range(2):
        assert "Suspended" not in succeed(installation, "restore", monday, "--force")
    add_link()  # It gets the ID of Tuesday's link.

    succeed(installation, "restore", tmp_path / "tuesday.backup", "--force")

    rows, _variables, tokens = access(installation)
    assert (rows[6:], set(tokens.values())) == (expected[6:], {"suspended"})


@pytest.mark.both_databases
def test_access_can_be_suspended_after_other_tools_recovered_the_database(installation, secrets):
    assert "--resume-access" in succeed(installation, "restore", "--suspend-access")
    assert set(states(installation).values()) == {"suspended"}
    assert link_status(installation, secrets[1]) is LinkStatus.SUSPENDED
    succeed(installation, "restore", "--resume-access")
    assert set(states(installation).values()) == {"active"}


def test_another_installation_decides_nothing_and_keeps_its_folder(installation, monday):
    take_access_away(installation)
    for path in list((installation.data_dir / "files").glob("*/*/*")):
        path.unlink()
    installation.upload(b"%PDF-1.7 theirs")
    installation.forge("UPDATE web_installation SET id = 'another'")
    (installation.data_dir / "installation-id").write_text("another")

    told = succeed(installation, "restore", monday, "--force")

    assert set(states(installation).values()) == {"suspended"}
    assert "SAANPHAEN_DATA_DIR" in told
    assert not belong_together(installation.url, installation.data_dir)


@pytest.mark.both_databases
@pytest.mark.parametrize("database_url", ["sqlite"], indirect=True)
def test_a_move_needs_the_latest_work_and_then_suspends_nothing(installation, secrets, monday, postgres, tmp_path):
    urls = [postgres.create_empty() for _ in range(3)]
    trial = Installation(urls[0], tmp_path / "trial")
    moved, recovered = (replace(installation, url=url) for url in urls[1:])
    succeed(installation, "service-accounts", "revoke", "leaked")
    expected = access(installation)

    refused = moved("restore", str(monday))
    assert (refused.exit_code, "service_account" in refused.stderr, moved.rows()) == (1, True, {})
    succeed(trial, "restore", monday, "--despite-later-work")
    assert states(trial)["leaked"] == "revoked"
    succeed(installation, "backup", tmp_path / "last.backup")
    succeed(moved, "restore", tmp_path / "last.backup")

    assert (access(moved), link_status(moved, secrets[1])) == (expected, LinkStatus.OPEN)
    assert belong_together(moved.url, moved.data_dir)
    succeed(recovered, "restore", tmp_path / "last.backup")  # PostgreSQL was lost after the move.
    assert states(recovered)["records"] == "suspended"
    for url in urls:
        postgres.drop(url)


@pytest.mark.parametrize(
    ("original", "erased", "names"),
    [
        (f"เชิญ {GUEST} มา", f"เชิญ {REFERENCE} มา", [GUEST]),
        (f"{GUEST}, แขก สมมติเยือน", f"{REFERENCE}, {REFERENCE} (2)", [GUEST, "แขก สมมติเยือน"]),
        (f"เชิญ {GUEST} มา", f"เชิญ {REFERENCE} ไป", []),
        (f"{GUEST} {GUEST}", f"{REFERENCE} {REFERENCE}", []),
    ],
)
def test_a_name_is_found_only_where_nothing_else_differs(original, erased, names):
    assert [name for name, _reference in names_behind_references(original, erased)] == names

"""`saanphaen users invite` and `send-link` invite a whole province by email or with printed links."""

from __future__ import annotations

import csv
import io
import re

import pytest

from saanphaen.engine import SYSTEM
from saanphaen.web.organization.accounts.models import Account
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.notifications.models import Delivery
from saanphaen.workflows.organization.positions.appointments import appoint, register_person
from tests.support.command import Command

SITE = "https://plans.example.go.th"
PEOPLE = {
    "kanda": ("นางสาวกานดา ใจดี", "kanda@lampang.go.th"),
    "wipa": ("นางวิภา คำปัน", "saraban@lampang.go.th"),
    "somchai": ("=นายสมชาย แสงทอง", "saraban@lampang.go.th"),
    "prasert": ("นายประเสริฐ บุญมา", None),
}


@pytest.fixture
def staffed(prepared: Command) -> Command:
    engine = open_engine(prepared.url)
    with engine.unit_of_work(SYSTEM) as uow:
        for person, (name, email) in PEOPLE.items():
            register_person(uow.session, name, email=email, person_id=person)
            appoint(uow.session, person, "province_strategy@TH-52", start=uow.now, actor=SYSTEM, now=uow.now)
    engine.close()
    prepared.environment |= {"SAANPHAEN_SITE_URL": SITE, "SAANPHAEN_SECRET_KEY": "k" * 40}
    return prepared


def with_mail(staffed: Command) -> Command:
    staffed.environment |= {"SAANPHAEN_SMTP_URL": "smtp://127.0.0.1:1", "SAANPHAEN_MAIL_FROM": "plans@lampang.go.th"}
    return staffed


def kept(command: Command) -> tuple[list[str], list[str]]:
    """Return who has an account, and to whom a letter leaves."""
    engine = open_engine(command.url)
    with engine.reading() as read:
        accounts = sorted(account.person_id for account in read.session.query(Account))
        letters = sorted(row.person_id for row in read.session.query(Delivery) if row.state == "waiting")
    engine.close()
    return accounts, letters


def test_a_province_is_invited_and_who_is_left_out_is_told(staffed: Command) -> None:
    with_mail(staffed)
    looked = staffed("users", "invite", "--area", "TH-52", "--dry-run")
    assert "1 of 4 people would be invited." in looked.output
    assert kept(staffed) == ([], [])

    done = staffed("users", "invite", "--area", "TH-52")
    assert done.exit_code == 1
    assert "1 of 4 people are invited." in done.output
    assert "shares saraban@lampang.go.th with others: see --shared" in done.output
    assert "no e-mail address: see --links" in done.output
    assert kept(staffed) == (["kanda"], ["kanda"])

    assert staffed("users", "invite", "--area", "TH-52", "--shared").exit_code == 1
    assert kept(staffed) == (["kanda", "somchai", "wipa"], ["kanda", "somchai", "wipa"])
    assert "3 of 3" in staffed("users", "invite", "--area", "TH-52", "--again", "--shared").output
    assert len(kept(staffed)[1]) == 3  # the newer letters


def test_links_are_written_for_handing_over(staffed: Command) -> None:
    written = staffed("users", "invite", "--area", "TH-52", "--links", "csv")

    assert written.exit_code == 0
    rows = list(csv.DictReader(io.StringIO(written.stdout)))
    assert {row["name"] for row in rows} == {name.replace("=", "'=") for name, _email in PEOPLE.values()}
    assert all(row["address"].startswith(f"{SITE}/begin#") for row in rows)
    assert len({row["address"] for row in rows}) == 4
    assert kept(staffed)[1] == []

    again = staffed("users", "send-link", "kanda@lampang.go.th", "--links", "text")
    assert f"{SITE}/begin#" in again.stdout
    assert re.search(r"signs in as \d{3} \d{3};", again.stdout), (
        "paper names what works whatever becomes of the address"
    )


@pytest.mark.parametrize(
    ("arguments", "told"),
    [
        (("invite",), "Expected either people or --area."),
        (("invite", "--area", "TH-99", "--links", "csv"), "Expected the code of a unit, but got 'TH-99'."),
        (("invite", "nobody", "--links", "csv"), "none is 'nobody'"),
        (("invite", "saraban@lampang.go.th", "--links", "csv"), "several are"),
        (("invite", "kanda"), "Expected SAANPHAEN_SMTP_URL"),
        (("send-link", "nobody", "--links", "text"), "Expected an account that may sign in"),
    ],
)
def test_what_cannot_be_done_is_told(staffed: Command, arguments: tuple[str, ...], told: str) -> None:
    refused = staffed("users", *arguments)

    assert refused.exit_code in {1, 2}
    assert told in " ".join(refused.output.split())


def test_one_person_is_invited_by_name_and_one_who_can_sign_in_is_not(staffed: Command) -> None:
    with_mail(staffed)
    assert staffed("users", "invite", "นางสาวกานดา ใจดี").exit_code == 0
    assert staffed("users", "invite", "kanda").exit_code == 0  # has not come yet

    staffed("users", "set-password", "kanda@lampang.go.th", "--password-stdin", input="ดอกฝ้าย ลำปาง 2569\n")
    assert "see users send-link" in staffed("users", "invite", "kanda").output
    assert "A letter leaves to kanda@lampang.go.th." in staffed("users", "send-link", "kanda@lampang.go.th").output

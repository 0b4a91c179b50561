"""Staffing and account requests that waited at an upgrade become the same commands as new ones.

The fixture holds the requests and the staff list that `send_all` left in the database at commit 7c84de6d.
"""

import gzip
import json
from pathlib import Path

import pytest
from sqlalchemy import insert

from saanphaen.workflows.organization.approvals.change_queries import get_change
from saanphaen.workflows.organization.approvals.models import ChangeRequest
from saanphaen.workflows.organization.models import PositionAppointment, Unit
from tests.support.core.conversions import convert_stored_forms
from tests.support.imports.old_imports import migrate_in
from tests.support.organization.change_forms import differences
from tests.support.organization.staffing_forms import IDS, add_people, send_all
from tests.support.pages.edit_forms import OpenForm

FIXTURE = Path(__file__).parents[3] / "fixtures" / "pending_staffing_forms.json.gz"


@pytest.fixture
def pending(two):
    stored = json.loads(gzip.decompress(FIXTURE.read_bytes()))
    with two.engine.unit_of_work() as uow:
        add_people(uow)
        added = {"kind": "", "differences": "[]", "answered_capacity": "", "asked_at": uow.now}
        uow.session.execute(insert(ChangeRequest.__table__), [row | added for row in stored["requests"].values()])
    migrate_in(two.engine, web_staff_list=[stored["list"]])
    return {name: row["id"] for name, row in stored["requests"].items()}


def test_every_stored_form_shows_the_table_of_a_new_request_and_is_applied(two, first, second, pending):
    convert_stored_forms(two)
    new = send_all(first)

    for name, number in pending.items():
        page, expected = (second.get(f"/approvals/{one}").text for one in (number, new[name]))
        assert "data-outdated" not in page + expected, name
        assert differences(page) == differences(expected) != [], name
        answer = second.post(f"/approvals/{number}/approved")
        assert answer.status_code == (200 if name == "slip" else 303), name
        assert differences(second.get(f"/approvals/{number}").text), name
        with two.engine.reading() as read:
            old, same = (get_change(read.session, one) for one in (number, new[name]))
            assert (old.state, old.act, old.kind) == ("approved", same.act, same.kind), name
            # The fixture's forms were stored without the values that their pages showed.
            old_command, new_command = (json.loads(one.payload) | {"shown": {}} for one in (old, same))
            assert name == "list" or old_command == new_command, name


def test_a_stored_form_about_a_term_that_has_ended_is_out_of_date(two, second, pending):
    with two.engine.unit_of_work() as uow:
        for name in ("follow", "move", "end"):
            uow.session.get_one(PositionAppointment, IDS[name]).valid_to = uow.now
    two.clock.advance(minutes=1)

    convert_stored_forms(two)

    for name in ("follow", "move", "end"):
        assert "data-outdated" in second.get(f"/approvals/{pending[name]}").text, name


def test_a_term_without_a_typed_date_can_be_approved_days_after_the_upgrade(two, pending):
    two.clock.advance(days=2)
    convert_stored_forms(two)
    two.clock.advance(days=2)

    assert "data-outdated" not in two.browser("demo-th-system-admin").get(f"/approvals/{pending['end']}").text


@pytest.mark.parametrize("act", ["", "anything"])
def test_closing_an_office_waits_whatever_the_form_calls_it(two, first, act):
    assert (
        OpenForm(first, "/offices/TH-52-AGRI", act="close").send({"act": act, "v:reason": "ยุบ"}).location
        == "/approvals/1"
    )
    with two.engine.reading() as read:
        assert read.session.get_one(Unit, "TH-52-AGRI").closed_at is None

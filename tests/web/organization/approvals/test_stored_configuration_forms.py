"""Requests that waited at an upgrade show the same before and after as new ones, and can be approved.

The fixture holds the rows that `send_all` left in `second_person_request` at two earlier commits.
"""

import gzip
import json
from contextlib import closing
from pathlib import Path

import pytest
from sqlalchemy import insert, select

from saanphaen.workflows.install import open_engine
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.notifications.templates import newest_wording
from saanphaen.workflows.organization.approvals.change_queries import get_change
from saanphaen.workflows.organization.approvals.models import ChangeRequest
from tests.support.core.conversions import convert_stored_forms, make_pending
from tests.support.organization.change_forms import REASON, differences, send_all
from tests.support.product import Product

FIXTURE = Path(__file__).parents[3] / "fixtures" / "pending_configuration_forms.json.gz"


def load_pending(product, commit="7c84de6d"):
    rows = json.loads(gzip.decompress(FIXTURE.read_bytes()))[commit]
    with product.engine.unit_of_work() as uow:
        added = {"kind": "", "differences": "[]", "answered_capacity": "", "asked_at": uow.now}
        uow.session.execute(insert(ChangeRequest.__table__), [row | added for row in rows.values()])
    convert_stored_forms(product)
    return {name: row["id"] for name, row in rows.items()}


@pytest.mark.parametrize("commit", ["7c84de6d", "a375c39a"])
def test_every_stored_form_shows_the_table_of_a_new_request_and_is_applied(two, first, second, commit):
    old, new = load_pending(two, commit), send_all(first)

    for name, number in old.items():
        page, expected = (second.get(f"/approvals/{one}").text for one in (number, new[name]))
        assert "data-outdated" not in page + expected, name
        assert REASON in page, name
        assert differences(page), name
        if name != "forms":  # its stored layout is that of the earlier release
            assert differences(page) == differences(expected), name
    for name, number in old.items():
        second.post(f"/approvals/{number}/approved")
        with two.engine.reading() as read:
            assert get_change(read.session, number).state == "approved", name
    with two.engine.reading() as read:
        assert newest_wording(read.session, "overdue", "en").request_id == old["text"]
        assert newest_wording(read.session, "message", "th") is None


@pytest.mark.both_databases
def test_an_unreadable_form_is_closed_with_a_notice_and_an_answered_one_stays(database_url, tmp_path):
    row = json.loads(gzip.decompress(FIXTURE.read_bytes()))["7c84de6d"]["policy"]
    with closing(Product(database_url, tmp_path)) as product:
        with product.engine.unit_of_work() as uow:
            row |= {"kind": "", "differences": "[]", "answered_capacity": "", "asked_at": uow.now, "answered_at": None}
            unreadable = row | {"id": 1, "sent": json.dumps(["removed.page", {}, {}])}
            answered = row | {"id": 2, "state": "refused", "answered_at": uow.now}
            uow.session.execute(insert(ChangeRequest.__table__), [unreadable, answered, row | {"id": 3}])
        make_pending(product.engine, "stored_forms")

        open_engine(database_url, clock=product.clock, migrate=True).close()

        with product.engine.reading() as read:
            requests = [get_change(read.session, number) for number in (1, 2, 3)]
            assert [(one.state, bool(one.kind)) for one in requests] == [
                ("outdated", False),
                ("refused", False),
                ("waiting", True),
            ]
            assert requests[1].payload == row["sent"]
            told = read.session.scalars(select(Notification.person_id).where(Notification.key.startswith("act:1:")))
            assert list(told) == [row["asked_by"]]
        requester = product.browser(row["asked_by"])
        assert requester.get("/notifications").status_code == 200
        for number in (1, 2):
            assert row["says"].partition("\n")[0] in requester.get(f"/approvals/{number}").text


def test_the_approver_reads_the_table_in_their_own_language(first, second):
    book = "ask:provincial-plan/draft:plan"
    asked = first.post("/required-files", {book: "free", f"was:{book}": "required", "reason": REASON}).location

    second.post("/preferences/language", {"language": "en"})

    ((item, before, after),) = differences(second.get(asked).text)
    assert (item.startswith("Plan of a province"), before, after) == (True, "mandatory", "not required")

"""Requests that waited at an upgrade show the same before and after as new ones, and can be approved.

The fixture holds the rows that `send_all` left in `second_person_request` at two earlier commits.
"""

import gzip
import json
import re
from pathlib import Path

import pytest
from sqlalchemy import insert

from tests.support.organization.change_forms import REASON, differences, send_all
from workflows.notifications.templates import newest_wording
from workflows.organization.approvals.change_queries import get_change
from workflows.organization.approvals.models import ChangeRequest

FIXTURE = Path(__file__).parents[3] / "fixtures" / "pending_configuration_forms.json.gz"


def load_pending(product, commit="7c84de6d"):
    rows = json.loads(gzip.decompress(FIXTURE.read_bytes()))[commit]
    with product.engine.unit_of_work() as uow:
        added = {"kind": "", "differences": "[]", "answered_capacity": "", "asked_at": uow.now}
        uow.session.execute(insert(ChangeRequest.__table__), [row | added for row in rows.values()])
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
        seen = re.search(r'name="seen" value="(\w+)"', second.get(f"/approvals/{number}").text)[1]
        second.post(f"/approvals/{number}/approved", {"seen": seen})
        with two.engine.reading() as read:
            assert get_change(read.session, number).state == "approved", name
    with two.engine.reading() as read:
        assert newest_wording(read.session, "overdue", "en").request_id == old["text"]
        assert newest_wording(read.session, "message", "th") is None


def test_an_approval_from_a_page_without_the_table_shows_it_first(two, second):
    number = load_pending(two)["policy"]

    answer = second.post(f"/approvals/{number}/approved")

    assert (answer.status_code, len(differences(answer.text))) == (409, 8)
    with two.engine.reading() as read:
        assert get_change(read.session, number).is_waiting


def test_the_approver_reads_the_table_in_their_own_language(first, second):
    book = "ask:provincial-plan/draft:plan"
    asked = first.post("/enclosures", {book: "free", f"was:{book}": "required", "reason": REASON}).location

    second.post("/preferences/language", {"language": "en"})

    ((item, before, after),) = differences(second.get(asked).text)
    assert (item.startswith("Plan of a province"), before, after) == (True, "mandatory", "not required")

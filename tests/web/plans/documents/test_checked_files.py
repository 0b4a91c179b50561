"""The public page says whether a file that this installation printed is a draft, superseded or in force."""

import datetime as dt
import io
from contextlib import closing

import pytest
from lxml import html

from saanphaen.workflows.plans.content.queries import content_file
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.handover.legal_force import legal_force
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.states import CycleKind, DocumentState
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.proposals import register_plan
from tests.support.web import new_browser


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path)) as office:
        yield office


def kind_of(office, body):
    page = new_browser(office.app).post("/check", {"file": (io.BytesIO(body), "file")})
    return html.fromstring(page.text).xpath("string(//@data-recognised)")


def test_an_edition_is_in_force_once_it_is_announced_and_its_period_has_started(office):
    def force():
        with office.engine.reading() as read:
            code = content_file(read, office.key, 1)[1].sha256
        return html.fromstring(new_browser(office.app).get(f"/check/{code}").text).xpath("//@data-force")

    office.play_to("announce")
    assert force() == ["not_yet"]

    office.play_to("end")
    first_moment = dt.datetime.fromisoformat("2027-10-01T00:00:00+07:00")
    with office.engine.reading() as read:
        plan = get_document(read.session, office.key)
        assert legal_force(read.session, plan, 1, now=first_moment - dt.timedelta(seconds=1)) == "upcoming"
        assert legal_force(read.session, plan, 1, now=first_moment) == "in_force"
        assert force() == ["upcoming" if read.now < first_moment else "in_force"]


def test_the_project_workbook_and_a_letter_to_sign_by_hand_are_recognised(office):
    office.play_to("sign_submission")
    office.skip_printing()
    office.allow_wet_signatures()

    planner = office.browser("planner")
    files = [planner.get(f"/plans/{office.key}/{path}").data for path in ("export", "letters/submission.docx")]

    assert [kind_of(office, file) for file in files] == ["report", "report"]


def test_a_plan_that_was_replaced_or_revised_is_not_in_force(office):
    def force_of(plan):
        with office.engine.reading() as read:
            return legal_force(read.session, get_document(read.session, plan.plan_key), 1, now=read.now)

    register_plan(office)
    mistaken = office.rows(Document, Document.state == DocumentState.ANNOUNCED)[0]
    register_plan(office, supersedes=mistaken.plan_key)
    (plan,) = office.rows(Document, Document.state == DocumentState.ANNOUNCED)
    assert [force_of(mistaken), force_of(plan)] == ["void", "upcoming"]

    with office.engine.unit_of_work() as uow:  # The action plan's rows stand in for a revision.
        revision = get_document(uow.session, office.key)
        revision.state = DocumentState.ANNOUNCED
        cycle = uow.session.get_one(Cycle, revision.cycle_id)
        cycle.kind = CycleKind.REVISION
        cycle.fiscal_year = 2572

    assert force_of(plan) == "revised"

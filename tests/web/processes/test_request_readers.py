"""A request stays with its requester, or with the position if its diagram says so, through absences and departures."""

import datetime as dt
import json
import re

import pytest
from sqlalchemy import delete, select

from saanphaen.engine import SYSTEM, Actor, NotAuthorized
from saanphaen.workflows.deadlines.conversation.time_requests import request_time
from saanphaen.workflows.deadlines.overview import Cause
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.custom_cases import NewCase, start_case
from saanphaen.workflows.organization.delegation.absences import record_absence
from saanphaen.workflows.organization.positions.appointments import appoint, record_departure
from saanphaen.workflows.organization.requests import recording
from saanphaen.workflows.organization.requests.models import RequestReader, RequestRow, RequestTask
from saanphaen.workflows.organization.requests.readers import people_kept_from_each
from saanphaen.workflows.organization.roles import CYCLE_MANAGER
from tests.support.core.conversions import run_conversion
from tests.support.engine.bpmn import process
from tests.support.engine.unchecked import deploy_unchecked
from tests.support.organization.demo_people import ADMIN, GOVERNOR, HEAD, PLANNER
from tests.support.pages.edit_forms import OpenForm
from tests.support.processes.private_requests import (
    COLLEAGUE,
    FORM_FILES,
    PLANNERS,
    PlannersRequest,
    employ,
    notified_facts,
    prepare_office,
    request_files,
)
from tests.support.product import Product

HEADS = "province_office_head@TH-52"
AS_COLLEAGUE = Actor(COLLEAGUE, PLANNERS)


@pytest.fixture
def office(product):
    prepare_office(product)
    return product


def reads(office, person, task):
    return office.browser(person).get(f"/tasks/{task.id}", follow_redirects=True).status_code == 200


def inbox(office, person, tab="todo"):
    return office.browser(person).get(f"/tasks?tab={tab}").text


def leave_service(office):
    with office.engine.unit_of_work() as uow:
        record_departure(uow.session, PLANNER, at=uow.now + dt.timedelta(hours=1), reason="Retired", actor=SYSTEM)
    office.clock.advance(hours=2)
    office.engine.work()


def cancel(office, person, request):
    form = OpenForm(office.browser(person), f"/withdraw/case/{request.id}", "reason")
    assert form.send({"reason": "Not needed"}).status_code == 303
    assert office.engine.instance(request.id).state == "cancelled"


def wait_until_escalated(office):
    for _day in range(3):
        office.clock.advance(days=1)
        office.engine.work()


@pytest.mark.both_databases
def test_two_requests_with_one_subject_stay_apart(database_url, tmp_path):
    office = Product(database_url, tmp_path)
    try:
        prepare_office(office)
        hers, his = (PlannersRequest(office, "sick", requester=person) for person in (PLANNER, COLLEAGUE))
        assert f"/tasks/{hers.task.id}" not in inbox(office, COLLEAGUE)
        hers.send()
        his.send()
        wait_until_escalated(office)

        for page in (inbox(office, COLLEAGUE, "waiting"), office.browser(COLLEAGUE).get("/search?q=sick").text):
            assert (f"/tasks/{his.task.id}" in page, f"/tasks/{hers.task.id}" in page) == (True, False)
        assert (reads(office, COLLEAGUE, his.task), reads(office, COLLEAGUE, hers.task)) == (True, False)
        board = office.browser("demo-th52-business").get("/deadlines").text
        assert ("sick" in board, "data-private-requests" in board) == (False, True)
        assert "sick" in office.browser(GOVERNOR).get("/deadlines").text
    finally:
        office.close()


@pytest.mark.parametrize("returns_to", ["ask", "correct"])
def test_a_colleague_neither_takes_over_nor_withdraws_the_requesters_tasks(office, returns_to):
    deploy_unchecked(office.engine, request_files("own", returns_to=returns_to))
    request = PlannersRequest(office, "kidney", "own")
    with pytest.raises(NotAuthorized):
        office.engine.claim(request.task.id, AS_COLLEAGUE)
    request.send()
    with office.engine.reading() as read:
        assert read.tasks.refusal("reopen", read.tasks.get(request.first_task.id), AS_COLLEAGUE)

    request.complete("return")

    with pytest.raises(NotAuthorized), office.engine.unit_of_work(Actor(ADMIN)) as uow:
        uow.tasks.assign(request.task.id, COLLEAGUE)
    assert "kidney" in inbox(office, PLANNER)
    assert "kidney" not in inbox(office, COLLEAGUE) + notified_facts(office, COLLEAGUE)
    assert not reads(office, COLLEAGUE, request.task)


@pytest.mark.parametrize(
    ("form", "groups", "readers"),
    [
        ("ask", PLANNERS, set()),
        ("report", PLANNERS, set()),
        ("ask", f"{PLANNERS},{HEADS}", {HEAD}),
        ("decide", PLANNERS, {COLLEAGUE}),
    ],
)
def test_a_later_task_of_the_requesters_position_reaches_colleagues_only_as_an_approval(office, form, groups, readers):
    diagram = process("trip").start().user_task("ask", groups=PLANNERS, form="ask")
    ticket = {"type": "radio", "key": "ticket", "label": "Ticket", "values": [{"value": "return", "label": "Return"}]}
    forms = FORM_FILES | {"report.form": json.dumps({"id": "report", "components": [ticket]}).encode()}
    deploy_unchecked(office.engine, diagram.user_task("later", groups=groups, form=form).end().file() | forms)

    request = PlannersRequest(office, "kidney", "trip").send()

    people = (PLANNER, COLLEAGUE, HEAD)
    assert {person for person in people if reads(office, person, request.task)} == {PLANNER, *readers}
    assert {person for person in people if "kidney" in inbox(office, person)} == {PLANNER, *readers}
    assert ("kidney" in notified_facts(office, COLLEAGUE)) == (COLLEAGUE in readers)


@pytest.mark.both_databases
def test_the_candidates_of_many_tasks_are_judged_task_by_task(office):
    own = PlannersRequest(office, "kidney").task.id
    sent = PlannersRequest(office, "liver").send().task.id

    with office.engine.unit_of_work() as uow:
        kept_out = people_kept_from_each(uow.session, [own, sent, "0"], frozenset({PLANNER, COLLEAGUE, HEAD}), uow.now)

    assert kept_out == {own: {COLLEAGUE, HEAD}, sent: {COLLEAGUE}, "0": set()}


def test_a_substitute_reads_during_the_absence_only(office):
    request = PlannersRequest(office, "kidney").send()
    with office.engine.unit_of_work() as uow:
        period = {"start": uow.now, "end": uow.now + dt.timedelta(hours=2)}
        record_absence(uow.session, PLANNER, COLLEAGUE, **period, reason="Away", dated=None, actor=SYSTEM, now=uow.now)
    assert reads(office, COLLEAGUE, request.first_task)

    office.clock.advance(hours=3)

    assert not reads(office, COLLEAGUE, request.first_task)


def test_a_superior_gives_more_time_without_reading_the_request(office):
    request = PlannersRequest(office, "kidney").send()
    due = request.task.due_at
    with office.engine.unit_of_work(office.holder(HEADS).actor) as uow:
        note_id = request_time(uow, request.task.id, office.day(8), Cause.OTHER, "Still studying it").id
    governor = office.browser(GOVERNOR)
    assert f"/notes/{note_id}" in inbox(office, GOVERNOR)
    thread = governor.get(f"/notes/{note_id}", follow_redirects=True)
    assert "Still studying it" in thread.text

    granted = OpenForm(governor, f"/conversations/{request.task.id}/time", "request_id").send()

    assert request.task.due_at > due
    pages = thread.text + governor.get(granted.location).text + inbox(office, GOVERNOR)
    assert "kidney" not in pages + notified_facts(office, GOVERNOR)
    assert office.holder(PLANNERS).name not in pages


def test_a_request_of_the_position_passes_to_the_successor(office):
    finished, unwanted, returned = (
        PlannersRequest(office, word, "purchase").send() for word in ("desk", "lamp", "fan")
    )
    leave_service(office)
    employ(office, "successor", PLANNERS)

    finished.complete().complete()
    returned.complete("return")

    assert '"how":"completed"' in notified_facts(office, "successor")
    assert "fan" in inbox(office, "successor")
    assert f"/withdraw/case/{unwanted.id}" in office.browser("successor").get("/start").text
    assert office.browser(ADMIN).get(f"/withdraw/case/{unwanted.id}").status_code == 404
    cancel(office, "successor", unwanted)


def test_a_requester_in_another_position_is_not_offered_to_cancel_the_old_positions_request(office):
    purchase = PlannersRequest(office, "desk", "purchase").send()
    employ(office, "successor", PLANNERS)
    with office.engine.unit_of_work() as uow:
        appoint(uow.session, PLANNER, "agency@TH-52-AGRI", start=uow.now, actor=SYSTEM, now=uow.now)

    page = office.browser(PLANNER, "agency@TH-52-AGRI").get("/start").text

    assert f"/requests/{purchase.id}" in page
    assert "/withdraw/case/" not in page


def test_a_case_that_a_person_starts_without_a_subject_is_a_request(office):
    case = office.engine.start("leave", {"unit": "TH-52"}, actor=Actor(PLANNER, PLANNERS))

    assert "leave" in office.browser(PLANNER).get(f"/requests/{case.id}").text
    assert f'/requests/{case.id}">leave<' in office.browser(PLANNER).get("/start").text
    assert office.browser(COLLEAGUE).get(f"/requests/{case.id}").status_code == 404


def test_an_administrator_cancels_a_leavers_personal_request(office):
    waiting = PlannersRequest(office, "kidney").send()
    returned = PlannersRequest(office, "divorce").send().complete("return")
    assert office.browser(ADMIN).get(f"/withdraw/case/{waiting.id}").status_code == 404

    leave_service(office)

    for person in (COLLEAGUE, GOVERNOR):
        assert not re.search("kidney|divorce", inbox(office, person) + notified_facts(office, person)), person
    assert office.browser(COLLEAGUE).get(f"/withdraw/case/{waiting.id}").status_code == 404
    assert '"requester_left":true' in notified_facts(office, ADMIN)
    admin = office.browser(ADMIN)
    assert "divorce" in admin.get("/notifications").text
    assert f"/withdraw/case/{returned.id}" in admin.get("/operations").text
    assert f"/withdraw/case/{waiting.id}" in admin.get(f"/processes/instances/{waiting.id}").text
    cancel(office, ADMIN, returned)
    cancel(office, ADMIN, waiting)


def test_a_migrated_request_follows_the_declaration_of_its_new_version(office):
    request = PlannersRequest(office, "desk").send()
    deploy_unchecked(office.engine, request_files("leave", of_position=True))
    with office.engine.reading() as read:
        new = read.deployments.latest("leave").id
    comparison = office.browser(ADMIN).get(f"/processes/{new}/compare").text
    assert "ตำแหน่งของผู้ยื่นคำขอ" in comparison
    assert not reads(office, COLLEAGUE, request.task)

    assert office.engine.migrate(office.engine.plan_migration("leave", 1, 2), request.id).moves

    assert reads(office, COLLEAGUE, request.task)


def with_optional_work(office, chooser, *, after_timer=False):
    """Send a request whose optional work then waits for a position."""
    diagram = process("survey").start().user_task("ask", groups=PLANNERS, form="ask")
    if after_timer:
        diagram.catch("pause", timer="PT1H")
    diagram.ad_hoc("field", diagram.inner().user_task("visit", groups=chooser, form="ask")).end()
    forms = {name: content for name, content in request_files("survey").items() if name.endswith(".form")}
    deploy_unchecked(office.engine, diagram.file() | forms)
    return PlannersRequest(office, "kidney", "survey").send()


def test_whoever_must_choose_optional_work_reads_the_request(office):
    request = with_optional_work(office, HEADS)

    assert re.search("data-optional.*kidney", inbox(office, HEAD), re.DOTALL)
    assert (reads(office, HEAD, request.first_task), reads(office, GOVERNOR, request.first_task)) == (True, False)
    with pytest.raises(NotAuthorized):
        office.engine.conclude(request.id, "field", actor=office.holder(CYCLE_MANAGER).actor)


def test_a_colleague_neither_sees_nor_chooses_the_requesters_optional_work(office):
    request = with_optional_work(office, PLANNERS)

    assert "data-optional" not in inbox(office, COLLEAGUE)
    with pytest.raises(NotAuthorized):
        office.engine.conclude(request.id, "field", actor=AS_COLLEAGUE)
    assert "data-optional" in inbox(office, PLANNER)
    assert office.engine.conclude(request.id, "field", actor=Actor(PLANNER, PLANNERS)).state == "completed"


def test_optional_work_after_a_timer_shows_its_subject_only_to_readers(office):
    request = with_optional_work(office, HEADS, after_timer=True)
    office.clock.advance(hours=2)
    office.engine.work()
    page = inbox(office, HEAD)
    assert ("data-optional" in page, "kidney" in page) == (True, False)

    with office.engine.unit_of_work(Actor(HEAD, HEADS)) as uow:
        uow.optional_work.activate(request.id, "field", ["visit"])

    assert "kidney" in inbox(office, HEAD)


def test_the_upgrade_takes_the_subject_out_of_outsiders_notifications(office):
    with pytest.MonkeyPatch.context() as earlier_release:
        earlier_release.setattr(recording, "record_start", lambda *_arguments: None)
        PlannersRequest(office, "kidney").send().complete().complete()
        with office.engine.unit_of_work(Actor(PLANNER, PLANNERS)) as uow:
            start_case(uow, NewCase("leave", "Request divorce", "TH-52"))
        PlannersRequest(office, "shared", requester=COLLEAGUE)
        PlannersRequest(office, "shared")
        office.engine.work()
        wait_until_escalated(office)
    assert all(word in notified_facts(office, COLLEAGUE) for word in ("kidney", "divorce"))

    def stored(person):
        with office.engine.reading() as read:
            return read.session.scalars(select(Notification.facts).filter_by(person_id=person)).all()

    of_approver = stored(HEAD)
    run_conversion(office.engine, "request_readers")
    run_conversion(office.engine, "private_notifications")

    bell = office.browser(COLLEAGUE).get("/notifications").text
    assert not re.search("kidney|divorce", bell + notified_facts(office, COLLEAGUE))
    assert '"text": "Done"' in " ".join(stored(COLLEAGUE))
    subjects = {json.loads(facts).get("task_id"): "shared" in facts for facts in stored(COLLEAGUE)}
    assert list(subjects.values()).count(True) == 1  # Only his own request of the two with this subject.
    assert stored(HEAD) == of_approver
    assert all(word in notified_facts(office, PLANNER) for word in ("kidney", "divorce"))
    with office.engine.reading() as read:
        unread = select(Notification.facts).filter_by(person_id=COLLEAGUE, kind="new_task", read_at=None)
        assert all("shared" in facts for facts in read.session.scalars(unread))


def test_the_upgrade_finds_the_same_readers_as_the_running_product(office):
    PlannersRequest(office, "late").send()
    wait_until_escalated(office)
    PlannersRequest(office, "unsent")
    PlannersRequest(office, "returned").send().complete("return")
    with_optional_work(office, "agency@TH-52-AGRI")
    PlannersRequest(office, "called", "purchase").send().complete()
    tables = (RequestReader, RequestTask, RequestRow)

    def stored():
        with office.engine.reading() as read:
            return [set(map(tuple, read.session.execute(select(table.__table__)))) for table in tables]

    recorded = stored()
    assert {HEAD, GOVERNOR} <= {person for _request, person, _position in recorded[0]}
    with office.engine.unit_of_work() as uow:
        for table in tables:
            uow.session.execute(delete(table))

    run_conversion(office.engine, "request_readers")

    assert stored() == recorded

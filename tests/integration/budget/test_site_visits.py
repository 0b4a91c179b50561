"""Visits, their photographs, and the checks after completion."""

import datetime as dt
import io
import os
from contextlib import closing
from decimal import Decimal

import pytest
from sqlalchemy import select

from saanphaen.engine import NotAuthorized
from saanphaen.web.administration.backups.stores import referenced_upload_hashes
from saanphaen.web.administration.privacy.retention import purge_expired
from saanphaen.web.core.composition import EXTENSION
from saanphaen.workflows.budget.evaluation.commands import conclude_evaluation
from saanphaen.workflows.budget.evaluation.queries import evaluation_figures
from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope
from saanphaen.workflows.budget.ledger.errors import BudgetNotFound
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.budget.monitoring.reports.recording import withdraw_reports
from saanphaen.workflows.budget.monitoring.visits import commands, photos
from saanphaen.workflows.budget.monitoring.visits.commands import NewVisit
from saanphaen.workflows.budget.monitoring.visits.errors import CheckNotOpen, IncompleteCheck
from saanphaen.workflows.budget.monitoring.visits.models import Photo
from saanphaen.workflows.budget.monitoring.visits.queries import approved_photo, approved_photos
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.places.calendar_areas import proposed_due_day
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.rows import file_of_items, load_plan_frame
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Place
from saanphaen.workflows.plans.models import Document
from tests.support.budget.visits import BANGKOK, FINDING, VisitOffice, phone_photo, visit
from tests.support.files.images import store_of
from tests.support.pages.edit_forms import OpenForm

NEW = NewVisit(dt.date(2027, 2, 10), "คณะติดตาม", FINDING)
PAGE, SCOPE = "/budget/1/visits/1", EvaluationScope("TH-55", 2570, 2570)


@pytest.fixture
def office(database_url, tmp_path):
    with closing(VisitOffice(database_url, tmp_path)) as opened:
        yield opened


def query(office, ask, *arguments):
    with office.engine.reading() as read:
        return ask(read.session, *arguments)


def locations(office):
    return query(office, lambda session: session.scalars(select(Photo.location).order_by(Photo.id)).all())


def upload(office, *files):
    sent = [(io.BytesIO(one), f"IMG_{number}.JPG") for number, one in enumerate(files, 1)]
    return office.browser("planner").post(f"{PAGE}/photos", {"photos": sent})


def evaluated(office):
    figures = query(office, evaluation_figures, SCOPE, day_of(office.clock.now()))
    return [(check.years, check.verdict) for one in figures.projects for check in one.checks]


def test_the_owner_acts_on_the_governors_visit_but_cannot_change_it(office):
    for _repeat in range(2):
        assert office.run(commands.record_visit, 1, NEW, by="governor") == 1
        office.run(commands.assign_follow_up, 1, "ซ่อมไหล่ทาง", dt.date(2027, 3, 1), by="governor")
    with pytest.raises(NotAuthorized):
        office.run(commands.withdraw_visit, 1, by="agency")
    with pytest.raises(BudgetNotFound):
        office.run(commands.record_visit, 2, NEW, by="agency")
    (task,) = office.engine.tasks(process_id="visit-follow-up")
    assert day_of(task.due_at) == dt.date(2027, 3, 1)
    assert "ซ่อมไหล่ทาง" in office.browser("agency").get(f"/tasks/{task.id}").text
    office.engine.complete(task.id, {"comment": "ถมหินคลุกแล้ว"}, office.actor("agency"))
    page = office.browser("agency").get(PAGE).text
    assert "ถมหินคลุกแล้ว" in page
    assert "&lt;b&gt;20" in page


def test_usable_photographs_are_kept_once_and_the_others_are_named(office, monkeypatch):
    monkeypatch.setattr(photos, "MAX_PHOTOS", 4)
    office.run(commands.record_visit, 1, NEW)
    answer = upload(office, phone_photo(), b"text", phone_photo(), phone_photo(BANGKOK, "2025:01:05", colour="blue"))
    assert (answer.status_code, locations(office)) == (422, ["in_area", "outside_area"])
    assert "IMG_2.JPG" in answer.text
    assert answer.text.count("ถ่ายในวันอื่น") == 1
    assert "IMG_3.JPG" in upload(office, *(phone_photo(colour=one) for one in ("green", "grey", "black"))).text


def test_a_photograph_is_compared_with_the_projects_coordinates(office):
    office.open_action_plan(2571)
    with office.engine.unit_of_work() as uow:
        body = Project(name="ถนน", places=(Place(latitude=Decimal("18.787"), longitude=Decimal("100.775")),))
        frame = load_plan_frame(uow.session, uow.session.get(Document, office.document_id))
        uow.session.get(YearProject, 1).brief = file_of_items(frame, [Item(uid="road", body=body)]).decode()
    office.run(commands.record_visit, 1, NEW)
    upload(office, phone_photo(), phone_photo(((18, 46, 55), (100, 46, 30)), colour="blue"))
    assert locations(office) == ["at_site", "away"]


@pytest.mark.both_databases
def test_a_photograph_is_public_only_while_a_planner_approves_it(office):
    with office.engine.unit_of_work(office.actor("agency")) as uow:
        ids = visit(uow, store_of(office), 1, 1)
    with pytest.raises(NotAuthorized):
        office.run(photos.approve_photo, *ids, "", by="agency")
    assert query(office, approved_photos, [1]) == {}
    for command in (photos.withdraw_approval, photos.delete_photo):
        office.run(photos.approve_photo, *ids, "ถนน")
        assert [one.caption for one in query(office, approved_photos, [1])[1]] == ["ถนน"]
        office.run(command, *ids, by="agency")
        assert query(office, approved_photo, 1) is None
    upload(office, phone_photo())
    with pytest.raises(BudgetNotFound):
        office.run(photos.approve_photo, *ids, "")


def test_an_older_page_does_not_replace_a_colleagues_caption(office):
    with office.engine.unit_of_work(office.actor("agency")) as uow:
        ids = visit(uow, store_of(office), 1, 1)
    older = OpenForm(office.browser("planner"), PAGE, "caption")
    office.run(photos.approve_photo, *ids, "ถนนของเพื่อน")
    refused = older.send({"do": "approve", "caption": "ถนนของฉัน"})
    assert (refused.status_code, "ถนนของฉัน" in refused.text) == (409, True)
    assert [photo.caption for photo in query(office, approved_photos, [1])[1]] == ["ถนนของเพื่อน"]


def test_a_planner_approves_a_photograph_on_the_visits_page(office):
    with office.engine.unit_of_work(office.actor("agency")) as uow:
        visit(uow, store_of(office), 1, 1)
    OpenForm(office.browser("planner"), PAGE, "caption").send({"do": "approve", "caption": "ถนน"})
    assert [photo.caption for photo in query(office, approved_photos, [1])[1]] == ["ถนน"]


def test_backups_and_the_purge_keep_photographs_until_the_visit_is_withdrawn(office):
    def kept():
        for path in store_of(office).stored_paths():
            os.utime(path, (0, 0))
        purge_expired(office.engine, office.app.extensions[EXTENSION].settings, store_of(office))
        named = query(office, lambda session: referenced_upload_hashes(session.connection()))
        assert named == {path.name for path in store_of(office).stored_paths()}
        return len(named)

    assert kept() == 0
    office.run(commands.record_visit, 1, NEW)
    office.run(commands.assign_follow_up, 1, "ซ่อม", dt.date(2027, 3, 1))
    upload(office, phone_photo(size=(800, 600)))
    assert kept() == 2
    office.run(commands.withdraw_visit, 1)
    assert kept() == 0
    assert not office.engine.tasks(process_id="visit-follow-up")


def test_checks_outlive_the_year_escalate_and_reach_its_concluded_evaluation(office):
    office.finish("road", "2027-01-20")
    assert office.check_tasks("2028-03-31") == []
    with office.engine.unit_of_work() as uow:
        conclude_evaluation(uow, SCOPE)
        uow.instances.cancel(str(uow.session.get(BudgetYear, 1).process_instance_id), reason="ปิดปี")
    (task,) = office.check_tasks("2028-04-01")
    assert (day_of(task.due_at), evaluated(office)) == (dt.date(2028, 5, 31), [(1, "")])
    assert [one.id for one in office.check_tasks("2028-07-03")] == [task.id]
    told = query(office, lambda session: session.execute(select(Notification.person_id, Notification.kind)).all())
    assert ("agency", "overdue") in told  # it has no other task
    with pytest.raises(IncompleteCheck):
        office.engine.complete(task.id, {"checks": {"1-1": {"verdict": "not_used"}}}, office.actor("agency"))
    office.engine.complete(task.id, {"checks": {"1-1": {"verdict": "in_use"}}}, office.actor("agency"))
    assert "ใช้ประโยชน์ตามวัตถุประสงค์" in office.browser("planner").get(f"/evaluations/{SCOPE.key}/projects").text
    assert office.check_tasks("2030-03-31") == []
    assert len(office.check_tasks("2030-04-01")) == 1
    assert evaluated(office) == [(1, "in_use"), (3, "")]


def test_a_corrected_completion_moves_or_cancels_the_task(office):
    reports = office.finish("road", "2026-12-20")
    assert len(office.check_tasks("2028-01-04")) == 1
    reports += office.finish("road", "2027-01-20")
    assert office.check_tasks() == []
    assert len(office.check_tasks("2028-04-03")) == 1
    office.run(withdraw_reports, reports)
    assert office.check_tasks() == evaluated(office) == []


def test_old_projects_share_one_task_and_long_missed_checks_are_only_gaps(office):
    office.check_tasks("2029-03-01")
    for uid, day in (("road", "2026-11-01"), ("water", "2027-02-01"), ("market", "2027-09-01")):
        office.finish(uid, day)
    (task,) = office.check_tasks()
    assert day_of(task.due_at) == dt.date(2029, 4, 30)
    assert office.browser("planner").get(f"/tasks/{task.id}").text.count('class="report-project"') == 2
    assert evaluated(office) == [(1, "")] * 3


@pytest.mark.both_databases
def test_a_visit_answers_the_check_and_can_end_all_checks(office):
    office.finish("road", "2027-01-20")
    assert office.check_tasks("2028-04-03")
    with pytest.raises(CheckNotOpen):
        office.run(commands.record_visit, 1, NewVisit(NEW.visited_on, "คณะ", "ดี", "in_use"))
    office.run(commands.record_visit, 1, NewVisit(dt.date(2028, 4, 3), "คณะ", "ดี", "nothing_lasting"))
    assert office.check_tasks() == office.check_tasks("2030-04-01") == []
    office.run(commands.correct_visit, 1, NewVisit(dt.date(2028, 4, 2), "คณะ", "ดี", "in_use"))
    assert len(office.check_tasks()) == 1


def test_a_proposed_due_day_is_a_working_day(office):
    sunday = dt.datetime.fromisoformat("2027-01-10T10:00+07:00")
    with office.engine.reading() as read:
        assert proposed_due_day(read.session, office.unit, sunday, dt.timedelta(weeks=2)) == dt.date(2027, 1, 25)

"""An administrator changes the outcomes of a decision, or the role of a task that somebody has claimed."""

import pytest
from sqlalchemy import select

from saanphaen.engine import DeploymentRejected, DiagramSteps
from saanphaen.workflows.deadlines.due_dates.models import TaskDeadline
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.step_edits import NewStep, insert_step
from tests.acceptance.story import MEETING
from tests.support.engine.unchecked import deploy_unchecked
from tests.support.pages.page_text import fetch_page
from tests.support.plans.reviewing_bodies import ReviewStory
from tests.support.plans.signing_files import LAMPANG, add
from tests.support.processes.drafts import ADMIN, FILE, PLAN, UNLAWFUL, approved_by_committee, refused, with_outcome
from tests.support.processes.statutory_step import FIRST

HEAD = f"province_office_head@{LAMPANG}"


def with_committee_outcome(code):
    diagram = DiagramSteps(PLAN[FILE])
    diagram.decide(diagram.connect("committee_decided", "draft"), f'=committee.outcome = "{code}"')
    return {**with_outcome(PLAN, "plan-committee.form", code), FILE: diagram.written()}


@pytest.mark.parametrize(("code", "fails"), [("unlawful", True), ("disagree", False)])
def test_an_outcome_is_refused_if_recording_it_fails(product, tmp_path, code, fails):
    engine, files = product.engine, with_committee_outcome(code)
    errors = refused(engine, files)
    deploy_unchecked(engine, files)
    story = ReviewStory(product, tmp_path / "files")
    story.open_cycle(LAMPANG)
    story.to_draft(LAMPANG)
    add(story, "แผน.pdf")
    story.do("draft", {"edition": 1, "substance_changed": False}, unit=LAMPANG)
    task, secretary = story.task("committee_resolution", LAMPANG), product.holder(f"province_committee@{LAMPANG}")
    engine.complete(task.id, {**MEETING, "outcome": code, "comment": "อ้างผิดมาตรา"}, actor=secretary.actor)
    for _retry in range(5):
        engine.run_due()
        product.clock.advance(hours=1)

    assert [one.element_id for one in engine.incidents()] == (["record_committee"] if fails else [])
    assert errors == ([("outcome_not_recordable", UNLAWFUL)] if fails else [])


def test_the_draft_page_says_what_to_do_instead(product):
    admin = product.holder(ADMIN).actor
    with product.engine.unit_of_work(admin) as uow:
        draft = uow.drafts.create(with_committee_outcome("unlawful"))
    with pytest.raises(DeploymentRejected), product.engine.unit_of_work(admin) as uow:
        uow.proposals.propose(draft.id, revision=draft.revision, note="เพิ่มมติ")

    page = fetch_page(product.browser(FIRST, ADMIN), f"/processes/drafts/{draft.id}").text_content()

    assert f"ระบบบันทึก “{UNLAWFUL}” เป็นมติไม่ได้" in page
    assert "โปรดลบตัวเลือกนี้ออกจากแบบฟอร์ม" in page


@pytest.mark.parametrize(
    ("process", "form"),
    [
        ("provincial-plan", "plan-committee"),
        ("cluster-plan", "plan-review-decision"),
        ("national-review", "review-screening"),
        ("planning-cycle", "cycle-cabinet"),
    ],
)
def test_nobody_is_told_to_draw_a_flow_for_such_an_outcome(product, process, form):
    files = with_outcome(bundle(process), f"{form}.form")

    assert refused(product.engine, files) == [("outcome_not_recordable", UNLAWFUL)]


def test_a_code_is_checked_as_the_recording_step_receives_it(product):
    files = with_committee_outcome("unlawful")
    mapped = b'source="=if committee.outcome = &quot;unlawful&quot; then {outcome: &quot;note&quot;} else committee"'

    assert refused(product.engine, {**files, FILE: files[FILE].replace(b'source="=committee"', mapped)}) == []


@pytest.mark.parametrize(("form", "name"), [("review-regional.form", "เลื่อน"), ("review-cabinet.form", "later")])
def test_a_custom_outcome_on_an_agenda_is_refused(product, form, name):
    review = bundle("national-review")
    files = {**review, form: review[form].replace(b"defer", b"later")}

    assert refused(product.engine, files) == [("outcome_not_recordable", name)]


@pytest.mark.parametrize(("role", "is_released"), [("governor", True), ("province_office_head", False)])
def test_a_migration_releases_a_task_that_its_assignee_may_no_longer_do(product, tmp_path, role, is_released):
    story, old, _address = approved_by_committee(product, tmp_path, before="sign_submission")
    engine, admin = product.engine, product.holder(ADMIN).actor
    engine.claim(story.task(old.step, LAMPANG).id, actor=product.holder(HEAD).actor)
    claimed = story.task(old.step, LAMPANG)
    new = insert_step(PLAN, FILE, NewStep("ตรวจทาน", role, "working-days:5", approval=True), before="sign_submission")
    engine.deploy({**new.files, FILE: new.files[FILE].replace(f'"{new.step}"'.encode(), b'"proofread"')})
    plan = engine.plan_migration("provincial-plan", 2, 3).edited({old.step: "proofread"})

    def assignees(step):
        with engine.reading() as read:
            reminded = read.session.scalar(select(TaskDeadline.assignee).where(TaskDeadline.task_id == int(claimed.id)))
        return {story.task(step, LAMPANG).assignee, reminded}

    assert engine.migrate(plan, claimed.instance_id, actor=admin).obstacles == ()
    assert assignees("proofread") == {None if is_released else claimed.assignee}

    engine.undo_migration(claimed.instance_id, actor=admin)
    assert (story.task(old.step, LAMPANG), assignees(old.step)) == (claimed, {claimed.assignee})

    engine.migrate(plan, claimed.instance_id, actor=admin)
    engine.run_due()
    with engine.reading() as read:
        told = read.session.scalars(select(Notification.facts).filter_by(person_id=claimed.assignee)).all()
    assert any('"handed_on"' in facts for facts in told) == is_released
    assert story.page(story.task("proofread", LAMPANG)).status_code == 200
    engine.claim(claimed.id, actor=product.holder(f"{role}@{LAMPANG}").actor)
    story.do("proofread", {}, "approve", unit=LAMPANG)
    assert story.task("sign_submission", LAMPANG)

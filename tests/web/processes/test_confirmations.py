"""The pages of processes confirm only what their commands did."""

import io

import pytest
from flask_babel import force_locale

from saanphaen.web.processes.repairs.preview import describe_derived_state
from saanphaen.workflows.processes.tasks.assignment import reassign_task
from tests.support.engine.bpmn import process
from tests.support.engine.unchecked import deploy_unchecked
from tests.support.pages.flashed import DONE, NOT_DONE, assert_confirms_once, confirmations, open_form, tones
from tests.support.processes.drafts import RISKS
from tests.support.web import DECIDE_FILE, plan_diagram


@pytest.fixture
def draft(office):
    with office.engine.unit_of_work() as uow:
        return f"/processes/drafts/{uow.drafts.create(dict([('plan.bpmn', plan_diagram()), DECIDE_FILE])).id}"


@pytest.mark.parametrize("page", ["files", "decisions"])
def test_uploading_a_file_that_the_draft_has_changes_nothing(admin, draft, page):
    content = RISKS if isinstance(RISKS, bytes) else RISKS.encode()
    results = [
        tones(open_form(admin, f"{draft}/{page}", name="files"), {"files": (io.BytesIO(content), "risks.dmn")})
        for _upload in range(2)
    ]

    assert results == [[DONE], [NOT_DONE]]


def test_an_unchanged_step_and_a_repeated_comment_are_reported(admin, draft):
    assert_confirms_once(admin, draft, "/comments", {"step": "decide", "text": "ใครลงนาม"})
    page = f"{draft}/step?step=decide"
    results = [tones(open_form(admin, page, name="v:name"), {"v:name": "ลงนาม"}) for _save in range(2)]

    assert results == [[DONE], [NOT_DONE]]


def test_unchanged_names_and_translations_are_not_confirmed(drafting):
    admin = drafting.browser(drafting.holder("system_admin@TH").actor.id)

    assert tones(open_form(admin, "/processes/roles/province_strategy", name="v:reason"), {"v:reason": "ลอง"}) == [
        NOT_DONE
    ]
    assert tones(open_form(admin, "/processes/translations?all=1", "/processes/translations")) == [NOT_DONE]


def test_reassigning_a_task_to_its_holder_changes_nothing(drafting):
    actor = drafting.holder("province_strategy@TH-52").actor
    task = drafting.task("FY2571-NEW/TH-52", "draft")
    with drafting.engine.unit_of_work(actor) as uow:
        uow.tasks.claim(task.id)

        assert reassign_task(uow, task.id, actor.id, "ลอง") is False


@pytest.mark.parametrize(
    ("build", "message"),
    [
        (lambda case: case.user_task("ask", groups="governor@TH-52", form="decide"), "ส่งงานแรกถึงผู้รับผิดชอบแล้ว"),
        (lambda case: case.catch("wait", timer="P1D"), "ยังไม่มีงานถึงผู้ใด"),
        (lambda case: case.task("nothing"), "สิ้นสุดแล้ว"),
        (lambda case: case.user_task("ask", groups="governor@TH-96", form="decide"), "ไม่มีผู้ใดทำงานแรกได้"),
        (lambda case: case.catch("wait", timer="=unknown_day"), "เรื่องหยุดลงเพราะเกิดข้อผิดพลาด"),
    ],
    ids=["task", "timer", "end", "vacancy", "incident"],
)
def test_the_start_page_says_what_became_of_the_case(drafting, build, message):
    deploy_unchecked(drafting.engine, build(process("own", "เรื่องทั่วไป").start()).end().file() | dict([DECIDE_FILE]))
    admin = drafting.browser(drafting.holder("system_admin@TH").actor.id)

    ((_tone, text),) = confirmations(open_form(admin, "/start?process=own", name="v:subject"), {"v:subject": "ลอง"})

    assert message in text


def test_a_corrected_value_leaves_a_task_with_its_position_and_due_date_as_the_preview_says(drafting):
    engine = drafting.engine
    case = process("own", "เรื่องทั่วไป").start().user_task("ask", groups="=who", due="=until", form="decide").end()
    deploy_unchecked(engine, case.file() | dict([DECIDE_FILE]))
    corrected = {"who": "province_strategy@TH-52", "until": "2030-02-04"}
    with engine.unit_of_work() as uow:
        instance = uow.instances.start("own", {"who": "governor@TH-52", "until": "2030-01-07"})
        (before,) = uow.tasks.open_in(instance.id, limit=2)
    with drafting.app.test_request_context(), force_locale("en"), engine.reading() as read:
        assignee_warning, due_warning = describe_derived_state(read, instance, corrected)

    with engine.unit_of_work() as uow:
        uow.instances.set_variables(instance.id, corrected)

    after = engine.task(before.id)
    assert "the task stays with" in assignee_warning
    assert due_warning.endswith("was taken from this value, and stays.")
    assert (after.candidate_groups, after.due_at) == (("governor@TH-52",), before.due_at)

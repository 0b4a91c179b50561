"""Process approval checks for dead ends, legally required steps, unassignable tasks and self-approval."""

from __future__ import annotations

import datetime as dt
import re

import pytest
from lxml import html
from sqlalchemy import select

from saanphaen.engine import SYSTEM, Actor, DeploymentRejected, DraftState, NotAuthorized, PathProblem, Severity
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import list_notifications
from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.organization.positions.appointments import end_appointment
from tests.support.engine.bpmn import process
from tests.support.engine.unchecked import deploy_unchecked, start_unchecked
from tests.support.pages.edit_forms import OpenForm
from tests.support.pages.form_users import send_drawn_form
from tests.support.processes.drafts import revision
from tests.support.processes.statutory_step import FIRST, SECOND, files_of, statutory_process_files
from tests.support.product import Product
from tests.support.web import DECIDE_FILE, GOVERNOR

ADMIN, OTHER = Actor(FIRST), Actor(SECOND)
ALIKE = '=if total = true then "nesdc@TH" else if total = false then "nesdc@TH" else "nesdc@TH"'
CHANGE = "พ.ร.ฎ. (ฉบับที่ 2) พ.ศ. 2570"


@pytest.fixture(scope="module")
def product(shared_product: Product) -> Product:
    return shared_product


def assert_refused_everywhere(product: Product, files, rules: set[str]) -> None:
    for deploy in (lambda uow: uow.deployments.deploy(files), lambda uow: uow.proposals.submit(files, note="n")):
        with pytest.raises(DeploymentRejected) as refused, product.engine.unit_of_work(ADMIN) as uow:
            deploy(uow)
        assert {problem.rule for problem in refused.value.problems if problem.severity is Severity.ERROR} == rules


def test_a_way_that_stops_is_neither_deployed_nor_proposed(product: Product) -> None:
    files = files_of(process("open").start().user_task("sign", groups=GOVERNOR, form="decide"))

    assert_refused_everywhere(product, files, {"way_stops"})


def test_what_cannot_do_what_it_says_is_neither_deployed_nor_proposed(product: Product) -> None:
    before, after = process("idle").start().script("sum", "=true", "total"), process("idle").start()
    files = [
        {**diagram.user_task("decide", groups=ALIKE, form="decide").end().file(), DECIDE_FILE[0]: DECIDE_FILE[1]}
        for diagram in (before, after)
    ]
    assert_refused_everywhere(product, files[0], {"outcome_without_way", "roles_alike"})

    deploy_unchecked(product.engine, files[0])

    assert_refused_everywhere(product, files[1], {"outcome_without_way", "roles_alike", "result_gone"})


def test_a_rollback_to_a_faulty_version_is_refused_and_leads_to_a_draft_of_it(product: Product) -> None:
    faulty = process("back").start().user_task("sign", groups=GOVERNOR, form="decide")
    (old,) = deploy_unchecked(product.engine, files_of(faulty)).definitions
    (corrected,) = product.engine.deploy(files_of(faulty.end())).definitions
    admin = product.browser(FIRST, "system_admin@TH")

    refused = OpenForm(admin, f"/processes/{old.id}/history", "reason", containing="put-back").send({"reason": "ลองดู"})
    preview = admin.get(f"/processes/{old.id}/put-back")
    editor = OpenForm(admin, preview, "definition").send().location

    assert (refused.status_code, "ลองดู" in refused.text) == (422, True)
    assert not html.fromstring(preview.text).xpath("//form[contains(@action, 'put-back')]")
    with product.engine.reading() as read:
        assert read.deployments.latest("back").id == corrected.id
        assert read.drafts.get(int(re.search(r"/drafts/(\d+)", editor)[1])).base_id == old.id


def test_a_rollback_that_drops_a_required_step_names_it_and_leads_to_a_draft(product: Product) -> None:
    (old,) = deploy_unchecked(product.engine, statutory_process_files(resolution=False)).definitions
    product.engine.deploy(statutory_process_files())
    admin = product.browser(FIRST, "system_admin@TH")

    refused = OpenForm(admin, f"/processes/{old.id}/history", "reason", containing="put-back").send({"reason": "ลองดู"})

    assert refused.status_code == 422
    assert "“มติ” เป็นขั้นตอนที่กฎหมายกำหนด" in refused.text
    assert not html.fromstring(refused.text).xpath("//*[@aria-invalid='true']")
    assert OpenForm(admin, refused, "reason", containing="put-back")["reason"].strip() == "ลองดู"
    editor = OpenForm(admin, refused, "definition").send().location
    with product.engine.reading() as read:
        assert read.drafts.get(int(re.search(r"/drafts/(\d+)", editor)[1])).base_id == old.id


def test_the_page_of_a_version_shows_a_warning_that_had_an_example_path(product: Product) -> None:
    diagram = process("unset").start().user_task("sign", groups='="governor@" + place', form="decide").end()

    deployment = product.engine.deploy(files_of(diagram))

    (version,) = deployment.definitions
    assert [problem.rule for problem in deployment.warnings if isinstance(problem, PathProblem)] == ["name_never_set"]
    assert product.browser(FIRST, "system_admin@TH").get(f"/processes/{version.id}/history").status_code == 200
    with product.engine.reading() as read:
        assert "name_never_set" in {problem.rule for problem in read.deployments.warnings(version.id)}


def test_a_step_of_the_law_cannot_be_removed_by_a_direct_deployment(product: Product) -> None:
    deploy_unchecked(product.engine, statutory_process_files())

    with pytest.raises(DeploymentRejected, match="required_step"):
        product.engine.deploy(statutory_process_files(resolution=False))


def test_a_step_of_the_law_goes_only_when_its_change_is_named_and_confirmed(product: Product) -> None:
    deploy_unchecked(product.engine, statutory_process_files())
    admin, second = (product.browser(one, "system_admin@TH") for one in (FIRST, SECOND))
    without = tuple(statutory_process_files(resolution=False).items())

    refused = admin.deploy(*without)
    draft = admin.deploy(*without, grounds=CHANGE).location
    seen = revision(second.get(draft).text)
    answers = [
        second.post(f"{draft}/approve", {**seen, **said}).status_code
        for said in ({}, {"confirmed": "ลงนาม"}, {"confirmed": "มติ"})
    ]

    assert (refused.status_code, answers) == (422, [422, 422, 303])
    assert "“มติ” เป็นขั้นตอนที่กฎหมายกำหนด" in refused.text
    with product.engine.reading() as read:
        events = [(one.kind, one.actor, one.note) for one in read.drafts.events(int(draft.rpartition("/")[2]))]
    assert {("grounds_named", FIRST, CHANGE), ("grounds_confirmed", SECOND, "มติ")} < set(events)


def test_a_step_that_the_law_has_asked_for_since_the_approval_holds_the_version_up(product: Product) -> None:
    deploy_unchecked(product.engine, statutory_process_files(resolution=False))
    tomorrow = product.clock.now() + dt.timedelta(days=1)
    with product.engine.unit_of_work(ADMIN) as uow:
        draft = uow.proposals.submit(statutory_process_files(resolution=False), note="n", effective_at=tomorrow)
    with product.engine.unit_of_work(OTHER) as uow:
        uow.proposals.approve(draft.id, revision=draft.revision)
    deploy_unchecked(product.engine, statutory_process_files())

    product.clock.advance(days=2)
    product.engine.run_due()

    with product.engine.reading() as read:
        assert read.drafts.get(draft.id).state is DraftState.EDITING


def test_whoever_has_edited_is_an_author_and_the_page_says_that_nobody_is_left(product: Product) -> None:
    deploy_unchecked(product.engine, statutory_process_files())
    with product.engine.unit_of_work(OTHER) as uow:
        draft = uow.drafts.begin_from(uow.deployments.latest("plan").id, title="ร่าง")
    for actor, files in (
        (ADMIN, statutory_process_files()),
        (OTHER, statutory_process_files(resolution=False)),
        (ADMIN, statutory_process_files()),
    ):
        with product.engine.unit_of_work(actor) as uow:
            draft = uow.drafts.save(draft.id, files, revision=draft.revision)
            if draft.revision == 2:
                assert uow.drafts.authors(draft.id) == {FIRST}  # to begin a draft is not to edit it

    assert "ยังไม่มีผู้ใดอนุมัติเรื่องนี้ได้" in product.browser(SECOND, "system_admin@TH").get(f"/processes/drafts/{draft.id}").text
    with product.engine.unit_of_work(ADMIN) as uow:
        draft = uow.proposals.propose(draft.id, revision=draft.revision, note="n")
    with pytest.raises(NotAuthorized), product.engine.unit_of_work(OTHER) as uow:
        uow.proposals.approve(draft.id, revision=draft.revision)


@pytest.mark.parametrize(
    ("groups", "rule"),
    [
        ("governor@TH-XX", "unknown_office"),
        ('=["cabinet@TH", "governor@NU1"]', "unknown_office"),
        ("agency@TH-52-NONE", "unknown_office"),
        ("governor", "unknown_role"),
        ("auditor@TH", "role_without_tasks"),
        ('=["cabinet@TH", "auditor@TH"]', "role_without_tasks"),
    ],
)
def test_a_position_that_is_none_is_not_deployed(product: Product, groups: str, rule: str) -> None:
    with pytest.raises(DeploymentRejected) as refused:
        deploy_unchecked(product.engine, statutory_process_files(groups=groups))

    assert [(one.rule, one.element_id) for one in refused.value.problems if one.severity == "error"] == [(rule, "sign")]


def test_nobodys_task_is_stuck_and_reaches_whoever_can_appoint(product: Product) -> None:
    def told() -> list[object]:
        product.engine.run_due()
        with product.engine.reading() as read:
            return [
                one.facts["position"]
                for one in list_notifications(read.session, FIRST)
                if one.kind is MessageKind.NOBODYS_TASK
            ]

    deploy_unchecked(product.engine, statutory_process_files(resolution=False, groups='="governor@" + unit'))
    for unit in ("TH-XX", "TH-81", "TH-50"):
        start_unchecked(product.engine, "plan", {"unit": unit})
    assert sorted(map(str, told())) == ["governor@TH-81", "governor@TH-XX"]
    product.clock.advance(hours=1)
    with product.engine.unit_of_work() as uow:
        for held in uow.session.scalars(
            select(PositionAppointment).where(PositionAppointment.position == "governor@TH-50")
        ):
            end_appointment(uow.session, held.id, end=uow.now, reason="ย้าย", actor=SYSTEM)

    assert told()[0] == "governor@TH-50"
    admin = product.browser(FIRST, "system_admin@TH")
    stuck = admin.get("/operations").text
    assert (stuck.count("ไม่มีตำแหน่งนี้ในระบบ"), stuck.count("ตำแหน่งนี้ว่างอยู่")) == (1, 2)
    assert "ไม่มีตำแหน่ง “governor@TH-XX”" in admin.get("/notifications").text


def test_the_legal_grounds_are_kept_while_the_files_are_chosen_again(product: Product) -> None:
    deploy_unchecked(product.engine, statutory_process_files())
    admin = product.browser(FIRST, "system_admin@TH")
    asked = admin.deploy(*statutory_process_files(resolution=False).items())

    for typed in ("", CHANGE):
        asked = send_drawn_form(admin, asked, "/processes/deploy", grounds=typed)
        assert (asked.status_code, OpenForm(admin, asked, "v:grounds")["v:grounds"].strip()) == (422, typed)

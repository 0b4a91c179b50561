"""Process approval checks for dead ends, legally required steps, unassignable tasks and self-approval."""

from __future__ import annotations

import datetime as dt

import pytest
from lxml import html
from sqlalchemy import select

from saanphaen.engine import SYSTEM, Actor, DeploymentRejected, DraftState, NotAuthorized, Severity
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import list_notifications
from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.organization.positions.appointments import end_appointment
from tests.support.engine.bpmn import process
from tests.support.pages.edit_forms import OpenForm
from tests.support.pages.form_users import send_drawn_form
from tests.support.processes.drafts import revision
from tests.support.processes.statutory_step import FIRST, SECOND, files_of, statutory_process_files
from tests.support.product import Product
from tests.support.web import DECIDE_FILE, GOVERNOR

ADMIN, OTHER = Actor(FIRST), Actor(SECOND)
CHANGE = "พ.ร.ฎ. (ฉบับที่ 2) พ.ศ. 2570"


@pytest.fixture(scope="module")
def product(shared_product: Product) -> Product:
    return shared_product


def test_a_way_that_stops_is_deployed_with_a_warning_and_never_proposed(product: Product) -> None:
    files = files_of(process("plan").start().user_task("sign", groups=GOVERNOR, form="decide"))

    assert "way_stops" in {one.rule for one in product.engine.deploy(files).warnings}
    with pytest.raises(DeploymentRejected, match="path stops"), product.engine.unit_of_work(ADMIN) as uow:
        uow.proposals.submit(files, note="n", grounds=CHANGE)


def test_what_cannot_do_what_it_says_is_deployed_with_warnings_and_never_proposed(product: Product) -> None:
    alike = '=if total = true then "nesdc@TH" else if total = false then "nesdc@TH" else "nesdc@TH"'
    before, after = process("idle").start().script("sum", "=true", "total"), process("idle").start()
    files = [
        {**one.user_task("decide", groups=alike, form="decide").end().file(), DECIDE_FILE[0]: DECIDE_FILE[1]}
        for one in (before, after)
    ]

    warned = {one.rule for one in product.engine.deploy(files[0]).warnings}
    with pytest.raises(DeploymentRejected) as refused, product.engine.unit_of_work(ADMIN) as uow:
        uow.proposals.submit(files[1], note="n")

    assert warned == {"outcome_without_way", "roles_alike"}
    assert {one.rule for one in refused.value.problems if one.severity is Severity.ERROR} == {*warned, "result_gone"}


def test_the_way_back_is_open_to_a_version_with_such_faults_and_shows_them(product: Product) -> None:
    alike = '=if total = true then "nesdc@TH" else if total = false then "nesdc@TH" else "nesdc@TH"'
    faulty = (
        process("back")
        .start()
        .user_task("decide", groups=alike, form="decide")
        .user_task("s", form="decide", groups=GOVERNOR)
    )
    newer = (
        process("back").start().script("sum", "=true", "total").user_task("decide", groups=alike, form="decide").end()
    )
    old, _new = (
        product.engine.deploy({**one.file(), DECIDE_FILE[0]: DECIDE_FILE[1]}).definitions[0] for one in (faulty, newer)
    )
    admin, second = (product.browser(one, "system_admin@TH") for one in (FIRST, SECOND))
    with product.engine.reading() as read:
        found = read.deployments.check_proposed(read.deployments.files(old.id))
    refusing = {one.rule for one in found if one.severity is Severity.ERROR}
    assert refusing == {"way_stops", "outcome_without_way", "roles_alike", "result_gone"}

    before = admin.get(f"/processes/{old.id}/put-back").text
    taken_back = admin.post(f"/processes/{old.id}/put-back", {"reason": "ลองดู"}).location
    admin.post(f"{taken_back}/withdraw", revision(admin.get(taken_back).text))
    draft = admin.post(f"/processes/{old.id}/put-back", {"reason": "รุ่นใหม่ช้า"}).location
    proposed = second.get(draft).text
    approved = second.post(f"{draft}/approve", revision(proposed))

    assert approved.status_code == 303
    in_force = second.get(draft).text  # where no result is gone any more
    for shown, count in ((before, len(found)), (proposed, len(found)), (in_force, len(found) - 1)):
        (findings,) = html.fromstring(shown).find_class("problem-list")
        assert (len(findings.find_class("chip-due")), findings.find_class("chip-late")) == (count, [])
    with product.engine.reading() as read:
        assert read.deployments.latest("back").bundle_hash == old.bundle_hash
        edited = read.drafts.problems(int(taken_back.rpartition("/")[2]))
    assert "way_stops" in {one.rule for one in edited if one.severity is Severity.ERROR}  # a change like any other


def test_a_step_of_the_law_goes_only_when_its_change_is_named_and_confirmed(product: Product) -> None:
    product.engine.deploy(statutory_process_files())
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
    product.engine.deploy(statutory_process_files(resolution=False))
    tomorrow = product.clock.now() + dt.timedelta(days=1)
    with product.engine.unit_of_work(ADMIN) as uow:
        draft = uow.proposals.submit(statutory_process_files(resolution=False), note="n", effective_at=tomorrow)
    with product.engine.unit_of_work(OTHER) as uow:
        uow.proposals.approve(draft.id, revision=draft.revision)
    product.engine.deploy(statutory_process_files())

    product.clock.advance(days=2)
    product.engine.run_due()

    with product.engine.reading() as read:
        assert read.drafts.get(draft.id).state is DraftState.EDITING


def test_whoever_has_edited_is_an_author_and_the_page_says_that_nobody_is_left(product: Product) -> None:
    product.engine.deploy(statutory_process_files())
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
        product.engine.deploy(statutory_process_files(groups=groups))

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

    product.engine.deploy(statutory_process_files(resolution=False, groups='="governor@" + unit'))
    for unit in ("TH-XX", "TH-81", "TH-50"):
        product.engine.start("plan", variables={"unit": unit})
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
    product.engine.deploy(statutory_process_files())
    admin = product.browser(FIRST, "system_admin@TH")
    asked = admin.deploy(*statutory_process_files(resolution=False).items())

    for typed in ("", CHANGE):
        asked = send_drawn_form(admin, asked, "/processes/deploy", grounds=typed)
        assert (asked.status_code, OpenForm(admin, asked, "v:grounds")["v:grounds"].strip()) == (422, typed)

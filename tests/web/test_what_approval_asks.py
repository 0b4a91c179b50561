"""Approval answers for people: ways end, the law is kept or its change confirmed, tasks reach somebody, all authors count."""

from __future__ import annotations

import datetime as dt

import pytest
from sqlalchemy import select

from engine import SYSTEM, Actor, DeploymentRejected, DraftState, NotAuthorized
from tests.support.bpmn import process
from tests.support.web import GOVERNOR, Browser, Office
from tests.support.with_law import files_of, lawful
from tests.web.test_four_eyes import revision
from workflows.notifications import MessageKind, page
from workflows.organization.appointments import end_holding
from workflows.organization.models import Holding

ADMIN, WANIDA = Actor("admin"), Actor("wanida")
CHANGE = "พ.ร.ฎ. (ฉบับที่ 2) พ.ศ. 2570"


def test_a_way_that_stops_is_deployed_with_a_warning_and_never_proposed(office: Office) -> None:
    files = files_of(process("plan").start().user_task("sign", groups=GOVERNOR, form="decide"))

    assert "way_stops" in {one.rule for one in office.engine.deploy(files).warnings}
    with pytest.raises(DeploymentRejected, match="way stops"), office.engine.unit_of_work(ADMIN) as uow:
        uow.proposals.submit(files, note="n", grounds=CHANGE)


def test_a_step_of_the_law_goes_only_when_its_change_is_named_and_confirmed(
    office: Office, admin: Browser, second: Browser
) -> None:
    office.engine.deploy(lawful())
    without = tuple(lawful(resolution=False).items())

    refused = admin.deploy(*without)
    draft = admin.deploy(*without, grounds=CHANGE).location
    seen = revision(second.get(draft).text)
    answers = [
        second.post(f"{draft}/approve", {**seen, **said}).status_code
        for said in ({}, {"confirmed": "ลงนาม"}, {"confirmed": "มติ"})
    ]

    assert (refused.status_code, answers) == (422, [422, 422, 303])
    assert "“มติ” เป็นขั้นตอนที่กฎหมายกำหนด" in refused.text
    with office.engine.reading() as read:
        events = [(one.kind, one.actor, one.note) for one in read.drafts.events(int(draft.rpartition("/")[2]))]
    assert {("grounds_named", "admin", CHANGE), ("grounds_confirmed", "wanida", "มติ")} < set(events)


@pytest.mark.usefixtures("second")
def test_a_step_that_the_law_has_asked_for_since_the_approval_holds_the_version_up(office: Office) -> None:
    tomorrow = office.clock.now() + dt.timedelta(days=1)
    with office.engine.unit_of_work(ADMIN) as uow:
        draft = uow.proposals.submit(lawful(resolution=False), note="n", effective_at=tomorrow)
    with office.engine.unit_of_work(WANIDA) as uow:
        uow.proposals.approve(draft.id, revision=draft.revision)
    office.engine.deploy(lawful())

    office.clock.advance(dt.timedelta(days=2))
    office.engine.run_due()

    with office.engine.reading() as read:
        assert read.drafts.get(draft.id).state is DraftState.EDITING


def test_whoever_has_edited_is_an_author_and_the_page_says_that_nobody_is_left(office: Office, second: Browser) -> None:
    with office.engine.unit_of_work(WANIDA) as uow:
        draft = uow.drafts.begin_from(uow.deployments.latest("plan").id, title="ร่าง")
    for actor, files in ((ADMIN, lawful()), (WANIDA, lawful(resolution=False)), (ADMIN, lawful())):
        with office.engine.unit_of_work(actor) as uow:
            draft = uow.drafts.save(draft.id, files, revision=draft.revision)
            if draft.revision == 2:
                assert uow.drafts.authors(draft.id) == {"admin"}  # to begin a draft is not to edit it

    assert "ยังไม่มีผู้ใดอนุมัติเรื่องนี้ได้" in second.get(f"/processes/drafts/{draft.id}").text
    with office.engine.unit_of_work(ADMIN) as uow:
        draft = uow.proposals.propose(draft.id, revision=draft.revision, note="n")
    with pytest.raises(NotAuthorized), office.engine.unit_of_work(WANIDA) as uow:
        uow.proposals.approve(draft.id, revision=draft.revision)


@pytest.mark.parametrize(
    ("groups", "rule"),
    [("governor@TH-XX", "unknown_office"), ('=["cabinet@TH", "governor@NU1"]', "unknown_office"),
     ("agency@TH-52-NONE", "unknown_office"), ("governor", "unknown_role")],
)  # fmt: skip
def test_a_position_that_is_none_is_not_deployed(office: Office, groups: str, rule: str) -> None:
    with pytest.raises(DeploymentRejected) as refused:
        office.engine.deploy(lawful(groups=groups))

    assert [(one.rule, one.element_id) for one in refused.value.problems] == [(rule, "sign")]


def test_nobodys_task_is_stuck_and_reaches_whoever_can_appoint(office: Office, admin: Browser) -> None:
    def told() -> list[object]:
        office.engine.run_due()
        with office.engine.reading() as read:
            return [
                one.facts["position"] for one in page(read.session, "admin") if one.kind is MessageKind.NOBODYS_TASK
            ]

    office.engine.deploy(lawful(resolution=False, groups='="governor@" + unit'))
    for unit in ("TH-XX", "TH-81", GOVERNOR.partition("@")[2]):
        office.engine.start("plan", variables={"unit": unit})
    assert sorted(map(str, told())) == ["governor@TH-81", "governor@TH-XX"]
    with office.engine.unit_of_work() as uow:
        for held in uow.session.scalars(select(Holding).where(Holding.position == GOVERNOR)):
            end_holding(uow.session, held.id, end=uow.now, reason="ย้าย", actor=SYSTEM)

    assert told()[0] == GOVERNOR
    stuck = admin.get("/operations").text
    assert (stuck.count("ไม่มีตำแหน่งนี้ในระบบ"), stuck.count("ตำแหน่งนี้ว่างอยู่")) == (1, 2)
    assert "ไม่มีตำแหน่ง “governor@TH-XX”" in admin.get("/notifications").text

"""Escalation policies are versioned and set per process, step or role, and open deadlines use the current one."""

from __future__ import annotations

import datetime as dt

import pytest

from saanphaen.engine import Actor
from saanphaen.workflows.deadlines.due_dates import read_escalation_policies
from saanphaen.workflows.deadlines.due_dates.errors import EscalationPolicyRefused
from saanphaen.workflows.deadlines.due_dates.escalation_policy import (
    EscalationAction,
    EscalationActionKind,
    EscalationLevel,
    Until,
)
from saanphaen.workflows.deadlines.due_dates.escalation_policy_changes import (
    assign_escalation_policy,
    save_escalation_policy,
)
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import PolicyTarget
from saanphaen.workflows.organization.bodies import DecisionBody
from saanphaen.workflows.organization.roles import DECIDING_ROLES
from tests.integration.deadlines.due_dates.conftest import DESK, DUE, GOVERNOR, Clockwork
from tests.support.engine.bpmn import process

ADMIN = Actor("admin", "system_admin@TH")
PLUS_1, PLUS_2, PLUS_3, PLUS_4 = (dt.date(2026, 1, day) for day in (20, 21, 22, 23))


def change(clockwork: Clockwork, *escalation_levels: EscalationLevel, name: str = "default") -> None:
    with clockwork.driver.engine.unit_of_work(ADMIN) as uow:
        save_escalation_policy(uow.session, name, "บันได", escalation_levels, actor=ADMIN, reason="ทดลอง", now=uow.now)


def use(clockwork: Clockwork, policy_name: str, **place: str) -> None:
    with clockwork.driver.engine.unit_of_work(ADMIN) as uow:
        assign_escalation_policy(
            uow.session, PolicyTarget(**place), policy_name, actor=ADMIN, reason="ทดลอง", now=uow.now
        )


def test_open_deadlines_follow_a_changed_policy_and_nothing_is_told_twice(clockwork: Clockwork) -> None:
    clockwork.begin()
    clockwork.at(PLUS_1)
    before = clockwork.told("ann")

    change(clockwork, EscalationLevel(days=1, tells=("owner",)), EscalationLevel(days=2, tells=("owner",)))
    clockwork.at(PLUS_1, "12:00")
    same = clockwork.told("ann")
    clockwork.at(PLUS_4)

    assert same == before
    assert clockwork.told("ann") == [*before, ("overdue", 2)]
    assert clockwork.told("governor") == []
    assert [line.policy_label for line in clockwork.clock().history if line.level is not None][-2:] == [
        "default/0",
        "default/1",
    ]


@pytest.mark.both_databases
def test_what_a_new_policy_would_have_told_long_ago_is_told_by_its_newest_level_only(clockwork: Clockwork) -> None:
    change(clockwork, EscalationLevel(days=0, tells=("owner",)))
    clockwork.begin()
    clockwork.at(PLUS_4)

    change(clockwork, *(EscalationLevel(days=day, tells=("superior",)) for day in (1, 2, 3, 9)))
    clockwork.driver.engine.run_due()

    assert clockwork.told("head") == [("overdue_below", 3)]


def test_what_an_outage_left_is_still_told_after_the_policy_changed(clockwork: Clockwork) -> None:
    clockwork.begin()
    clockwork.at(DUE)
    clockwork.driver.clock.set("2026-01-23T10:00:00+07:00")  # nobody has climbed +1 and +3

    change(clockwork, *(EscalationLevel(days=day, tells=("superior",)) for day in (1, 2, 3, 9)))
    clockwork.driver.engine.run_due()

    assert clockwork.told("head") == [("overdue_below", 1), ("overdue_below", 2), ("overdue_below", 3)]


def test_somebody_who_has_heard_of_a_delay_hears_again_by_a_new_channel_or_a_repeat(clockwork: Clockwork) -> None:
    clockwork.office.above = {"planner@TH-52": GOVERNOR}
    change(
        clockwork,
        EscalationLevel(days=1, tells=("superior",)),
        EscalationLevel(days=2, tells=("role:governor",), every=1, times=2),
        EscalationLevel(days=4, tells=(f"position:{GOVERNOR}",), channels=("line",)),
    )
    clockwork.begin()

    for day in (PLUS_1, PLUS_2, PLUS_3, PLUS_4):
        clockwork.at(day)

    assert [level for _kind, level in clockwork.told("governor")] == [1, 3, 4]


def test_a_level_speaks_again_every_so_many_working_days_until_somebody_has_the_task(clockwork: Clockwork) -> None:
    change(clockwork, EscalationLevel(days=1, tells=("group",), every=2, times=4, until=Until.TAKEN))
    clockwork.begin()

    for day in range(20, 24):
        clockwork.at(dt.date(2026, 1, day))
    clockwork.driver.engine.claim(clockwork.driver.task("draft").id, "ann")
    clockwork.at(dt.date(2026, 3, 2))

    assert clockwork.told("bob") == [("overdue", 1), ("overdue", 3)]


@pytest.mark.both_databases
def test_the_most_particular_policy_counts(clockwork: Clockwork) -> None:
    for name in ("step", "named", "ours", "roles"):
        change(clockwork, EscalationLevel(days=0, tells=("owner",)), name=name)
    use(clockwork, "roles", role="governor")
    use(clockwork, "ours", process_id="p")
    with clockwork.driver.engine.reading() as read:
        book = read_escalation_policies(read.session)

    assert book.policy_for("other", "draft", "governor").name == "roles"
    assert book.policy_for("p", "draft", "governor").name == "ours"
    assert book.policy_for("p", "draft", "governor", "named").name == "named"
    assert book.policy_for("q", "draft", "", "not there").name == "default"
    assert book.policy_for("q", "draft", "", is_own=True).name == "local"
    use(clockwork, "step", process_id="p", element_id="draft")
    use(clockwork, "", process_id="p")
    with clockwork.driver.engine.reading() as read:
        book = read_escalation_policies(read.session)
    assert book.policy_for("p", "draft", "governor", "named").name == "step"
    assert book.policy_for("p", "next", "governor").name == "roles"


def test_a_diagram_names_the_policy_of_a_task(clockwork: Clockwork) -> None:
    change(clockwork, EscalationLevel(days=2, tells=("owner",)), name="gentle")
    builder = process("p").start().user_task("draft", groups="planner@TH-52", due="working-days:10").end()
    xml = builder.xml().replace(
        b'<bpmn:userTask id="draft"',
        b'<bpmn:userTask id="draft" xmlns:saanphaen="https://saanphaen.org/schema/1.0" saanphaen:ladder="gentle"',
    )
    clockwork.driver.engine.deploy({"p.bpmn": xml})
    clockwork.driver.start("p", {"unit": "TH-52"})

    clockwork.at(PLUS_4)

    assert clockwork.told("ann") == [("overdue", 2)]


def test_a_level_raises_the_priority_and_offers_the_task_further(clockwork: Clockwork) -> None:
    acts = (
        EscalationAction(EscalationActionKind.PRIORITY, "80"),
        EscalationAction(EscalationActionKind.RELEASE),
        EscalationAction(EscalationActionKind.OFFER, "superior"),
    )
    change(clockwork, EscalationLevel(days=1, tells=("superior",), acts=acts))
    clockwork.begin()
    clockwork.driver.engine.claim(clockwork.driver.task("draft").id, "ann")

    clockwork.at(PLUS_1)
    clockwork.at(PLUS_2)

    task = clockwork.driver.task("draft")
    assert (task.priority, task.assignee, task.candidate_groups) == (80, None, ("planner@TH-52", "head@TH-52"))
    assert [line.reason for line in clockwork.clock().history if line.kind == "deed"] == [
        "priority:80",
        "release:",
        "offer:superior",
    ]


@pytest.mark.both_databases
@pytest.mark.parametrize("signer", ["governor@TH-52", "deputy_governor@TH-52"])
def test_no_level_lets_others_decide_for_a_body(clockwork: Clockwork, signer: str) -> None:
    change(
        clockwork,
        EscalationLevel(days=1, acts=(EscalationAction(EscalationActionKind.OFFER, "position:system_admin@TH"),)),
    )
    clockwork.driver.deploy(process("p").start().user_task("sign", groups=signer, due="working-days:10").end())
    clockwork.driver.start("p", {"unit": "TH-52"})

    clockwork.at(PLUS_1)
    clockwork.at(PLUS_2)

    assert clockwork.driver.task("sign").candidate_groups == (signer,)
    assert set(DecisionBody) == DECIDING_ROLES


def test_a_level_escalates_into_the_run_and_the_diagram_catches_it(clockwork: Clockwork) -> None:
    level = EscalationLevel(days=1, acts=(EscalationAction(EscalationActionKind.ESCALATION, "late"),))
    change(clockwork, level, name="local")  # The case is not part of a plan.
    flow = process("p").start().user_task("draft", groups="planner@TH-52", due="working-days:10").end()
    flow.boundary("draft", "too_late", escalation="late", interrupting=False).user_task("help", groups=GOVERNOR)
    clockwork.driver.deploy(flow)
    clockwork.driver.start("p", {"unit": "TH-52"})

    clockwork.at(PLUS_1)
    clockwork.at(PLUS_2)

    assert clockwork.driver.open() == ["draft", "help"]


def test_a_deed_on_a_suspended_run_waits_until_it_goes_on(clockwork: Clockwork) -> None:
    change(clockwork, EscalationLevel(days=1, acts=(EscalationAction(EscalationActionKind.PRIORITY, "80"),)))
    run = clockwork.begin()
    clockwork.driver.engine.suspend(run.id)
    clockwork.at(PLUS_1)

    clockwork.driver.engine.resume(run.id)
    clockwork.at(PLUS_1, "10:00")

    assert clockwork.driver.task("draft").priority == 80


@pytest.mark.parametrize(
    ("why", "escalation_level"),
    [
        ("days", EscalationLevel(days=400, tells=("owner",))),
        ("days", EscalationLevel(days=200, tells=("owner",), every=10, times=9)),
        ("times", EscalationLevel(days=1, tells=("owner",), times=2)),
        ("silent", EscalationLevel(days=1)),
        ("audience", EscalationLevel(days=1, tells=("role:emperor",))),
        ("audience", EscalationLevel(days=1, tells=("position:governor",))),
        ("channel", EscalationLevel(days=1, tells=("owner",), channels=("pigeon",))),
        ("act", EscalationLevel(days=1, acts=(EscalationAction(EscalationActionKind.PRIORITY, "101"),))),
        ("act", EscalationLevel(days=1, acts=(EscalationAction(EscalationActionKind.OFFER, "owner"),))),
        ("act", EscalationLevel(days=1, acts=(EscalationAction(EscalationActionKind.ESCALATION, ""),))),
    ],
)
def test_a_policy_that_cannot_be_climbed_is_refused(
    clockwork: Clockwork, why: str, escalation_level: EscalationLevel
) -> None:
    with pytest.raises(EscalationPolicyRefused) as refused:
        change(clockwork, escalation_level)

    assert refused.value.facts["why"] == why


@pytest.mark.both_databases
def test_the_nearest_units_policy_applies_to_open_tasks(clockwork):
    clockwork.begin()
    clockwork.at(PLUS_1)
    change(clockwork, EscalationLevel(days=2, tells=("role:governor",)), name="lampang")
    use(clockwork, "local", unit="NU1")
    use(clockwork, "lampang", unit="TH-52")
    clockwork.at(PLUS_2)

    with clockwork.driver.engine.reading() as read:
        policy_for = read_escalation_policies(read.session).policy_for
    names = [policy_for("p", "draft", "", unit=unit).name for unit in ("TH-52-PAO", "TH-51", "TH-55")]
    assert names == ["lampang", "local", "default"]
    assert policy_for("p", "draft", "business", unit="TH-52").name == "invited"
    assert clockwork.told("governor") == [("overdue_below", 2)]
    with pytest.raises(EscalationPolicyRefused):
        use(clockwork, "local", unit="nowhere")


@pytest.mark.parametrize("key", ["Projector · Lampang", None])
@pytest.mark.parametrize(("policy", "stays_local"), [("", True), ("local", True), ("default", False)])
def test_an_own_process_stays_in_its_province_unless_a_policy_is_chosen_for_it(clockwork, key, policy, stays_local):
    clockwork.office.above[GOVERNOR] = DESK
    clockwork.office.holders["province_office_head@TH-52"] = ["manager"]
    change(clockwork, EscalationLevel(days=1, tells=("superior", "second_superior", "role:nesdc", f"position:{DESK}")))
    use(clockwork, policy, process_id="own")
    clockwork.driver.deploy(process("own").start().user_task("approve", groups=GOVERNOR, due="working-days:10").end())
    clockwork.driver.start("own", {}, key)

    clockwork.at(PLUS_1)

    assert [bool(clockwork.told(person)) for person in ("manager", "desk")] == [stays_local, not stays_local]

"""Two-person approval of repairs: approvers are notified, one answer counts, and the request cannot change."""

from __future__ import annotations

import pytest

from saanphaen.engine import (
    Actor,
    Instance,
    NotAuthorized,
    ProcessEngine,
    RepairAct,
    RepairPlan,
    RepairRefused,
    RepairStep,
)
from saanphaen.workflows.notifications.messages import NotificationMessage, list_notifications
from saanphaen.workflows.organization.approvals.lifecycle import RequestAnswered, RequestNotFound
from saanphaen.workflows.organization.approvals.models import RequestState
from saanphaen.workflows.organization.positions.capacities import holders_of
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.organization.safeguards.two_person_rule import ApprovalNeeded, save_rule
from saanphaen.workflows.processes.repairs import (
    approve_request,
    ask_for_repair,
    close_request,
    get_repair_request,
    list_repair_requests,
    needs_second_approver,
)
from tests.support.engine.bpmn import process
from tests.support.security.permissions import A_FORM


@pytest.fixture
def run(staffed_engine: ProcessEngine) -> Instance:
    """A run that waits at its first step, in an office where repairs are for two."""
    steps = process("two").start()
    for name in ("a", "b"):
        steps = steps.user_task(name, groups="governor@TH-52", form="note")
    staffed_engine.deploy({"two.bpmn": steps.end().xml(), "note.form": A_FORM})
    with staffed_engine.unit_of_work() as uow:
        save_rule(uow.session, ["repair"], reason="x", actor=uow.actor, now=uow.now)
    return staffed_engine.start("two")


@pytest.fixture
def admins(staffed_engine: ProcessEngine) -> tuple[Actor, Actor]:
    """Both administrators of the cast."""
    with staffed_engine.reading() as read:
        first, second = (holder.actor for holder in holders_of(read.session, ADMIN, read.now))
    return first, second


def skip(engine: ProcessEngine, run: Instance) -> RepairPlan:
    return RepairPlan(run.id, (RepairStep(RepairAct.SKIP, tuple(token.id for token in engine.tokens(run.id))),))


def told(engine: ProcessEngine, person: Actor) -> list[NotificationMessage]:
    with engine.reading() as read:
        return list_notifications(read.session, person.id)


def test_one_asks_the_other_is_told_and_approves_and_the_first_hears_of_it(
    staffed_engine: ProcessEngine, run: Instance, admins: tuple[Actor, Actor]
) -> None:
    engine, (first, second) = staffed_engine, admins
    plan = skip(engine, run)
    with engine.unit_of_work(first) as uow:
        assert needs_second_approver(uow.session, plan)
        with pytest.raises(ApprovalNeeded):
            uow.repairs.carry_out(plan, reason="x")
    with engine.unit_of_work(first) as uow:
        asked = ask_for_repair(uow, plan, reason="x")
        assert ask_for_repair(uow, plan, reason="x") == asked, "the same is asked for once"

    assert [message.facts["request"] for message in told(engine, second)] == [asked.id]
    assert told(engine, first) == []
    with pytest.raises(NotAuthorized), engine.unit_of_work(first) as uow:
        approve_request(uow, asked.id, revision=None)
    with engine.unit_of_work(second) as uow:
        assert [one.element_id for one in approve_request(uow, asked.id, revision=None).opened] == ["b"]

    assert [message.facts["result"] for message in told(engine, first)] == ["approved"]
    assert all(message.read_at for message in told(engine, second)), "what is settled asks nobody any more"
    with pytest.raises(RequestAnswered), engine.unit_of_work(second) as uow:
        close_request(uow, asked.id, RequestState.REFUSED, note="too late")
    with engine.reading() as read:
        kept = get_repair_request(read.session, asked.id)
        assert list_repair_requests(read.session, waiting=True) == []
        assert list_repair_requests(read.session, instance_id=run.id) == [kept]
    assert (kept.state, kept.answered_by, kept.plan, kept.reason) == ("approved", second.id, plan, "x")


@pytest.mark.both_databases
def test_what_cannot_be_done_any_more_leaves_the_request_waiting(
    staffed_engine: ProcessEngine, run: Instance, admins: tuple[Actor, Actor]
) -> None:
    engine, (first, second) = staffed_engine, admins
    with engine.unit_of_work(first) as uow:
        asked = ask_for_repair(uow, skip(engine, run), reason="x")
    (task,) = engine.tasks(instance_id=run.id)
    engine.complete(task.id)

    with pytest.raises(RepairRefused), engine.unit_of_work(second) as uow:
        approve_request(uow, asked.id, revision=None)

    with engine.reading() as read:
        assert get_repair_request(read.session, asked.id) == asked
        with pytest.raises(RequestNotFound):
            get_repair_request(read.session, asked.id + 1)


def test_only_administrators_ask_and_answer(
    staffed_engine: ProcessEngine, run: Instance, admins: tuple[Actor, Actor]
) -> None:
    engine, (first, _second) = staffed_engine, admins
    planner = Actor("demo-th52-planner")
    with pytest.raises(NotAuthorized), engine.unit_of_work(planner) as uow:
        ask_for_repair(uow, skip(engine, run), reason="x")
    with engine.unit_of_work(first) as uow:
        asked = ask_for_repair(uow, skip(engine, run), reason="x")
    for state in (RequestState.REFUSED, RequestState.WITHDRAWN):
        with pytest.raises(NotAuthorized), engine.unit_of_work(planner) as uow:
            close_request(uow, asked.id, state, note="x")
    with pytest.raises(NotAuthorized), engine.unit_of_work(planner) as uow:
        approve_request(uow, asked.id, revision=None)


def test_nobody_frees_themselves_of_the_second_person(
    staffed_engine: ProcessEngine, run: Instance, admins: tuple[Actor, Actor]
) -> None:
    engine, (first, second) = staffed_engine, admins
    plan = skip(engine, run)

    def free(actor: Actor) -> bool:
        with engine.unit_of_work(actor) as uow:
            return save_rule(uow.session, [], reason="x", actor=uow.actor, now=uow.now)

    assert free(first)
    assert not free(first), "the same again confirms nothing"
    for anybody in admins:
        with pytest.raises(ApprovalNeeded), engine.unit_of_work(anybody) as uow:
            uow.repairs.carry_out(plan, reason="x")

    assert free(second), "another person agrees"
    with engine.unit_of_work(first) as uow:
        assert uow.repairs.carry_out(plan, reason="x").possible

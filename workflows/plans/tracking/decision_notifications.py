"""Notifies units and offices of each decision on a plan, its reason, and their next action.

A unit is a province or a cluster of provinces, a body is a committee or signer, and NESDC is the national planning
agency. A notification's `facts` are the stored values from which its text is built: "word" is the outcome's label,
"named" quotes remarks, "next" is a `NextAction`, and "beside" is a `RelatedPlanAction`.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from enum import StrEnum
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor
from saanphaen.workflows.core.database.entry_notes.models import EntryNote
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.notifications.muting import withdraw
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.organization.positions.capacities import holders_of_any, split_capacity
from saanphaen.workflows.organization.roles import group
from saanphaen.workflows.organization.structure.installation_scope import served_unit_code
from saanphaen.workflows.plans.editions.edition_status import last_rejection
from saanphaen.workflows.plans.editions.lifecycle import planner_group_of, signer_of
from saanphaen.workflows.plans.models import (
    Carrying,
    ClusterInput,
    Cycle,
    CycleUnit,
    Decision,
    Document,
    Observation,
    PaperRecord,
    PaperRecordKind,
)
from saanphaen.workflows.plans.rules.correction_notes import CORRECTION_ADDED, original_of_decision, plans_of_original
from saanphaen.workflows.plans.states import (
    NATIONAL_BODIES,
    CarriedBy,
    DecisionSubject,
    DocumentState,
    InputState,
    PlanLevel,
)
from saanphaen.workflows.plans.tracking.skipped_reviews import finished_with_skips


class NextAction(StrEnum):
    """The action that a result requires of the people who are notified."""

    REVISE = "revise"
    SIGN_UNCHANGED = "sign_unchanged"
    SIGN = "sign"
    CORRECT = "correct"
    ANSWER_REJECTION = "answer_rejection"
    NEXT_MEETING = "next_meeting"
    DECIDES_AGAIN = "decides_again"
    NEXT_BODY = "next_body"
    CIRCULATE = "circulate"
    ANNOUNCE = "announce"
    ANNOUNCE_NOW = "announce_now"  # the recorded letter is the circular
    FOLLOW = "follow"  # follow the announced plan
    KEEP = "keep"  # keep using the plan in force
    WATCH_REMARKS = "watch_remarks"  # follow up the remarks that an announcement left open
    SEND_ADDENDUM = "send_addendum"
    OFFERS_ANSWERED = "offers_answered"
    # Wait for the next batch of the national review.
    NEXT_BUNDLE = "next_bundle"
    FORWARD_NOTE = "forward_note"  # send a correction note to those who have the resolution
    NOTHING = "nothing"


class RelatedPlanAction(StrEnum):
    """The action required of the planners of related plans: a province's cluster, or a cluster's members."""

    CHECK_SHARED = "check_shared"  # the plan may change or may never be approved
    GO_ON = "go_on"


class MissedCutoff(StrEnum):
    """A collection that closed without the recipients' contribution."""

    # A cluster's collection of its provinces' input.
    INPUTS = "inputs_closed"
    # The national review's collection of submitted plans.
    INTAKE = "intake_closed"


_MAX_QUOTED_REMARKS: Final = 3  # per message
_NESDC: Final = group("nesdc", "TH")
_UNIT_ROLES: Final = {
    PlanLevel.PROVINCE: ("province_strategy", "province_office_head", "province_committee", "governor"),
    PlanLevel.CLUSTER: ("cluster_office", "cluster_committee", "cluster_head"),
}
_NEXT_ACTION_BY_OUTCOME: Final[Mapping[str, NextAction]] = {
    DecisionOutcome.REVISE: NextAction.REVISE,
    DecisionOutcome.NO_CHANGE: NextAction.SIGN_UNCHANGED,
    DecisionOutcome.RETURN: NextAction.CORRECT,
    DecisionOutcome.REJECT: NextAction.ANSWER_REJECTION,
    DecisionOutcome.DEFER: NextAction.NEXT_MEETING,
    DecisionOutcome.RECALLED: NextAction.DECIDES_AGAIN,
}
_NEXT_ACTION_BY_BODY: Final[Mapping[str, NextAction]] = {
    DecisionBody.PROVINCE_COMMITTEE: NextAction.SIGN,
    DecisionBody.CLUSTER_COMMITTEE: NextAction.SIGN,
    DecisionBody.CABINET: NextAction.ANNOUNCE,
}


def notify_decision(
    session: Session, document: Document, decision: Decision, *, notify_related: bool = True, letter: str = ""
) -> None:
    """Notify a unit of a body's decision on its plan.

    A national body's decision also goes to NESDC and, with `notify_related`, to the planners of related plans.
    """
    facts = _decision_facts(session, document, decision)
    next_action = _next_action_for_plan(document, decision)
    key = f"decision:{decision.id}"
    paper = session.get_one(PaperRecord, decision.paper_id) if decision.paper_id else None
    is_before_adoption = paper is not None and paper.kind == PaperRecordKind.BEFORE_ADOPTION
    if is_before_adoption:
        # Later steps may be long done, and an open task has its own notification.
        facts["next"] = next_action = NextAction.NOTHING
    if decision.outcome == DecisionOutcome.SIGN and decision.subject != DecisionSubject.REVIEW:
        facts["letter"] = letter
        if not is_before_adoption and served_unit_code(session) != NATION:
            facts["office_sends"] = True
    _notify_positions(
        session,
        document.plan_key,
        _unit_positions(document.level, document.unit),
        facts,
        key=key,
        actor_id=decision.actor,
        now=decision.at,
        task_position=_position_with_next_task(document, next_action) if decision.corrects is None else "",
        urgent_position=planner_group_of(document)
        if next_action is NextAction.NEXT_MEETING and facts["remarks"]
        else "",
    )
    if decision.body in NATIONAL_BODIES and decision.subject == DecisionSubject.PLAN:
        _notify_positions(
            session,
            document.plan_key,
            [_NESDC],
            _facts_for_other_offices(facts),
            key=key,
            actor_id=decision.actor,
            now=decision.at,
        )
        if notify_related:
            _notify_related_planners(session, document, decision, _related_planners(session, document))


def notify_correction_note(session: Session, note: EntryNote) -> None:
    """Notify a plan's planners if a note corrects a resolution of their unit's committee."""
    committees = (DecisionBody.PROVINCE_COMMITTEE, DecisionBody.CLUSTER_COMMITTEE)
    for document in plans_of_original(session, note.kind, note.entry_key):
        resolutions = select(Decision).where(Decision.document_id == document.id, Decision.body.in_(committees))
        for decision in session.scalars(resolutions).all():
            kind, key = original_of_decision(session, decision)
            if (kind, str(key)) == (note.kind, note.entry_key):
                _notify_positions(
                    session,
                    document.plan_key,
                    [planner_group_of(document)],
                    {"outcome": CORRECTION_ADDED, "reason": note.reason, "next": NextAction.FORWARD_NOTE},
                    key=f"note:{note.id}:{document.id}",
                    actor_id=note.author,
                    now=note.at,
                )
                break


def notify_meeting_results(session: Session, cycle: Cycle, decided: Sequence[tuple[Document, Decision]]) -> None:
    """Send the planners of related plans one message with a meeting's results.

    A cluster is notified about its provinces, and provinces about their cluster.
    """
    decisions_by_position: dict[str, list[tuple[Document, Decision]]] = defaultdict(list)
    for document, decision in decided:
        for position in _related_planners(session, document):
            decisions_by_position[position].append((document, decision))
    for position, plan_decisions in decisions_by_position.items():
        first = plan_decisions[0][1]
        # A skip is not the result of a meeting.
        if len(plan_decisions) == 1 or first.outcome == DecisionOutcome.SKIPPED:
            for document, decision in plan_decisions:
                _notify_related_planners(session, document, decision, [position])
            continue
        results = [
            {
                "unit": session.get_one(CycleUnit, (cycle.id, document.unit)).name,
                "outcome": decision.outcome,
                "word": decision.word,
                "reason": decision.comment,
            }
            for document, decision in plan_decisions
        ]
        facts: dict[str, object] = {
            "body": first.body,
            "results": results,
            "beside": _related_plan_action(plan_decision.outcome for _plan, plan_decision in plan_decisions),
        }
        facts |= _decider_facts(first)
        _notify_positions(
            session, cycle.code, [position], facts, key=f"meeting:{first.id}", actor_id=first.actor, now=first.at
        )


def _decision_facts(session: Session, document: Document, decision: Decision) -> dict[str, object]:
    next_action = _next_action_for_plan(document, decision)
    raised = select(Observation).where(Observation.document_id == document.id, Observation.decision_id == decision.id)
    remarks = session.scalars(raised.order_by(Observation.id)).all()
    return {
        "body": decision.body,
        "outcome": decision.outcome,
        "word": decision.word,
        "reason": decision.correction if next_action is NextAction.DECIDES_AGAIN else decision.comment,
        "corrected": decision.corrects is not None,
        "remarks": len(remarks),
        "named": [remark.text for remark in remarks[:_MAX_QUOTED_REMARKS]],
        "due_year": remarks[0].due_fiscal_year if remarks else None,
        "next": next_action,
        "edition": decision.edition_number,
        "fix_by": decision.fix_by.isoformat() if decision.fix_by else None,
        **_decider_facts(decision),
    }


def _decider_facts(decision: Decision) -> dict[str, object]:
    """Return the facts that identify who acted, for a skip, a paper record or a substitute's decision."""
    if decision.outcome == DecisionOutcome.SKIPPED:
        return {"decision": decision.id}
    if decision.paper_id is not None:
        return {"paper": decision.paper_id}
    is_substitute = split_capacity(decision.capacity)[1] is not None
    return {"by": decision.actor, "capacity": decision.capacity} if is_substitute else {}


def _next_action_for_plan(document: Document, decision: Decision) -> NextAction:
    has_ended = decision.outcome == DecisionOutcome.REJECT and document.state == DocumentState.REJECTED
    return NextAction.KEEP if has_ended else _next_action_for_decision(decision)


def _facts_for_other_offices(facts: Mapping[str, object]) -> Mapping[str, object]:
    return {**facts, "next": NextAction.CIRCULATE} if facts["next"] is NextAction.ANNOUNCE else facts


def notify_custom_step_return(
    session: Session, document: Document, task_id: str, facts: Mapping[str, object], *, by: str, now: dt.datetime
) -> None:
    """Notify a unit that a custom step has returned its plan."""
    unit_positions = _unit_positions(document.level, document.unit)
    drafters = planner_group_of(document)
    _notify_positions(
        session,
        document.plan_key,
        unit_positions,
        facts,
        key=f"check:{task_id}",
        actor_id=by,
        now=now,
        task_position=drafters,
    )


def withdraw_custom_step_return(session: Session, document: Document, task_id: str, *, now: dt.datetime) -> None:
    """Withdraw the notifications of a custom step's return, after its task was reopened."""
    people = {holder.person for holder in holders_of_any(session, _unit_positions(document.level, document.unit), now)}
    withdraw(session, people, f"result:check:{task_id}", now=now)


def notify_objection(session: Session, document: Document, reason: str, *, now: dt.datetime) -> None:
    """Notify everyone who was informed of a rejection that the plan's drafters object to it, and why."""
    if (rejection := last_rejection(session, document)) is not None:
        others = [
            position
            for position in _unit_positions(document.level, document.unit)
            if position != planner_group_of(document)
        ]
        facts = {"outcome": DecisionOutcome.OBJECT, "reason": reason, "next": NextAction.NEXT_MEETING}
        key = f"objection:{rejection.id}"
        for groups, group_facts in (
            (others, facts),
            ([_NESDC], facts),
            (_related_planners(session, document), facts | {"beside": RelatedPlanAction.GO_ON}),
        ):
            _notify_positions(session, document.plan_key, groups, group_facts, key=key, actor_id="", now=now)


def notify_plan_ended(
    session: Session, document: Document, offices: Collection[str], *, reason: str, actor: Actor, now: dt.datetime
) -> None:
    """Notify a unit, its offices, its cluster or members, and NESDC of which plan now applies."""
    next_action = NextAction.FOLLOW if document.state == DocumentState.ANNOUNCED else NextAction.KEEP
    groups = [*_unit_positions(document.level, document.unit), *_related_planners(session, document), *offices]
    carried_remarks = select(Observation.text).join(Carrying).order_by(Observation.id)
    open_remarks = session.scalars(
        carried_remarks.where(Carrying.document_id == document.id, Carrying.why == CarriedBy.ANNOUNCEMENT)
    ).all()
    facts = {
        "outcome": document.state,
        "reason": reason,
        "next": next_action,
        "stay_open": len(open_remarks),
        "review_skipped": bool(finished_with_skips(session, [document])),
        "named": list(open_remarks[:_MAX_QUOTED_REMARKS]),
    }
    _notify_positions(session, document.plan_key, groups, facts, key=f"ended:{document.id}", actor_id=actor.id, now=now)
    facts["next"] = NextAction.WATCH_REMARKS if open_remarks else NextAction.NOTHING
    _notify_positions(
        session, document.plan_key, [_NESDC], facts, key=f"ended:{document.id}", actor_id=actor.id, now=now
    )


def notify_plan_cancelled(session: Session, document: Document, *, reason: str, actor: Actor, now: dt.datetime) -> None:
    """Notify a unit that its plan is cancelled, if it has been notified of a decision on that plan."""
    if session.scalar(select(Decision.id).filter_by(document_id=document.id).limit(1)):
        facts = {"outcome": DocumentState.CANCELLED, "reason": reason, "next": NextAction.NOTHING}
        groups = _unit_positions(document.level, document.unit)
        key = f"cancelled:{document.id}:{now.isoformat()}"
        _notify_positions(session, document.plan_key, groups, facts, key=key, actor_id=actor.id, now=now)


def notify_input_result(session: Session, cluster: Document, cluster_input: ClusterInput, *, now: dt.datetime) -> None:
    """Notify a province of whether its input is included in this edition of its cluster's plan."""
    next_action = NextAction.OFFERS_ANSWERED if cluster_input.state == InputState.ACCEPTED else NextAction.NOTHING
    facts = {"outcome": cluster_input.state, "reason": cluster_input.comment, "next": next_action}
    groups = [group("province_strategy", cluster_input.province)]
    _notify_positions(
        session,
        cluster.plan_key,
        groups,
        facts,
        key=f"input:{cluster_input.id}:{cluster_input.state}",
        actor_id="",
        now=now,
    )


def notify_inputs_closed(session: Session, cluster: Document, missing: Collection[str], *, now: dt.datetime) -> None:
    """Notify provinces that their cluster is continuing without their input."""
    facts = {"outcome": MissedCutoff.INPUTS, "next": NextAction.SEND_ADDENDUM}
    groups = [group("province_strategy", province) for province in missing]
    _notify_positions(session, cluster.plan_key, groups, facts, key=f"inputs:{cluster.id}", actor_id="", now=now)


def withdraw_inputs_closed(session: Session, cluster: Document, missing: Collection[str], *, now: dt.datetime) -> None:
    """Withdraw the notifications that a cluster continues without input, after the closing was undone."""
    groups = [group("province_strategy", province) for province in missing]
    people = {holder.person for holder in holders_of_any(session, groups, now)}
    withdraw(session, people, f"result:inputs:{cluster.id}", now=now)


def notify_intake_closed(session: Session, document: Document, batch_number: int, *, now: dt.datetime) -> None:
    """Notify a plan's drafters that a batch is going to the regions without their plan."""
    facts = {"outcome": MissedCutoff.INTAKE, "next": NextAction.NEXT_BUNDLE}
    _notify_positions(
        session,
        document.plan_key,
        [planner_group_of(document)],
        facts,
        key=_intake_key(document, batch_number),
        actor_id="",
        now=now,
    )


def withdraw_intake_closed(session: Session, document: Document, batch_number: int, *, now: dt.datetime) -> None:
    """Withdraw the notifications that an intake was closed, after the closing was undone."""
    people = {holder.person for holder in holders_of_any(session, [planner_group_of(document)], now)}
    withdraw(session, people, f"result:{_intake_key(document, batch_number)}", now=now)


def _intake_key(document: Document, batch_number: int) -> str:
    return f"intake:{document.id}:{batch_number}"


def _next_action_for_decision(decision: Decision) -> NextAction:
    if decision.outcome in _NEXT_ACTION_BY_OUTCOME:
        return _NEXT_ACTION_BY_OUTCOME[decision.outcome]
    # Either the central team noted "no revision", or a skip leads to revision.
    if decision.subject == DecisionSubject.REVIEW:
        return NextAction.NOTHING if decision.body == DecisionBody.CENTRAL_TEAM else NextAction.REVISE
    if decision.body == DecisionBody.CABINET and decision.paper_id is not None:
        return NextAction.ANNOUNCE_NOW
    return _NEXT_ACTION_BY_BODY.get(decision.body, NextAction.NEXT_BODY)


def _position_with_next_task(document: Document, next_action: NextAction) -> str:
    """Return the position that gets a task from a result. The task's notification is its only message."""
    if next_action in {NextAction.SIGN, NextAction.SIGN_UNCHANGED}:
        return group(signer_of(document), document.unit)
    # A cluster waits for its members before it revises.
    revises_now = next_action is NextAction.REVISE and document.level == PlanLevel.PROVINCE
    return (
        planner_group_of(document)
        if revises_now or next_action in {NextAction.CORRECT, NextAction.ANSWER_REJECTION}
        else ""
    )


def _unit_positions(level: str, unit: str) -> list[str]:
    return [group(role, unit) for role in _UNIT_ROLES[PlanLevel(level)]]


def _related_planners(session: Session, document: Document) -> list[str]:
    """Return the planning positions of a province's cluster, or of a cluster's members."""
    if document.level == PlanLevel.PROVINCE:
        cluster = session.get_one(CycleUnit, (document.cycle_id, document.unit)).cluster
        return [group("cluster_office", cluster)] if cluster else []
    members = select(CycleUnit.unit).where(CycleUnit.cycle_id == document.cycle_id, CycleUnit.cluster == document.unit)
    return [group("province_strategy", member) for member in session.scalars(members)]


def _notify_related_planners(session: Session, document: Document, decision: Decision, groups: Collection[str]) -> None:
    """Notify the planners of related plans of a result and of the action that it requires of them."""
    facts = {
        **_facts_for_other_offices(_decision_facts(session, document, decision)),
        "beside": _related_plan_action([decision.outcome]),
    }
    _notify_positions(
        session,
        document.plan_key,
        groups,
        facts,
        key=f"decision:{decision.id}",
        actor_id=decision.actor,
        now=decision.at,
    )


def _related_plan_action(outcomes: Iterable[str]) -> RelatedPlanAction:
    return (
        RelatedPlanAction.GO_ON
        if {DecisionOutcome.RETURN, DecisionOutcome.REJECT}.isdisjoint(outcomes)
        else RelatedPlanAction.CHECK_SHARED
    )


def _notify_positions(
    session: Session,
    business_key: str,
    groups: Collection[str],
    facts: Mapping[str, object],
    *,
    key: str,
    actor_id: str,
    now: dt.datetime,
    task_position: str = "",
    urgent_position: str = "",
) -> None:
    """Notify each holder of these positions once, except the actor who caused the result.

    Holders of `task_position` get the result together with their new task. For holders of `urgent_position`, it is
    urgent.
    """
    holders = holders_of_any(session, groups, now)
    positions = {holder.person: holder.position for holder in holders}
    task_recipients = {holder.person for holder in holders if holder.position == task_position}
    must_answer = {holder.person for holder in holders if holder.position == urgent_position}
    # If a substitute decided, the position's appointed holder learns that it was done on their behalf.
    acted_in = split_capacity(str(facts.get("capacity", "")))[0]
    acted_for = {
        holder.person: {"for_you": True} for holder in holders if holder.position == acted_in and holder.order is None
    }
    notices = [
        Notice(
            person_id=person,
            kind=MessageKind.PLAN_RESULT,
            key=f"result:{key}",
            facts={
                **facts,
                **acted_for.get(person, {}),
                "business_key": business_key,
                "group": position,
                "as": "concerned",
            },
            urgent=person in must_answer,
            with_task=person in task_recipients,
        )
        for person, position in sorted(positions.items())
        if person != actor_id
    ]
    notify(session, notices, now=now)

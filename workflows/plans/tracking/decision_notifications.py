"""Tells units and offices of each result: what was decided on a plan, why, and what they have to do."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from enum import StrEnum
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from engine import Actor
from workflows.notifications.kinds import MessageKind
from workflows.notifications.messages import Notice, notify
from workflows.notifications.muting import withdraw
from workflows.organization.bodies import Body, Outcome
from workflows.organization.positions.capacities import holders_of_any, split_capacity
from workflows.organization.roles import group
from workflows.plans.editions.edition_status import last_rejection
from workflows.plans.editions.lifecycle import drafters_of, signer_of
from workflows.plans.models import (
    Carrying,
    ClusterInput,
    Cycle,
    CycleUnit,
    Decision,
    Document,
    Observation,
    PaperKind,
    PaperRecord,
)
from workflows.plans.states import NATIONAL, CarriedBy, DocumentState, InputState, Level, Subject
from workflows.plans.tracking.skipped_reviews import finished_with_skips


class Next(StrEnum):
    """What follows from a result for those who are told."""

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
    FOLLOW = "follow"  # the announced plan
    KEEP = "keep"  # the plan in force
    WATCH_REMARKS = "watch_remarks"  # those that an announcement has left open
    SEND_ADDENDUM = "send_addendum"
    OFFERS_ANSWERED = "offers_answered"
    NEXT_BUNDLE = "next_bundle"
    NOTHING = "nothing"


class Beside(StrEnum):
    """What those have to do who write the plan of its cluster, or of its members."""

    CHECK_SHARED = "check_shared"  # the plan may change, or may not come
    GO_ON = "go_on"


class Closed(StrEnum):
    """What was closed without those who are told."""

    INPUTS = "inputs_closed"
    INTAKE = "intake_closed"


_NAMED: Final = 3  # remarks in one message
_DESK: Final = group("nesdc", "TH")
_OF_A_UNIT: Final = {
    Level.PROVINCE: ("province_strategy", "province_office_head", "province_committee", "governor"),
    Level.CLUSTER: ("cluster_office", "cluster_committee", "cluster_head"),
}
_BY_OUTCOME: Final[Mapping[str, Next]] = {
    Outcome.REVISE: Next.REVISE,
    Outcome.NO_CHANGE: Next.SIGN_UNCHANGED,
    Outcome.RETURN: Next.CORRECT,
    Outcome.REJECT: Next.ANSWER_REJECTION,
    Outcome.DEFER: Next.NEXT_MEETING,
    Outcome.RECALLED: Next.DECIDES_AGAIN,
}
_BY_BODY: Final[Mapping[str, Next]] = {
    Body.PROVINCE_COMMITTEE: Next.SIGN,
    Body.CLUSTER_COMMITTEE: Next.SIGN,
    Body.CABINET: Next.ANNOUNCE,
}


def tell_decided(
    session: Session, document: Document, decision: Decision, *, beside: bool = True, letter: str = ""
) -> None:
    """Tell a unit what a body has decided on its plan; of a national body the desk too, and those `beside` the plan."""
    said, then, key = _facts(session, document, decision), _then(document, decision), f"decision:{decision.id}"
    if decision.paper_id and session.get_one(PaperRecord, decision.paper_id).kind == PaperKind.BEFORE_ADOPTION:
        said["next"] = then = Next.NOTHING  # what followed may be long done; an open task has its own notification
    if decision.outcome == Outcome.SIGN and decision.subject != Subject.REVIEW:
        said["letter"] = letter
    _tell(
        session,
        document.plan_key,
        _of_unit(document.level, document.unit),
        said,
        key=key,
        by=decision.actor,
        now=decision.at,
        with_task=_gets_a_task(document, then) if decision.corrects is None else "",
        at_once=drafters_of(document) if then is Next.NEXT_MEETING and said["remarks"] else "",
    )
    if decision.body in NATIONAL and decision.subject == Subject.PLAN:
        _tell(session, document.plan_key, [_DESK], _for_others(said), key=key, by=decision.actor, now=decision.at)
        if beside:
            _tell_beside(session, document, decision, _beside(session, document))


def tell_meeting(session: Session, cycle: Cycle, decided: Sequence[tuple[Document, Decision]]) -> None:
    """Tell a cluster in one message what a meeting has decided on its provinces, and these of their cluster."""
    of_group: dict[str, list[tuple[Document, Decision]]] = defaultdict(list)
    for document, decision in decided:
        for position in _beside(session, document):
            of_group[position].append((document, decision))
    for position, some in of_group.items():
        first = some[0][1]
        if len(some) == 1 or first.outcome == Outcome.SKIPPED:  # then no meeting has decided
            for document, decision in some:
                _tell_beside(session, document, decision, [position])
            continue
        results = [
            {
                "unit": session.get_one(CycleUnit, (cycle.id, document.unit)).name,
                "outcome": decision.outcome,
                "word": decision.word,
                "reason": decision.comment,
            }
            for document, decision in some
        ]
        said: dict[str, object] = {
            "body": first.body,
            "results": results,
            "beside": _theirs(one.outcome for _plan, one in some),
        }
        said |= _by_whom(first)
        _tell(session, cycle.code, [position], said, key=f"meeting:{first.id}", by=first.actor, now=first.at)


def _facts(session: Session, document: Document, decision: Decision) -> dict[str, object]:
    then = _then(document, decision)
    raised = select(Observation).where(Observation.document_id == document.id, Observation.decision_id == decision.id)
    remarks = session.scalars(raised.order_by(Observation.id)).all()
    return {
        "body": decision.body,
        "outcome": decision.outcome,
        "word": decision.word,
        "reason": decision.correction if then is Next.DECIDES_AGAIN else decision.comment,
        "corrected": decision.corrects is not None,
        "remarks": len(remarks),
        "named": [one.text for one in remarks[:_NAMED]],
        "due_year": remarks[0].due_fiscal_year if remarks else None,
        "next": then,
        "edition": decision.edition_number,
        "fix_by": decision.fix_by.isoformat() if decision.fix_by else None,
        **_by_whom(decision),
    }


def _by_whom(decision: Decision) -> dict[str, object]:
    """Return by what it is found who has decided, where that was not the body itself."""
    if decision.outcome == Outcome.SKIPPED:
        return {"decision": decision.id}
    if decision.paper_id is not None:
        return {"paper": decision.paper_id}
    is_substitute = split_capacity(decision.capacity)[1] is not None
    return {"by": decision.actor, "capacity": decision.capacity} if is_substitute else {}


def _then(document: Document, decision: Decision) -> Next:
    has_ended = decision.outcome == Outcome.REJECT and document.state == DocumentState.REJECTED
    return Next.KEEP if has_ended else _next(decision)


def _for_others(said: Mapping[str, object]) -> Mapping[str, object]:
    return {**said, "next": Next.CIRCULATE} if said["next"] is Next.ANNOUNCE else said


def tell_checked(
    session: Session, document: Document, task_id: str, said: Mapping[str, object], *, by: str, now: dt.datetime
) -> None:
    """Tell a unit that the task of an added step has sent its plan back."""
    unit, writers = _of_unit(document.level, document.unit), drafters_of(document)
    _tell(session, document.plan_key, unit, said, key=f"check:{task_id}", by=by, now=now, with_task=writers)


def withdraw_checked(session: Session, document: Document, task_id: str, *, now: dt.datetime) -> None:
    """Withdraw what was told of such a task before it was taken back."""
    people = {holder.person for holder in holders_of_any(session, _of_unit(document.level, document.unit), now)}
    withdraw(session, people, f"result:check:{task_id}", now=now)


def tell_objected(session: Session, document: Document, reason: str, *, now: dt.datetime) -> None:
    """Tell those who heard of a rejection that the writers of the plan ask for it to be looked at again, and why."""
    if (rejection := last_rejection(session, document)) is not None:
        others = [one for one in _of_unit(document.level, document.unit) if one != drafters_of(document)]
        said = {"outcome": Outcome.OBJECT, "reason": reason, "next": Next.NEXT_MEETING}
        key = f"objection:{rejection.id}"
        for groups, told in (
            (others, said),
            ([_DESK], said),
            (_beside(session, document), said | {"beside": Beside.GO_ON}),
        ):
            _tell(session, document.plan_key, groups, told, key=key, by="", now=now)


def tell_ended(
    session: Session, document: Document, offices: Collection[str], *, reason: str, actor: Actor, now: dt.datetime
) -> None:
    """Tell a unit, its offices, its cluster or members, and the national desk, which plan holds from now on."""
    then = Next.FOLLOW if document.state == DocumentState.ANNOUNCED else Next.KEEP
    groups = [*_of_unit(document.level, document.unit), *_beside(session, document), *offices]
    left = select(Observation.text).join(Carrying).order_by(Observation.id)
    named = session.scalars(
        left.where(Carrying.document_id == document.id, Carrying.why == CarriedBy.ANNOUNCEMENT)
    ).all()
    said = {
        "outcome": document.state,
        "reason": reason,
        "next": then,
        "stay_open": len(named),
        "review_skipped": bool(finished_with_skips(session, [document])),
        "named": list(named[:_NAMED]),
    }
    _tell(session, document.plan_key, groups, said, key=f"ended:{document.id}", by=actor.id, now=now)
    said["next"] = Next.WATCH_REMARKS if named else Next.NOTHING
    _tell(session, document.plan_key, [_DESK], said, key=f"ended:{document.id}", by=actor.id, now=now)


def tell_input(session: Session, cluster: Document, sent: ClusterInput, *, now: dt.datetime) -> None:
    """Tell a province whether its input is in this edition of its cluster's plan."""
    then = Next.OFFERS_ANSWERED if sent.state == InputState.ACCEPTED else Next.NOTHING
    said = {"outcome": sent.state, "reason": sent.comment, "next": then}
    groups = [group("province_strategy", sent.province)]
    _tell(session, cluster.plan_key, groups, said, key=f"input:{sent.id}:{sent.state}", by="", now=now)


def tell_inputs_closed(session: Session, cluster: Document, missing: Collection[str], *, now: dt.datetime) -> None:
    """Tell provinces that their cluster goes on without their input."""
    said = {"outcome": Closed.INPUTS, "next": Next.SEND_ADDENDUM}
    groups = [group("province_strategy", province) for province in missing]
    _tell(session, cluster.plan_key, groups, said, key=f"inputs:{cluster.id}", by="", now=now)


def tell_intake_closed(session: Session, document: Document, bundle: int, *, now: dt.datetime) -> None:
    """Tell those who write a plan that a bundle goes to the regions without it."""
    said = {"outcome": Closed.INTAKE, "next": Next.NEXT_BUNDLE}
    _tell(session, document.plan_key, [drafters_of(document)], said, key=_intake_key(document, bundle), by="", now=now)


def withdraw_intake_closed(session: Session, document: Document, bundle: int, *, now: dt.datetime) -> None:
    """Withdraw what was told of a closing that is taken back."""
    people = {holder.person for holder in holders_of_any(session, [drafters_of(document)], now)}
    withdraw(session, people, f"result:{_intake_key(document, bundle)}", now=now)


def _intake_key(document: Document, bundle: int) -> str:
    return f"intake:{document.id}:{bundle}"


def _next(decision: Decision) -> Next:
    if decision.outcome in _BY_OUTCOME:
        return _BY_OUTCOME[decision.outcome]
    if decision.subject == Subject.REVIEW:  # noted by the nation, or left out: then the plan is revised
        return Next.NOTHING if decision.body == Body.CENTRAL_TEAM else Next.REVISE
    if decision.body == Body.CABINET and decision.paper_id is not None:
        return Next.ANNOUNCE_NOW
    return _BY_BODY.get(decision.body, Next.NEXT_BODY)


def _gets_a_task(document: Document, then: Next) -> str:
    """Return who gets a task by a result: the news of that task is their one message of it."""
    if then in {Next.SIGN, Next.SIGN_UNCHANGED}:
        return group(signer_of(document), document.unit)
    revises_now = then is Next.REVISE and document.level == Level.PROVINCE  # a cluster waits for its members first
    return drafters_of(document) if revises_now or then in {Next.CORRECT, Next.ANSWER_REJECTION} else ""


def _of_unit(level: str, unit: str) -> list[str]:
    return [group(role, unit) for role in _OF_A_UNIT[Level(level)]]


def _beside(session: Session, document: Document) -> list[str]:
    """Return those who write the plans beside one: of the members of a cluster, of the cluster of a province."""
    if document.level == Level.PROVINCE:
        cluster = session.get_one(CycleUnit, (document.cycle_id, document.unit)).cluster
        return [group("cluster_office", cluster)] if cluster else []
    members = select(CycleUnit.unit).where(CycleUnit.cycle_id == document.cycle_id, CycleUnit.cluster == document.unit)
    return [group("province_strategy", member) for member in session.scalars(members)]


def _tell_beside(session: Session, document: Document, decision: Decision, groups: Collection[str]) -> None:
    """Tell those who write the plans beside one of a result, with what is theirs to do."""
    said = {**_for_others(_facts(session, document, decision)), "beside": _theirs([decision.outcome])}
    _tell(session, document.plan_key, groups, said, key=f"decision:{decision.id}", by=decision.actor, now=decision.at)


def _theirs(outcomes: Iterable[str]) -> Beside:
    return Beside.GO_ON if {Outcome.RETURN, Outcome.REJECT}.isdisjoint(outcomes) else Beside.CHECK_SHARED


def _tell(
    session: Session,
    business_key: str,
    groups: Collection[str],
    said: Mapping[str, object],
    *,
    key: str,
    by: str,
    now: dt.datetime,
    with_task: str = "",
    at_once: str = "",
) -> None:
    """Tell each who acts in one of these positions once; nobody of their own act."""
    holders = holders_of_any(session, groups, now)
    positions = {holder.person: holder.position for holder in holders}
    get_a_task = {holder.person for holder in holders if holder.position == with_task}
    must_answer = {holder.person for holder in holders if holder.position == at_once}
    acted_in = split_capacity(str(said.get("capacity", "")))[0]
    acted_for = {one.person: {"for_you": True} for one in holders if one.position == acted_in and one.order is None}
    notices = [
        Notice(
            person_id=person,
            kind=MessageKind.PLAN_RESULT,
            key=f"result:{key}",
            facts={
                **said,
                **acted_for.get(person, {}),
                "business_key": business_key,
                "group": position,
                "as": "concerned",
            },
            urgent=person in must_answer,
            with_task=person in get_a_task,
        )
        for person, position in sorted(positions.items())
        if person != by
    ]
    notify(session, notices, now=now)

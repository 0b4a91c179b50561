"""Tells units and offices of each result: what was decided on a plan, why, and what they have to do."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping
from enum import StrEnum
from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from engine import Actor
from workflows.notifications import MessageKind, Notice, notify
from workflows.notifications.muting import withdraw
from workflows.organization.capacities import holders_of_any, split_capacity
from workflows.organization.roles import group
from workflows.plans.documents import drafters_of, signer_of
from workflows.plans.models import Carrying, ClusterInput, CycleUnit, Decision, Document, Observation
from workflows.plans.states import NATIONAL, Body, CarriedBy, DocumentState, Level, Outcome, Subject
from workflows.plans.verdicts import last_rejection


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
    FOLLOW = "follow"  # the announced plan
    KEEP = "keep"  # the plan in force
    WATCH_REMARKS = "watch_remarks"  # those that an announcement has left open
    SEND_ADDENDUM = "send_addendum"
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


def tell_decided(session: Session, document: Document, decision: Decision) -> None:
    """Tell a unit what a body has decided on its plan; of a national body those who review or build on it too."""
    has_ended = decision.outcome == Outcome.REJECT and document.state == DocumentState.REJECTED
    then = Next.KEEP if has_ended else _next(decision)
    remarks = session.scalar(
        select(func.count()).where(Observation.document_id == document.id, Observation.decision_id == decision.id)
    )
    said = {
        "body": decision.body,
        "outcome": decision.outcome,
        "word": decision.word,
        "reason": decision.correction if then is Next.DECIDES_AGAIN else decision.comment,
        "corrected": decision.corrects is not None,
        "remarks": remarks,
        "next": then,
        "edition": decision.edition_number,
        "fix_by": decision.fix_by.isoformat() if decision.fix_by else None,
    }
    if decision.outcome == Outcome.SKIPPED:
        said |= {"decision": decision.id}
    elif split_capacity(decision.capacity)[1] is not None:
        said |= {"by": decision.actor, "capacity": decision.capacity}
    _tell(
        session,
        document,
        _of_unit(document.level, document.unit),
        said,
        key=f"decision:{decision.id}",
        by=decision.actor,
        now=decision.at,
        with_task=_gets_a_task(document, then) if decision.corrects is None else "",
        at_once=drafters_of(document) if then is Next.NEXT_MEETING and remarks else "",
    )
    if decision.body in NATIONAL and decision.subject == Subject.PLAN:
        told = said | {"next": Next.CIRCULATE if then is Next.ANNOUNCE else then}
        _tell_around(session, document, told, key=f"decision:{decision.id}", by=decision.actor, now=decision.at)


def tell_objected(session: Session, document: Document, reason: str, *, now: dt.datetime) -> None:
    """Tell those who heard of a rejection that the writers of the plan ask for it to be looked at again, and why."""
    if (rejection := last_rejection(session, document)) is not None:
        others = [one for one in _of_unit(document.level, document.unit) if one != drafters_of(document)]
        said = {"outcome": Outcome.OBJECT, "reason": reason, "next": Next.NEXT_MEETING}
        _tell(session, document, others, said, key=f"objection:{rejection.id}", by="", now=now)
        _tell_around(session, document, said, key=f"objection:{rejection.id}", by="", now=now)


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
        "named": list(named[:_NAMED]),
    }
    _tell(session, document, groups, said, key=f"ended:{document.id}", by=actor.id, now=now)
    said["next"] = Next.WATCH_REMARKS if named else Next.NOTHING
    _tell(session, document, [_DESK], said, key=f"ended:{document.id}", by=actor.id, now=now)


def tell_input(session: Session, cluster: Document, sent: ClusterInput, *, now: dt.datetime) -> None:
    """Tell a province whether its input is in this edition of its cluster's plan."""
    said = {"outcome": sent.state, "reason": sent.comment, "next": Next.NOTHING}
    groups = [group("province_strategy", sent.province)]
    _tell(session, cluster, groups, said, key=f"input:{sent.id}:{sent.state}", by="", now=now)


def tell_inputs_closed(session: Session, cluster: Document, missing: Collection[str], *, now: dt.datetime) -> None:
    """Tell provinces that their cluster goes on without their input."""
    said = {"outcome": Closed.INPUTS, "next": Next.SEND_ADDENDUM}
    groups = [group("province_strategy", province) for province in missing]
    _tell(session, cluster, groups, said, key=f"inputs:{cluster.id}", by="", now=now)


def tell_intake_closed(session: Session, document: Document, bundle: int, *, now: dt.datetime) -> None:
    """Tell those who write a plan that a bundle goes to the regions without it."""
    said = {"outcome": Closed.INTAKE, "next": Next.NEXT_BUNDLE}
    _tell(session, document, [drafters_of(document)], said, key=_intake_key(document, bundle), by="", now=now)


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


def _tell_around(
    session: Session, document: Document, said: Mapping[str, object], *, key: str, by: str, now: dt.datetime
) -> None:
    """Tell the national desk, and those who write the plans beside one with what is theirs to do."""
    _tell(session, document, [_DESK], said, key=key, by=by, now=now)
    theirs = Beside.CHECK_SHARED if said["outcome"] in {Outcome.RETURN, Outcome.REJECT} else Beside.GO_ON
    _tell(session, document, _beside(session, document), {**said, "beside": theirs}, key=key, by=by, now=now)


def _tell(
    session: Session,
    document: Document,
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
    notices = [
        Notice(
            person_id=person,
            kind=MessageKind.PLAN_RESULT,
            key=f"result:{key}",
            facts={**said, "business_key": document.plan_key, "group": position, "as": "concerned"},
            urgent=person in must_answer,
            with_task=person in get_a_task,
        )
        for person, position in sorted(positions.items())
        if person != by
    ]
    notify(session, notices, now=now)

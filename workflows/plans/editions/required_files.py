"""What must be with an edition when a step sends it on: a table by process and step that administrators change."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum
from typing import Final, NamedTuple

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from engine import Actor, Prepared
from workflows.core.database.read_cache import once_per_reading
from workflows.core.errors import DomainError
from workflows.organization.assignees import ACTION_PLAN
from workflows.organization.safeguards.last_administrator import take_turns
from workflows.organization.safeguards.two_person_rule import guard
from workflows.plans.editions.generated_minutes import generated_minutes
from workflows.plans.editions.printed_documents import roles_among, stand_ins
from workflows.plans.models import Document, Edition, EnclosureRule
from workflows.plans.records import FILES
from workflows.plans.states import NAMING_PEOPLE, UPLOADED, FileRole, Level


class Demand(StrEnum):
    """How much a kind of file is asked for at a step."""

    REQUIRED = "required"  # nothing goes on without it
    REASON = "reason"  # without it only with a reason
    FREE = "free"  # as one likes


class SendingStep(NamedTuple):
    """A step by which an edition goes on."""

    process_id: str
    element_id: str


SIGNING: Final = "sign_submission"
SIGNINGS: Final = frozenset({SIGNING, "sign_unchanged"})
"""The signatures after which the centre hears from a unit."""
COMMITTEE: Final = "committee_resolution"
INVITING: Final = "sign_invitation"
DECIDING: Final = frozenset({INVITING, COMMITTEE, SIGNING})
"""The steps in which the unit itself decides on an edition, and can send it back to its writers."""
OPINING: Final = ("consultation", "give_opinion")
"""The step of each invited office; partners do not learn whose the others are."""
MEETING: Final = SendingStep("consultation", "plan_meeting")
"""It sends an edition on only where it puts another in the place of the one that came to the consultation."""
AMENDING: Final = SendingStep("consultation", "amend_draft")
MINUTES: Final = (MEETING.process_id, "hold_meeting")
ANSWERING: Final = (MEETING.process_id, "answer")
PUBLISHING: Final = (MEETING.process_id, "publish_answers")
ANNOUNCING: Final = "announce"
RANKING: Final = SendingStep(ACTION_PLAN, "rank")
RESOLVING: Final = SendingStep(ACTION_PLAN, COMMITTEE)
"""The step that seals an action plan."""
LIST_STEPS: Final = (RANKING, SendingStep(ACTION_PLAN, "correct"), RESOLVING)

STEPS: Final = (
    *(
        SendingStep(process, element)
        for process in ("provincial-plan", "cluster-plan")
        for element in ("draft", "amend", "correct", SIGNING)
    ),
    MEETING,
    AMENDING,
    RESOLVING,
    SendingStep(ACTION_PLAN, SIGNING),
)
"""The steps of the shipped processes for which something can be asked."""

SENDING_STEPS: Final = tuple(step for step in STEPS if step.element_id != SIGNING and step not in {MEETING, RESOLVING})
"""Those by which the writers of a plan always send an edition on."""

_BOOK: Final = {FileRole.PLAN: Demand.REQUIRED}
_SUBMITTED: Final = {FileRole.FORMS: Demand.REASON, FileRole.MINUTES: Demand.REASON}
_SHIPPED: Final[Mapping[SendingStep, Mapping[FileRole, Demand]]] = {
    **dict.fromkeys((*SENDING_STEPS, MEETING), _BOOK),
    SendingStep("provincial-plan", SIGNING): {**_SUBMITTED, FileRole.SURVEY: Demand.REASON},
    SendingStep("cluster-plan", SIGNING): _SUBMITTED,  # a cluster makes no survey
}


@dataclass(frozen=True, slots=True)
class Rule:
    """What is asked for now; who has changed it, where somebody has."""

    demand: Demand
    changed_by: str = ""
    changed_at: dt.datetime | None = None
    request_id: int | None = None


class RuleChanged(DomainError):
    """Expected the rule that was looked at, but somebody has changed it meanwhile.

    Someone else changed the rule on required files after the page was opened.
    """

    code = "enclosure_rule_changed"


class EnclosuresMissing(DomainError):
    """Expected all files that the step asks for, but some are missing; add them, or say why where that is enough."""

    code = "enclosures_missing"

    def __init__(self, missing: Mapping[FileRole, Demand], level: str) -> None:
        super().__init__(missing=[str(role) for role in missing])
        self.missing, self.level = dict(missing), level


_LATEST: Final = select(func.max(EnclosureRule.id)).group_by(
    EnclosureRule.process_id, EnclosureRule.element_id, EnclosureRule.role
)
_CHANGED: Final = Prepared(select(EnclosureRule.__table__).where(EnclosureRule.id.in_(_LATEST)))


@once_per_reading
def _changed_rules(session: Session) -> dict[tuple[str, str, str], Rule]:
    """Return what administrators have set, by process, element and kind of file."""
    session.flush()
    return {
        (row["process_id"], row["element_id"], row["role"]): Rule(
            Demand(row["demand"]), row["actor"], row["at"], row["request_id"]
        )
        for row in _CHANGED.rows(session.connection(), {})
    }


def rules_of(session: Session, step: SendingStep) -> dict[FileRole, Rule]:
    """Return what a step asks for, by kind of file."""
    changed, shipped = _changed_rules(session), _SHIPPED.get(step, {})
    return {
        role: changed.get((step.process_id, step.element_id, role)) or Rule(shipped.get(role, Demand.FREE))
        for role in UPLOADED
    }


def signing_of(document: Document) -> SendingStep:
    """Return the step at which a plan is signed and handed in."""
    if document.is_action_plan:
        return SendingStep(ACTION_PLAN, SIGNING)
    return SendingStep("cluster-plan" if document.level == Level.CLUSTER else "provincial-plan", SIGNING)


def change_rule(
    session: Session,
    step: SendingStep,
    role: FileRole,
    demand: Demand,
    *,
    seen: Demand | None = None,
    actor: Actor,
    now: dt.datetime,
) -> bool:
    """Ask for a kind of file at a step more or less than until now; False when it is so already.

    Raises:
        RuleChanged: What was `seen` is no longer asked for, and somebody else has changed it to a third.
    """
    take_turns(session)
    guard(session, actor, "enclosures")
    present = rules_of(session, step)[role].demand
    if present is demand:
        return False
    if seen not in {None, present}:
        raise RuleChanged(f"Expected {role} to be {seen} at {step.element_id}, but it is {present}.", role=str(role))
    row = EnclosureRule(
        process_id=step.process_id, element_id=step.element_id, role=role, demand=demand, actor=actor.id,
        capacity=actor.capacity, at=now,
    )  # fmt: skip
    session.add(row)
    session.flush()
    return True


def missing_at(
    session: Session, step: SendingStep, document: Document, edition: Edition | None
) -> dict[FileRole, Demand]:
    """Return what a step asks for and an edition lacks; what is with the plan as a whole counts for each."""
    asked = {role: rule.demand for role, rule in rules_of(session, step).items() if rule.demand is not Demand.FREE}
    if not asked:
        return {}
    places = {None, edition.id if edition else None}
    files = [file for file in FILES.of(session, document.id) if file.edition_id in places]
    there = roles_among(files, stand_ins(session, files))
    absent = [role for role in asked if role not in there]
    minutes = generated_minutes(session, document.id)
    return {
        role: asked[role] for role in minutes.still_missing(absent, document.id, edition.number if edition else None)
    }


def missing_ahead(session: Session, step: SendingStep, document: Document, edition: Edition) -> tuple[FileRole, ...]:
    """Return what the signature will ask for and an edition lacks, for the steps before it: told, never refused.

    The papers of meetings come with the meetings, which are still ahead of the first draft.
    """
    if step not in SENDING_STEPS and step != SendingStep(signing_of(document).process_id, COMMITTEE):
        return ()
    to_come = NAMING_PEOPLE if step.element_id == "draft" else ()
    return tuple(role for role in missing_at(session, signing_of(document), document, edition) if role not in to_come)

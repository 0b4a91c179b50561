"""The files that an edition must have when a step submits it.

An edition is a version of a plan, and a file's role is its kind, such as plan book or minutes. Administrators can
change the rules for each step. The constants identify steps of the built-in BPMN processes, by element ID or by process
ID and element ID. Errors and approval requests call required files "enclosures".
"""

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
from workflows.organization.safeguards.last_administrator import lock_administration
from workflows.organization.safeguards.two_person_rule import enforce_two_person_rule
from workflows.plans.editions.generated_minutes import generated_minutes
from workflows.plans.editions.printed_documents import find_substituted_roles, roles_among
from workflows.plans.models import Document, Edition, RequiredFileRule
from workflows.plans.records import FILES
from workflows.plans.states import NAMING_PEOPLE, UPLOADED, FileRole, PlanLevel


class Demand(StrEnum):
    """How strictly a step requires a kind of file."""

    REQUIRED = "required"  # the step cannot be completed without the file
    REASON = "reason"  # the file may be omitted with a reason
    FREE = "free"  # the file is optional


class SendingStep(NamedTuple):
    """A process step that submits an edition."""

    process_id: str
    element_id: str


SIGNING: Final = "sign_submission"
SIGNINGS: Final = frozenset({SIGNING, "sign_unchanged"})
"""The signing steps after which a unit reports to the national level."""
COMMITTEE: Final = "committee_resolution"
INVITING: Final = "sign_invitation"
DECIDING: Final = frozenset({INVITING, COMMITTEE, SIGNING})
"""The steps in which the unit itself decides on an edition and can return it to the planners."""
OPINING: Final = ("consultation", "give_opinion")
"""The step in which each invited office gives its opinion. Partners are not shown who has the other such tasks."""
MEETING: Final = SendingStep("consultation", "plan_meeting")
"""This step submits an edition only if it replaces the edition that was sent to the consultation."""
AMENDING: Final = SendingStep("consultation", "amend_draft")
MINUTES: Final = (MEETING.process_id, "hold_meeting")
ANSWERING: Final = (MEETING.process_id, "answer")
PUBLISHING: Final = (MEETING.process_id, "publish_answers")
ANNOUNCING: Final = "announce"
RANKING: Final = SendingStep(ACTION_PLAN, "rank")
RESOLVING: Final = SendingStep(ACTION_PLAN, COMMITTEE)
"""The committee's resolution, which makes an annual action plan (a ranked budget request) read-only."""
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
"""The steps of the built-in processes that can require files."""

SENDING_STEPS: Final = tuple(step for step in STEPS if step.element_id != SIGNING and step not in {MEETING, RESOLVING})
"""The steps in which the planners always submit an edition."""

_BOOK_DEMANDS: Final = {FileRole.PLAN: Demand.REQUIRED}
_SUBMISSION_DEMANDS: Final = {FileRole.FORMS: Demand.REASON, FileRole.MINUTES: Demand.REASON}
_DEFAULT_DEMANDS: Final[Mapping[SendingStep, Mapping[FileRole, Demand]]] = {
    **dict.fromkeys((*SENDING_STEPS, MEETING), _BOOK_DEMANDS),
    SendingStep("provincial-plan", SIGNING): {**_SUBMISSION_DEMANDS, FileRole.SURVEY: Demand.REASON},
    SendingStep("cluster-plan", SIGNING): _SUBMISSION_DEMANDS,  # a cluster conducts no survey
}


@dataclass(frozen=True, slots=True)
class FileRequirement:
    """The current requirement for one kind of file at a step, and who last changed it, if anyone."""

    demand: Demand
    changed_by: str = ""
    changed_at: dt.datetime | None = None
    # The request with which a second administrator approved the change.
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
        self.missing = dict(missing)
        self.level = level


_LATEST_RULE_IDS: Final = select(func.max(RequiredFileRule.id)).group_by(
    RequiredFileRule.process_id, RequiredFileRule.element_id, RequiredFileRule.role
)
_CHANGED_RULES: Final = Prepared(select(RequiredFileRule.__table__).where(RequiredFileRule.id.in_(_LATEST_RULE_IDS)))


@once_per_reading
def _changed_rules(session: Session) -> dict[tuple[str, str, str], FileRequirement]:
    """Return the rules that administrators have set, by process, element and file role."""
    session.flush()
    return {
        (row["process_id"], row["element_id"], row["role"]): FileRequirement(
            Demand(row["demand"]), row["actor"], row["at"], row["request_id"]
        )
        for row in _CHANGED_RULES.rows(session.connection(), {})
    }


def rules_of(session: Session, step: SendingStep) -> dict[FileRole, FileRequirement]:
    """Return the rules of a step, by file role."""
    changed_rules = _changed_rules(session)
    defaults = _DEFAULT_DEMANDS.get(step, {})
    return {
        role: changed_rules.get((step.process_id, step.element_id, role))
        or FileRequirement(defaults.get(role, Demand.FREE))
        for role in UPLOADED
    }


def signing_of(document: Document) -> SendingStep:
    """Return the step at which a plan is signed and submitted."""
    if document.is_action_plan:
        return SendingStep(ACTION_PLAN, SIGNING)
    return SendingStep("cluster-plan" if document.level == PlanLevel.CLUSTER else "provincial-plan", SIGNING)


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
    """Change how strictly a step requires a kind of file. Return False if the rule already has that value.

    Raises:
        RuleChanged: Someone else has changed the rule from `expected_demand` to a value other than `demand`.
    """
    lock_administration(session)
    enforce_two_person_rule(session, actor, "enclosures")
    current = rules_of(session, step)[role].demand
    if current is demand:
        return False
    if seen not in {None, current}:
        raise RuleChanged(f"Expected {role} to be {seen} at {step.element_id}, but it is {current}.", role=str(role))
    row = RequiredFileRule(
        process_id=step.process_id,
        element_id=step.element_id,
        role=role,
        demand=demand,
        actor=actor.id,
        capacity=actor.capacity,
        at=now,
    )
    session.add(row)
    session.flush()
    return True


def missing_at(
    session: Session, step: SendingStep, document: Document, edition: Edition | None
) -> dict[FileRole, Demand]:
    """Return the file roles that a step requires and an edition lacks.

    Files of the plan as a whole count for every edition.
    """
    demands = {role: rule.demand for role, rule in rules_of(session, step).items() if rule.demand is not Demand.FREE}
    if not demands:
        return {}
    edition_ids = {None, edition.id if edition else None}
    files = [file for file in FILES.of(session, document.id) if file.edition_id in edition_ids]
    present_roles = roles_among(files, find_substituted_roles(session, files))
    absent_roles = [role for role in demands if role not in present_roles]
    minutes = generated_minutes(session, document.id)
    return {
        role: demands[role]
        for role in minutes.still_missing(absent_roles, document.id, edition.number if edition else None)
    }


def missing_ahead(session: Session, step: SendingStep, document: Document, edition: Edition) -> tuple[FileRole, ...]:
    """Return the file roles that an edition still lacks for signing, as a warning for the earlier steps.

    Meeting documents are not reported for the first draft, because the meetings have not been held yet.
    """
    if step not in SENDING_STEPS and step != SendingStep(signing_of(document).process_id, COMMITTEE):
        return ()
    not_yet_expected = NAMING_PEOPLE if step.element_id == "draft" else ()
    return tuple(
        role for role in missing_at(session, signing_of(document), document, edition) if role not in not_yet_expected
    )

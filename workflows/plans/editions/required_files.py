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

from saanphaen.engine import Actor, Prepared
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.core.errors import CHANGED_MEANWHILE, N_, DomainError
from saanphaen.workflows.organization.assignees import ACTION_PLAN
from saanphaen.workflows.organization.safeguards.last_administrator import lock_administration
from saanphaen.workflows.organization.safeguards.two_person_rule import enforce_two_person_rule
from saanphaen.workflows.plans.editions.generated_minutes import generated_minutes
from saanphaen.workflows.plans.editions.printed_documents import find_substituted_roles, fulfilled_roles
from saanphaen.workflows.plans.models import Document, Edition, RequiredFileRule
from saanphaen.workflows.plans.records import FILES
from saanphaen.workflows.plans.states import PERSONAL_DATA_FILE_ROLES, UPLOADED_FILE_ROLES, FileRole, PlanLevel


class Demand(StrEnum):
    """How strictly a step requires a kind of file."""

    REQUIRED = "required"  # the step cannot be completed without the file
    REASON = "reason"  # the file may be omitted with a reason
    FREE = "free"  # the file is optional


class SendingStep(NamedTuple):
    """A process step that submits an edition."""

    process_id: str
    element_id: str


SIGN_SUBMISSION_STEP: Final = "sign_submission"
SIGNING_STEP_IDS: Final = frozenset({SIGN_SUBMISSION_STEP, "sign_unchanged"})
"""The signing steps after which a unit reports to the national level."""
COMMITTEE_STEP: Final = "committee_resolution"
SIGN_INVITATION_STEP: Final = "sign_invitation"
UNIT_DECISION_STEPS: Final = frozenset({SIGN_INVITATION_STEP, COMMITTEE_STEP, SIGN_SUBMISSION_STEP})
"""The steps in which the unit itself decides on an edition and can return it to the planners."""
GIVE_OPINION_STEP: Final = ("consultation", "give_opinion")
"""The step in which each invited office gives its opinion. Partners are not shown who has the other such tasks."""
PARTICIPANTS: Final = "participants"
"""The process variable with the offices that are asked for their opinions."""
PLAN_MEETING_STEP: Final = SendingStep("consultation", "plan_meeting")
"""This step submits an edition only if it replaces the edition that was sent to the consultation."""
AMEND_DRAFT_STEP: Final = SendingStep("consultation", "amend_draft")
HOLD_MEETING_STEP: Final = (PLAN_MEETING_STEP.process_id, "hold_meeting")
ANSWER_OPINIONS_STEP: Final = (PLAN_MEETING_STEP.process_id, "answer")
PUBLISH_ANSWERS_STEP: Final = (PLAN_MEETING_STEP.process_id, "publish_answers")
ANNOUNCE_STEP: Final = "announce"
RANK_PROJECTS_STEP: Final = SendingStep(ACTION_PLAN, "rank")
ACTION_PLAN_RESOLUTION_STEP: Final = SendingStep(ACTION_PLAN, COMMITTEE_STEP)
"""The committee's resolution, which makes an annual action plan (a ranked budget request) read-only."""
RANKED_LIST_STEPS: Final = (RANK_PROJECTS_STEP, SendingStep(ACTION_PLAN, "correct"), ACTION_PLAN_RESOLUTION_STEP)

STEPS_WITH_FILE_RULES: Final = (
    *(
        SendingStep(process, element)
        for process in ("provincial-plan", "cluster-plan")
        for element in ("draft", "amend", "correct", SIGN_SUBMISSION_STEP)
    ),
    PLAN_MEETING_STEP,
    AMEND_DRAFT_STEP,
    ACTION_PLAN_RESOLUTION_STEP,
    SendingStep(ACTION_PLAN, SIGN_SUBMISSION_STEP),
)
"""The steps of the built-in processes that can require files."""

SENDING_STEPS: Final = tuple(
    step
    for step in STEPS_WITH_FILE_RULES
    if step.element_id != SIGN_SUBMISSION_STEP and step not in {PLAN_MEETING_STEP, ACTION_PLAN_RESOLUTION_STEP}
)
"""The steps in which the planners always submit an edition."""

_BOOK_DEMANDS: Final = {FileRole.PLAN: Demand.REQUIRED}
_SUBMISSION_DEMANDS: Final = {FileRole.FORMS: Demand.REASON, FileRole.MINUTES: Demand.REASON}
_DEFAULT_DEMANDS: Final[Mapping[SendingStep, Mapping[FileRole, Demand]]] = {
    **dict.fromkeys((*SENDING_STEPS, PLAN_MEETING_STEP), _BOOK_DEMANDS),
    SendingStep("provincial-plan", SIGN_SUBMISSION_STEP): {**_SUBMISSION_DEMANDS, FileRole.SURVEY: Demand.REASON},
    SendingStep("cluster-plan", SIGN_SUBMISSION_STEP): _SUBMISSION_DEMANDS,  # a cluster conducts no survey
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
    """Expected the rule that the page showed, but somebody has changed it meanwhile.

    Someone else changed the rule on required files after the page was opened.
    """

    code = "enclosure_rule_changed"
    user_message = CHANGED_MEANWHILE


class RequiredFilesMissing(DomainError):
    """Expected all files that the step asks for, but some are missing; add them, or say why where that is enough."""

    code = "enclosures_missing"
    user_message = N_("Required files are missing. Add them and submit again.")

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


def file_rules_for_step(session: Session, step: SendingStep) -> dict[FileRole, FileRequirement]:
    """Return the rules of a step, by file role."""
    changed_rules = _changed_rules(session)
    defaults = _DEFAULT_DEMANDS.get(step, {})
    return {
        role: changed_rules.get((step.process_id, step.element_id, role))
        or FileRequirement(defaults.get(role, Demand.FREE))
        for role in UPLOADED_FILE_ROLES
    }


def signing_step_for(document: Document) -> SendingStep:
    """Return the step at which a plan is signed and submitted."""
    if document.is_action_plan:
        return SendingStep(ACTION_PLAN, SIGN_SUBMISSION_STEP)
    return SendingStep(
        "cluster-plan" if document.level == PlanLevel.CLUSTER else "provincial-plan", SIGN_SUBMISSION_STEP
    )


def change_rule(
    session: Session,
    step: SendingStep,
    role: FileRole,
    demand: Demand,
    *,
    expected_demand: Demand | None = None,
    actor: Actor,
    now: dt.datetime,
) -> bool:
    """Change how strictly a step requires a kind of file. Return False if the rule already has that value.

    Raises:
        RuleChanged: Someone else has changed the rule from `expected_demand` to a value other than `demand`.
    """
    lock_administration(session)
    enforce_two_person_rule(session, actor, "enclosures")
    current = file_rules_for_step(session, step)[role].demand
    if current is demand:
        return False
    if expected_demand not in {None, current}:
        raise RuleChanged(
            f"Expected {role} to be {expected_demand} at {step.element_id}, but it is {current}.", role=str(role)
        )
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


def missing_files_at_step(
    session: Session, step: SendingStep, document: Document, edition: Edition | None
) -> dict[FileRole, Demand]:
    """Return the file roles that a step requires and an edition lacks.

    Files of the plan as a whole count for every edition.
    """
    demands = {
        role: rule.demand for role, rule in file_rules_for_step(session, step).items() if rule.demand is not Demand.FREE
    }
    if not demands:
        return {}
    edition_ids = {None, edition.id if edition else None}
    files = [file for file in FILES.of(session, document.id) if file.edition_id in edition_ids]
    present_roles = fulfilled_roles(files, find_substituted_roles(session, files))
    absent_roles = [role for role in demands if role not in present_roles]
    minutes = generated_minutes(session, document.id)
    return {
        role: demands[role]
        for role in minutes.still_missing(absent_roles, document.id, edition.number if edition else None)
    }


def missing_files_for_signing(
    session: Session, step: SendingStep, document: Document, edition: Edition
) -> tuple[FileRole, ...]:
    """Return the file roles that an edition still lacks for signing, as a warning for the earlier steps.

    Meeting documents are not reported for the first draft, because the meetings have not been held yet.
    """
    if step not in SENDING_STEPS and step != SendingStep(signing_step_for(document).process_id, COMMITTEE_STEP):
        return ()
    not_yet_expected = PERSONAL_DATA_FILE_ROLES if step.element_id == "draft" else ()
    return tuple(
        role
        for role in missing_files_at_step(session, signing_step_for(document), document, edition)
        if role not in not_yet_expected
    )

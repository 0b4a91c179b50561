"""The enumerations of the planning domain, and the groups of states and outcomes that its rules use.

In each cycle, a unit (a province or a cluster of provinces) writes a plan in numbered editions. Bodies, which are
committees and signers, decide on it. A "registered" plan was approved before its unit used the application.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from enum import StrEnum
from typing import Final

from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome


class CycleKind(StrEnum):
    """The kind of plan that a cycle produces."""

    NEW_PLAN = "new_plan"  # a new five-year plan
    REVISION = "revision"  # the yearly revised edition, ฉบับทบทวน
    ACTION_PLAN = "action_plan"  # the budget request of one fiscal year, แผนปฏิบัติราชการประจำปี


ACTION_SUFFIX = "-ACT"
"""The end of the code of a cycle of annual action plans."""


def is_action_key(key: str | None) -> bool:
    """Return whether a cycle code or a plan key, such as `FY2571-ACT/TH-55`, belongs to an annual action plan."""
    return (key or "").partition("/")[0].endswith(ACTION_SUFFIX)


def is_registered_key(key: str) -> bool:
    """Return whether a plan key, such as `FY2566-REG1/TH-55`, belongs to a plan that was approved on paper."""
    return "-REG" in key.partition("/")[0]


INTAKE_KIND: Final = "intake"
"""The kind of the cycle that holds the years of intakes, in which offices draft the projects that they propose."""
_INTAKE_SUFFIX: Final = "-CALL"


def intake_key(key: str) -> str:
    """Return the key of a plan's intake, such as `FY2571-NEW-CALL/TH-55`, or the same for a cycle code."""
    cycle, slash, unit = key.partition("/")
    return f"{cycle}{_INTAKE_SUFFIX}{slash}{unit}"


def is_intake_key(key: str) -> bool:
    """Return whether a cycle code or a plan key belongs to an intake."""
    return key.partition("/")[0].endswith(_INTAKE_SUFFIX)


def plan_key_of_intake(key: str) -> str:
    """Reverse `intake_key`."""
    return key.replace(_INTAKE_SUFFIX, "", 1)


class CycleState(StrEnum):
    """The lifecycle state of a cycle."""

    PREPARING = "preparing"
    ISSUED = "issued"
    CLOSED = "closed"
    CANCELLED = "cancelled"  # its year can be opened again
    REGISTERED = "registered"  # a cycle that never ran, and only holds the years of a registered plan or of intakes


class PlanLevel(StrEnum):
    """The kind of unit that owns a plan."""

    PROVINCE = "province"
    CLUSTER = "cluster"


class DocumentState(StrEnum):
    """The overall state of a plan."""

    PLANNED = "planned"
    DRAFTING = "drafting"
    SUBMITTED = "submitted"
    RETURNED = "returned"
    APPROVED = "approved"
    ANNOUNCED = "announced"
    UNCHANGED = "unchanged"
    REJECTED = "rejected"
    SUPERSEDED = "superseded"  # a mistaken registration that another has replaced
    CANCELLED = "cancelled"  # its process was stopped, and it can be started again


VOID_STATES: Final = (DocumentState.SUPERSEDED, DocumentState.CANCELLED)
"""The states of plans that stay on record, but count for nothing."""
FINAL_STATES: Final = frozenset(
    {DocumentState.ANNOUNCED, DocumentState.UNCHANGED, DocumentState.REJECTED, *VOID_STATES}
)
PAST_DRAFTING_STATES: Final = FINAL_STATES | {DocumentState.SUBMITTED, DocumentState.APPROVED}
"""The states in which nobody is waiting for a draft."""


class EditionState(StrEnum):
    """The state of an edition. Files can be added only to a draft, and a decided edition never changes."""

    DRAFT = "draft"
    SUBMITTED = "submitted"
    DECIDED = "decided"


class ReviewStage(StrEnum):
    """The stage that a plan has reached in national review."""

    AWAITED = "awaited"
    ARRIVED = "arrived"
    SCREENED = "screened"
    REGIONAL = "regional"
    POLICY = "policy"
    FINAL = "final"
    REGISTERED = "registered"  # it was reviewed before its unit adopted the installation


NATIONAL_BODIES: Final = frozenset(
    {DecisionBody.CENTRAL_TEAM, DecisionBody.REGIONAL_SUBCOMMITTEE, DecisionBody.POLICY_COMMITTEE, DecisionBody.CABINET}
)
"""The bodies of the national review."""


NON_CONSENTING_OUTCOMES: Final = frozenset(
    {
        DecisionOutcome.DISAGREE,
        DecisionOutcome.RETURN,
        DecisionOutcome.REJECT,
        DecisionOutcome.DEFER,
        DecisionOutcome.OBJECT,
        DecisionOutcome.END,
        DecisionOutcome.SKIPPED,
        DecisionOutcome.RECALLED,
    }
)
"""The outcomes that do not express consent."""
CONSENTING_OUTCOMES: Final = (
    frozenset(DecisionOutcome) - NON_CONSENTING_OUTCOMES - {DecisionOutcome.REVISE, DecisionOutcome.NO_CHANGE}
)
"""The outcomes with which a body endorses an edition as it is."""
ENDING_OUTCOMES: Final = frozenset({DecisionOutcome.REJECT, DecisionOutcome.END})
"""The outcomes that end a plan unless its unit chooses to submit it again."""

# The outcomes with which a plan advances to the next step.
ADVANCING_OUTCOMES: Final = frozenset(
    {
        DecisionOutcome.APPROVE,
        DecisionOutcome.APPROVE_WITH_OBSERVATIONS,
        DecisionOutcome.AGREE,
        DecisionOutcome.AGREE_IN_PRINCIPLE,
        DecisionOutcome.NOTE,
        DecisionOutcome.DISAGREE,
        DecisionOutcome.SKIPPED,
    }
)
NEEDS_REASON: Final = frozenset(
    {
        DecisionOutcome.RETURN,
        DecisionOutcome.REJECT,
        DecisionOutcome.DEFER,
        DecisionOutcome.NO_CHANGE,
        DecisionOutcome.DISAGREE,
        DecisionOutcome.OBJECT,
        DecisionOutcome.END,
    }
)
REQUIRED_FIELD_BY_OUTCOME: Final[Mapping[str, str]] = {
    **dict.fromkeys(NEEDS_REASON, "comment"),
    DecisionOutcome.APPROVE_WITH_OBSERVATIONS: "observations",
}
"""The form field that each outcome requires."""


class DecisionSubject(StrEnum):
    """The subject of a decision."""

    PLAN = "plan"
    REVIEW = "review"  # Whether to revise the plan this year.
    CRITERIA = "criteria"


class Sector(StrEnum):
    """The sectors that take part in a consultation."""

    CENTRAL = "central"
    REGIONAL = "regional"
    LOCAL = "local"
    STATE = "state"
    CIVIL = "civil"
    BUSINESS = "business"
    CITIZEN = "citizen"


def uninvited(invited: Collection[object]) -> list[Sector]:
    """Return the sectors that must be consulted but are not among the invited ones."""
    return [sector for sector in Sector if sector is not Sector.CITIZEN and sector not in invited]


class Presence(StrEnum):
    """Whether an invitee attended."""

    ATTENDED = "attended"
    REPRESENTED = "represented"
    ABSENT = "absent"


class Disposition(StrEnum):
    """The kind of answer that an opinion received."""

    ACCEPTED = "accepted"
    PARTLY = "partly"
    PASSED_ON = "passed_on"  # forwarded to whoever is responsible
    DECLINED = "declined"
    NOTED = "noted"  # the opinion requests nothing


class OpinionChannel(StrEnum):
    """The channel through which an opinion arrived."""

    PUBLIC = "public"
    INVITED = "invited"
    MEETING = "meeting"
    PAPER = "paper"
    # The messaging app LINE.
    LINE = "line"
    AGENCY = "agency"


class OpinionState(StrEnum):
    """Whether an opinion is to be answered."""

    HELD = "held"  # flagged as doubtful, until a person admits or withholds it
    # Admitted, and so to be answered.
    IN = "in"
    WITHHELD = "withheld"
    WITHDRAWN = "withdrawn"  # by its sender
    NEXT = "next"  # it came too late, and waits for the unit's next round


class RemarkState(StrEnum):
    """The state of a reviewing body's remark."""

    OPEN = "open"
    CLOSED = "closed"
    WITHDRAWN = "withdrawn"  # a promise from a consultation that a corrected answer no longer makes


class CarriedBy(StrEnum):
    """The reason why an unanswered remark was carried over to a later plan."""

    DRAFTERS = "drafters"  # the drafters deferred it with a reason
    NO_CHANGE = "no_change"
    END = "end"  # the plan was not approved, or its instance was ended
    ANNOUNCEMENT = "announcement"


class InputState(StrEnum):
    """The state of a province's input to the cluster plan."""

    OFFERED = "offered"  # projects were offered, but the province has not declared the list complete
    RECEIVED = "received"
    ADDENDUM = "addendum"  # after the cut-off, not yet considered
    ACCEPTED = "accepted"
    CARRIED_OVER = "carried_over"


class FileRole(StrEnum):
    """The role of a file in the submission package."""

    PLAN = "plan"
    FORMS = "forms"
    MINUTES = "minutes"
    SURVEY = "survey"
    ATTENDANCE = "attendance"  # a sign-in sheet, or any other list of people
    OPINIONS = "opinions"  # as people have written them: letters, forms, questionnaires
    ATTACHMENT = "attachment"
    CONTENT = "content"  # the objects of the plan as canonical JSON


GENERATED_FILE_ROLES: Final = frozenset({FileRole.CONTENT})
"""The files that only the system writes."""
UPLOADED_FILE_ROLES: Final = tuple(role for role in FileRole if role not in GENERATED_FILE_ROLES)
"""The files that users upload."""
PERSONAL_DATA_FILE_ROLES: Final = (FileRole.MINUTES, FileRole.ATTENDANCE, FileRole.OPINIONS)
"""The meeting and survey files that contain the names and telephone numbers of participants."""
WITHHOLDABLE: Final = (FileRole.SURVEY, FileRole.ATTACHMENT, FileRole.PLAN)
"""The files that partners can read unless the unit withholds them. For `PLAN`, so can the public."""


class StepState(StrEnum):
    """The state of a task in a plan's progress."""

    OPEN = "open"
    DONE = "done"
    CANCELLED = "cancelled"


class EffectKind(StrEnum):
    """The kinds of evidence that an opinion was accepted."""

    CHANGED = "changed"  # a content object that differs from the consulted edition
    PROJECT = "project"  # a project whose budget for a year is new or changed
    BOOK = "book"  # a named passage in an uploaded plan book that has since been replaced
    OBSERVATION = "observation"  # a remark that the next edition has to answer


PLANS_AT_ONCE: Final = 4
"""The most plans that one transaction of the national review changes. The worker takes more of them one by one."""

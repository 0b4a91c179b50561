"""The codes of the planning domain: kinds, states, outcomes, and what may follow what."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from enum import StrEnum
from typing import Final

from workflows.organization.bodies import Body, Outcome


class CycleKind(StrEnum):
    """What a cycle makes."""

    NEW_PLAN = "new_plan"  # a new five-year plan
    REVISION = "revision"  # the yearly revised edition, ฉบับทบทวน
    ACTION_PLAN = "action_plan"  # the budget request of one fiscal year, แผนปฏิบัติราชการประจำปี


def is_action_key(key: str | None) -> bool:
    """Return whether a cycle code or a plan key, such as `FY2571-ACT/TH-55`, belongs to an annual action plan."""
    return (key or "").partition("/")[0].endswith("-ACT")


def is_registered_key(key: str) -> bool:
    """Return whether a plan key, such as `FY2566-REG1/TH-55`, belongs to a plan that was approved on paper."""
    return "-REG" in key.partition("/")[0]


class CycleState(StrEnum):
    """Life of a cycle."""

    PREPARING = "preparing"
    ISSUED = "issued"
    CLOSED = "closed"
    REGISTERED = "registered"  # it never ran: it only holds the years of one registered plan


class Level(StrEnum):
    """Whose plan it is."""

    PROVINCE = "province"
    CLUSTER = "cluster"


class DocumentState(StrEnum):
    """Where a plan stands, in one word."""

    PLANNED = "planned"
    DRAFTING = "drafting"
    SUBMITTED = "submitted"
    RETURNED = "returned"
    APPROVED = "approved"
    ANNOUNCED = "announced"
    UNCHANGED = "unchanged"
    REJECTED = "rejected"
    SUPERSEDED = "superseded"  # a mistaken registration that another has replaced


FINAL_STATES: Final = frozenset(
    {DocumentState.ANNOUNCED, DocumentState.UNCHANGED, DocumentState.REJECTED, DocumentState.SUPERSEDED}
)


class EditionState(StrEnum):
    """Life of an edition: files may be added to a draft only; a decided edition never changes again."""

    DRAFT = "draft"
    SUBMITTED = "submitted"
    DECIDED = "decided"


class ReviewStage(StrEnum):
    """How far a plan came in the national review."""

    AWAITED = "awaited"
    ARRIVED = "arrived"
    SCREENED = "screened"
    REGIONAL = "regional"
    POLICY = "policy"
    FINAL = "final"
    REGISTERED = "registered"  # it was reviewed before its unit adopted the installation


NATIONAL: Final = frozenset({Body.CENTRAL_TEAM, Body.REGIONAL_SUBCOMMITTEE, Body.POLICY_COMMITTEE, Body.CABINET})
"""The bodies of the national review."""


AGAINST: Final = frozenset(
    {Outcome.DISAGREE, Outcome.RETURN, Outcome.REJECT, Outcome.DEFER, Outcome.OBJECT, Outcome.END, Outcome.SKIPPED,
     Outcome.RECALLED}
)  # fmt: skip
"""The outcomes that are no consent."""
CONSENTING: Final = frozenset(Outcome) - AGAINST - {Outcome.REVISE, Outcome.NO_CHANGE}
"""Those by which a body stands for an edition as it is."""
ENDING: Final = frozenset({Outcome.REJECT, Outcome.END})
"""The outcomes with which a plan does not come again unless its unit wants it to."""

FORWARD: Final = frozenset(
    {
        Outcome.APPROVE,
        Outcome.APPROVE_WITH_OBSERVATIONS,
        Outcome.AGREE,
        Outcome.AGREE_IN_PRINCIPLE,
        Outcome.NOTE,
        Outcome.DISAGREE,
        Outcome.SKIPPED,
    }
)
NEEDS_REASON: Final = frozenset(
    {
        Outcome.RETURN,
        Outcome.REJECT,
        Outcome.DEFER,
        Outcome.NO_CHANGE,
        Outcome.DISAGREE,
        Outcome.OBJECT,
        Outcome.END,
    }
)
ASKS_FOR: Final[Mapping[str, str]] = {
    **dict.fromkeys(NEEDS_REASON, "comment"),
    Outcome.APPROVE_WITH_OBSERVATIONS: "observations",
}
"""By outcome: the answer without which it is none."""


class Subject(StrEnum):
    """What a decision is about."""

    PLAN = "plan"
    REVIEW = "review"  # revise or no change
    CRITERIA = "criteria"


class Sector(StrEnum):
    """Who takes part in a consultation."""

    CENTRAL = "central"
    REGIONAL = "regional"
    LOCAL = "local"
    STATE = "state"
    CIVIL = "civil"
    BUSINESS = "business"
    CITIZEN = "citizen"


def uninvited(invited: Collection[object]) -> list[Sector]:
    """Return the sectors that a consultation has to hear, but for those that are invited."""
    return [one for one in Sector if one is not Sector.CITIZEN and one not in invited]


class Presence(StrEnum):
    """Whether an invited one came."""

    ATTENDED = "attended"
    REPRESENTED = "represented"
    ABSENT = "absent"


class Disposition(StrEnum):
    """What became of an opinion."""

    ACCEPTED = "accepted"
    PARTLY = "partly"
    PASSED_ON = "passed_on"  # to whom it concerns
    DECLINED = "declined"
    NOTED = "noted"  # it asks for nothing


class Way(StrEnum):
    """How an opinion came."""

    PUBLIC = "public"
    INVITED = "invited"
    MEETING = "meeting"
    PAPER = "paper"
    LINE = "line"
    AGENCY = "agency"


class OpinionState(StrEnum):
    """Whether an opinion is to be answered."""

    HELD = "held"  # doubtful: a person lets it in or withholds it
    IN = "in"
    WITHHELD = "withheld"
    WITHDRAWN = "withdrawn"  # by its sender
    NEXT = "next"  # it came too late, and waits for the unit's next round


class ObservationState(StrEnum):
    """Life of a remark of a reviewing body."""

    OPEN = "open"
    CLOSED = "closed"


class CarriedBy(StrEnum):
    """Why a remark went on from a plan without an answer."""

    DRAFTERS = "drafters"  # they gave a reason
    NO_CHANGE = "no_change"
    END = "end"  # the plan was not approved, or its run was ended
    ANNOUNCEMENT = "announcement"


class InputState(StrEnum):
    """What became of a province's input to the cluster plan."""

    OFFERED = "offered"  # as offers; the province has not said yet that these are all
    RECEIVED = "received"
    ADDENDUM = "addendum"  # after the cut-off, not yet considered
    ACCEPTED = "accepted"
    CARRIED_OVER = "carried_over"


class FileRole(StrEnum):
    """What a file is in the submission package."""

    PLAN = "plan"
    FORMS = "forms"
    MINUTES = "minutes"
    SURVEY = "survey"
    ATTENDANCE = "attendance"  # a sign-in sheet, or any other list of people
    OPINIONS = "opinions"  # as people have written them: letters, forms, questionnaires
    ATTACHMENT = "attachment"
    CONTENT = "content"  # the objects of the plan as canonical JSON


WRITTEN: Final = frozenset({FileRole.CONTENT})
"""The files that only the system writes."""
UPLOADED: Final = tuple(role for role in FileRole if role not in WRITTEN)
"""The files that people bring."""
NAMING_PEOPLE: Final = (FileRole.MINUTES, FileRole.ATTENDANCE, FileRole.OPINIONS)
"""The papers of meetings and surveys that hold names and telephones of those who came, or said something."""
WITHHOLDABLE: Final = (FileRole.SURVEY, FileRole.ATTACHMENT, FileRole.PLAN)
"""The files that partners, and of the last kind the public, read unless their unit withholds them."""


class StepState(StrEnum):
    """Life of one task as the plan's path shows it."""

    OPEN = "open"
    DONE = "done"
    CANCELLED = "cancelled"


class EffectKind(StrEnum):
    """What shows that an opinion was accepted."""

    CHANGED = "changed"  # an object that says something else than in the edition heard
    PROJECT = "project"  # one whose budget for a year is new or changed
    BOOK = "book"  # a named place in an uploaded plan that is another file now
    OBSERVATION = "observation"  # which the next edition has to answer

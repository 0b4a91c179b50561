"""The codes that the budget tables store."""

from __future__ import annotations

from enum import StrEnum


class StatementKind(StrEnum):
    """The kinds of document in the ledger. The latest one that lists the whole year replaces those before it."""

    BILL = "bill"
    ACT = "act"
    ALLOTMENT = "allotment"
    REGISTERED = "registered"  # the office's own list of a running year
    SPENDING = "spending"


class LineMeaning(StrEnum):
    """What a line of an allotment letter does. A plus line restores what a minus line of the same meaning recalls."""

    NEW = "new"  # Allots new money.
    ACTIVITY = "activity"  # Returns the activity's money.
    LEFTOVER = "leftover"  # Returns leftover money.
    FOLLOWS = "follows"  # Follows a transfer or a recorded return, which has changed the budget itself.


class Expense(StrEnum):
    """The two kinds of expenditure, which have separate spending targets."""

    CURRENT = "current"
    CAPITAL = "capital"


class MovementKind(StrEnum):
    """The ways in which money can move after it is budgeted.

    Carry-overs and lapses are now derived, so only the year ends of earlier versions have them as movements.
    """

    TRANSFER = "transfer"
    RELEASE = "release"  # from an activity to the year's pool of free money
    CARRY_OVER = "carry_over"
    EXTENSION = "extension"  # Extends the whole year's carry-over, and has no amount.
    LAPSE = "lapse"
    CONTRACT_LAPSE = "contract_lapse"  # A lapse of committed money, which a later year can compensate.
    RETURN = "return"


class ScreeningOutcome(StrEnum):
    """The result of screening an activity."""

    # Supported within the unit's expected budget.
    Y1 = "Y1"
    # In reserve for money that becomes free.
    Y2 = "Y2"
    UNSUPPORTED = "unsupported"


class ProjectState(StrEnum):
    """Whether a project or activity belongs to the plan in force."""

    ACTIVE = "active"
    CANCELLED = "cancelled"  # by an approved change
    DROPPED = "dropped"  # absent from a later submission or list


class LedgerAction(StrEnum):
    """The actions that a year's audit trail records."""

    PROJECTS_SET = "projects_set"
    PROJECT_CORRECTED = "project_corrected"
    STATEMENT_RECORDED = "statement_recorded"
    STATEMENT_WITHDRAWN = "statement_withdrawn"
    REPORT_WITHDRAWN = "report_withdrawn"
    LEFTOVER_WITHDRAWN = "leftover_withdrawn"
    CONTRACT_RECORDED = "contract_recorded"
    CONTRACT_AMENDED = "contract_amended"
    CONTRACT_CANCELLED = "contract_cancelled"
    CONTRACT_WITHDRAWN = "contract_withdrawn"
    SHARES_CONFIRMED = "shares_confirmed"
    RESERVED = "reserved"
    FREED = "freed"
    MOVED = "moved"
    PUBLISHED = "published"
    UNPUBLISHED = "unpublished"
    RELEASE = "release"
    CARRY_OVER = "carry_over"
    EXTENSION = "extension"
    LAPSE = "lapse"
    CONTRACT_LAPSE = "contract_lapse"
    RETURN = "return"

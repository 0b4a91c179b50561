"""The errors for rejected paper records, which enter letters and other work done on paper into a plan.

An error's "facts" are its keyword arguments. The fact `field` names the form field to correct. The adoption date is the
day on which a province or cluster began to use the application.
"""

from __future__ import annotations

from workflows.core.errors import DomainError


class PaperIncomplete(DomainError):
    """Expected a value in this field, but it is empty. Copy it from the paper."""

    code = "paper_incomplete"


class EvidenceMissing(DomainError):
    """Expected evidence that the stage was done. Attach the file."""

    code = "evidence_missing"


class DateInFuture(DomainError):
    """Expected a date up to today. Check the day and the year."""

    code = "date_in_future"


class DateOutOfOrder(DomainError):
    """Expected a date on or after that of the previous event, which the fact `limit` gives."""

    code = "date_out_of_order"


class NotBeforeAdoption(DomainError):
    """Expected a date before the adoption date, which the fact `limit` gives. Do later work in its task."""

    code = "not_before_adoption"


class StageMissing(DomainError):
    """Expected a date for every stage up to the last one that was done."""

    code = "stage_missing"


class LetterRecordedAlready(DomainError):
    """Expected a new letter, but this plan has one with the same number from the same sender."""

    code = "letter_recorded_already"


class OutcomeNotPossible(DomainError):
    """Expected an outcome that this body can give at this point of the review."""

    code = "outcome_not_possible"


class BodyWorksHere(DomainError):
    """Expected an external body, but this one works in this installation and records its own work."""

    code = "body_works_here"


class WetSignaturesOff(DomainError):
    """Expected the signer to have allowed wet signatures. Ask them to allow it, or to sign online."""

    code = "wet_signatures_off"


class PlanMovedOn(DomainError):
    """Expected the plan to wait for this record, but it is paused or at another step. Check the plan's page."""

    code = "plan_moved_on"


class ProcessBlocked(DomainError):
    """Expected the process to continue, but an added or failing step is in the way. Record the earlier stages only."""

    code = "process_blocked"

"""The errors for rejected paper records, which enter letters and other work done on paper into a plan.

An error's "facts" are its keyword arguments. The fact `field` names the form field to correct. The adoption date is the
day on which a province or cluster began to use the application.
"""

from __future__ import annotations

from http import HTTPStatus

from saanphaen.workflows.core.errors import N_, DomainError


class PaperIncomplete(DomainError):
    """Expected a value in this field, but it is empty. Copy it from the paper."""

    code = "paper_incomplete"
    user_message = N_("This is needed for the record. Copy it from the paper.")


class EvidenceMissing(DomainError):
    """Expected evidence that the stage was done. Attach the file."""

    code = "evidence_missing"
    user_message = N_("This stage needs evidence. Attach the file.")


class NotBeforeAdoption(DomainError):
    """Expected a date before the adoption date, which the fact `limit` gives. Do later work in its task."""

    code = "not_before_adoption"
    user_message = N_(
        "This date is not before adoption, on %(limit)s. Leave this stage and the later ones empty, and do them in "
        "their own tasks."
    )


class StageMissing(DomainError):
    """Expected a date for every stage up to the last one that was done."""

    code = "stage_missing"
    user_message = N_("Enter the date of this stage. Every stage up to the last finished one needs its date.")


class LetterRecordedAlready(DomainError):
    """Expected a new letter, but this plan has one with the same number from the same sender."""

    code = "letter_recorded_already"
    user_message = N_("A letter with this number is already on record for this plan. Check the number.")


class OutcomeNotPossible(DomainError):
    """Expected an outcome that this body can give at this point of the review."""

    code = "outcome_not_possible"
    user_message = N_(
        "This body cannot decide after the plan was returned or postponed. Leave its section empty, or correct the "
        "earlier outcome."
    )


class BodyNotExternal(DomainError):
    """Expected an external body, but this one works in this installation and records its own work."""

    code = "body_works_here"
    user_message = N_("This body works in this system and records its own work. Ask it to do so.")


class WetSignaturesOff(DomainError):
    """Expected the signer to have allowed wet signatures. Ask them to allow it, or to sign online."""

    code = "wet_signatures_off"
    user_message = N_(
        "The signer has not allowed signatures on paper. Ask them to sign online, or to allow it under “Paper "
        "records” in the plan's More menu."
    )


class SignerIsAuthor(DomainError):
    """Expected a signer who did not write the plan. Ask a substitute to sign online."""

    code = "signer_is_author"
    user_message = N_("The signer worked on this plan and cannot sign it on paper. Ask a substitute to sign online.")


class PlanMovedOn(DomainError):
    """Expected the plan to wait for this record, but it is paused or at another step. Check the plan's page."""

    code = "plan_moved_on"
    status = HTTPStatus.CONFLICT
    user_message = N_("The plan has changed, is paused or is at another step. Check the plan page.")


class ProcessBlocked(DomainError):
    """Expected the process to continue, but an added or failing step is in the way. Record the earlier stages only."""

    code = "process_blocked"
    user_message = N_(
        "Another step comes before this stage. Leave this stage and the later ones empty, then do that step in its "
        "task."
    )

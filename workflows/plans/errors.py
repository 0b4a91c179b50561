"""The errors that the plans package raises.

The first line of each docstring is the error's default message. An edition is a version of a plan, a body is a
committee or official who decides on it, and an observation is a body's remark for the planners to answer.
"""

from __future__ import annotations

from workflows.core.errors import DomainError


class PlanNotFound(DomainError):
    """Expected a plan, cycle, edition or file that exists, but there is none.

    The plan, cycle, edition or file does not exist.
    """

    code = "plan_not_found"


class CycleRefused(DomainError):
    """Expected a cycle that can be opened, but its settings are invalid."""

    code = "cycle_refused"


class CycleOutdated(DomainError):
    """Expected a cycle that accepts more units, but it runs on earlier versions; migrate it to the current ones."""

    code = "cycle_outdated"


class CalendarRefused(DomainError):
    """Expected a due date for every step of the calendar, but some are missing or wrong."""

    code = "calendar_refused"


class EditionFrozen(DomainError):
    """Expected a draft, but the edition was submitted or decided and does not change any more; make a new one."""

    code = "edition_frozen"


class NotUploaded(DomainError):
    """Expected a file that people upload, but this one is written from the plan's content; change that."""

    code = "not_uploaded"


class PlanClosed(DomainError):
    """Expected a plan that is being worked on, but it was published, kept unchanged or rejected."""

    code = "plan_closed"


class ReasonRequired(DomainError):
    """Expected a reason for this outcome, but there is none."""

    code = "reason_required"


class NotTheEndingBody(DomainError):
    """Expected the body that may end a plan, but it is another; return the plan, or pass it on with an opinion.

    This body may not end the plan. It can return the plan or pass it on with an opinion.
    """

    code = "not_the_ending_body"


class ObservationRequired(DomainError):
    """Expected an observation with an approval "with observations", but there is none."""

    code = "observation_required"


class NotCorrectable(DomainError):
    """Expected a decision that can be corrected, but later work depends on it or another version has replaced it."""

    code = "not_correctable"


class ProofRequired(DomainError):
    """Expected the proof that an observation was answered, but there is none."""

    code = "proof_required"


class ObservationClosed(DomainError):
    """Expected an open remark, but somebody has closed it; the first proof is kept."""

    code = "observation_closed"


class ObservationNotDue(DomainError):
    """Expected a remark that is due in a plan in progress, but it is due in a later edition."""

    code = "observation_not_due"


class EditionCannotAnswer(DomainError):
    """Expected an edition written after the remark and not returned, but got another; choose a later one."""

    code = "edition_cannot_answer"


class InputTooLate(DomainError):
    """Expected an edition in progress that can include a late input, but the cluster has signed its plan."""

    code = "input_too_late"


class NothingSent(DomainError):
    """Expected an edition to decide on, but its writers have sent none; return the plan to them."""

    code = "nothing_sent"


class IntakeOpen(DomainError):
    """Expected a closed intake in a running cycle, but it is already open or all plans have arrived."""

    code = "intake_open"


class AgendasChanged(DomainError):
    """Expected open tasks of one body at one step, but one has ended or belongs to another; reload the task.

    One of the selected tasks has ended, or belongs to another body or step.
    """

    code = "agendas_changed"


class NoticeTooShort(DomainError):
    """Expected the meeting to be announced in time, but the notice is shorter than the setting asks.

    The meeting's notice period is shorter than required.
    """

    code = "notice_too_short"


class LetterRequired(DomainError):
    """Expected a letter that a second person has confirmed, but the task was completed without one."""

    code = "letter_required"

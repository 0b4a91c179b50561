"""The errors that the plans package raises.

The first line of each docstring is the error's default message. An edition is a version of a plan, a body is a
committee or official who decides on it, and an observation is a body's remark for the planners to answer.
"""

from __future__ import annotations

from http import HTTPStatus

from saanphaen.workflows.core.errors import CHANGED_MEANWHILE, N_, REASON_FIELDS, DomainError


class PlanNotFound(DomainError):
    """Expected a plan, cycle, edition or file that exists, but there is none.

    The plan, cycle, edition or file does not exist.
    """

    code = "plan_not_found"
    status = HTTPStatus.NOT_FOUND


class CycleRefused(DomainError):
    """Expected a cycle that can be opened, but its settings are invalid."""

    code = "cycle_refused"
    user_message = N_(
        "A cycle can only be opened once, and new units can only join while it is in progress. Check its years, units "
        "and status."
    )


class CycleExists(CycleRefused):
    """Expected a new cycle, but one of this kind and fiscal year exists; add the units to that one."""

    code = "cycle_exists"
    status = HTTPStatus.CONFLICT
    fields = ("fiscal_year",)
    user_message = N_("There is already a cycle of this kind for this fiscal year: %(name)s (%(code)s).")


class PeriodFixed(CycleRefused):
    """Expected the period of the cancelled cycle and a unit whose plan can start again, but got neither."""

    code = "cycle_period_fixed"
    fields = ("plan_from", "fiscal_year")
    user_message = N_(
        "Plans for %(first_year)s–%(last_year)s were submitted before this cycle was cancelled. Keep these years, and "
        "choose a unit that has not submitted its plan."
    )


class PeriodReversed(CycleRefused):
    """Expected a plan period that ends after it begins, but it does not."""

    code = "cycle_period_reversed"
    fields = ("plan_to",)
    user_message = N_("The last year of the plan must not be before the first one.")


class YearOutsidePeriod(CycleRefused):
    """Expected a revision for a year of its plan's period, but the year lies outside it."""

    code = "cycle_year_outside_period"
    fields = ("fiscal_year",)
    user_message = N_(
        "The plan to revise covers %(first_year)s–%(last_year)s. Enter a fiscal year in that period, or choose a new "
        "plan."
    )


class CycleNotJoinable(CycleRefused):
    """Expected a cycle that is under way, but it is paused or has ended."""

    code = "cycle_not_joinable"
    status = HTTPStatus.CONFLICT
    user_message = N_("This cycle is paused or has ended. Units can join only a cycle that is under way.")


class NoUnitMissing(CycleRefused):
    """Expected a unit that is not in the cycle yet, but all are."""

    code = "cycle_has_all_units"
    status = HTTPStatus.CONFLICT
    user_message = N_("All provinces and clusters are in this cycle.")


class CancelledPlanRescheduled(DomainError):
    """Expected a unit whose plan is under way, but its plan is cancelled."""

    code = "cancelled_plan_rescheduled"
    status = HTTPStatus.CONFLICT
    fields = ("unit",)
    user_message = N_("This unit's plan is cancelled, so its dates cannot be rescheduled. Choose another unit.")


class CalendarNotBinding(DomainError):
    """Expected a cycle whose circular is issued, but it is being prepared or has ended."""

    code = "calendar_not_binding"
    status = HTTPStatus.CONFLICT
    user_message = N_(
        "Dates can be rescheduled only between a cycle's circular and its end. Before the circular, change them in "
        "the task that sets the criteria."
    )


class DateUnchanged(DomainError):
    """Expected another date for the step, but got its current one."""

    code = "date_unchanged"
    fields = ("due",)
    user_message = N_("The new date is the same as the current one: %(date)s.")


class CycleOutdated(DomainError):
    """Expected a cycle that accepts more units, but it runs on earlier versions; migrate it to the current ones."""

    code = "cycle_outdated"
    user_message = N_(
        "This cycle runs on earlier versions of the processes, which do not support adding units. Ask the "
        "administrator to migrate the cycle and its national review to the current versions."
    )


class NotCancellable(DomainError):
    """Expected a plan or cycle that is under way, but it has not started, is paused or has ended."""

    code = "not_cancellable"
    user_message = N_("Only work that is under way can be cancelled. This has not started, is paused or has ended.")


class CancellationTooLate(DomainError):
    """Expected a plan or cycle in which nothing was signed, issued or confirmed from paper."""

    code = "cancellation_too_late"
    user_message = N_("It is too late to cancel, because something has been signed, issued or confirmed from paper.")


class ClusterInputSent(DomainError):
    """Expected a plan on which no other plan builds, but a province has sent its input to the cluster."""

    code = "cluster_input_sent"
    user_message = N_("A province has sent its input to the cluster, so neither plan can be cancelled on its own.")


class CalendarRefused(DomainError):
    """Expected a due date for every step of the calendar, but some are missing or wrong."""

    code = "calendar_refused"
    fields = ("calendar",)
    user_message = N_("Every step needs its date. Fill in those that are missing.")


class EditionFrozen(DomainError):
    """Expected a draft, but the edition was submitted or decided and does not change any more; make a new one."""

    code = "edition_frozen"
    status = HTTPStatus.CONFLICT
    user_message = N_("This edition has been submitted and is read-only. Start a new edition.")


class NotUploaded(DomainError):
    """Expected a file that people upload, but this one is written from the plan's content; change that."""

    code = "not_uploaded"
    user_message = N_(
        "The system writes this file from the plan content, so it cannot be replaced or removed. Change the content "
        "instead."
    )


class PlanClosed(DomainError):
    """Expected a plan that is being worked on, but it was published, kept unchanged or rejected."""

    code = "plan_closed"
    status = HTTPStatus.CONFLICT
    user_message = N_("The work on this plan has ended, so nothing in it can be changed.")


class ReasonRequired(DomainError):
    """Expected a reason for this outcome, but there is none."""

    code = "reason_required"
    fields = REASON_FIELDS
    user_message = N_("This outcome requires a reason.")


class NotTheEndingBody(DomainError):
    """Expected the body that may end a plan, but it is another; return the plan, or pass it on with an opinion.

    This body may not end the plan. It can return the plan or pass it on with an opinion.
    """

    code = "not_the_ending_body"
    fields = ("outcomes",)


class RemarkRequired(DomainError):
    """Expected an observation with an approval "with observations", but there is none."""

    code = "observation_required"
    fields = ("observations", "outcomes")
    user_message = N_(
        "An outcome “with observations” needs at least one observation. Write it, or choose another outcome."
    )


class NotCorrectable(DomainError):
    """Expected a decision that can be corrected, but later work depends on it or another version has replaced it."""

    code = "not_correctable"
    status = HTTPStatus.CONFLICT
    user_message = N_("Someone has already acted on or corrected this decision. Check the current status.")


class DecisionOnItsWay(DomainError):
    """Expected every plan to have received a national decision, but the worker is still delivering it."""

    code = "decision_on_its_way"
    status = HTTPStatus.CONFLICT
    user_message = N_(
        "A national decision is still being delivered to the plans. Try again in a few minutes, and tell an "
        "administrator if this lasts."
    )


class ProofRequired(DomainError):
    """Expected the proof that an observation was answered, but there is none."""

    code = "proof_required"
    fields = ("answer",)
    user_message = N_("Say where and how the remark is answered.")


class RemarkClosed(DomainError):
    """Expected an open remark, but somebody has closed it; the first proof is kept."""

    code = "observation_closed"
    user_message = N_("Someone has already closed this remark. Their evidence is kept.")


class RemarkNotDue(DomainError):
    """Expected a remark that is due in a plan in progress, but it is due in a later edition."""

    code = "observation_not_due"
    user_message = N_("This remark is no longer due here. Answer it in the edition in which it is due.")


class EditionCannotAnswer(DomainError):
    """Expected an edition written after the remark and not returned, but got another; choose a later one."""

    code = "edition_cannot_answer"
    fields = ("edition",)
    user_message = N_(
        "This edition was sent back or is older than a remark, so it cannot answer it. Send a later edition, or carry "
        "the remark over with a reason."
    )


class InputTooLate(DomainError):
    """Expected an edition in progress that can include a late input, but the cluster has signed its plan."""

    code = "input_too_late"
    user_message = N_("The cluster has signed: this input cannot go into this edition. Keep it for the next one.")


class NothingSent(DomainError):
    """Expected an edition to decide on, but its writers have sent none; return the plan to them."""

    code = "nothing_sent"
    user_message = N_(
        "No edition has been submitted for a decision. Return the plan so that its writers can submit one."
    )


class IntakeOpen(DomainError):
    """Expected a closed intake in a running cycle, but it is already open or all plans have arrived."""

    code = "intake_open"
    user_message = N_(
        "An intake can only be reopened when it is closed and plans are missing. Check the current status."
    )


class AgendasChanged(DomainError):
    """Expected open tasks of one body at one step, but one has ended or belongs to another; reload the task.

    One of the selected tasks has ended, or belongs to another body or step.
    """

    code = "agendas_changed"
    user_message = CHANGED_MEANWHILE


class NoticeTooShort(DomainError):
    """Expected the meeting to be announced in time, but the notice is shorter than the setting asks.

    The meeting's notice period is shorter than required.
    """

    code = "notice_too_short"
    fields = ("meeting_date",)


class LetterRequired(DomainError):
    """Expected a letter that a second person has confirmed, but the task was completed without one."""

    code = "letter_required"
    user_message = N_("Record the letter to complete this task.")


class InvalidClosingTime(DomainError):
    """The closing time is not a time after the start."""

    code = "meeting_closing_time_invalid"
    user_message = N_("Enter a closing time after the meeting's start, such as 12:30.")

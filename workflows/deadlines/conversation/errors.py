"""The errors of the conversation on a task."""

from __future__ import annotations

from http import HTTPStatus

from saanphaen.workflows.core.errors import N_, DomainError


class NoteNotFound(DomainError):
    """Expected a note that the user may read, but there is none."""

    code = "note_not_found"
    status = HTTPStatus.NOT_FOUND


class NoteRefused(DomainError):
    """Expected a note that is neither empty nor too long."""

    code = "note_refused"
    user_message = N_("Write a note of at most 5,000 characters.")


class CauseNotDescribed(NoteRefused):
    """Expected a description of a cause that is not in the list."""

    code = "cause_not_described"
    fields = ("text",)
    user_message = N_("Describe the other cause.")


class TooManyNotes(DomainError):
    """Expected room for another note, but the conversation is full."""

    code = "too_many_notes"
    user_message = N_("This task has too many notes, so you cannot add another.")


class ConversationClosed(DomainError):
    """Expected an open task, but it has ended."""

    code = "conversation_closed"
    status = HTTPStatus.CONFLICT
    user_message = N_("This task has ended, so its conversation is closed.")


class NotAColleague(DomainError):
    """Expected another person in the asker's province or organisation."""

    code = "not_a_colleague"
    user_message = N_("Choose another person in your province or organisation.")


class NoteAlreadyAnswered(DomainError):
    """Expected an unanswered question or request, but it was answered or replaced."""

    code = "note_already_answered"
    status = HTTPStatus.CONFLICT
    user_message = N_("This has already been answered or replaced. Your answer was not recorded.")


class DeadlineIsFixed(DomainError):
    """Expected a running deadline that the conversation can extend."""

    code = "deadline_is_fixed"
    user_message = N_("Only an official order can change this due date.")


class NewDueDateRefused(DomainError):
    """Expected a day after the due date, from today and within a year."""

    code = "new_due_date_refused"
    user_message = N_("Choose a date after the current due date. It cannot be in the past or more than a year later.")


class PastSafeDate(DomainError):
    """Expected a day up to the latest safe date, or the head of the province or cluster."""

    code = "past_safe_date"
    user_message = N_("Only the governor or the head of the cluster can give time beyond the latest safe date.")

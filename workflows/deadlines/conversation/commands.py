"""Adds and withdraws the comments, questions and answers on a task. Writing a note never claims the task."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, Final

from saanphaen.engine import NotAuthorized, Task, TaskNotActive
from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal
from saanphaen.workflows.core.database.entry_notes.errors import NothingToWithdraw
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.deadlines.conversation.errors import (
    ConversationClosed,
    NotAColleague,
    NoteAlreadyAnswered,
    NoteNotFound,
    NoteRefused,
    TooManyNotes,
)
from saanphaen.workflows.deadlines.conversation.models import ENTRY_KIND, CaseFile, CaseNote, NoteKind
from saanphaen.workflows.deadlines.conversation.notifications import (
    dismiss_note_notifications,
    notify_of_note,
    notify_of_withdrawal,
)
from saanphaen.workflows.deadlines.conversation.permissions import (
    Participant,
    are_colleagues,
    may_withdraw,
    participant_in,
    responsible_for_note,
)
from saanphaen.workflows.deadlines.conversation.queries import (
    addressable_sides,
    copies_of_return_request,
    task_notes,
)
from saanphaen.workflows.notifications.kinds import RequestChange
from saanphaen.workflows.organization.approvals.commands import Attachment
from saanphaen.workflows.organization.positions.capacities import Directory, capacities_of
from saanphaen.workflows.processes.tasks.approvals import is_own_request, takes_return_path
from saanphaen.workflows.processes.tasks.approvers import notify_approvers

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

MAX_TEXT_LENGTH: Final = MAX_REASON_LENGTH  # A note can be the reason of a request or of its refusal.
MAX_NOTES_BY_PERSON: Final = 100
MAX_NOTES: Final = 500
"""The most notes on one task. A full conversation still accepts answers and grants, so that it can be settled."""

_ALWAYS_ACCEPTED: Final = frozenset({NoteKind.ANSWER, NoteKind.GRANT, NoteKind.REFUSAL, NoteKind.RETURN})


def add_comment(
    uow: UnitOfWork, task_id: str, text: str, *, files: Sequence[Attachment] = (), shared_with: str = ""
) -> CaseNote:
    """Add a comment for the actor's side, and for the side `shared_with` if one is given.

    Raises:
        NotAuthorized: The actor takes no part in the conversation, or cannot address that side.
    """
    task, writer = lock_conversation(uow, task_id)
    if not writer.sides or shared_with not in {"", *addressable_sides(writer, task_notes(uow.session, task_id))}:
        raise NotAuthorized(act="comment", task_id=task_id)
    note = CaseNote(kind=NoteKind.COMMENT, text=checked_text(text), side=writer.sides[0], shared_with=shared_with)
    return save_note(uow, task, note, files)


def ask_colleague(
    uow: UnitOfWork, task_id: str, colleague: str, text: str, *, files: Sequence[Attachment] = ()
) -> CaseNote:
    """Ask one person a question, which gives them no access to the task or its case.

    Raises:
        NotAuthorized: The actor takes no part in the conversation.
        NotAColleague: The person is the actor, or has no position in the actor's province or organisation.
    """
    task, writer = lock_conversation(uow, task_id)
    if not writer.sides:
        raise NotAuthorized(act="ask", task_id=task_id)
    capacities = capacities_of(uow.session, colleague, uow.now) if colleague != writer.person else []
    if not any(are_colleagues(own, other.position) for own in writer.positions for other in capacities):
        raise NotAColleague(field="colleague")
    note = CaseNote(kind=NoteKind.QUESTION, text=checked_text(text), addressee=colleague, awaits_answer=True)
    return save_note(uow, task, note, files)


def answer_question(uow: UnitOfWork, question_id: int, text: str, *, files: Sequence[Attachment] = ()) -> CaseNote:
    """Answer a question.

    Raises:
        NoteNotFound: The actor was not asked this question.
        NoteAlreadyAnswered: The question has an answer, or was withdrawn.
    """
    question = uow.session.get(CaseNote, question_id)
    if question is None or question.kind != NoteKind.QUESTION or question.addressee != uow.actor.id:
        raise NoteNotFound
    task, _writer = lock_conversation(uow, str(question.task_id))
    uow.session.refresh(question, with_for_update=True)
    if not question.awaits_answer:
        raise NoteAlreadyAnswered
    note = CaseNote(kind=NoteKind.ANSWER, text=checked_text(text), addressee=question.author, answers_id=question.id)
    settle_note(uow, task, question)
    return save_note(uow, task, note, files)


def withdraw_note(uow: UnitOfWork, note_id: int, reason: str) -> None:
    """Withdraw the actor's comment, question or answer, even if its task has ended.

    A question whose answer is withdrawn awaits an answer again.

    Raises:
        NotAuthorized: The actor wrote no such note.
        NothingToWithdraw: The note is already withdrawn.
    """
    note = uow.session.get(CaseNote, note_id)
    if note is None or not may_withdraw(uow.actor.id, note):
        raise NotAuthorized(act="withdraw_note")
    is_return_request = note.kind == NoteKind.RETURN_REQUEST
    if is_return_request:
        uow.instances.hold(str(note.instance_id))  # A completion may be copying it to the next approval.
    uow.session.refresh(note, with_for_update=True)
    if note.is_withdrawn:
        raise NothingToWithdraw
    task = uow.tasks.get(str(note.task_id))
    notes = [note]
    if is_return_request and (takes_return_path(uow, task, note.author) or is_own_request(uow, task, note.author)):
        notes = copies_of_return_request(uow.session, note)
        if any(copy.awaits_answer for copy in notes):
            notify_approvers(uow, task, RequestChange.KEPT)
    for withdrawn in notes:
        its_task = uow.tasks.get(str(withdrawn.task_id))
        notify_of_withdrawal(uow, its_task, withdrawn)
        settle_note(uow, its_task, withdrawn)
        note_withdrawal(uow, ENTRY_KIND, withdrawn.id, reason)
    if note.kind == NoteKind.ANSWER:
        question = uow.session.get_one(CaseNote, note.answers_id, with_for_update=True)
        uow.session.refresh(question)
        question.awaits_answer = not question.is_withdrawn


def settle_note(uow: UnitOfWork, task: Task, note: CaseNote) -> None:
    """Stop asking and notifying people about a note that is answered, replaced or withdrawn."""
    note.awaits_answer = False
    dismiss_note_notifications(uow, task, note)


def lock_conversation(uow: UnitOfWork, task_id: str) -> tuple[Task, Participant]:
    """Lock a task, so that its notes are written one after the other, and return it with the actor's place.

    Raises:
        ConversationClosed: The task has ended.
    """
    try:
        task = uow.tasks.hold(task_id)
    except TaskNotActive as error:
        raise ConversationClosed from error
    return task, participant_in(uow, task, uow.actor.id, Directory().groups_of(uow.session, uow.actor, uow.now))


def checked_text(text: str, *, required: bool = True) -> str:
    """Return a note's text with plain line breaks.

    Raises:
        NoteRefused: The text is missing or too long.
    """
    text = "\n".join(text.strip().splitlines())
    if len(text) > MAX_TEXT_LENGTH or (required and not text):
        raise NoteRefused(field="text")
    return text


def save_note(uow: UnitOfWork, task: Task, note: CaseNote, files: Sequence[Attachment] = ()) -> CaseNote:
    """Store the actor's note on a locked task and notify its readers.

    Raises:
        TooManyNotes: The task or the actor has reached the limit.
    """
    note.instance_id = int(task.instance_id)
    note.task_id = int(task.id)
    note.author = uow.actor.id
    note.capacity = uow.actor.capacity
    note.at = uow.now
    notes = task_notes(uow.session, task.id)
    own_count = sum(other.author == note.author for other in notes)
    if note.kind not in _ALWAYS_ACCEPTED and (len(notes) >= MAX_NOTES or own_count >= MAX_NOTES_BY_PERSON):
        raise TooManyNotes(field="text")
    note.responsible = note.responsible or ",".join(responsible_for_note(uow, task))
    uow.session.add(note)
    uow.session.flush()
    uow.session.add_all(
        CaseFile(
            note_id=note.id,
            author=note.author,
            name=file.name,
            sha256=file.stored.sha256,
            size=file.stored.size,
            media_type=file.stored.media_type,
        )
        for file in files
    )
    notify_of_note(uow, task, note)
    return note

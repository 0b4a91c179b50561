"""Decides which drafts of a task a person works with: their own, and what they take over from a colleague.

Somebody without a draft continues the newest one. If they have their own, it gains what a colleague has added since,
and keeps every answer that they wrote. A colleague's decision is only offered, because the person must adopt it.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, replace

from sqlalchemy import ColumnElement, select

from saanphaen.engine import Task, UnitOfWork
from saanphaen.workflows.organization.positions.capacities import may_act_in
from saanphaen.workflows.organization.requests.readers import request_of_task
from saanphaen.workflows.processes.tasks.draft_merging import DraftAnswers, are_same_answers, merge_answers
from saanphaen.workflows.processes.tasks.drafts import FILLS_FORM, Draft, StaleDraft, save_draft, task_drafts
from saanphaen.workflows.processes.tasks.models import TaskDraft


@dataclass(frozen=True, slots=True)
class PersonsDrafts:
    """The drafts of one task that concern one person."""

    own: Draft | None = None
    colleagues: Draft | None = None  # The newest draft of somebody else that the person may read.
    aside: tuple[Draft, ...] = ()
    is_decision: bool = False  # Nobody may submit a colleague's answers without adopting them explicitly.

    @property
    def newer(self) -> Draft | None:
        """The colleague's draft, if it was saved after the person's own."""
        is_older = self.own and self.colleagues and self.colleagues.version < self.own.version
        return None if is_older else self.colleagues

    @property
    def in_form(self) -> Draft | None:
        """The draft with which the person's form begins."""
        return self._merged(own_wins=True)

    @property
    def latest(self) -> Draft | None:
        """The draft with which a window that has been open meanwhile is merged."""
        return self._merged(own_wins=False)

    @property
    def offered(self) -> Draft | None:
        """The colleague's draft, if it has answers that the person's form does not begin with."""
        in_form, latest = self.in_form, self.latest
        differs = in_form and latest and not are_same_answers(in_form.typed, latest.typed)
        return self.newer if self.is_decision or differs else None

    def converted(self, convert: Callable[[Draft], Draft]) -> PersonsDrafts:
        """Return the result of converting every draft."""
        own, colleagues = (convert(draft) if draft else None for draft in (self.own, self.colleagues))
        return replace(self, own=own, colleagues=colleagues, aside=tuple(map(convert, self.aside)))

    def _merged(self, *, own_wins: bool) -> Draft | None:
        own = self.own
        newer = None if self.is_decision else self.newer
        if own is None or newer is None:
            return own or newer
        if not own_wins:
            return newer
        typed = merge_answers(own.inherited, own.typed, newer.typed, mine_wins=True)
        return replace(own, version=newer.version, typed=typed, rows={**newer.rows, **own.rows})


def drafts_for(read: UnitOfWork, task: Task, person_id: str) -> PersonsDrafts:
    """Return the drafts that concern a person, as for a form that decides nothing."""
    drafts = task_drafts(read.session, task.id)
    own = [draft for draft in drafts if draft.person_id == person_id]
    others = (draft for draft in drafts if draft.person_id != person_id and _is_shared(read, task, draft))
    return PersonsDrafts(
        own=next((draft for draft in own if not draft.is_aside), None),
        colleagues=next(others, None),
        aside=tuple(draft for draft in own if draft.is_aside),
    )


def save_answers(
    uow: UnitOfWork,
    task: Task,
    drafts: PersonsDrafts,
    answers: DraftAnswers,
    version: int,
    *,
    rows: DraftAnswers | None = None,
    force: bool = False,
) -> Draft:
    """Save the form of the actor, who holds the task, as their draft. `version` is the one that their page knows.

    Raises:
        StaleDraft: Another window or a colleague has saved other answers since, and `force` is not set.
        DraftTooLarge: The draft exceeds the size limit.
    """
    latest = drafts.latest
    if latest and latest.version != version and not force and not are_same_answers(latest.typed, answers):
        raise StaleDraft(latest)
    return save_draft(uow.session, task.id, answers, person_id=uow.actor.id, now=uow.now, rows=rows, seen=drafts.newer)


def is_left_to_others(read: UnitOfWork, person_id: str) -> ColumnElement[bool]:
    """Return the condition for those of a person's drafts with which others continue an open task."""
    task_ids = read.session.scalars(select(TaskDraft.task_id).where(TaskDraft.person_id == person_id, FILLS_FORM))
    inherited_ids = []
    for task in read.tasks.named(task_ids.all()).values():
        newest = next((draft for draft in task_drafts(read.session, task.id) if _is_shared(read, task, draft)), None)
        if newest and newest.person_id == person_id:
            inherited_ids.append(task.id)
    return TaskDraft.task_id.in_(inherited_ids) & FILLS_FORM


def _is_shared(read: UnitOfWork, task: Task, draft: Draft) -> bool:
    """Return whether others who may do a task read a draft.

    In a personal request, nobody reads the requester's draft, and no successor inherits that of somebody who has left.
    """
    if draft.is_aside or task.ended_at is not None:
        return False
    request = request_of_task(read.session, task)
    if request is None or not request.is_personal:
        return True
    author = draft.person_id
    return author != request.requester and (
        author in task.candidate_users or may_act_in(read.session, author, task.candidate_groups, read.now)
    )

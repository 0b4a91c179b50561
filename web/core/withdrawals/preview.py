"""Finds out what a withdrawal changes, by running it in a transaction that is rolled back."""

from __future__ import annotations

import hashlib
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from http import HTTPStatus
from typing import Final

from saanphaen import engine
from saanphaen.engine import NotAuthorized, StateConflict, UnitOfWork
from saanphaen.web.core.composition import composition, directory, trying
from saanphaen.web.core.error_pages.error_handlers import http_status_for_error
from saanphaen.web.core.error_pages.field_errors import describe_form_refusal
from saanphaen.web.core.error_pages.user_messages import user_message
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.withdrawals.kinds import Entry
from saanphaen.workflows.core.database.entry_notes.errors import NothingToWithdraw
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.imports.garbage_collection import collector_paused

_TRIAL_REASON: Final = "Preview of a withdrawal"


@dataclass(frozen=True, slots=True)
class Preview:
    """The changes of a withdrawal, or the reason why it is refused."""

    refusal: str = ""
    links: Sequence[tuple[str, str]] = ()  # What the user can do instead.
    figures: Sequence[tuple[str, str, str]] = ()  # The label, and the values before and after.
    opening_tasks: Sequence[str] = ()
    ending_tasks: Sequence[str] = ()
    dependents: Sequence[str] = ()  # What is withdrawn or changes with the entry.

    @property
    def digest(self) -> str:
        """Identifies the dependents that a page has named."""
        return hashlib.sha256("\n".join(self.dependents).encode()).hexdigest()[:16]


@collector_paused()
def preview_withdrawal(entry: Entry) -> Preview:
    """Try the withdrawal as the signed-in user. A missing permission or entry raises the command's error."""
    try:
        with trying() as uow:
            before = entry.figures(uow.session)
            dependents = entry.dependents(uow.session) if entry.dependents else {}
            entry.withdraw(uow, _TRIAL_REASON)
            if not entry.is_in_effect:
                return Preview(refusal=user_message(NothingToWithdraw))
            uow.session.flush()
            after = entry.figures(uow.session)
            remaining = entry.dependents(uow.session) if entry.dependents else {}
            opening_tasks, ending_tasks = _describe_tasks(uow)
            return Preview(
                figures=[
                    (label, before.get(label, "–"), after.get(label, "–"))
                    for label in {**before, **after}
                    if before.get(label) != after.get(label)
                ],
                opening_tasks=opening_tasks,
                ending_tasks=ending_tasks,
                dependents=[sentence for key, sentence in dependents.items() if key not in remaining],
            )
    except (NotAuthorized, StateConflict) as error:
        if entry.explain is None:
            raise
        refusal = entry.explain(error)
        return Preview(refusal=refusal.reason, links=refusal.links)
    except DomainError as error:
        status = http_status_for_error(error)
        if status not in {HTTPStatus.CONFLICT, HTTPStatus.UNPROCESSABLE_ENTITY}:
            raise
        return Preview(refusal=entry.describe_error(error) or describe_form_refusal(error, status))


def _describe_tasks(uow: UnitOfWork) -> tuple[list[str], list[str]]:
    """Describe the tasks that the transaction opens, and those that it ends.

    A task that only starts again for the same positions is in neither list. Tasks of one name state their subjects.
    """
    kinds = (engine.events.TaskCreated, engine.events.TaskReopened, engine.events.TaskCancelled)
    tasks = [event for event in uow.happened if isinstance(event, kinds)]
    titles = directory().group_titles(uow.session, {group for task in tasks for group in task.candidate_groups})
    changes: Counter[tuple[str, str, tuple[str, ...]]] = Counter()
    for task in tasks:
        change = -1 if isinstance(task, engine.events.TaskCancelled) else 1
        changes[task.name, task.business_key or "", task.candidate_groups] += change
    cases = {(name, key) for (name, key, _groups), change in changes.items() if change}
    names = Counter(name for name, _key in cases)
    keys = [key for name, key in cases if key and names[name] > 1]
    subjects = composition().panels.subjects(uow, keys, linked=False) if keys else {}
    opened: Counter[str] = Counter()
    ended: Counter[str] = Counter()
    for (name, key, groups), change in changes.items():
        subject = subjects[key].title if key in subjects else ""
        text = " · ".join(filter(None, [translated(name), subject, *map(titles.get, groups)]))
        (opened if change > 0 else ended)[text] += abs(change)
    return _with_counts(opened), _with_counts(ended)


def _with_counts(counts: Counter[str]) -> list[str]:
    return [text if count == 1 else f"{text} ({count})" for text, count in counts.items() if count]

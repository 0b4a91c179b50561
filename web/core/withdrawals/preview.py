"""Finds out what a withdrawal changes, by running it in a transaction that is rolled back."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from http import HTTPStatus
from typing import Final

import engine
from engine import NotAuthorized, StateConflict, UnitOfWork
from web.core.composition import directory, trying
from web.core.error_pages.error_handlers import http_status_for_error
from web.core.error_pages.field_errors import describe_form_refusal
from web.core.error_pages.user_messages import user_message
from web.core.text.translated_names import translated
from web.core.withdrawals.kinds import Entry
from workflows.core.database.entry_notes.errors import NothingToWithdraw
from workflows.core.errors import DomainError

_TRIAL_REASON: Final = "Preview of a withdrawal"


@dataclass(frozen=True, slots=True)
class Preview:
    """The changes of a withdrawal, or the reason why it is refused."""

    refusal: str = ""
    links: Sequence[tuple[str, str]] = ()  # What the user can do instead.
    figures: Sequence[tuple[str, str, str]] = ()  # The label, and the values before and after.
    returning_tasks: Sequence[str] = ()
    ending_tasks: Sequence[str] = ()


def preview_withdrawal(entry: Entry) -> Preview:
    """Try the withdrawal as the signed-in user. A missing permission or entry raises the command's error."""
    try:
        with trying() as uow:
            before = entry.figures(uow.session)
            entry.withdraw(uow, _TRIAL_REASON)
            if not entry.is_in_effect:
                return Preview(refusal=user_message(NothingToWithdraw))
            uow.session.flush()
            after = entry.figures(uow.session)
            return Preview(
                figures=[
                    (label, before.get(label, "–"), after.get(label, "–"))
                    for label in {**before, **after}
                    if before.get(label) != after.get(label)
                ],
                returning_tasks=_describe_tasks(uow, engine.events.TaskCreated, engine.events.TaskReopened),
                ending_tasks=_describe_tasks(uow, engine.events.TaskCancelled),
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


def _describe_tasks(uow: UnitOfWork, *event_types: type[engine.events.TaskEvent]) -> list[str]:
    """Return the name and position of each task that has had such an event in the transaction."""
    created = {event.task_id for event in uow.happened if isinstance(event, engine.events.TaskCreated)}
    transient = created & {event.task_id for event in uow.happened if isinstance(event, engine.events.TaskCancelled)}
    tasks = [event for event in uow.happened if isinstance(event, event_types) and event.task_id not in transient]
    titles = directory().group_titles(uow.session, {group for task in tasks for group in task.candidate_groups})
    counts = Counter(
        " · ".join([translated(task.name), *(titles[group] for group in task.candidate_groups if group in titles)])
        for task in tasks
    )
    return [text if count == 1 else f"{text} ({count})" for text, count in counts.items()]

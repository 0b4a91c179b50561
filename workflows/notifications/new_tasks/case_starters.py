"""Whoever has started a matter is told when somebody else sends it back, and when it is over."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import Row

from engine import SYSTEM
from workflows.notifications.kinds import MessageKind
from workflows.notifications.messages import Notice
from workflows.notifications.new_tasks.models import Happening
from workflows.organization.custom_cases import is_matter

if TYPE_CHECKING:
    from engine import HistoryEntry, Instance, Task, UnitOfWork

_DONE: Final = ("task_completed",)
_LOOKED_AT: Final = 20  # steps that may have been done since, before a worker tells of it


def notices_of_matters(
    uow: UnitOfWork, events: Sequence[Row[Any]], tasks: Mapping[str, Task], *, returned_to: Collection[tuple[str, str]]
) -> Iterator[Notice]:
    """Yield the messages; `returned_to` are those, by person and subject, whom a task tells that it has come back."""
    for event in events:
        task = tasks.get(str(event.task_id))
        has_ended = event.kind == Happening.ENDED
        if not has_ended and not (task and is_matter(task.process_id, task.business_key) and is_back(uow, event, task)):
            continue
        part = uow.instances.get(str(event.instance_id))
        run = part if part.parent_id is None else uow.instances.get(part.root_id)
        if run.started_by in {SYSTEM.id, event.actor} or (has_ended and part is not run):
            continue
        if has_ended and run.ended_at is None:  # the last step was taken back
            continue
        if has_ended or (run.started_by, run.business_key) not in returned_to:
            how = str(run.state) if has_ended else "returned"
            yield Notice(
                person_id=run.started_by,
                kind=MessageKind.OWN_MATTER,
                key=f"matter:{run.id}:{how}:{event.at.isoformat()}",
                facts={"business_key": run.business_key, "as": "concerned", "how": how, **_why(uow, part, event)},
                urgent=True,
            )


def is_back(uow: UnitOfWork, event: Row[Any], task: Task) -> bool:
    """Tell whether somebody has chosen to return it, or, by whatever way, its first step begins anew after others."""
    if event.kind != Happening.OPENED:
        return bool(event.kind == Happening.SENT_BACK)
    done = uow.history.of_instance(task.instance_id, limit=_LOOKED_AT, kinds=_DONE)
    steps = [one.element_id for one in done if one.at <= event.at and int(str(one.details["task"])) < int(task.id)]
    return steps[:1] == [task.element_id] and len(set(steps)) > 1


def _why(uow: UnitOfWork, run: Instance, event: Row[Any]) -> dict[str, object]:
    """Return the step that led to it with its outcome and reason; of a matter that was called off only the reason."""
    if event.kind == Happening.ENDED and run.state == "cancelled":
        return {"reason": run.end_reason or ""}
    done = uow.history.latest(run.id, limit=_LOOKED_AT, kinds=_DONE)
    last = next((one for one in done if one.at <= event.at), None)
    if last is None:
        return {}
    step = uow.deployments.process(run.definition_id).elements.get(last.element_id or "")
    return {"name": step.name if step else None, "word": _word(last), "reason": last.details.get("comment", "")}


def _word(done: HistoryEntry) -> object:
    """Return what the outcome was called on the page."""
    words = done.details.get("words")
    return words.get(done.details.get("outcome")) if isinstance(words, Mapping) else None

"""Which tasks have ended because administrators let the run go on without them, and who that was."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Final, cast

from flask_babel import gettext as _
from sqlalchemy import select

from engine import SYSTEM, HistoryEntry, Instance, RepairAct, Task, TaskState
from web.core.composition import Reading, directory
from workflows.core.form_values import mapping, number, rows, text
from workflows.organization.bodies import Outcome
from workflows.plans.models import Decision, Document
from workflows.plans.queries.skipped_decisions import instead_of_one, left_out_under

_MOST_REPAIRS: Final = 1_000


def skipped_words(read: Reading, people: Sequence[str], at: dt.datetime) -> str:
    """Return what stands instead of a signature, in the names that people had then."""
    names = directory().names_then(read.session, people)
    return str(_("Skipped by %(names)s", names=", ".join(names.at(person, at) or person for person in people)))


def skipped_decision(read: Reading, decision_id: int | None) -> str:
    """Return those words for a decision; empty where a body has decided."""
    instead = instead_of_one(read.session, decision_id) if decision_id is not None else None
    return skipped_words(read, instead.people, instead.at) if instead is not None else ""


def skipped_outcome(read: Reading, entry: HistoryEntry) -> str:
    """Return them for a line of history that attests a decision, or by which a plan was told of one."""
    if entry.details.get("outcome") == Outcome.SKIPPED:
        return skipped_decision(read, number(entry.details, "decision"))
    review = mapping(mapping(entry.details.get("variables")).get("review"))
    if entry.kind != "message_received" or review.get("outcome") != Outcome.SKIPPED:
        return ""
    return _skipped_review(read, entry.instance_id, review, entry.at)


def skipped_value(read: Reading, run: Instance, name: str) -> str:
    """Return them for a variable of a run whose outcome says that its step was skipped."""
    if "body" in (review := mapping(run.variables.get(name))):
        return _skipped_review(read, run.id, review, read.now)
    elements = read.deployments.process(run.definition_id).elements
    own = [one for one in left_out_under(read.session, [run.business_key or ""]) if str(one.run) == run.id]
    steps = {key for key, one in elements.items() if any(put.target.partition(".")[0] == name for put in one.outputs)}
    last = next((one for one in own[::-1] if not steps or one.element_id in steps), None)
    return skipped_words(read, last.people, last.at) if last is not None else ""


def skipped_in_repair(read: Reading, repair: HistoryEntry) -> str:
    """Return them for the steps that a repair went past; the system does so where an agenda has become empty."""
    return skipped_words(read, people_of(repair), repair.at) if repair.actor != SYSTEM.id else str(_("Not needed"))


def skipped_tasks(read: Reading, tasks: Iterable[Task]) -> dict[str, str]:
    """Return those words for the tasks that were skipped, by their ids."""
    ended = [task for task in tasks if task.state is TaskState.CANCELLED and task.ended_at is not None]
    if not ended:
        return {}
    kept = left_out_under(read.session, {task.business_key or "" for task in ended})
    of_plans = {task: (one.people, one.at) for one in kept for task in one.task_ids}
    others = {task.instance_id for task in ended if task.id not in of_plans}
    repaired = {place: people for run in others for place, people in _skipped_in(read, run)}
    found = {task.id: of_plans[task.id] for task in ended if task.id in of_plans}
    for task in ended:
        if task.ended_at and (people := repaired.get((task.instance_id, task.element_id, task.ended_at))):
            found.setdefault(task.id, (people, task.ended_at))
    words = {one: skipped_words(read, *one) for one in set(found.values())}
    return {task: words[one] for task, one in found.items()}


def skipped_lines(read: Reading, entries: Collection[HistoryEntry]) -> dict[tuple[str, int], str]:
    """Return those words for the lines of history by which such tasks ended, by run and number."""
    lines = {(one.instance_id, one.seq): text(one.details, "task") for one in entries if one.kind == "task_cancelled"}
    skipped = skipped_tasks(read, read.tasks.named(set(lines.values()) - {""}).values()) if lines else {}
    return {line: skipped[task] for line, task in lines.items() if task in skipped}


def people_of(repair: HistoryEntry) -> tuple[str, ...]:
    """Return who has asked for a repair and who has approved it; one where it was done alone."""
    return tuple(dict.fromkeys([text(repair.details, "asked_by") or repair.actor, repair.actor]))


def _skipped_review(read: Reading, run: str, review: Mapping[str, object], until: dt.datetime) -> str:
    of_plan = select(Decision.id).join(Document, Document.id == Decision.document_id)
    wanted = of_plan.where(Document.process_instance_id == int(run), Decision.body == text(review, "body"))
    last = wanted.where(Decision.outcome == Outcome.SKIPPED, Decision.at <= until).order_by(Decision.id.desc())
    return skipped_decision(read, read.session.scalar(last.limit(1)))


def _skipped_in(read: Reading, run: str) -> Iterator[tuple[tuple[str, str, dt.datetime], tuple[str, ...]]]:
    for line in read.history.latest(run, limit=_MOST_REPAIRS, kinds=("instance_repaired",)):
        for step in rows(line.details.get("steps")) if line.actor != SYSTEM.id else ():
            if step.get("act") in {RepairAct.SKIP, RepairAct.LEAVE_OUT}:
                for element in cast("Sequence[str]", step.get("at", ())):
                    yield (run, element, line.at), people_of(line)

"""The history and the diagram of a task's process instance, which are read only when somebody opens them.

The history is in words. Steps that began or ended in parallel for many offices share one line.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from itertools import groupby, pairwise
from typing import Final

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy import select

from engine import SYSTEM, HistoryEntry, Task
from web.core.composition import Reading, directory
from web.core.display.diagrams import standing_of, steps_of
from web.core.display.instance_history import read_lines
from web.core.display.provenance import staff_provenance
from web.core.display.skipped_tasks import skipped_lines, skipped_outcome
from web.core.permissions.partner_masking import is_anothers_opinion
from web.core.task_panels.slots import Contribution
from web.core.text import labels
from web.core.text.translated_names import translated
from web.core.users.former_names import NamesThen
from web.processes.tasks.assignees import NAMED, told_positions
from workflows.core.form_values import mapping, text
from workflows.organization.bodies import Outcome
from workflows.organization.positions.capacities import split_capacity
from workflows.plans.access.partner_masking import Veil
from workflows.plans.editions.task_edition import editions_before
from workflows.plans.models import Decision, Document
from workflows.plans.queries.provenance import paper_ids_of
from workflows.plans.review.agendas import UNITED, WHY_UNITED
from workflows.plans.states import NATIONAL
from workflows.plans.tracking.waiting_for import REVIEW

ENTRIES: Final = 300
IN_VIEW: Final = 15  # lines; earlier ones are folded
_MESSAGE: Final = "message_received"
_SCREENING: Final = "screen"
_HANDED: Final = "task_assigned"
_COMPLETED: Final = "task_completed"
_CREATED: Final = "task_created"


@dataclass(frozen=True, slots=True)
class HistoryLine:
    """One act of the history, in words."""

    at: dt.datetime
    text: str
    who: str
    outcome: str
    comment: str
    offices: Sequence[str]  # all that it is about, where it names only the first
    alike: str  # with the lines that repeat it


@dataclass(frozen=True, slots=True)
class History:
    """The last lines of a run, the latest first; `is_cut` where there are earlier ones."""

    lines: Sequence[HistoryLine]
    is_cut: bool
    of_one_plan: bool  # the run is about others too

    @property
    def recent(self) -> Sequence[HistoryLine]:
        """The lines that stand open."""
        return self.lines[:IN_VIEW]

    @property
    def earlier(self) -> Sequence[HistoryLine]:
        """The lines before those."""
        return self.lines[IN_VIEW:]


def read_history(read: Reading, own: Task, names: Mapping[str, str], *, is_partner: bool) -> History:
    """Return the last lines of a task's run, of a screening those about its plan; `names` are those of the steps."""
    instance_id, is_review = own.instance_id, own.process_id == REVIEW
    of_plan = _about_plan(read, own) if is_review and own.element_id == _SCREENING else []
    entries = of_plan or read.history.latest(instance_id, limit=ENTRIES + 1, kinds=tuple(labels.HISTORY_KINDS))
    shown = _without_means_of_uniting(entries[:ENTRIES])
    senders = _senders(read, shown) if is_review else {}
    known = directory().names_then(read.session, sorted({one for entry in shown for one in _people(entry)}))
    asked = {str(entry.details["task"]) for entry in shown if "task" in entry.details}
    found = read.tasks.named(asked).values()
    hidden = {task.id for task in found if is_partner and is_anothers_opinion(task)}
    offered = {task.id: task.candidate_groups for task in found if task.id not in hidden}
    of_plans = {
        task.id: translated(task.name) for task in found if task.process_id == REVIEW
    }  # one run is about many plans
    together = [list(group) for _same, group in groupby(shown, key=lambda entry: _alike(entry, of_plans))]
    titles = directory().group_titles(read.session, {group for groups in offered.values() for group in groups})
    capacities = {one: directory().capacity_title(read.session, one) for one in {entry.capacity for entry in shown}}
    lines, skipped = [], skipped_lines(read, shown)
    papers = paper_ids_of(read.session, {text(one.details, "task") for one in shown if one.kind == _COMPLETED})
    for group in together:
        entry = group[0]
        tasks = [str(one.details.get("task")) for one in reversed(group)]
        positions = list(dict.fromkeys(position for task in tasks for position in offered.get(task, ())))
        if split_capacity(entry.capacity)[0] in positions or entry.kind == _HANDED:
            positions = []  # it stands beside who has acted, or people are named
        step = names.get(entry.element_id or "", "")
        is_hidden = tasks[0] in hidden
        said, why = _message(read, entry)
        about = [
            said or of_plans.get(tasks[0], step),
            senders.get(_key_of(entry), ""),
            _united(read, entry),
            "" if is_hidden else _handed(entry, known),
            ", ".join(told_positions(positions, titles)),
        ]
        is_recall = _is_by_a_body(entry)
        act = skipped.get((entry.instance_id, entry.seq)) or labels.history_words(entry.kind, entry.actor)
        who = [] if is_hidden else [known.at(entry.actor, entry.at), capacities[entry.capacity]]
        if who and entry.kind == _COMPLETED and tasks[0] in papers:
            who = [staff_provenance(read, papers[tasks[0]])]
        outcome = labels.outcome_word(entry.details, step)
        has_reason = entry.kind in {"task_cancelled", _HANDED} or (
            entry.kind == "instance_repaired" and entry.actor != SYSTEM.id
        )
        comment = str(entry.details.get("reason" if is_recall or has_reason else "comment") or why)
        lines.append(
            HistoryLine(
                at=entry.at,
                text=": ".join(filter(None, [act, " · ".join(filter(None, about))])),
                who=" · ".join(filter(None, who)),
                outcome=outcome,
                comment=comment,
                offices=[titles[position] for position in positions] if len(positions) > NAMED else (),
                alike="" if outcome or comment or entry.actor == SYSTEM.id else step,
            )
        )
    if any("review" in mapping(entry.details.get("variables")) for entry in shown):
        lines = sorted(
            [*lines, *_later_versions(read, instance_id, shown[-1].at)], key=lambda one: one.at, reverse=True
        )
    return History(lines, len(entries) > ENTRIES, bool(of_plan))


def _people(entry: HistoryEntry) -> list[str]:
    handed = [text(entry.details, key) for key in ("previous", "assignee")] if entry.kind == _HANDED else []
    return [entry.actor, *filter(None, handed)]


def _handed(entry: HistoryEntry, known: NamesThen) -> str:
    """Return from whom to whom a task was handed over."""
    if entry.kind != _HANDED:
        return ""
    giver, taker = (known.at(text(entry.details, key), entry.at) for key in ("previous", "assignee"))
    return str(_("from %(giver)s to %(taker)s", giver=giver, taker=taker) if giver else _("to %(taker)s", taker=taker))


def _key_of(entry: HistoryEntry) -> str:
    return text(entry.details, "key") if entry.kind == _MESSAGE else ""


def _about_plan(read: Reading, own: Task) -> list[HistoryEntry]:
    """Return the arrivals and screenings of the plan of a screening, the latest first, however many came after it."""
    lines = list(read_lines(read, own.instance_id, tuple(labels.HISTORY_KINDS)))
    plans = _screened(read, lines)
    if not (plan := plans.get(own.id)):
        return []
    return [one for one in reversed(lines) if plan in (_key_of(one), plans.get(text(one.details, "task")))]


def _screened(read: Reading, lines: Sequence[HistoryEntry]) -> dict[str, str]:
    """Return by task the key of the plan whose arrival has opened a screening; after a repair, that before it."""
    plans = {}
    for before, line in pairwise(lines):
        if line.kind == _CREATED and line.element_id == _SCREENING:
            task, arrived = text(line.details, "task"), _key_of(before) if before.at == line.at else ""
            plans[task] = arrived or next(iter(editions_before(read.session, read.tasks.get(task))), "")
    return plans


def _senders(read: Reading, entries: Sequence[HistoryEntry]) -> dict[str, str]:
    """Return by their keys the titles of the plans that messages to the national review are about."""
    keys = sorted({_key_of(entry) for entry in entries} - {""})
    found = read.session.execute(select(Document.plan_key, Document.title).where(Document.plan_key.in_(keys)))
    return {plan.plan_key: translated(plan.title) for plan in found}


def _later_versions(read: Reading, instance_id: str, since: dt.datetime) -> list[HistoryLine]:
    """Return what national bodies have corrected or taken back on a plan: no message tells its run of that."""
    of_plan = select(Decision).join(Document, Document.id == Decision.document_id)
    wanted = of_plan.where(Document.process_instance_id == int(instance_id), Decision.body.in_(sorted(NATIONAL)))
    later = wanted.where(Decision.corrects.is_not(None), Decision.at >= since).order_by(Decision.id.desc())
    found = read.session.scalars(later.limit(ENTRIES)).all()
    known = directory().names_then(read.session, sorted({one.actor for one in found}))
    return [
        HistoryLine(
            at=one.at,
            text=f"{labels.label(labels.BODIES, one.body)} · {labels.word_of(one.body, one.outcome, one.word)}",
            who=" · ".join([known.at(one.actor, one.at), directory().capacity_title(read.session, one.capacity)]),
            outcome="" if one.outcome == Outcome.RECALLED else str(_("corrected record")),
            comment=one.correction,
            offices=(),
            alike="",
        )
        for one in found
    ]


def _message(read: Reading, entry: HistoryEntry) -> tuple[str, str]:
    """Return who has said what in a message that came, and why; nothing where it is no result and no input."""
    values = mapping(entry.details.get("variables")) if entry.kind == _MESSAGE else {}
    review, sent = mapping(values.get("review")), mapping(values.get("cluster_input"))
    if body := text(review, "body"):
        skipped = skipped_outcome(read, entry)
        said = [labels.label(labels.BODIES, body), skipped or labels.word_of(body, text(review, "outcome"), "")]
        if number := text(review, "circular"):
            said.append(_("announced by circular %(number)s", number=number))
        return " · ".join(said), text(review, "comment")
    return (_("Input received from %(name)s province", name=translated(text(sent, "name"))) if sent else ""), ""


def _is_by_a_body(entry: HistoryEntry) -> bool:
    """Tell whether the system has moved a run because a body took a decision back or put plans together."""
    return entry.kind == "instance_repaired" and entry.actor == SYSTEM.id


def _without_means_of_uniting(entries: Sequence[HistoryEntry]) -> list[HistoryEntry]:
    """Leave out the moves by which plans came into one task: their own line tells of that."""
    return [one for one in entries if not (_is_by_a_body(one) and one.details.get("reason") == WHY_UNITED)]


def _united(read: Reading, entry: HistoryEntry) -> str:
    """Return the plans that an entry has put into one task."""
    keys = entry.details.get("plans")
    if entry.kind != UNITED or not isinstance(keys, Sequence):
        return ""
    return ", ".join(
        read.session.scalars(select(Document.title).where(Document.plan_key.in_(keys)).order_by(Document.unit))
    )


def _alike(entry: HistoryEntry, of_plans: Mapping[str, str]) -> tuple[object, ...]:
    """Return what entries of one line have in common; what a person has done is a line of its own."""
    if entry.actor != SYSTEM.id or "task" not in entry.details or entry.kind == _HANDED:
        return (entry.seq,)
    about = of_plans.get(str(entry.details["task"]))
    return (entry.kind, entry.element_id, about, entry.details.get("outcome"), entry.details.get("comment"))


def own_slots(read: Reading, task: Task, mask: Veil | None) -> Contribution:
    """Return what every task contributes to its page; `mask` hides personal data from a partner."""
    context = {"history": partial(_history, read, task, mask), "diagram": partial(_diagram, read, task, mask)}
    return Contribution("tasks/slots/task.html", context)


def _history(read: Reading, task: Task, mask: Veil | None) -> dict[str, object]:
    steps = steps_of(read.deployments.xml(task.definition_id), task.process_id)
    names = {step.element_id: translated(step.name) for step in steps}
    context: dict[str, object] = {"history": read_history(read, task, names, is_partner=mask is not None)}
    return mask.through(context) if mask is not None else context


def _diagram(read: Reading, task: Task, mask: Veil | None) -> dict[str, object]:
    is_late = task.ended_at is None and task.due_at is not None and task.due_at < read.now
    standing = standing_of(read, task.instance_id, late={task.element_id} if is_late else (), first=task.element_id)
    context: dict[str, object] = {
        "url": url_for("tasks.diagram", task_id=task.id),
        "tokens": standing.marks,
        "done": standing.done,
        "skipped": standing.skipped,
        "steps": steps_of(read.deployments.xml(task.definition_id), task.process_id),
        "here": standing.here,
    }
    return mask.through(context) if mask is not None else context

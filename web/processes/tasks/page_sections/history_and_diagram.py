"""The history and the diagram of a task's process instance, which are read only when somebody opens them.

Steps that began or ended in parallel for many offices share one line of the history. The national review
(`NATIONAL_REVIEW_PROCESS`) is a single instance for many plans, with one screening task for each. A partner is a
consulted organisation, which must not learn who gave other opinions. A capacity is the position in which a person
acted.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import groupby, pairwise
from typing import Final

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy import select

from saanphaen.engine import SYSTEM, HistoryEntry, Task
from saanphaen.web.core.composition import Reading, directory, present_user
from saanphaen.web.core.display.diagrams import find_instance_position, steps_of
from saanphaen.web.core.display.instance_history import iter_history_entries
from saanphaen.web.core.display.provenance import describe_provenance_for_staff
from saanphaen.web.core.display.skipped_tasks import label_skipped_entries, skipped_outcome_label
from saanphaen.web.core.permissions.partner_masking import is_anothers_opinion, partner_mask_for
from saanphaen.web.core.permissions.visibility import is_waiting_agency
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.users.former_names import HistoricalNames
from saanphaen.web.processes.tasks.assignees import MAX_NAMED, abbreviate_positions
from saanphaen.workflows.core.form_values import mapping, text
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.organization.positions.capacities import split_capacity
from saanphaen.workflows.plans.access.partner_masking import PartnerMask
from saanphaen.workflows.plans.editions.task_edition import editions_for_task
from saanphaen.workflows.plans.models import Decision, Document
from saanphaen.workflows.plans.queries.provenance import paper_record_ids_by_task
from saanphaen.workflows.plans.review.agendas import AGENDAS_MERGED_AUDIT_KIND, MERGE_REASON
from saanphaen.workflows.plans.states import NATIONAL_BODIES
from saanphaen.workflows.plans.tracking.waiting_for import NATIONAL_REVIEW_PROCESS

MAX_ENTRIES: Final = 300
_MESSAGE: Final = "message_received"
_SCREENING: Final = "screen"
_ASSIGNED: Final = "task_assigned"
_COMPLETED: Final = "task_completed"
_CANCELLED: Final = "task_cancelled"
_REOPENED: Final = "task_reopened"
_CREATED: Final = "task_created"


@dataclass(frozen=True, slots=True)
class HistoryLine:
    """One action in the history, described for display."""

    at: dt.datetime
    text: str
    actor_name: str
    outcome: str
    comment: str
    offices: Sequence[str]  # All offices concerned, if `text` names only the first few.
    alike: str  # The key shared with the lines that repeat this one.
    details: Sequence[str] = ()


@dataclass(frozen=True, slots=True)
class RecentHistory:
    """The latest lines of an instance's history, newest first. `is_cut` means that there are more."""

    lines: Sequence[HistoryLine]
    is_cut: bool
    is_limited_to_plan: bool  # The lines are limited to one of the instance's several plans.


def read_history(read: Reading, current_task: Task, names: Mapping[str, str], *, is_partner: bool) -> RecentHistory:
    """Return the latest history of a task's instance. `names` are the names of the steps.

    For a screening task, only the entries about its plan are included.
    """
    instance_id = current_task.instance_id
    is_review = current_task.process_id == NATIONAL_REVIEW_PROCESS
    plan_entries = (
        _entries_about_plan(read, current_task) if is_review and current_task.element_id == _SCREENING else []
    )
    entries = plan_entries or read.history.latest(instance_id, limit=MAX_ENTRIES + 1, kinds=tuple(labels.HISTORY_KINDS))
    shown_entries = _with_withdrawals_once(_without_agenda_repairs(entries[:MAX_ENTRIES]))
    describer = _EntryDescriber(read, shown_entries, names, is_review=is_review, is_partner=is_partner)
    lines = describer.lines()
    if any("review" in mapping(entry.details.get("variables")) for entry in shown_entries):
        lines = sorted(
            [*lines, *_corrected_decision_lines(read, instance_id, shown_entries[-1].at)],
            key=lambda line: line.at,
            reverse=True,
        )
    if not is_partner and _is_another_offices_case([current_task, *describer.mentioned_tasks]):
        lines = [replace(line, outcome="", comment="") for line in lines]
    return RecentHistory(lines, len(entries) > MAX_ENTRIES, bool(plan_entries))


class _EntryDescriber:
    """Turns entries into lines. It reads the names, tasks and records that they mention once for all of them."""

    def __init__(
        self,
        read: Reading,
        entries: Sequence[HistoryEntry],
        step_names: Mapping[str, str],
        *,
        is_review: bool,
        is_partner: bool,
    ) -> None:
        self._read = read
        self._entries = entries
        self._step_names = step_names
        self._senders = _plan_titles_by_key(read, entries) if is_review else {}
        self._people = directory().names_then(
            read.session, sorted({person for entry in entries for person in _people_in_entry(entry)})
        )
        task_ids = {str(entry.details["task"]) for entry in entries if "task" in entry.details}
        tasks = self.mentioned_tasks = list(read.tasks.named(task_ids).values())
        self._hidden_task_ids = {task.id for task in tasks if is_partner and is_anothers_opinion(task)}
        self._positions_by_task = {
            task.id: task.candidate_groups for task in tasks if task.id not in self._hidden_task_ids
        }
        # One review instance covers many plans, so the task's name is shown instead of the step's.
        self._review_task_names = {
            task.id: translated(task.name) for task in tasks if task.process_id == NATIONAL_REVIEW_PROCESS
        }
        self._position_titles = directory().group_titles(
            read.session, {position for positions in self._positions_by_task.values() for position in positions}
        )
        self._capacity_titles = {
            capacity: directory().capacity_title(read.session, capacity)
            for capacity in {entry.capacity for entry in entries}
        }
        self._skip_labels = label_skipped_entries(read, entries)
        self._paper_ids = paper_record_ids_by_task(
            read.session, {text(entry.details, "task") for entry in entries if entry.kind == _COMPLETED}
        )

    def lines(self) -> list[HistoryLine]:
        """Return one line for each entry, or for each run of entries about parallel tasks."""
        groups = groupby(self._entries, key=lambda entry: _grouping_key(entry, self._review_task_names))
        return [self._line(list(group)) for _key, group in groups]

    def _line(self, group: Sequence[HistoryEntry]) -> HistoryLine:
        entry = group[0]
        task_ids = [str(member.details.get("task")) for member in reversed(group)]
        positions = self._positions_to_name(entry, task_ids)
        step = self._step_names.get(entry.element_id or "", "")
        is_hidden = task_ids[0] in self._hidden_task_ids
        message, message_comment = _describe_message(self._read, entry)
        subject_parts = [
            message or self._review_task_names.get(task_ids[0], step),
            self._senders.get(_message_key(entry), ""),
            _combined_plan_titles(self._read, entry),
            "" if is_hidden else _describe_reassignment(entry, self._people),
            ", ".join(abbreviate_positions(positions, self._position_titles)),
        ]
        action = self._skip_labels.get((entry.instance_id, entry.seq)) or labels.history_entry_label(
            entry.kind, entry.actor, details=entry.details
        )
        outcome = labels.outcome_word(entry.details, step)
        comment = labels.shown_reason(entry.details.get(_comment_key(entry)) or message_comment)
        is_never_merged = outcome or comment or entry.actor == SYSTEM.id
        return HistoryLine(
            at=entry.at,
            text=": ".join(filter(None, [action, " · ".join(filter(None, subject_parts))])),
            actor_name="" if is_hidden else self._actor_name(entry, task_ids[0]),
            outcome=outcome,
            comment=comment,
            offices=[self._position_titles[position] for position in positions] if len(positions) > MAX_NAMED else (),
            alike="" if is_never_merged else step,
        )

    def _positions_to_name(self, entry: HistoryEntry, task_ids: Sequence[str]) -> list[str]:
        """Return the positions that some tasks were for, unless the line shows one beside its actor or names people."""
        positions = [position for task_id in task_ids for position in self._positions_by_task.get(task_id, ())]
        if split_capacity(entry.capacity)[0] in positions or entry.kind == _ASSIGNED:
            return []
        return list(dict.fromkeys(positions))

    def _actor_name(self, entry: HistoryEntry, task_id: str) -> str:
        """Return who acted and in which capacity, or the origin of work that was done on paper and entered later."""
        if entry.kind == _COMPLETED and task_id in self._paper_ids:
            return describe_provenance_for_staff(self._read, self._paper_ids[task_id])
        parts = (self._people.at(entry.actor, entry.at), self._capacity_titles[entry.capacity])
        return " · ".join(filter(None, parts))


def _comment_key(entry: HistoryEntry) -> str:
    """Return the key of the detail that explains an entry. An intervention has a reason, and other work a comment."""
    is_manual_repair = entry.kind in {"instance_repaired", _REOPENED} and entry.actor != SYSTEM.id
    has_reason = entry.kind in {_CANCELLED, _ASSIGNED, "task_repeated"} or is_manual_repair or _is_system_repair(entry)
    return "reason" if has_reason else "comment"


def _is_another_offices_case(tasks: Sequence[Task]) -> bool:
    """Return whether an agency has none of a shipped case's tasks, as with another agency's reply to a warning."""
    return all(task.process_id in SHIPPED and is_waiting_agency(present_user(), task) for task in tasks)


def _people_in_entry(entry: HistoryEntry) -> list[str]:
    assignees = [text(entry.details, key) for key in ("previous", "assignee")] if entry.kind == _ASSIGNED else []
    return [entry.actor, *filter(None, assignees)]


def _describe_reassignment(entry: HistoryEntry, people: HistoricalNames) -> str:
    """Describe from whom and to whom a task was reassigned."""
    if entry.kind != _ASSIGNED:
        return ""
    giver, taker = (people.at(text(entry.details, key), entry.at) for key in ("previous", "assignee"))
    return str(_("from %(giver)s to %(taker)s", giver=giver, taker=taker) if giver else _("to %(taker)s", taker=taker))


def _message_key(entry: HistoryEntry) -> str:
    return text(entry.details, "key") if entry.kind == _MESSAGE else ""


def _entries_about_plan(read: Reading, task: Task) -> list[HistoryEntry]:
    """Return the entries for the arrivals and screenings of a screening task's plan, newest first.

    The whole history is searched, however many other plans arrived later.
    """
    entries = list(iter_history_entries(read, task.instance_id, tuple(labels.HISTORY_KINDS)))
    plans = _plans_by_screening(read, entries)
    if not (plan := plans.get(task.id)):
        return []
    return [
        entry for entry in reversed(entries) if plan in (_message_key(entry), plans.get(text(entry.details, "task")))
    ]


def _plans_by_screening(read: Reading, entries: Sequence[HistoryEntry]) -> dict[str, str]:
    """Return the key of the plan whose arrival opened each screening task, by task ID.

    For a task that a repair opened, the plan is the one that the task decides on.
    """
    plans = {}
    for previous, entry in pairwise(entries):
        if entry.kind == _CREATED and entry.element_id == _SCREENING:
            task_id = text(entry.details, "task")
            arrived_key = _message_key(previous) if previous.at == entry.at else ""
            plans[task_id] = arrived_key or next(iter(editions_for_task(read.session, read.tasks.get(task_id))), "")
    return plans


def _plan_titles_by_key(read: Reading, entries: Sequence[HistoryEntry]) -> dict[str, str]:
    """Return the titles of the plans that messages to the national review are about, by plan key."""
    keys = sorted({_message_key(entry) for entry in entries} - {""})
    plans = read.session.execute(select(Document.plan_key, Document.title).where(Document.plan_key.in_(keys)))
    return {plan.plan_key: translated(plan.title) for plan in plans}


def _corrected_decision_lines(read: Reading, instance_id: str, since: dt.datetime) -> list[HistoryLine]:
    """Return lines for the national decisions on a plan that were corrected or withdrawn.

    The plan's instance gets no message about these, so they are not in its history.
    """
    plan_decisions = select(Decision).join(Document, Document.id == Decision.document_id)
    national = plan_decisions.where(
        Document.process_instance_id == int(instance_id), Decision.body.in_(sorted(NATIONAL_BODIES))
    )
    corrections = national.where(Decision.corrects.is_not(None), Decision.at >= since).order_by(Decision.id.desc())
    decisions = read.session.scalars(corrections.limit(MAX_ENTRIES)).all()
    people = directory().names_then(read.session, sorted({decision.actor for decision in decisions}))
    lines: list[HistoryLine] = []
    for decision in decisions:
        body = labels.label(labels.BODIES, decision.body)
        outcome = labels.word_of(decision.body, decision.outcome, decision.word)
        actor = people.at(decision.actor, decision.at)
        capacity = directory().capacity_title(read.session, decision.capacity)
        lines.append(
            HistoryLine(
                at=decision.at,
                text=f"{body} · {outcome}",
                actor_name=f"{actor} · {capacity}",
                outcome="" if decision.outcome == DecisionOutcome.RECALLED else str(_("corrected record")),
                comment=decision.correction,
                offices=(),
                alike="",
            )
        )
    return lines


def _describe_message(read: Reading, entry: HistoryEntry) -> tuple[str, str]:
    """Return the summary and comment of a received review result or province's input, else empty strings."""
    values = mapping(entry.details.get("variables")) if entry.kind == _MESSAGE else {}
    review = mapping(values.get("review"))
    cluster_input = mapping(values.get("cluster_input"))
    if body := text(review, "body"):
        skipped = skipped_outcome_label(read, entry)
        parts = [labels.label(labels.BODIES, body), skipped or labels.word_of(body, text(review, "outcome"), "")]
        if number := text(review, "circular"):
            parts.append(_("announced by circular %(number)s", number=number))
        return " · ".join(parts), text(review, "comment")
    if cluster_input:
        return _("Input received from %(name)s province", name=translated(text(cluster_input, "name"))), ""
    return "", ""


def _is_system_repair(entry: HistoryEntry) -> bool:
    """Return whether the system moved an instance because a body withdrew a decision or combined plans."""
    return entry.kind == "instance_repaired" and entry.actor == SYSTEM.id


def _without_agenda_repairs(entries: Sequence[HistoryEntry]) -> list[HistoryEntry]:
    """Omit the repairs that combined plans into one task, because a separate entry reports that."""
    return [
        entry for entry in entries if not (_is_system_repair(entry) and entry.details.get("reason") == MERGE_REASON)
    ]


def _with_withdrawals_once(entries: Sequence[HistoryEntry]) -> list[HistoryEntry]:
    """Leave a withdrawal and its reason to its own entry. `entries` are newest first.

    The tasks that it cancels repeat the reason, and the system releases the task if a colleague takes it over.
    """
    withdrawals = [entry for entry in entries if entry.kind == _REOPENED and entry.actor != SYSTEM.id]
    reasons = {(entry.at, text(entry.details, "reason")) for entry in withdrawals}
    reopened = {(entry.at, text(entry.details, "task")) for entry in withdrawals}
    shown = []
    for entry in entries:
        is_system_release = entry.kind == "task_released" and entry.actor == SYSTEM.id
        if entry.kind == _CANCELLED and (entry.at, text(entry.details, "reason")) in reasons:
            shown.append(replace(entry, details={**entry.details, "reason": ""}))
        elif not (is_system_release and (entry.at, text(entry.details, "task")) in reopened):
            shown.append(entry)
    return shown


def _combined_plan_titles(read: Reading, entry: HistoryEntry) -> str:
    """Return the titles of the plans that an entry combined into one task."""
    keys = entry.details.get("plans")
    if entry.kind != AGENDAS_MERGED_AUDIT_KIND or not isinstance(keys, Sequence):
        return ""
    return ", ".join(
        read.session.scalars(select(Document.title).where(Document.plan_key.in_(keys)).order_by(Document.unit))
    )


def _grouping_key(entry: HistoryEntry, review_task_names: Mapping[str, str]) -> tuple[object, ...]:
    """Return the key by which entries share a line. A person's action always gets its own line."""
    if entry.actor != SYSTEM.id or "task" not in entry.details or entry.kind == _ASSIGNED:
        return (entry.seq,)
    task_name = review_task_names.get(str(entry.details["task"]))
    return (entry.kind, entry.element_id, task_name, entry.details.get("outcome"), entry.details.get("comment"))


def own_slots(read: Reading, task: Task, mask: PartnerMask | None) -> Contribution:
    """Return the state and diagram of a task's page. `mask` hides personal data from a partner."""
    return Contribution("tasks/slots/task.html", {"diagram": partial(_diagram_context, read, task, mask)})


def task_history(read: Reading, task: Task) -> RecentHistory:
    """Return the history of a task's instance, masked if the user is a partner."""
    mask = partner_mask_for(read, task.business_key)
    steps = steps_of(read.deployments.xml(task.definition_id), task.process_id)
    names = {step.element_id: translated(step.name) for step in steps}
    history = read_history(read, task, names, is_partner=mask is not None)
    return mask.mask_view(history) if mask is not None else history


def _diagram_context(read: Reading, task: Task, mask: PartnerMask | None) -> dict[str, object]:
    is_late = task.ended_at is None and task.due_at is not None and task.due_at < read.now
    progress = find_instance_position(
        read, task.instance_id, late={task.element_id} if is_late else (), first=task.element_id
    )
    context: dict[str, object] = {
        "url": url_for("tasks.diagram", task_id=task.id),
        "tokens": progress.marks,
        "done": progress.done,
        "skipped": progress.skipped,
        "steps": steps_of(read.deployments.xml(task.definition_id), task.process_id),
        "here": progress.here,
    }
    return mask.mask_view(context) if mask is not None else context

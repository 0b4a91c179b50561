"""The history of a run in words: who did what for whom, and why; what says nothing to people is folded."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, Final

from flask import url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from engine import SYSTEM, HistoryEntry
from web.core.composition import Reading, directory
from web.core.display.instance_labels import KINDS
from web.core.display.provenance import confirmation_warning_in, staff_provenance
from web.core.display.skipped_tasks import skipped_lines, skipped_outcome
from web.core.pagination import CursorPage, cursor_page
from web.core.task_forms.process_variables import Excerpt, described
from web.core.text import labels
from web.core.text.formatting import date_time
from web.core.users.former_names import NamesThen
from web.processes.repairs.values import RunValues
from web.processes.text.expressions.instance_data import ToldData, ToldLine, told_data
from web.processes.text.expressions.known_values import KnownValues
from web.processes.text.repairs import done_words, history_details
from workflows.core.form_values import mapping
from workflows.organization.bodies import Outcome
from workflows.organization.positions.capacities import split_capacity
from workflows.plans.access.masked_variables import masked_variables
from workflows.plans.queries.provenance import paper_ids_in
from workflows.plans.signing.document_evidence import DECIDED

_QUIET: Final = frozenset({"lines", "outcome", "comment", "reason", "task", "words", "job", "incident", "child"})
"""What stands in the line itself, and numbers of rows, which tell people nothing."""
_LABELS: Final[Mapping[str, LazyString]] = {
    "due_at": _l("Due date"),
    "previous": _l("Before"),
    "order_ref": _l("Under order"),
    "assignee": _l("Handed to"),
    "groups": _l("Offered to"),
}
_LARGEST_ID: Final = 2**31 - 1
_ENTRY_CHARACTERS: Final = 6_000  # of the details of one entry in a list; its comment or reason is never shortened


@dataclass(frozen=True, slots=True)
class RunLine:
    """One line of the history in words."""

    seq: int
    at: dt.datetime
    text: str
    who: str
    outcome: str
    comment: str
    more: ToldData
    hash: str
    alike: str  # with the lines that repeat it for other offices


@dataclass(frozen=True, slots=True)
class RunHistory:
    """A page of the history, the oldest line first."""

    lines: Sequence[RunLine]
    pagination: CursorPage


@dataclass(frozen=True, slots=True)
class _Known:
    """What the ids in lines stand for, asked for all at once."""

    steps: Mapping[str, str]
    then: NamesThen
    people: Mapping[str, str]
    offices: Mapping[str, str]
    holders: Mapping[str, Sequence[str]]  # the offices that could take a task, by its id
    words: KnownValues
    capacities: Mapping[str, str]
    skipped: Mapping[tuple[str, int], str]  # by whom, of the lines by which skipped tasks ended
    instead: Callable[[HistoryEntry], str]  # the same, of a line that attests or tells a decision


def run_history(
    read: Reading,
    entries: Sequence[HistoryEntry],
    names: Mapping[str, str],
    words: KnownValues,
    *,
    process_id: str,
    limit: int,
) -> RunHistory:
    """Return a page of the history in words; one entry more than the page holds tells that there is another."""
    shown, pagination = cursor_page("after", entries, limit, lambda entry: entry.seq)
    shown = [replace(one, details=masked_variables(process_id, one.details)) for one in shown]
    tasks = read.tasks.named({str(one.details["task"]) for one in shown if "task" in one.details})
    holders = {task.id: task.candidate_groups for task in tasks.values()}
    offered = [group for one in shown for group in _texts(one.details.get("groups"))]
    groups = {*offered, *(group for found in holders.values() for group in found)}
    told = [one.details.get(name) for one in shown for name in ("asked_by", "assignee", "previous")]
    then = directory().names_then(read.session, {one.actor for one in shown} | {*_texts(told)})
    acted_as = {one.capacity for one in shown if one.actor != SYSTEM.id}
    known = _Known(
        steps=names,
        then=then,
        people={person: one.name for person, one in then.people.items()},
        offices=directory().group_titles(read.session, groups) if groups else {},
        holders=holders,
        capacities={one: directory().capacity_title(read.session, one) for one in acted_as},
        words=words,
        skipped=skipped_lines(read, shown),
        instead=partial(skipped_outcome, read),
    )
    lines = [_line(entry, known) for entry in shown]
    sources = (staff_provenance(read, paper_id) for paper_id in paper_ids_in(read.session, shown))
    lines = [
        replace(line, who=source, alike="") if source else line for line, source in zip(lines, sources, strict=True)
    ]
    return RunHistory([_flagged(read, *pair) for pair in zip(lines, shown, strict=True)], pagination)


def _flagged(read: Reading, line: RunLine, entry: HistoryEntry) -> RunLine:
    """Add the warning about its confirmation to a registration, or to a project change's decision from paper."""
    paper = mapping(mapping(entry.details.get("variables")).get("paper"))
    request_id = (entry.details if "confirmed_by" in entry.details else paper).get("request")
    if not isinstance(request_id, int) or not 0 < request_id <= _LARGEST_ID:
        return line
    warning = confirmation_warning_in(read, request_id)
    return line if warning in line.who else replace(line, who=f"{line.who} · {warning}", alike="")


def _line(entry: HistoryEntry, known: _Known) -> RunLine:
    text = labels.history_words(entry.kind, entry.actor, KINDS, reason=entry.details.get("reason"))
    text = known.skipped.get((entry.instance_id, entry.seq), text)
    about = _BY_HAND[entry.kind](entry.details, known) if entry.kind in _BY_HAND else _place(entry, known)
    if entry.kind == DECIDED and entry.details.get("outcome") == Outcome.SKIPPED:
        text, about = _("Papers at the time of a skip"), labels.label(labels.BODIES, str(entry.details.get("body")))
    ended_so = entry.kind == "instance_completed"  # then the reason is a word of the engine's
    if entry.kind == "instance_cancelled" and labels.is_left_by_caller(reason := entry.details.get("reason")):
        text, ended_so = labels.end_words("cancelled", str(reason)), True
    step = known.steps.get(entry.element_id or "", "")
    is_plain = "task" in entry.details and not any(entry.details.get(said) for said in ("outcome", "comment", "reason"))
    excerpt = Excerpt(_ENTRY_CHARACTERS)
    title = f"{text}: {about}" if about else text
    if entry.kind not in _BY_HAND:  # a repair's title quotes what an administrator typed, such as its basis
        title = excerpt.text(title)
    outcome = excerpt.text(known.instead(entry) or labels.outcome_word(entry.details, step))
    comment = "" if ended_so else str(entry.details.get("comment") or entry.details.get("reason") or "")
    more = _more(entry, known, excerpt)
    if excerpt.is_cut:
        url = url_for("processes.download_data", instance_id=entry.instance_id, entry=entry.seq)
        more = replace(more, complete_url=url)
    return RunLine(
        seq=entry.seq,
        at=entry.at,
        text=title,
        who=" · ".join(part for part in (_who(entry, known.then), _capacity(entry, known)) if part),
        outcome=outcome,
        comment=comment,
        more=more,
        hash=entry.hash,
        alike=f"{text}: {step}" if step and is_plain else "",
    )


def _place(entry: HistoryEntry, known: _Known) -> str:
    """Return the step, and whose task it is unless they wrote the line: side by side several have one name."""
    step = known.steps.get(entry.element_id or "", entry.element_id or "")
    groups = known.holders.get(str(entry.details.get("task")), ())
    offices = "" if split_capacity(entry.capacity)[0] in groups else ", ".join(known.offices[group] for group in groups)
    return " · ".join(part for part in (step, offices) if part)


def _more(entry: HistoryEntry, known: _Known, excerpt: Excerpt) -> ToldData:
    if entry.kind in _BY_HAND:
        told = history_details(entry.details, known.steps, known.people, by=entry.actor)
        return ToldData([ToldLine(label, excerpt.texts(texts)) for label, texts in told], [])
    values = {name: value for name, value in entry.details.items() if name not in _QUIET and value}
    typed = values.pop("variables", None)
    values = excerpt.variables(values)
    data = ToldData([], [])
    if isinstance(typed, Mapping):
        typed = excerpt.variables(typed)
        data = told_data(typed, known.words.asked_at(entry.element_id), lambda _name: known.instead(entry))
    lines = [ToldLine(str(_LABELS[name]), _words(value, known)) for name, value in values.items() if name in _LABELS]
    rest = described({name: value for name, value in values.items() if name not in _LABELS})
    return ToldData([*lines, *data.lines], [*rest, *data.rest])


def _words(value: object, known: _Known) -> list[str]:
    if isinstance(value, dt.datetime):
        return [date_time(value)]
    return [known.people.get(one) or known.offices.get(one) or one for one in _texts(value)]


def _texts(value: object) -> list[str]:
    """Return the texts among the entries of a list, or a text alone."""
    return [one for one in (value if isinstance(value, list | tuple) else [value]) if isinstance(one, str)]


def _repaired(details: Mapping[str, Any], known: _Known) -> str:
    return done_words(details, known.steps, RunValues(known.words.everywhere(), {}).said)


def _versions(details: Mapping[str, Any], _known: _Known) -> str:
    return str(_("From version %(old)s to version %(new)s", old=details.get("from"), new=details.get("to")))


_BY_HAND: Final[Mapping[str, Callable[[Mapping[str, Any], _Known], str]]] = {
    "instance_repaired": _repaired,
    "instance_migrated": _versions,
    "migration_undone": _versions,
}
"""Lines that tell what an administrator has done with a run, and why."""


def _who(entry: HistoryEntry, names: NamesThen) -> str:
    if entry.actor == SYSTEM.id:
        return str(_("the system"))
    asked_by = entry.details.get("asked_by")
    if isinstance(asked_by, str) and asked_by:
        return names.both(asked_by, entry.actor, entry.at)
    return names.at(entry.actor, entry.at) or entry.actor


def _capacity(entry: HistoryEntry, known: _Known) -> str:
    return "" if entry.actor == SYSTEM.id else known.capacities[entry.capacity]

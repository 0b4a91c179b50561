"""Selects the tasks of the inbox, groups them by urgency, and finds the subject of each.

If a search finds nothing, its text is tried as an office's abbreviation, as a stage of the process, and split into
shorter words.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import islice
from typing import Final, NamedTuple

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy.orm import Session

from engine import (
    COUNT_LIMIT,
    PART_LIMIT,
    CameLate,
    InboxFilter,
    Named,
    Task,
    TaskList,
    TaskPage,
    in_parts,
    mended,
    sought_words,
)
from web.core.composition import Reading
from web.core.pagination import CursorPage
from web.core.permissions.visibility import task_filter
from web.core.task_panels.registry import Panels, Subject
from web.core.text.formatting import Urgency, bangkok_date, end_of_week, urgency
from web.core.text.translated_names import translated
from web.core.users.current_user import SignedIn
from web.core.users.directory_port import DayCounter
from web.processes.tasks.assignees import Holder
from web.processes.tasks.page_sections.case_numbers import matter_numbers, subject_cited
from web.processes.tasks.page_sections.recorded_decisions import told_decided
from workflows.core.calendar import BANGKOK, late_from
from workflows.deadlines.due_dates.queries import BEGUN, when_they_came
from workflows.organization.directory.task_search import named_by
from workflows.organization.roles import unit_of
from workflows.organization.structure.abbreviations import in_full
from workflows.plans.rules.steps import STAGES
from workflows.processes.definitions import stages

_IN_PARTS: Final = 4
_SHORTEST: Final = 4

PAGE = 50
SHORTEST_SEARCH = 2
_PASSED = {Urgency.OVERDUE: CameLate(wanted=False, begun=BEGUN), Urgency.CAME_LATE: CameLate(wanted=True, begun=BEGUN)}
"""The groups whose due dates have passed. Their tasks are interleaved in the order of a list."""
_AHEAD = {Urgency.TODAY: 1, Urgency.THIS_WEEK: 2, Urgency.LATER: 3}
"""The other groups, each with the index of its interval between the `due_bounds`."""
# Rows show this label before a task's number, and users copy it into the search.
_BEFORE_A_NUMBER = re.compile(r"(?:(?:งาน)?เลขที่|\bnumber)\s*(?=\d)", re.IGNORECASE)
TABS = {TaskList.TO_DO: _l("To do"), TaskList.WAITING: _l("With others"), TaskList.DONE: _l("Done")}
"""The lists that have a tab. `MINE` and `TAKEABLE` are filters of the first, which a URL can ask for."""
NAMED = {TaskList.TO_DO: COUNT_LIMIT, TaskList.WAITING: PART_LIMIT}
"""The tabs that show a count, each with its upper limit. The done list only grows, so it has no count.

The user's own tasks are counted to a higher limit than other people's.
"""

Holders = Callable[[Sequence[Task]], Mapping[str, Holder]]
"""A function that describes who has each task, by task ID."""


class Meant(NamedTuple):
    """One interpretation of a search text."""

    text: str
    named: tuple[Named, ...]
    stages: tuple[str, ...] = ()  # The names of the stages whose tasks are searched for.


def as_typed(session: Session, text: str) -> Meant:
    """Return the literal interpretation of a search text."""
    return Meant(text, named_by(session, text) if text else ())


def otherwise(session: Session, typed: Meant) -> Iterator[Meant]:
    """Yield other interpretations of a search. Each one queries the database only when it is consumed."""
    expanded = " ".join(in_full(word) or word for word in typed.text.split())
    if sought_words(expanded) != sought_words(typed.text):
        typed = as_typed(session, expanded)
        yield typed
    stages_by_word = {term.word: _stages_called(term.word) for term in typed.named}
    if names := tuple(dict.fromkeys(name for word_stages in stages_by_word.values() for name in word_stages)):
        yield Meant(typed.text, tuple(_with_steps(term, stages_by_word[term.word]) for term in typed.named), names)
    for text in islice(in_parts(session.connection(), typed.text), _IN_PARTS):
        yield as_typed(session, text)


def _stages_called(word: str) -> dict[str, str]:
    """Return the codes of the stages whose names contain a word, by stage name."""
    candidates = (stage for path in STAGES.values() for stage in path) if len(word) >= _SHORTEST else ()
    return {
        translated(stage.name): stage.code
        for stage in candidates
        if any(word in part for part in sought_words(f"{stage.name} {translated(stage.name)}"))
    }


def _with_steps(term: Named, stage_codes: dict[str, str]) -> Named:
    return replace(
        term, steps=frozenset("/".join(step) for step, code in stages().items() if code in stage_codes.values())
    )


@dataclass(frozen=True, slots=True)
class Wish:
    """The list, search and filters that the inbox URL asks for."""

    tab: TaskList
    text: str
    process: str
    due: Urgency | None
    after: str | None
    open_choice: bool = False  # The URL names no list, so a search opens the first list with a match.

    @classmethod
    def from_query(cls, query: Mapping[str, str]) -> Wish:
        """Parse the query parameters, ignoring invalid values."""
        tab = query.get("tab", "")
        due = query.get("due", "")
        return cls(
            tab=TaskList(tab) if tab in set(TaskList) else TaskList.TO_DO,
            text=query.get("q", "").strip()[:100],
            process=query.get("process", "")[:255],
            due=Urgency(due) if due in set(Urgency) else None,
            after=query.get("after") or None,
            open_choice=not query.get("tab"),
        )

    @property
    def shown_tab(self) -> TaskList:
        """The tab under which the list appears."""
        return self.tab if self.tab in TABS else TaskList.TO_DO

    def query(self, **changes: str | None) -> dict[str, str]:
        """Return the query parameters for these criteria, with `changes` applied."""
        parts: dict[str, str | None] = {
            "tab": self.tab.value,
            "q": self.text,
            "process": self.process,
            "due": self.due.value if self.due else None,
            **changes,
        }
        return {name: value for name, value in parts.items() if value}


class Row(NamedTuple):
    """The data for one task's row in the inbox."""

    task: Task
    subject: Subject | None
    working_days: int | None
    came: dt.datetime
    holder: str = ""  # Who has the task.
    is_hidden: bool = False  # The assignee is hidden from the reader.
    decided: str = ""  # The decision that a body has recorded in the task.
    matter: str = ""  # The case number.


@dataclass(frozen=True, slots=True)
class Group:
    """The rows of one urgency; the count is that of the whole list, not of the page."""

    urgency: Urgency | None
    count: int
    rows: list[Row]


@dataclass(frozen=True, slots=True)
class Inbox:
    """Everything that the inbox shows. During a search, the counts are those of the matches."""

    wish: Wish
    counts: dict[TaskList, str]  # As displayed: "12", "999+".
    groups: list[Group]
    pagination: CursorPage
    filtered: bool
    searched: bool
    instead: str = ""  # The text that was searched for instead, because the user's text found nothing.
    stages: tuple[str, ...] = ()  # The stages whose tasks are shown instead, for the same reason.


def read_inbox(
    read: Reading, user: SignedIn, criteria: Wish, *, panels: Panels, count_days: DayCounter, holders: Holders
) -> Inbox:
    """Return one page of the inbox, which has the tasks of all of a person's positions."""
    bounds = due_bounds(read.now)
    searched = criteria.text if len(criteria.text) >= SHORTEST_SEARCH or criteria.text.isdecimal() else ""
    search_text = (subject_cited(read, searched) or _BEFORE_A_NUMBER.sub("", criteria.text)) if searched else ""
    limits = dict.fromkeys(TABS, PART_LIMIT) if searched else NAMED
    user_filter = replace(task_filter(user), groups=user.all_groups)
    search, counts = _sought(read, user_filter, search_text, limits)
    list_filter = replace(user_filter, text=search.text, named=search.named, process_id=criteria.process)
    if criteria.open_choice and searched:
        criteria = replace(criteria, tab=next((tab for tab in TABS if counts[tab]), criteria.tab))
    page_filter = _within(list_filter, criteria.due, bounds)
    # Skip the query if the count has already shown that the list is empty.
    page = TaskPage((), None)
    if counts.get(criteria.shown_tab) != 0:
        came_late = _PASSED[Urgency.CAME_LATE]
        page = read.inbox.page(
            criteria.tab, page_filter, limit=PAGE, after=criteria.after, bounds=bounds, apart=came_late
        )
    keys = sorted({task.business_key for task in page.items if task.business_key})
    subjects = panels.subjects(read, keys, linked=False)
    assignees = holders(page.items) if criteria.tab is TaskList.WAITING else {}
    decided = told_decided(read, page.items) if criteria.tab is TaskList.DONE else {}
    arrival_times = when_they_came(read.session, page.items)
    case_numbers = matter_numbers(read, page.items)
    rows: list[Row] = []
    for task in page.items:
        assignee = assignees.get(task.id, Holder())
        arrived_at = arrival_times[task.id]
        rows.append(
            Row(
                task=task,
                subject=subjects.get(task.business_key or ""),
                working_days=count_days(late_from(task.due_at, arrived_at), unit_of(task.candidate_groups)),
                came=arrived_at,
                holder=assignee.words,
                is_hidden=assignee.is_hidden,
                decided=decided.get(task.id, ""),
                matter=case_numbers.get(task.id, ""),
            )
        )
    if criteria.tab is TaskList.DONE:
        groups = [Group(None, len(rows), rows)] if rows else []
    else:
        groups = _counted(read, criteria, list_filter, _grouped(rows, read.now), goes_on=bool(page.next))
    filtered = bool(searched or criteria.process or criteria.due)
    return Inbox(
        wish=criteria,
        counts={tab: at_most(count, limits[tab]) for tab, count in counts.items()},
        groups=groups,
        pagination=CursorPage("after", page.next),
        filtered=filtered,
        searched=bool(searched),
        instead=mended(search.text) if search.text != search_text else "",
        stages=search.stages,
    )


def _sought(
    read: Reading, user_filter: InboxFilter, search_text: str, limits: Mapping[TaskList, int]
) -> tuple[Meant, dict[TaskList, int]]:
    """Return the first interpretation that has matches, else the literal one, with each list's count."""

    def count_matches(search: Meant) -> dict[TaskList, int]:
        return read.inbox.counts(limits, replace(user_filter, text=search.text, named=search.named))

    literal = as_typed(read.session, search_text)
    literal_counts = count_matches(literal)
    if not search_text or any(literal_counts.values()):
        return literal, literal_counts
    for alternative in otherwise(read.session, literal):
        counts = count_matches(alternative)
        if any(counts.values()):
            return alternative, counts
    return literal, literal_counts


def _counted(
    read: Reading, criteria: Wish, list_filter: InboxFilter, groups: list[Group], *, goes_on: bool
) -> list[Group]:
    """Count the first and last groups of a page in the whole list, because they may extend beyond it."""
    bounds = due_bounds(read.now)
    first_group = groups[:1] if criteria.after else []
    last_group = groups[-1:] if goes_on else []
    split_groups = {group.urgency for group in first_group + last_group}
    totals: dict[Urgency | None, int] = {}
    if upcoming := [name for name in _AHEAD if name in split_groups]:
        page_filter = _within(list_filter, criteria.due, bounds)
        counts = read.inbox.count_by_due(criteria.tab, page_filter, bounds, [_AHEAD[name] for name in upcoming])
        totals.update(zip(upcoming, counts, strict=True))
    if not split_groups.isdisjoint(_PASSED):
        for name in (group.urgency for group in groups if group.urgency in _PASSED):
            totals[name] = read.inbox.count_part(criteria.tab, _within(list_filter, name, bounds))
    return [replace(group, count=totals.get(group.urgency, group.count)) for group in groups]


def at_most(count: int, limit: int) -> str:
    """Format a count. One above the limit is shown as the limit with a plus sign."""
    return str(count) if count <= limit else f"{limit}+"


def due_bounds(now: dt.datetime) -> tuple[dt.datetime, dt.datetime, dt.datetime]:
    """Return the boundaries between the groups: now, and the ends of today and this week in Bangkok."""
    today = bangkok_date(now)
    return now, _midnight(today), _midnight(end_of_week(now))


def _midnight(day: dt.date) -> dt.datetime:
    return dt.datetime.combine(day + dt.timedelta(days=1), dt.time(), BANGKOK)


def _within(list_filter: InboxFilter, due: Urgency | None, bounds: tuple[dt.datetime, ...]) -> InboxFilter:
    if due is None:
        return list_filter
    now, today, week = bounds
    windows: dict[Urgency, tuple[dt.datetime | None, dt.datetime | None]] = {
        Urgency.OVERDUE: (None, now),
        Urgency.CAME_LATE: (None, now),
        Urgency.TODAY: (now, today),
        Urgency.THIS_WEEK: (today, week),
        Urgency.LATER: (week, None),
    }
    begin, end = windows[due]
    return replace(
        list_filter, due_from=begin, due_before=end, without_due=due is Urgency.LATER, came_late=_PASSED.get(due)
    )


def _grouped(rows: list[Row], now: dt.datetime) -> list[Group]:
    rows_by_urgency: dict[Urgency, list[Row]] = {}
    for row in rows:
        rows_by_urgency.setdefault(urgency(row.task.due_at, now, row.came), []).append(row)
    return [
        Group(name, len(rows_by_urgency[name]), _folded(rows_by_urgency[name]))
        for name in Urgency
        if name in rows_by_urgency
    ]


def _folded(rows: list[Row]) -> list[Row]:
    """Collapse a plan's tasks whose offices are hidden from the reader into one row with their count."""
    row_groups: dict[tuple[str | None, str], list[Row]] = {}
    for row in rows:
        row_groups.setdefault((row.task.business_key, "" if row.is_hidden else row.task.id), []).append(row)
    return [
        first._replace(holder=_("invited offices (%(count)s)", count=len(others) + 1)) if others else first
        for first, *others in row_groups.values()
    ]

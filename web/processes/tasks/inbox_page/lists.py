"""Selects the tasks of the inbox, groups them by urgency, and says what each is about.

If a search finds nothing, its text is tried as the short name of an office, as a stage of the process, and as a word in
parts.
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

_IN_PARTS: Final = 4  # tries
_SHORTEST: Final = 4  # letters that name a stage

PAGE = 50
SHORTEST_SEARCH = 2
_PASSED = {Urgency.OVERDUE: CameLate(wanted=False, begun=BEGUN), Urgency.CAME_LATE: CameLate(wanted=True, begun=BEGUN)}
"""The groups whose dates have passed: they lie among each other in the order of a list."""
_AHEAD = {Urgency.TODAY: 1, Urgency.THIS_WEEK: 2, Urgency.LATER: 3}
"""The other groups, with their places between `due_bounds`."""
_BEFORE_A_NUMBER = re.compile(
    r"(?:(?:งาน)?เลขที่|\bnumber)\s*(?=\d)", re.IGNORECASE
)  # as rows write it, and people copy it
TABS = {TaskList.TO_DO: _l("To do"), TaskList.WAITING: _l("With others"), TaskList.DONE: _l("Done")}
"""The lists that have a tab. `MINE` and `TAKEABLE` are filters of the first, which a URL can ask for."""
NAMED = {TaskList.TO_DO: COUNT_LIMIT, TaskList.WAITING: PART_LIMIT}
"""The lists whose numbers stand beside their names, up to which end; what is done only ever grows.

What a person has to do is counted further than what others have.
"""

Holders = Callable[[Sequence[Task]], Mapping[str, Holder]]
"""Answers who has tasks now, by their ids."""


class Meant(NamedTuple):
    """One way to understand a search."""

    text: str
    named: tuple[Named, ...]
    stages: tuple[str, ...] = ()  # the names of those whose tasks are looked for


def as_typed(session: Session, text: str) -> Meant:
    """Return a search as it stands."""
    return Meant(text, named_by(session, text) if text else ())


def otherwise(session: Session, typed: Meant) -> Iterator[Meant]:
    """Yield what else it may mean; the database is asked only for what is taken."""
    full = " ".join(in_full(word) or word for word in typed.text.split())
    if sought_words(full) != sought_words(typed.text):
        typed = as_typed(session, full)
        yield typed
    meant = {one.word: _stages_called(one.word) for one in typed.named}
    if names := tuple(dict.fromkeys(name for found in meant.values() for name in found)):
        yield Meant(typed.text, tuple(_with_steps(one, meant[one.word]) for one in typed.named), names)
    for text in islice(in_parts(session.connection(), typed.text), _IN_PARTS):
        yield as_typed(session, text)


def _stages_called(word: str) -> dict[str, str]:
    """Return the codes of the stages that have a word, by their names."""
    known = (stage for path in STAGES.values() for stage in path) if len(word) >= _SHORTEST else ()
    return {
        translated(stage.name): stage.code
        for stage in known
        if any(word in part for part in sought_words(f"{stage.name} {translated(stage.name)}"))
    }


def _with_steps(named: Named, meant: dict[str, str]) -> Named:
    return replace(named, steps=frozenset("/".join(step) for step, code in stages().items() if code in meant.values()))


@dataclass(frozen=True, slots=True)
class Wish:
    """What the address asks for."""

    tab: TaskList
    text: str
    process: str
    due: Urgency | None
    after: str | None
    open_choice: bool = False  # The URL names no list, so a search opens the first list with a match.

    @classmethod
    def from_query(cls, query: Mapping[str, str]) -> Wish:
        """Read the address; what it says wrongly counts as not said."""
        tab, due = query.get("tab", ""), query.get("due", "")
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
        """Return the parts of an address that says this wish, with changes."""
        parts: dict[str, str | None] = {
            "tab": self.tab.value,
            "q": self.text,
            "process": self.process,
            "due": self.due.value if self.due else None,
            **changes,
        }
        return {name: value for name, value in parts.items() if value}


class Row(NamedTuple):
    """One task as its row shows it."""

    task: Task
    subject: Subject | None
    working_days: int | None
    came: dt.datetime
    holder: str = ""  # with whom it waits
    is_hidden: bool = False  # the reader is not told with whom
    decided: str = ""  # what a body has recorded in it
    matter: str = ""  # its number


@dataclass(frozen=True, slots=True)
class Group:
    """The rows of one urgency; the count is that of the whole list, not of the page."""

    urgency: Urgency | None
    count: int
    rows: list[Row]


@dataclass(frozen=True, slots=True)
class Inbox:
    """Everything that the inbox shows; the counts are those of the search, where somebody searches."""

    wish: Wish
    counts: dict[TaskList, str]  # in words: "12", "999+"
    groups: list[Group]
    pagination: CursorPage
    filtered: bool
    searched: bool
    instead: str = ""  # what was looked for, since the words as they were typed find nothing
    stages: tuple[str, ...] = ()  # whose tasks are shown for that reason


def read_inbox(
    read: Reading, user: SignedIn, wish: Wish, *, panels: Panels, count_days: DayCounter, holders: Holders
) -> Inbox:
    """Return one page of the inbox, which has the tasks of all of a person's positions."""
    bounds = due_bounds(read.now)
    searched = wish.text if len(wish.text) >= SHORTEST_SEARCH or wish.text.isdecimal() else ""
    words = (subject_cited(read, searched) or _BEFORE_A_NUMBER.sub("", wish.text)) if searched else ""
    limits = dict.fromkeys(TABS, PART_LIMIT) if searched else NAMED
    whose = replace(task_filter(user), groups=user.all_groups)
    sought, counts = _sought(read, whose, words, limits)
    whole = replace(whose, text=sought.text, named=sought.named, process_id=wish.process)
    if wish.open_choice and searched:
        wish = replace(wish, tab=next((tab for tab in TABS if counts[tab]), wish.tab))
    wanted = _within(whole, wish.due, bounds)
    # Where the list was counted and has nothing, no part of it has anything.
    page = TaskPage((), None)
    if counts.get(wish.shown_tab) != 0:
        apart = _PASSED[Urgency.CAME_LATE]
        page = read.inbox.page(wish.tab, wanted, limit=PAGE, after=wish.after, bounds=bounds, apart=apart)
    keys = sorted({task.business_key for task in page.items if task.business_key})
    subjects = panels.subjects(read, keys, linked=False)
    held = holders(page.items) if wish.tab is TaskList.WAITING else {}
    decided = told_decided(read, page.items) if wish.tab is TaskList.DONE else {}
    came = when_they_came(read.session, page.items)
    matters = matter_numbers(read, page.items)
    rows = [
        Row(
            task,
            subjects.get(task.business_key or ""),
            count_days(late_from(task.due_at, came[task.id]), unit_of(task.candidate_groups)),
            came[task.id],
            *held.get(task.id, Holder()),
            decided.get(task.id, ""),
            matters.get(task.id, ""),
        )
        for task in page.items
    ]
    if wish.tab is TaskList.DONE:
        groups = [Group(None, len(rows), rows)] if rows else []
    else:
        groups = _counted(read, wish, whole, _grouped(rows, read.now), goes_on=bool(page.next))
    filtered = bool(searched or wish.process or wish.due)
    return Inbox(
        wish,
        {tab: at_most(found, limits[tab]) for tab, found in counts.items()},
        groups,
        CursorPage("after", page.next),
        filtered,
        bool(searched),
        mended(sought.text) if sought.text != words else "",
        sought.stages,
    )


def _sought(
    read: Reading, whose: InboxFilter, words: str, limits: Mapping[TaskList, int]
) -> tuple[Meant, dict[TaskList, int]]:
    """Return what is looked for, and how much the lists have of it; where that is nothing, what else may be meant."""

    def counted(meant: Meant) -> tuple[Meant, dict[TaskList, int]]:
        return meant, read.inbox.counts(limits, replace(whose, text=meant.text, named=meant.named))

    typed = counted(as_typed(read.session, words))
    if not words or any(typed[1].values()):
        return typed
    others = map(counted, otherwise(read.session, typed[0]))
    return next((other for other in others if any(other[1].values())), typed)


def _counted(read: Reading, wish: Wish, whole: InboxFilter, groups: list[Group], *, goes_on: bool) -> list[Group]:
    """Give the numbers of the whole list to the groups at the ends of a page: only they may go on beyond it."""
    bounds = due_bounds(read.now)
    cut = {group.urgency for group in (*(groups[:1] if wish.after else ()), *(groups[-1:] if goes_on else ()))}
    numbers: dict[Urgency | None, int] = {}
    if ahead := [name for name in _AHEAD if name in cut]:
        wanted = _within(whole, wish.due, bounds)
        counted = read.inbox.count_by_due(wish.tab, wanted, bounds, [_AHEAD[name] for name in ahead])
        numbers.update(zip(ahead, counted, strict=True))
    if not cut.isdisjoint(_PASSED):
        for name in (group.urgency for group in groups if group.urgency in _PASSED):
            numbers[name] = read.inbox.count_part(wish.tab, _within(whole, name, bounds))
    return [replace(group, count=numbers.get(group.urgency, group.count)) for group in groups]


def at_most(found: int, limit: int) -> str:
    """Return a count in words; beyond the limit it says that there are more."""
    return str(found) if found <= limit else f"{limit}+"


def due_bounds(now: dt.datetime) -> tuple[dt.datetime, dt.datetime, dt.datetime]:
    """Return now, the end of today and the end of this week in Bangkok: the borders between the groups."""
    today = bangkok_date(now)
    return now, _midnight(today), _midnight(end_of_week(now))


def _midnight(day: dt.date) -> dt.datetime:
    return dt.datetime.combine(day + dt.timedelta(days=1), dt.time(), BANGKOK)


def _within(whole: InboxFilter, due: Urgency | None, bounds: tuple[dt.datetime, ...]) -> InboxFilter:
    if due is None:
        return whole
    now, today, week = bounds
    windows: dict[Urgency, tuple[dt.datetime | None, dt.datetime | None]] = {
        Urgency.OVERDUE: (None, now),
        Urgency.CAME_LATE: (None, now),
        Urgency.TODAY: (now, today),
        Urgency.THIS_WEEK: (today, week),
        Urgency.LATER: (week, None),
    }
    begin, end = windows[due]
    return replace(whole, due_from=begin, due_before=end, without_due=due is Urgency.LATER, came_late=_PASSED.get(due))


def _grouped(rows: list[Row], now: dt.datetime) -> list[Group]:
    found: dict[Urgency, list[Row]] = {}
    for row in rows:
        found.setdefault(urgency(row.task.due_at, now, row.came), []).append(row)
    return [Group(name, len(found[name]), _folded(found[name])) for name in Urgency if name in found]


def _folded(rows: list[Row]) -> list[Row]:
    """Let one row stand for the tasks of a plan whose offices the reader is not told; it says for how many."""
    alike: dict[tuple[str | None, str], list[Row]] = {}
    for row in rows:
        alike.setdefault((row.task.business_key, "" if row.is_hidden else row.task.id), []).append(row)
    return [
        first._replace(holder=_("invited offices (%(count)s)", count=len(others) + 1)) if others else first
        for first, *others in alike.values()
    ]

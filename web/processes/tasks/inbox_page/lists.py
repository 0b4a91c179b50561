"""Selects the tasks of the inbox, groups them by urgency, and finds the subject of each.

A subject is the plan or case that a task is about. A task "came late" if it was already overdue when it arrived. If a
search finds nothing, its text is tried as an office's abbreviation, as a stage of the process, and split into shorter
words.
"""

from __future__ import annotations

import datetime as dt
import re
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import islice
from typing import Final, NamedTuple

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.engine import (
    COUNT_LIMIT,
    PART_LIMIT,
    CameLate,
    InboxFilter,
    Named,
    Task,
    TaskList,
    TaskPage,
    element_of,
    in_parts,
    mended,
    sought_words,
)
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.pagination import CursorPage
from saanphaen.web.core.permissions.visibility import task_filter
from saanphaen.web.core.task_panels.registry import Panels, TaskSubject
from saanphaen.web.core.text.formatting import Urgency, bangkok_date, end_of_week, format_capped_count
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.users.current_user import SignedIn
from saanphaen.web.core.users.directory_port import DayCounter
from saanphaen.web.processes.tasks.assignees import AssigneeLabel
from saanphaen.web.processes.tasks.inbox_page.english_names import match_search_words
from saanphaen.web.processes.tasks.inbox_page.ordering import (
    DueBounds,
    bring_to_first_page,
    due_bounds,
    midnight_after,
    place_in_group,
    tasks_meeting_soon,
)
from saanphaen.web.processes.tasks.inbox_page.request_notes import RequestNote, request_notes
from saanphaen.web.processes.tasks.page_sections.case_numbers import case_numbers_of, subject_of_cited_case
from saanphaen.web.processes.tasks.page_sections.recorded_decisions import summarize_task_decisions
from saanphaen.workflows.core.calendar import late_from, read_calendar
from saanphaen.workflows.core.names.abbreviations import expand_abbreviations
from saanphaen.workflows.core.places.geography import NATION, areas_or_nation
from saanphaen.workflows.core.search.keywords import era_variants
from saanphaen.workflows.deadlines.due_dates.queries import DEADLINE_STARTS, task_arrival_times
from saanphaen.workflows.organization.roles import unit_of
from saanphaen.workflows.organization.safeguards.excluded_people import has_rounds
from saanphaen.workflows.participation.meeting_days import meeting_days
from saanphaen.workflows.plans.rules.steps import STAGES
from saanphaen.workflows.processes.definitions import stages

_MAX_WORD_SPLITS: Final = 4
_MIN_STAGE_WORD_LENGTH: Final = 4

PAGE_SIZE = 50
MIN_SEARCH_LENGTH = 2
_PAST_DUE_GROUPS = {
    Urgency.OVERDUE: CameLate(wanted=False, begun=DEADLINE_STARTS),
    Urgency.CAME_LATE: CameLate(wanted=True, begun=DEADLINE_STARTS),
}
"""The groups whose due dates have passed. Their tasks are interleaved in the order of a list."""
_UPCOMING_GROUPS = {Urgency.SOON: 1, Urgency.LATER: 2}
"""The other groups, each with the index of its interval between the `due_bounds`."""
# A task's page shows this label before its number, and users copy it into the search.
_NUMBER_LABEL = re.compile(r"(?:(?:งาน)?เลขที่|\b(?:task\s+)?number)\s*(?=\d)", re.IGNORECASE)
TABS = {TaskList.TO_DO: _l("To do"), TaskList.WAITING: _l("With others"), TaskList.DONE: _l("Done")}
"""The lists that have a tab. `MINE` and `TAKEABLE` are filters of the first, which a URL can ask for."""
TAB_COUNT_LIMITS = {TaskList.TO_DO: COUNT_LIMIT, TaskList.WAITING: PART_LIMIT}
"""The tabs that show a count, each with its upper limit. The done list only grows, so it has no count.

The user's own tasks are counted to a higher limit than other people's.
"""

AssigneeLookup = Callable[[Sequence[Task]], Mapping[str, AssigneeLabel]]
"""A function that describes who has each task, by task ID."""


class SearchInterpretation(NamedTuple):
    """One interpretation of a search text."""

    text: str
    # The people, positions and steps that each search word matches.
    named: tuple[Named, ...]
    stages: tuple[str, ...] = ()  # The names of the stages whose tasks are searched for.


def interpret_literally(read: Reading, text: str) -> SearchInterpretation:
    """Return the literal interpretation of a search text."""
    return SearchInterpretation(text, match_search_words(read, text) if text else ())


def alternative_interpretations(read: Reading, search: SearchInterpretation) -> Iterator[SearchInterpretation]:
    """Yield other interpretations of a search. Each one queries the database only when it is consumed."""
    for text in era_variants(search.text)[1:]:
        yield interpret_literally(read, text)
    expanded = " ".join(expand_abbreviations(word) or word for word in search.text.split())
    if sought_words(expanded) != sought_words(search.text):
        search = interpret_literally(read, expanded)
        yield search
    stages_by_word = {term.word: _stages_matching(term.word) for term in search.named}
    if names := tuple(dict.fromkeys(name for word_stages in stages_by_word.values() for name in word_stages)):
        yield SearchInterpretation(
            search.text, tuple(_with_steps(term, stages_by_word[term.word]) for term in search.named), names
        )
    for text in islice(in_parts(read.session.connection(), search.text), _MAX_WORD_SPLITS):
        yield interpret_literally(read, text)


def _stages_matching(word: str) -> dict[str, str]:
    """Return the codes of the stages whose names contain a word, by stage name."""
    candidates = (stage for path in STAGES.values() for stage in path) if len(word) >= _MIN_STAGE_WORD_LENGTH else ()
    return {
        translated(stage.name): stage.code
        for stage in candidates
        if any(word in part for part in sought_words(f"{stage.name} {translated(stage.name)}"))
    }


def _with_steps(term: Named, stage_codes: dict[str, str]) -> Named:
    """Return a search term that also matches the steps of these stages."""
    return replace(
        term, steps=frozenset("/".join(step) for step, code in stages().items() if code in stage_codes.values())
    )


@dataclass(frozen=True, slots=True)
class InboxCriteria:
    """The list, search and filters that the inbox URL asks for."""

    tab: TaskList
    text: str
    process: str
    due: Urgency | None
    # The pagination cursor.
    after: str | None
    may_switch_tab: bool = False  # The URL names no list, so a search opens the first list with a match.

    @classmethod
    def from_query(cls, query: Mapping[str, str]) -> InboxCriteria:
        """Parse the query parameters, ignoring invalid values."""
        tab = query.get("tab", "")
        due = query.get("due", "")
        return cls(
            tab=TaskList(tab) if tab in set(TaskList) else TaskList.TO_DO,
            text=query.get("q", "").strip()[:100],
            process=query.get("process", "")[:255],
            due=Urgency(due) if due in set(Urgency) else None,
            after=query.get("after") or None,
            may_switch_tab=not query.get("tab"),
        )

    @property
    def active_tab(self) -> TaskList:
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


class InboxRow(NamedTuple):
    """The data for one task's row in the inbox."""

    task: Task
    subject: TaskSubject | None
    # The working days until or since the due date.
    working_days: int | None
    arrived_at: dt.datetime
    holder: str = ""  # Who has the task.
    is_hidden: bool = False  # The assignee is hidden from the reader.
    decision_summary: str = ""  # The decision that a body has recorded in the task.
    case_number: str = ""
    meeting_day: dt.date | None = None
    is_in_round: bool = False  # The task is one of several with which each of several roles answers one step.
    request: RequestNote | None = None


@dataclass(frozen=True, slots=True)
class UrgencyGroup:
    """The rows of one urgency; the count is that of the whole list, not of the page."""

    urgency: Urgency | None
    count: int
    rows: list[InboxRow]


@dataclass(frozen=True, slots=True)
class Inbox:
    """Everything that the inbox shows. During a search, the counts are those of the matches."""

    criteria: InboxCriteria
    counts: dict[TaskList, str]  # As displayed: "12", "999+".
    groups: list[UrgencyGroup]
    pagination: CursorPage
    filtered: bool
    searched: bool
    substituted_text: str = ""  # The text that was searched for instead, because the user's text found nothing.
    stages: tuple[str, ...] = ()  # The stages whose tasks are shown instead, for the same reason.


def read_inbox(
    read: Reading,
    user: SignedIn,
    criteria: InboxCriteria,
    *,
    panels: Panels,
    count_days: DayCounter,
    describe_assignees: AssigneeLookup,
) -> Inbox:
    """Return one page of the inbox, which has the tasks of all of a person's positions."""
    areas = areas_or_nation(user.capacity.unit if user.capacity else NATION)
    bounds = due_bounds(read.now, read_calendar(read.session, areas).non_working_days)
    searched = len(criteria.text) >= MIN_SEARCH_LENGTH or criteria.text.isdecimal()
    search_text = ""
    if searched:
        search_text = subject_of_cited_case(read, criteria.text) or _NUMBER_LABEL.sub("", criteria.text)
    limits = dict.fromkeys(TABS, PART_LIMIT) if searched else TAB_COUNT_LIMITS
    user_filter = replace(task_filter(user), groups=user.all_groups)
    search, counts = _resolve_search(read, user_filter, search_text, limits)
    list_filter = replace(user_filter, text=search.text, named=search.named, process_id=criteria.process)
    if criteria.may_switch_tab and searched:
        criteria = replace(criteria, tab=next((tab for tab in TABS if counts[tab]), criteria.tab))
    page_filter = _filter_by_urgency(list_filter, criteria.due, bounds)
    # Skip the query if the count has already shown that the list is empty.
    page = TaskPage((), None)
    if counts.get(criteria.active_tab) != 0:
        came_late = _PAST_DUE_GROUPS[Urgency.CAME_LATE]
        page = read.inbox.page(
            criteria.tab, page_filter, limit=PAGE_SIZE, after=criteria.after, bounds=bounds, apart=came_late
        )
    by_due_date = page.items
    is_divided = bool(page.next or criteria.after)
    browses_to_do = not searched and criteria.active_tab is TaskList.TO_DO
    if is_divided and browses_to_do and counts[TaskList.TO_DO] <= COUNT_LIMIT:
        page = bring_to_first_page(read, criteria.tab, page_filter, page, size=PAGE_SIZE, is_first=not criteria.after)
    shows_meetings = criteria.tab is not TaskList.DONE and criteria.due in {None, Urgency.SOON}
    if shows_meetings and criteria.due and not criteria.after:
        due_later = _filter_by_urgency(list_filter, Urgency.LATER, bounds)
        meeting_soon = tasks_meeting_soon(read, criteria.tab, due_later, bounds, size=PAGE_SIZE)
        page = TaskPage((*page.items, *meeting_soon), page.next)
    meetings = meeting_days(read.session, page.items) if shows_meetings else {}
    rows = _inbox_rows(
        read,
        page.items,
        criteria.tab,
        meetings,
        panels=panels,
        count_days=count_days,
        describe_assignees=describe_assignees,
    )
    if criteria.tab is TaskList.DONE:
        groups = [UrgencyGroup(None, len(rows), rows)] if rows else []
    else:
        groups = _group_by_urgency(rows, bounds)
        if is_divided and (meetings or page.items != by_due_date):
            split = groups
        else:  # In the order of due dates, only the first and the last group can extend beyond the page.
            split = (groups[:1] if criteria.after else []) + (groups[-1:] if page.next else [])
        groups = _with_total_counts(
            read, criteria, list_filter, groups, bounds, split_groups={group.urgency for group in split}
        )
    filtered = bool(searched or criteria.process or criteria.due)
    return Inbox(
        criteria=criteria,
        counts={tab: format_capped_count(count, limits[tab]) for tab, count in counts.items()},
        groups=groups,
        pagination=CursorPage("after", page.next),
        filtered=filtered,
        searched=searched,
        substituted_text=mended(search.text) if search.text != search_text else "",
        stages=search.stages,
    )


def _resolve_search(
    read: Reading, user_filter: InboxFilter, search_text: str, limits: Mapping[TaskList, int]
) -> tuple[SearchInterpretation, dict[TaskList, int]]:
    """Return the first interpretation that has matches, else the literal one, with each list's count."""

    def count_matches(search: SearchInterpretation) -> dict[TaskList, int]:
        return read.inbox.counts(limits, replace(user_filter, text=search.text, named=search.named))

    literal = interpret_literally(read, search_text)
    literal_counts = count_matches(literal)
    if not search_text or any(literal_counts.values()):
        return literal, literal_counts
    for alternative in alternative_interpretations(read, literal):
        counts = count_matches(alternative)
        if any(counts.values()):
            return alternative, counts
    return literal, literal_counts


def _inbox_rows(
    read: Reading,
    tasks: Sequence[Task],
    tab: TaskList,
    meetings: Mapping[str, dt.date],
    *,
    panels: Panels,
    count_days: DayCounter,
    describe_assignees: AssigneeLookup,
) -> list[InboxRow]:
    """Return a row for each task of a page. What the rows show is read once for all of them."""
    keys = sorted({task.business_key for task in tasks if task.business_key})
    subjects = panels.subjects(read, keys, linked=False)
    assignees = describe_assignees(tasks) if tab is TaskList.WAITING else {}
    decided = summarize_task_decisions(read, tasks) if tab is TaskList.DONE else {}
    arrival_times = task_arrival_times(read.session, tasks)
    case_numbers = case_numbers_of(read, tasks)
    requests = request_notes(read, tasks)
    round_ids = _tasks_in_rounds(read, tasks) if tab is TaskList.WAITING else set()
    rows: list[InboxRow] = []
    for task in tasks:
        assignee = assignees.get(task.id, AssigneeLabel())
        arrived_at = arrival_times[task.id]
        rows.append(
            InboxRow(
                task=task,
                subject=subjects.get(task.business_key or ""),
                working_days=count_days(late_from(task.due_at, arrived_at), unit_of(task.candidate_groups)),
                arrived_at=arrived_at,
                holder=assignee.words,
                is_hidden=assignee.is_hidden,
                decision_summary=decided.get(task.id, ""),
                case_number=case_numbers.get(task.id, ""),
                meeting_day=meetings.get(task.id),
                is_in_round=task.id in round_ids,
                request=requests.get(task.id),
            )
        )
    return rows


def _with_total_counts(
    read: Reading,
    criteria: InboxCriteria,
    list_filter: InboxFilter,
    groups: list[UrgencyGroup],
    bounds: DueBounds,
    *,
    split_groups: set[Urgency | None],
) -> list[UrgencyGroup]:
    """Count the `split_groups`, which may extend beyond the page, in the whole list."""
    totals: dict[Urgency | None, int] = {}
    if upcoming := [name for name in _UPCOMING_GROUPS if name in split_groups]:
        page_filter = _filter_by_urgency(list_filter, criteria.due, bounds)
        counts = read.inbox.count_by_due(
            criteria.tab, page_filter, bounds, [_UPCOMING_GROUPS[name] for name in upcoming]
        )
        totals.update(zip(upcoming, counts, strict=True))
    if not split_groups.isdisjoint(_PAST_DUE_GROUPS):
        for name in (group.urgency for group in groups if group.urgency in _PAST_DUE_GROUPS):
            totals[name] = read.inbox.count_part(criteria.tab, _filter_by_urgency(list_filter, name, bounds))
    # The engine counts by due date alone.
    brought_forward = sum(
        bounds.group_of(row.task.due_at, row.arrived_at) is not group.urgency for group in groups for row in group.rows
    )
    for name, change in ((Urgency.SOON, brought_forward), (Urgency.LATER, -brought_forward)):
        if name in totals and totals[name] <= PART_LIMIT:
            totals[name] += change
    return [replace(group, count=totals.get(group.urgency, group.count)) for group in groups]


def _filter_by_urgency(list_filter: InboxFilter, due: Urgency | None, bounds: DueBounds) -> InboxFilter:
    if due is None:
        return list_filter
    now, soon = bounds
    today = midnight_after(bangkok_date(now))
    windows: dict[Urgency, tuple[dt.datetime | None, dt.datetime | None]] = {
        Urgency.OVERDUE: (None, now),
        Urgency.CAME_LATE: (None, now),
        Urgency.TODAY: (now, today),
        Urgency.THIS_WEEK: (today, midnight_after(end_of_week(now))),
        Urgency.SOON: (now, soon),
        Urgency.LATER: (soon, None),
    }
    begin, end = windows[due]
    return replace(
        list_filter,
        due_from=begin,
        due_before=end,
        without_due=due is Urgency.LATER,
        came_late=_PAST_DUE_GROUPS.get(due),
    )


def _group_by_urgency(rows: list[InboxRow], bounds: DueBounds) -> list[UrgencyGroup]:
    rows_by_urgency: dict[Urgency, list[InboxRow]] = {}
    for row in sorted(rows, key=lambda row: place_in_group(row.task, row.meeting_day)):
        rows_by_urgency.setdefault(bounds.group_of(row.task.due_at, row.arrived_at, row.meeting_day), []).append(row)
    return [
        UrgencyGroup(name, len(rows_by_urgency[name]), _collapse_rows(rows_by_urgency[name]))
        for name in Urgency
        if name in rows_by_urgency
    ]


def _tasks_in_rounds(read: Reading, tasks: Sequence[Task]) -> set[str]:
    """Return the IDs of the tasks that share a step which all of several roles must answer."""
    counts = Counter((task.instance_id, task.element_id) for task in tasks)
    shared = (task for task in tasks if counts[task.instance_id, task.element_id] > 1)
    return {task.id for task in shared if has_rounds(element_of(read.session, task))}


def _collapse_rows(rows: list[InboxRow]) -> list[InboxRow]:
    """Show one row for the tasks of a round, and one for a plan's tasks whose offices are hidden from the reader."""
    row_groups: dict[tuple[str | None, str], list[InboxRow]] = {}
    for row in rows:
        own_key = f"{row.task.instance_id}/{row.task.element_id}" if row.is_in_round else row.task.id
        row_groups.setdefault((row.task.business_key, "" if row.is_hidden else own_key), []).append(row)
    return [group[0]._replace(holder=_joint_holder(group)) if group[1:] else group[0] for group in row_groups.values()]


def _joint_holder(rows: Sequence[InboxRow]) -> str:
    if rows[0].is_hidden:
        return str(_("invited offices (%(count)s)", count=len(rows)))
    return ", ".join(dict.fromkeys(row.holder for row in rows))

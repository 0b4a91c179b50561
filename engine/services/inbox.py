"""Reads a person's task lists (assigned, claimable, waiting, done) by page, with counts by due date.

A subject is the business key of a case, and a step is an element of a process version. A query's `shape` determines its
SQL, and `shape.walk` is the index scan that it uses. The waiting list needs two scans: one for the subjects that the
person has worked on, and one (`HANDED`) for other tasks that they handed to someone else.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import StrEnum
from itertools import islice, pairwise
from typing import Any, Final, TypeAlias

from sqlalchemy import Select

from saanphaen.engine.arguments import group_names
from saanphaen.engine.errors import InvalidArgument, TaskNotFound
from saanphaen.engine.execution.rows import task_view_values
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.services.ids import parse_id
from saanphaen.engine.services.inbox_lists import (
    CameLate,
    QueryShape,
    ScanStrategy,
    count_statement,
    due_counts_statement,
    page_and_counts_statement,
    page_statement,
    waiting_size_statement,
)
from saanphaen.engine.services.inbox_questions import Cursor, InboxQuery
from saanphaen.engine.services.search import Named, SearchMatches, SearchTerms, look_up_search_words, read_task_names
from saanphaen.engine.services.task_lists import task_views
from saanphaen.engine.store.prepared import first_rows, keep_plans
from saanphaen.engine.store.task import ANYBODY, NEVER, NO_ASSIGNEE
from saanphaen.engine.views import Task

MAX_PAGE_SIZE: Final = 200
COUNT_LIMIT: Final = 999
"""The largest exact count of an inbox list. Counting stops above it to keep the query fast."""
_MAX_TASKS_AT_STEPS: Final = 6_000  # up to this many open tasks are scanned by step, in the index alone
_MAX_SORTED_TASKS: Final = 3_000  # up to this many open tasks of a person's subjects are read and sorted
_MAX_COMPLETED_STEPS: Final = 5_000  # up to this many, collecting their subjects beats a lookup per task
PART_LIMIT: Final = 99
"""The largest exact count of a section of an inbox list, such as the overdue tasks or the search results."""
_CURSOR_TIME_FORMAT: Final = "%Y-%m-%dT%H:%M:%S.%f%z"


_SORTING_SCANS: Final = frozenset({ScanStrategy.WAITING_BY_SUBJECT, ScanStrategy.WAITING_BY_STEP})
"""The scans that read and sort a whole list."""


class TaskList(StrEnum):
    """The task lists in a person's inbox."""

    MINE = "mine"  #: Tasks assigned to the person that they are still allowed to work on.
    TAKEABLE = "takeable"  #: Unassigned tasks that the person can claim.
    WAITING = "waiting"  #: Other people's open tasks in cases where the person has completed a step.
    DONE = "done"  #: Tasks that the person has completed.
    TO_DO = "todo"  #: `MINE` and `TAKEABLE` together: every task that the person can work on now.


@dataclass(frozen=True, slots=True)
class Withheld:
    """Business keys that the application hides from a person who no longer has tasks for them.

    `keys` is a SQL query that is the same for every person, so it can be cached. `values` holds its parameters.
    """

    keys: Select[tuple[str]]
    values: Mapping[str, object] = field(hash=False, default_factory=dict)


@dataclass(frozen=True, slots=True)
class HiddenTasks:
    """Tasks that the application hides from a person, as SQL queries for their IDs.

    Like `Withheld.keys`, the queries are the same for every person. They may use the parameters `person` and `at`, the
    current time. A list looks up each task separately.
    """

    unreadable: Select[tuple[int]]  #: The tasks that the `WAITING` list omits.
    unclaimable: Select[tuple[int]]  #: The unassigned tasks that the `TAKEABLE` and `TO_DO` lists omit.


@dataclass(frozen=True, slots=True, kw_only=True)
class InboxFilter:
    """The person whose inbox is read, their groups, and optional filters."""

    person: str
    groups: frozenset[str] = frozenset()
    task_id: str | None = None
    text: str = ""  #: Search words. Each must match the task's name, subject or number, or an entry of `named`.
    named: tuple[Named, ...] = ()  #: The people, groups and steps that the search words match.
    process_id: str = ""
    due_from: dt.datetime | None = None
    due_before: dt.datetime | None = None
    without_due: bool = False  #: Whether `due_from` also matches tasks without a due date.
    # Selects or excludes the tasks that were already overdue when they were created.
    came_late: CameLate | None = None
    withheld: Withheld | None = None  #: The business keys to hide from the `WAITING` and `DONE` lists.
    hidden: HiddenTasks | None = None
    min_priority: int = 0  #: The lowest priority to include. No index serves this filter, so it reads the whole list.
    element_ids: frozenset[str] = frozenset()  #: If not empty, only the tasks of these steps.

    def __post_init__(self) -> None:
        object.__setattr__(self, "groups", group_names("groups", self.groups))


@dataclass(frozen=True, slots=True)
class TaskPage:
    """One page of an inbox list. Pass `next` as `after` to get the following page."""

    items: tuple[Task, ...]
    next: str | None


_DueCountsKey: TypeAlias = tuple[TaskList, InboxFilter, tuple[dt.datetime, ...]]


class Inbox:
    """Read and count the tasks in a person's inbox."""

    def __init__(self, tx: Transaction) -> None:
        self._tx = tx
        keep_plans(tx.connection)
        self._search_cache: dict[tuple[str, tuple[Named, ...]], SearchMatches] = {}
        self._task_names: dict[str, str] | None = None
        self._waiting_list_sizes: dict[tuple[str, Withheld | None], _WaitingListSize] = {}
        self._few_at_steps: dict[tuple[str, str], bool] = {}
        self._counts_by_due: dict[_DueCountsKey, tuple[int, ...]] = {}
        self._section_counts: dict[tuple[TaskList, InboxFilter], int] = {}

    def task_names(self) -> dict[str, str]:
        """Return the normalised names by which tasks are found, so that an application can match their translations.

        A name that was computed for a task maps to its original spelling, and a step's name to an empty string.
        """
        if self._task_names is None:
            self._task_names = read_task_names(self._tx.connection)
        return self._task_names

    def prefetch_mine(self, wanted: InboxFilter, *, limit: int) -> None:
        """Prefetch the first `page` of `TaskList.MINE` with the next query, to save a database round trip."""
        # `locks_rows` is true on PostgreSQL.
        if self._tx.locks_rows and (query := self._build_query(TaskList.MINE, wanted)) is not None:
            first = query.with_limit(min(limit, MAX_PAGE_SIZE) + 1)
            page_statement(first.shape).ahead(self._tx.connection, first.values)

    def page(
        self,
        which: TaskList,
        wanted: InboxFilter,
        *,
        limit: int,
        after: str | None = None,
        bounds: Sequence[dt.datetime] = (),
        apart: CameLate | None = None,
    ) -> TaskPage:
        """Return one page of an inbox list. Open tasks are sorted by urgency, and completed tasks newest first.

        Args:
            which: The list to read.
            wanted: The person and any filters.
            limit: The page size, at most 200.
            after: The `next` value of the previous page.
            bounds: The bounds of a later `count_by_due` call, so that this query can compute its counts too.
            apart: Likewise for `count_part`: splits the tasks due before the first bound by this filter.

        Raises:
            InvalidArgument: `after` is not a value from an earlier page.
        """
        limit = min(limit, MAX_PAGE_SIZE)
        query = self._build_query(which, wanted)
        cursor = _parse_cursor(after)
        tasks: list[Task] = []
        if query is not None:
            query = query.with_limit(limit + 1)
            if bounds and query.shape.walk in _SORTING_SCANS:
                apart = apart if wanted.came_late is None else None
                tasks = self._page_and_counts((which, wanted, tuple(bounds)), query.after(cursor), apart)
            else:
                tasks = self._page(query, cursor)
            if which is TaskList.WAITING:
                tasks = sorted([*tasks, *self._page(query.with_scan(ScanStrategy.HANDED), cursor)], key=_urgency)
        return TaskPage(tuple(tasks[:limit]), _format_cursor(tasks[limit - 1], which) if len(tasks) > limit else None)

    def count(self, which: TaskList, wanted: InboxFilter) -> int:
        """Count the tasks in an inbox list, stopping at 1,000."""
        return self.counts({which: COUNT_LIMIT}, wanted)[which]

    def counts(self, limits: Mapping[TaskList, int], wanted: InboxFilter) -> dict[TaskList, int]:
        """Count the tasks in several inbox lists, stopping at one more than each list's limit."""
        is_unfiltered = not (
            wanted.task_id or wanted.text.strip() or wanted.process_id or wanted.due_from or wanted.due_before
        )
        # An unfiltered waiting list is always counted by subject, up to the limit.
        build_query = self._build_base_query if is_unfiltered else self._build_query
        queries = {which: query for which in limits if (query := build_query(which, wanted)) is not None}
        totals = self._count((query, limits[which] + 1) for which, query in queries.items())
        return dict.fromkeys(limits, 0) | dict(zip(queries, totals, strict=True))

    def count_part(self, which: TaskList, wanted: InboxFilter) -> int:
        """Count the tasks in a filtered section of an inbox list, stopping at `PART_LIMIT + 1`."""
        cached = self._section_counts.get((which, wanted))
        return self.counts({which: PART_LIMIT}, wanted)[which] if cached is None else min(cached, PART_LIMIT + 1)

    def count_by_due(
        self, which: TaskList, wanted: InboxFilter, bounds: Sequence[dt.datetime], parts: Sequence[int] | None = None
    ) -> tuple[int, ...]:
        """Count tasks in the due date intervals separated by `bounds`. The last includes tasks without a due date.

        Each count stops at `PART_LIMIT + 1`. `parts` selects intervals by index.
        """
        indexes = range(len(bounds) + 1) if parts is None else parts
        cached = self._counts_by_due.get((which, wanted, tuple(bounds)))
        if cached is not None:
            return tuple(cached[index] for index in indexes)
        query = self._build_query(which, wanted)
        if query is None:
            return (0,) * len(indexes)
        if query.shape.walk in _SORTING_SCANS:
            scan_counts = [self._counted_by_due(scan, bounds) for scan in (query, query.with_scan(ScanStrategy.HANDED))]
            return tuple(min(sum(counts[index] for counts in scan_counts), PART_LIMIT + 1) for index in indexes)
        ends = [None, *bounds, None]
        interval_queries = [query.within_due_range(ends[index], ends[index + 1]) for index in indexes]
        counted = iter(self._count((part, PART_LIMIT + 1) for part in interval_queries if part is not None))
        return tuple(0 if part is None else next(counted) for part in interval_queries)

    def _page_and_counts(self, cache_key: _DueCountsKey, query: InboxQuery, late_filter: CameLate | None) -> list[Task]:
        """Return the tasks of a page, and cache the whole list's counts by due date."""
        which, criteria, bounds = cache_key
        values = query.values | {f"bound_{position}": bound for position, bound in enumerate(bounds)}
        rows = page_and_counts_statement(query.shape, len(bounds), late_filter, PART_LIMIT + 1).rows(
            self._tx.connection, values
        )
        if rows:
            # Every row carries the cumulative counts before each bound, and in "apart" the count for `late_filter`.
            cumulative_counts = [0, *(rows[0][f"before_{position}"] for position in range(len(bounds))), rows[0]["all"]]
            handed_counts = self._counted_by_due(query.with_scan(ScanStrategy.HANDED), bounds)
            counts = [
                end - start + handed_count
                for (start, end), handed_count in zip(pairwise(cumulative_counts), handed_counts, strict=True)
            ]
            self._counts_by_due[cache_key] = tuple(min(count, PART_LIMIT + 1) for count in counts)
            overdue = replace(criteria, due_before=min(bounds[0], criteria.due_before or NEVER))
            self._section_counts[which, overdue] = counts[0]
            if late_filter is not None and not handed_counts[0]:
                self._section_counts[which, replace(overdue, came_late=late_filter)] = rows[0]["apart"]
                if rows[0]["apart"] <= PART_LIMIT:  # a capped count would leave the remainder unknown
                    others = replace(overdue, came_late=replace(late_filter, wanted=not late_filter.wanted))
                    self._section_counts[which, others] = counts[0] - rows[0]["apart"]
        return task_views(self._tx, list(map(task_view_values, rows)))

    def _counted_by_due(self, query: InboxQuery, bounds: Sequence[dt.datetime]) -> list[int]:
        """Count the tasks of a short list by due date."""
        values = query.values | {f"bound_{position}": bound for position, bound in enumerate(bounds)}
        rows = due_counts_statement(query.shape, len(bounds)).rows(self._tx.connection, values)
        counts = {row["within"]: row["found"] for row in rows}
        return [counts.get(index, 0) for index in range(len(bounds) + 1)]

    def _page(self, query: InboxQuery, cursor: Cursor | None) -> list[Task]:
        segments = query.segments
        if query.shape.walk is ScanStrategy.WAITING_BY_URGENCY and cursor is not None and cursor.at is None:
            segments = [segment for segment in segments if segment.shape.undated]  # the dated tasks are past
        rows: list[Any] = []
        for page_query in (segment.after(cursor) for segment in segments):
            if len(rows) < query.shape.limit:
                rows += page_statement(page_query.shape).plain_rows(self._tx.connection, page_query.values)
        return task_views(self._tx, rows[: query.shape.limit])

    def _count(self, queries: Iterable[tuple[InboxQuery, int]]) -> list[int]:
        """Count each query up to its limit. Later segments are skipped if the first one reaches the limit."""
        segmented = [(query.with_limit(limit).count_segments, limit) for query, limit in queries]
        first_counts = self._sums([segments[:1] for segments, _limit in segmented])
        rest = [
            segments[1:] if count < limit else []
            for count, (segments, limit) in zip(first_counts, segmented, strict=True)
        ]
        numbers = zip(first_counts, self._sums(rest), segmented, strict=True)
        return [min(count + more, limit) for count, more, (_segments, limit) in numbers]

    def _sums(self, segment_lists: Sequence[Sequence[InboxQuery]]) -> list[int]:
        """Return the total count of each list's segments. All queries are sent together."""
        statements = [
            (count_statement(segment.shape), segment.values) for segments in segment_lists for segment in segments
        ]
        rows = iter(first_rows(self._tx.connection, *statements) if statements else [])
        return [
            sum(row["found"] for row in islice(rows, len(segments)) if row is not None) for segments in segment_lists
        ]

    def _build_query(self, which: TaskList, criteria: InboxFilter) -> InboxQuery | None:
        """Build the query for a list, or return None if no task can match."""
        query = self._build_base_query(which, criteria)
        if query is not None and which is TaskList.WAITING:
            query = self._choose_waiting_scan(criteria, query)
        if query is None or (criteria.due_from is None and criteria.due_before is None):
            return query
        return query.within_due_range(criteria.due_from, criteria.due_before, undated=criteria.without_due)

    def _build_base_query(self, which: TaskList, criteria: InboxFilter) -> InboxQuery | None:
        """Build the query for a list without its due date filter. The waiting list is scanned by subject."""
        # Candidates are stored with the prefix "u:" for a user and "g:" for a group. `holder` is the assignee to match.
        candidate_names = [f"u:{criteria.person}", *(f"g:{group}" for group in sorted(criteria.groups))]
        values: dict[str, Any] = {"person": criteria.person, "holder": NO_ASSIGNEE}
        scan = ScanStrategy.HELD
        withheld = criteria.withheld
        unclaimed_name_count = len(candidate_names) if which is TaskList.TO_DO else 0
        if which in {TaskList.MINE, TaskList.TO_DO}:
            candidate_names.append(ANYBODY)
            values["holder"] = criteria.person
        elif which is not TaskList.TAKEABLE:
            scan = ScanStrategy.DONE if which is TaskList.DONE else ScanStrategy.WAITING_BY_SUBJECT
        if scan is ScanStrategy.HELD:
            withheld = None
        search: SearchTerms | None = None
        if criteria.text.strip():
            own_names = Named("", frozenset({criteria.person}), criteria.groups)
            search, search_values = self._resolve_search(criteria).terms_for(
                None if which is TaskList.WAITING else own_names
            )
            values |= search_values
            if search is None:
                return None
        values |= {f"name_{index}": name for index, name in enumerate(candidate_names)}
        if withheld is not None:
            values.update(withheld.values)
        if criteria.hidden is not None:
            values["at"] = self._tx.now
        values["process"] = criteria.process_id
        if criteria.task_id is not None:
            values["task"] = parse_id(criteria.task_id, TaskNotFound)
        shape = QueryShape(
            walk=scan,
            names=len(candidate_names),
            unclaimed=unclaimed_name_count,
            process=bool(criteria.process_id),
            min_priority=criteria.min_priority,
            element_ids=criteria.element_ids,
            search_filter=search,
            withheld=withheld.keys if withheld is not None else None,
            hidden=_hidden_tasks(which, criteria.hidden),
            already_overdue_filter=criteria.came_late,
            task=criteria.task_id is not None,
        )
        return InboxQuery(shape, values)

    def _resolve_search(self, criteria: InboxFilter) -> SearchMatches:
        cache_key = (criteria.text, criteria.named)
        if cache_key not in self._search_cache:
            self._search_cache[cache_key] = look_up_search_words(self._tx.connection, *cache_key)
        return self._search_cache[cache_key]

    def _choose_waiting_scan(self, criteria: InboxFilter, query: InboxQuery) -> InboxQuery:
        """Choose the fastest scan for the waiting list. Each scan is fast where the others are slow.

        If the person's subjects have only a few open tasks in all, the list is scanned by subject. Otherwise it is
        scanned by step if the requested steps have few open tasks. In all other cases it is scanned by due date, where
        matches are then frequent enough to fill a page quickly.
        """
        search = query.shape.search_filter
        if criteria.task_id is not None:
            return query.with_scan(ScanStrategy.WAITING_BY_URGENCY)
        if search is not None and search.first.only_few_subjects:
            return query.with_scan(ScanStrategy.WAITING_BY_SUBJECT)
        size = self._waiting_list_size(criteria)
        if size.is_small:
            # The range spares the scan most ended subjects. A transaction that writes could outdate it.
            key_range = {"lowest_key": size.lowest_key or "", "highest_key": size.highest_key or ""}
            return InboxQuery(query.shape._replace(knows_key_range=self._tx.read_only), query.values | key_range)
        query = InboxQuery(query.shape._replace(gathers_subjects=size.steps <= _MAX_COMPLETED_STEPS), query.values)
        few = query.shape.is_limited_to_steps and self._are_few_at_steps(criteria, query)
        return query.with_scan(ScanStrategy.WAITING_BY_STEP if few else ScanStrategy.WAITING_BY_URGENCY)

    def _are_few_at_steps(self, criteria: InboxFilter, query: InboxQuery) -> bool:
        """Return whether the requested steps have few open tasks, counting everyone's tasks."""
        cache_key = (criteria.text, criteria.process_id)
        if cache_key not in self._few_at_steps:
            shape = query.shape._replace(walk=ScanStrategy.OPEN_AT_STEPS, withheld=None, gathers_subjects=False)
            shapes = [shape]
            if (
                shape.search_filter is not None
                and shape.search_filter.first.only_steps
                and shape.search_filter.without_first()
            ):
                # The first search word alone is tried first, because it needs only the index.
                shapes.insert(0, shape._replace(search_filter=SearchTerms((shape.search_filter.first,))))
            counted = (
                self._count([(InboxQuery(candidate, query.values), _MAX_TASKS_AT_STEPS + 1)])[0] for candidate in shapes
            )
            self._few_at_steps[cache_key] = any(count <= _MAX_TASKS_AT_STEPS for count in counted)
        return self._few_at_steps[cache_key]

    def _waiting_list_size(self, criteria: InboxFilter) -> _WaitingListSize:
        """Estimate the size of a person's waiting list."""
        cache_key = (criteria.person, criteria.withheld)
        if cache_key not in self._waiting_list_sizes:
            keys, values = (criteria.withheld.keys, criteria.withheld.values) if criteria.withheld else (None, {})
            on_sqlite = self._tx.connection.dialect.name == "sqlite"
            statement = waiting_size_statement(
                _MAX_COMPLETED_STEPS + 1, _MAX_SORTED_TASKS + 1, keys, on_sqlite=on_sqlite
            )
            row = statement.row(self._tx.connection, {"person": criteria.person, **values})
            assert row is not None
            self._waiting_list_sizes[cache_key] = _WaitingListSize(**row)
        return self._waiting_list_sizes[cache_key]


@dataclass(frozen=True, slots=True)
class _WaitingListSize:
    """Capped counts of the open tasks of a person's subjects and, if those are many, of the steps they completed."""

    steps: int
    tasks: int
    lowest_key: str | None  # of the subjects whose open tasks were counted
    highest_key: str | None

    @property
    def is_small(self) -> bool:
        """Whether the list is small enough to read and sort in full."""
        return self.tasks <= _MAX_SORTED_TASKS


def _hidden_tasks(which: TaskList, hidden: HiddenTasks | None) -> Select[tuple[int]] | None:
    if hidden is None or which in {TaskList.MINE, TaskList.DONE}:
        return None
    return hidden.unreadable if which is TaskList.WAITING else hidden.unclaimable


def _urgency(task: Task) -> tuple[bool, dt.datetime, int]:
    return task.due_at is None, task.due_at or NEVER, int(task.id)


def _parse_cursor(after: str | None) -> Cursor | None:
    if not after:
        return None
    try:
        moment, last = after.rsplit("~", 1)
        at = dt.datetime.strptime(moment, _CURSOR_TIME_FORMAT).astimezone(dt.UTC) if moment else None
        return Cursor(at, parse_id(last, TaskNotFound))
    except (ValueError, OverflowError, TaskNotFound) as error:
        raise InvalidArgument("Expected the continuation of an earlier page, but got something else.") from error


def _format_cursor(task: Task, which: TaskList) -> str:
    moment = task.ended_at if which is TaskList.DONE else task.due_at
    return f"{moment.strftime(_CURSOR_TIME_FORMAT) if moment else ''}~{task.id}"

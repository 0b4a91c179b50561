"""Builds the SQL statements for a user's task lists. Each scans an index in order and stops at its limit.

A statement is built once for each query shape and cached. Its parameter values are supplied with each query. In this
module, a subject is a business key and a step is an element of a process version.

The candidate table has a row for each open task and each candidate name: "u:" plus a user, "g:" plus a group, or "h:"
plus a user who handed the task to someone else. The parameter `name_0` is the user's own candidate name, and the names
of their groups follow.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from enum import Enum
from functools import lru_cache
from typing import Any, Final, NamedTuple

from sqlalchemy import (
    BigInteger,
    ColumnElement,
    Integer,
    Select,
    Text,
    and_,
    bindparam,
    case,
    false,
    func,
    literal,
    literal_column,
    or_,
    select,
    text,
    true,
    tuple_,
    union_all,
)

from saanphaen.engine.execution.rows import TASK_VIEW_COLUMNS
from saanphaen.engine.services.index_hints import (
    exists_per_row,
    hide_selectivity,
    in_by_index_lookup,
    in_precomputed_set,
    indexed_by,
)
from saanphaen.engine.services.search import SearchTerms
from saanphaen.engine.store import DefinitionRow, TaskCandidateRow, TaskRow, UtcDateTime
from saanphaen.engine.store.prepared import Prepared
from saanphaen.engine.store.task import DONE, EXCLUDED, NEVER, NO_ASSIGNEE, OPEN

TASK_COLUMNS: Final = TaskRow.__table__.c
_CANDIDATE: Final = TaskCandidateRow.__table__.c
_EXCLUSION: Final = TaskCandidateRow.__table__.alias("exclusion").c
_DEFINITION: Final = DefinitionRow.__table__.c
_COMPLETED_TASK: Final = TaskRow.__table__.alias("mine")
_OPEN_TASK: Final = TaskRow.__table__.alias("open_task")
_LATE_TASK: Final = TaskRow.__table__.alias("came")
# Repeats the condition of the partial index literally, for the alias of the task table.
_COMPLETED_WITH_KEY: Final = text("mine.state = 'completed' AND mine.business_key IS NOT NULL")
_HAS_BUSINESS_KEY: Final = text("bpm_task.business_key IS NOT NULL")


class ScanStrategy(Enum):
    """The index scan that finds the tasks of a list.

    The waiting list contains other people's open tasks on subjects for which the user has completed a task.
    """

    HELD = "held"  # Assigned or claimable tasks, by candidate and assignee, in order of urgency.
    WAITING_BY_SUBJECT = "waiting by subject"  # For users with a short waiting list.
    WAITING_BY_STEP = "waiting by step"  # For long lists, if the requested steps have few open tasks.
    WAITING_BY_URGENCY = "waiting by urgency"  # For long lists: tasks with a due date, then those without.
    # Waiting tasks that the user handed to someone else and that the scans above do not find.
    HANDED = "handed"
    DONE = "done"
    OPEN_AT_STEPS = "open at steps"  # Anyone's open tasks. Used only for counting.


class CursorKind(Enum):
    """Whether a page is the first, or continues after a task with or without a date."""

    NOTHING = 0
    DATED = 1
    UNDATED = 2


@dataclass(frozen=True, slots=True)
class CameLate:
    """An inbox filter for tasks that were already overdue when created or, if `wanted` is False, for all others.

    `begun` is a SQL query for task IDs and the time the work first arrived, which is earlier for a recreated task.
    """

    wanted: bool
    begun: Select[int, dt.datetime]

    def condition(self, task_id: Any) -> ColumnElement[bool]:
        """Return the SQL condition that applies this filter to a task ID column."""
        task_columns = _LATE_TASK.c
        begun_task_id, begun_at = self.begun.subquery().c
        in_time = (
            select(literal(1))
            .where(begun_task_id == task_columns.id, begun_at <= task_columns.due_at)
            .correlate(_LATE_TASK)
        )
        late = select(task_columns.id).where(
            task_columns.id == task_id, task_columns.created_at > task_columns.due_at, ~exists_per_row(in_time)
        )
        return hide_selectivity(exists_per_row(late) if self.wanted else ~exists_per_row(late))


class QueryShape(NamedTuple):
    """Everything that affects the SQL text of a statement.

    This is a tuple because one page derives and looks up dozens of shapes.
    """

    # The index scan to use.
    walk: ScanStrategy
    limit: int = 0  # The row limit is an SQL literal, because PostgreSQL would otherwise replan every query.
    names: int = 0  # The number of candidate names.
    unclaimed: int = 0  # The unclaimed tasks of this many candidates, from the first, are included too.
    starts: bool = False  # The due date has a lower bound.
    ends: bool = False  # The due date has an upper bound.
    dated: bool = True  # Include tasks with a due date.
    undated: bool = True  # Include tasks without a due date.
    # The list is limited to one process.
    process: bool = False
    min_priority: int = 0
    element_ids: frozenset[str] = frozenset()
    search_filter: SearchTerms | None = None
    # Selects the business keys that are hidden from the user.
    withheld: Select[tuple[str]] | None = None
    # Selects the IDs of the waiting or unassigned tasks that are hidden from the user.
    hidden: Select[tuple[int]] | None = None
    already_overdue_filter: CameLate | None = None
    # The list is limited to one task ID.
    task: bool = False
    after: CursorKind = CursorKind.NOTHING
    ends_soon: bool = False  # More rows match than are requested, so the scan reads only a few.
    gathers_subjects: bool = False  # Collect the user's subjects once instead of checking each task's subject.
    knows_key_range: bool = False  # The user's subjects with open tasks lie from `lowest_key` to `highest_key`.

    @property
    def is_limited_to_steps(self) -> bool:
        """Whether the list is limited to certain steps, by process or by a search word found only in step names."""
        return self.process or (self.search_filter is not None and self.search_filter.first.only_steps)

    @property
    def scans_by_step(self) -> bool:
        """Whether the scan starts from steps."""
        return self.walk in {ScanStrategy.WAITING_BY_STEP, ScanStrategy.OPEN_AT_STEPS}

    @property
    def scans_by_step_name(self) -> bool:
        """Whether the scan starts from the steps whose names contain the search word."""
        return self.scans_by_step and self.search_filter is not None and self.search_filter.first.only_steps


@lru_cache(maxsize=2_000)
def page_statement(shape: QueryShape) -> Prepared:
    """Return the statement that selects the `TASK_VIEW_COLUMNS` of one page."""
    if shape.walk is ScanStrategy.DONE:
        return Prepared(_order_after_cursor(shape, _select_tasks(shape)).limit(_limit(shape)))
    if shape.walk is ScanStrategy.HELD:
        is_on_page = in_by_index_lookup(TASK_COLUMNS.id, select(_select_held(shape).subquery().c.task_id))
        rows = indexed_by(select(*TASK_VIEW_COLUMNS), TaskRow, "ix_bpm_task_open").where(OPEN, is_on_page)
        return Prepared(rows.order_by(_due_or_never(), TASK_COLUMNS.id))
    # The scan reads many entries of a covering index. Only the rows on the page are read in full.
    page_keys = (
        _order_after_cursor(shape, _select_tasks(shape).with_only_columns(TASK_COLUMNS.id, TASK_COLUMNS.due_at))
        .limit(_limit(shape))
        .subquery()
    )
    rows = select(*TASK_VIEW_COLUMNS).join(page_keys, page_keys.c.id == TASK_COLUMNS.id)
    if shape.walk is ScanStrategy.WAITING_BY_URGENCY:
        return Prepared(rows.order_by(page_keys.c.due_at, page_keys.c.id))
    return Prepared(rows.order_by(page_keys.c.due_at.is_(None), page_keys.c.due_at, page_keys.c.id))


@lru_cache(maxsize=2_000)
def count_statement(shape: QueryShape) -> Prepared:
    """Return the statement that counts a list's tasks up to the limit, in the column `found`."""
    tasks = (
        _select_held(shape)
        if shape.walk is ScanStrategy.HELD
        else _select_tasks(shape).with_only_columns(TASK_COLUMNS.id).limit(_limit(shape))
    )
    return Prepared(select(func.count().label("found")).select_from(tasks.subquery()))


@lru_cache(maxsize=500)
def due_counts_statement(shape: QueryShape, bound_count: int) -> Prepared:
    """Return the statement that counts a short list by due date range.

    The column `within` numbers the ranges. Range 0 ends at `bound_0`, and the last range contains the tasks that are
    due after all bounds or have no due date.
    """
    whens = [
        (TASK_COLUMNS.due_at < _datetime_parameter(f"bound_{position}"), position) for position in range(bound_count)
    ]
    within = case(*whens, else_=bound_count).label("within")
    return Prepared(_select_tasks(shape).with_only_columns(within, func.count().label("found")).group_by(within))


@lru_cache(maxsize=500)
def page_and_counts_statement(
    shape: QueryShape, bound_count: int, late_filter: CameLate | None, max_late_count: int
) -> Prepared:
    """Return the statement that selects a page together with the counts for the whole list.

    If finding the page requires scanning the whole list, one scan serves both purposes. In every row, the columns
    `before_0`, `before_1` and so on count the tasks due before each bound, and `all` is the total. The column named
    "apart" counts the tasks due before the first bound that match `late_filter`, up to `max_late_count`.
    """
    tasks = (
        _select_tasks(shape)
        .with_only_columns(TASK_COLUMNS.id, TASK_COLUMNS.due_at)
        .cte("found")
        .prefix_with("MATERIALIZED")
    )
    count_columns = [
        func.count(case((tasks.c.due_at < _datetime_parameter(f"bound_{position}"), 1))).label(f"before_{position}")
        for position in range(bound_count)
    ]
    if late_filter is not None:
        overdue = select(tasks.c.id).where(
            tasks.c.due_at < _datetime_parameter("bound_0"), late_filter.condition(tasks.c.id)
        )
        count_columns.append(_count_up_to(overdue.correlate(None), max_late_count).label("apart"))
    counts = select(*count_columns, func.count().label("all")).select_from(tasks).subquery("numbers")
    page_keys = _order_after_cursor(shape, select(tasks), tasks.c).limit(_limit(shape)).subquery("first")
    rows = select(*TASK_VIEW_COLUMNS, *counts.c).join(page_keys, page_keys.c.id == TASK_COLUMNS.id).join(counts, true())
    return Prepared(rows.order_by(page_keys.c.due_at.is_(None), page_keys.c.due_at, page_keys.c.id))


@lru_cache
def waiting_size_statement(
    max_steps: int, max_tasks: int, withheld: Select[tuple[str]] | None, *, on_sqlite: bool
) -> Prepared:
    """Return the statement that estimates the size of a user's waiting list, with two capped counts.

    `tasks` counts the open tasks of the user's subjects, and one for each subject that a scan would visit in vain. If
    it reaches its limit, `steps` counts the tasks that the user has completed. Otherwise `lowest_key` and `highest_key`
    enclose the subjects that have open tasks, and are null if there are none.
    """
    subjects = _select_live_subjects().subquery("subjects")
    if withheld is not None:
        key = subjects.c.business_key
        subjects = select(case((_is_visible(withheld, key), key)).label("business_key")).subquery("visible")
    is_open_task = and_(TASK_COLUMNS.business_key == subjects.c.business_key, OPEN, _HAS_BUSINESS_KEY)
    limit: ColumnElement[int] = literal_column(str(max_tasks))
    if on_sqlite:
        visits = select(TASK_COLUMNS.business_key).outerjoin_from(subjects, TaskRow.__table__, is_open_task)
    else:  # With outdated statistics, PostgreSQL would read all tasks for a plain join.
        open_tasks = select(TASK_COLUMNS.business_key).where(is_open_task).limit(limit).lateral()
        visits = select(open_tasks.c.business_key).outerjoin_from(subjects, open_tasks, true())
    (open_key,) = visits.limit(limit).subquery().c
    key_range = func.min(open_key).label("lowest_key"), func.max(open_key).label("highest_key")
    size = select(func.count().label("tasks"), *key_range).subquery("size")
    steps = case((size.c.tasks == limit, _count_up_to(_select_completed_subjects(), max_steps)))
    return Prepared(select(func.coalesce(steps, literal_column("0")).label("steps"), size))


def _select_completed_subjects() -> Select[Any]:
    """Return a query for the subject of each task that the user has completed."""
    return select(_COMPLETED_TASK.c.business_key).where(_COMPLETED_TASK.c.completed_by == _PERSON, _COMPLETED_WITH_KEY)


def _select_live_subjects(*, knows_key_range: bool = False) -> Select[Any]:
    """Return a query for some of the user's subjects, including all that have an open task.

    It alternates between two sorted indexes: from one of the user's subjects to the next subject with an open task, and
    from there to the user's next subject. Any number of ended cases in between is thus skipped in one step. The order
    is descending, because keys contain years or numbers, so active subjects tend to come first.
    """
    person, completed_key = _COMPLETED_TASK.c.completed_by, _COMPLETED_TASK.c.business_key
    open_key = _OPEN_TASK.c.business_key
    # Each step takes the nearest index entry, and then checks that it is the user's. With an equality instead,
    # PostgreSQL without statistics expects a single task, and sorts all of the user's tasks at every step.
    nearest = select(case((person == _PERSON, completed_key))).where(_COMPLETED_WITH_KEY)
    nearest = nearest.order_by(person.desc(), completed_key.desc()).limit(literal_column("1"))
    no_key = literal_column("''", completed_key.type)
    lowest_key: ColumnElement[str] = no_key
    newest = nearest.where(person <= _PERSON)
    if knows_key_range:
        lowest_key, highest_key = (bindparam(name, type_=Text()) for name in ("lowest_key", "highest_key"))
        newest = nearest.where(tuple_(person, completed_key) <= tuple_(_PERSON, highest_key))
    live = select(newest.scalar_subquery().label("business_key")).cte("live", recursive=True, nesting=True)
    later_open = select(open_key).where(OPEN, open_key < live.c.business_key)
    next_open = later_open.order_by(open_key.desc()).limit(literal_column("1"))
    bound = func.coalesce(next_open.correlate(live).scalar_subquery(), no_key)
    following = nearest.where(tuple_(person, completed_key) <= tuple_(_PERSON, bound))
    live = live.union_all(select(following.scalar_subquery()).where(live.c.business_key > lowest_key))
    return select(live.c.business_key).where(live.c.business_key.is_not(None))


def _count_up_to(query: Select[Any], limit: int) -> ColumnElement[int]:
    return select(func.count()).select_from(query.limit(literal_column(str(limit))).subquery()).scalar_subquery()


def _select_tasks(shape: QueryShape) -> Select[Any]:
    """Return an unordered query for the tasks of a list."""
    if shape.walk is ScanStrategy.DONE:
        visibility = (
            []
            if shape.withheld is None
            else [or_(_is_visible(shape.withheld, TASK_COLUMNS.business_key), _was_offered(shape))]
        )
        conditions = [*visibility, *_filter_conditions(shape._replace(withheld=None)), *_due_date_conditions(shape)]
        query = select(*TASK_VIEW_COLUMNS).where(DONE, TASK_COLUMNS.completed_by == _PERSON, *conditions)
    elif shape.walk is ScanStrategy.WAITING_BY_SUBJECT:
        query = _select_waiting_by_subject(shape)
    elif shape.walk is ScanStrategy.HANDED:
        handed = select(_CANDIDATE.task_id).where(_CANDIDATE.candidate == literal("h:", Text()) + _PERSON)
        steps = _select_completed_subjects()
        has_not_contributed = ~exists_per_row(steps.where(_COMPLETED_TASK.c.business_key == TASK_COLUMNS.business_key))
        query = select(TaskRow.__table__).where(
            in_by_index_lookup(TASK_COLUMNS.id, handed), has_not_contributed, *_waiting_conditions(shape)
        )
    elif shape.walk is ScanStrategy.OPEN_AT_STEPS:
        return _select_at_steps(shape).where(OPEN, _HAS_BUSINESS_KEY, *_filter_conditions(shape))
    else:
        user_subjects = _select_completed_subjects()
        has_contributed = exists_per_row(
            user_subjects.where(_COMPLETED_TASK.c.business_key == TASK_COLUMNS.business_key)
        )
        if shape.gathers_subjects:
            has_contributed = in_precomputed_set(TASK_COLUMNS.business_key, user_subjects)
        query = _select_at_steps(shape).where(
            *_process_conditions(shape), has_contributed, *_waiting_conditions(shape._replace(process=False))
        )
    return query.where(TASK_COLUMNS.id == _TASK_ID_PARAMETER) if shape.task else query


def _select_waiting_by_subject(shape: QueryShape) -> Select[Any]:
    """Return a query for the waiting tasks of a user's subjects.

    Conditions that depend only on the subject are evaluated once per subject instead of once per task.
    """
    user_subjects = _select_live_subjects(knows_key_range=shape.knows_key_range)
    search_words = shape.search_filter.words if shape.search_filter is not None else ()
    scans_whole_list = not shape.ends_soon
    if search_words and search_words[0].only_few_subjects:
        is_found = _COMPLETED_TASK.c.business_key.in_(search_words[0].select_business_keys())
        user_subjects = _select_completed_subjects().where(is_found).distinct()
        scans_whole_list = False
        search_words = search_words if search_words[0].matches_task_details else search_words[1:]
    # Without OFFSET, PostgreSQL would check a subject's visibility once for each of its completed tasks.
    subjects = user_subjects.offset(literal_column("0")).subquery("subjects")
    subject_conditions = [word.condition(subjects.c) for word in search_words if word.only_subjects]
    if shape.withheld is not None:
        subject_conditions.append(_is_visible(shape.withheld, subjects.c.business_key))
    task_words = tuple(word for word in search_words if not word.only_subjects)
    task_conditions = _waiting_conditions(
        shape._replace(withheld=None, search_filter=SearchTerms(task_words) if task_words else None),
        scans_whole_list=scans_whole_list,
    )
    query = select(TaskRow.__table__)
    if shape.ends_soon:
        return query.join(subjects, subjects.c.business_key == TASK_COLUMNS.business_key).where(
            *subject_conditions, *task_conditions
        )
    return query.where(
        in_by_index_lookup(TASK_COLUMNS.business_key, select(subjects.c.business_key).where(*subject_conditions)),
        *task_conditions,
    )


def _select_at_steps(shape: QueryShape) -> Select[Any]:
    """Return a query for all tasks, joined to the matching steps if the scan starts from step names."""
    query = select(TaskRow.__table__)
    if shape.search_filter is None or not shape.scans_by_step_name:
        return query
    steps = shape.search_filter.first.select_steps().subquery("steps")
    # Adding zero stops SQLite from looking up the steps for each task, so it starts from the few steps instead.
    of_version = TASK_COLUMNS.definition_id == steps.c.definition_id + literal_column("0")
    return query.join(steps, and_(of_version, TASK_COLUMNS.element_id == steps.c.element_id))


def _order_after_cursor(shape: QueryShape, query: Select[Any], task: Any = TASK_COLUMNS) -> Select[Any]:
    """Sort a query in list order and skip the rows up to the cursor."""
    cursor_time = _datetime_parameter("after_at")
    cursor_id = bindparam("after_last", type_=BigInteger())
    if shape.walk is ScanStrategy.DONE:
        query = query.order_by(task.ended_at.desc(), task.id.desc())
        after_cursor = [task.ended_at <= cursor_time, tuple_(task.ended_at, task.id) < tuple_(cursor_time, cursor_id)]
        return query.where(*after_cursor) if shape.after is CursorKind.DATED else query
    if shape.walk is ScanStrategy.WAITING_BY_URGENCY:
        query = query.order_by(task.due_at, task.id)
        if shape.dated:
            after_cursor = [task.due_at >= cursor_time, tuple_(task.due_at, task.id) > tuple_(cursor_time, cursor_id)]
            return query.where(*after_cursor) if shape.after is CursorKind.DATED else query
        return query.where(task.id > cursor_id) if shape.after is CursorKind.UNDATED else query
    query = query.order_by(task.due_at.is_(None), task.due_at, task.id)
    if shape.after is CursorKind.UNDATED:
        return query.where(task.due_at.is_(None), task.id > cursor_id)
    if shape.after is CursorKind.DATED:
        return query.where(
            or_(task.due_at > cursor_time, and_(task.due_at == cursor_time, task.id > cursor_id), task.due_at.is_(None))
        )
    return query


def _select_held(shape: QueryShape) -> Select[Any]:
    """Return a query for the due date and ID of the candidates' first tasks, claimed by one user or unclaimed."""
    names = [bindparam(f"name_{index}", type_=Text()) for index in range(shape.names)]
    holder = bindparam("holder", type_=Text())
    # If the list has both claimed and unclaimed tasks, only the latter can be hidden.
    of_holder = shape._replace(hidden=None) if shape.unclaimed else shape
    queries = [_select_held_by(of_holder, name, holder).limit(_limit(shape)) for name in names]
    queries += [_select_held_by(shape, name, NO_ASSIGNEE).limit(_limit(shape)) for name in names[: shape.unclaimed]]
    if len(queries) == 1:
        return queries[0]
    combined = union_all(*(select(query.subquery()) for query in queries)).subquery()
    due_at, task_id = combined.c
    return select(due_at, task_id).distinct().order_by(due_at, task_id).limit(_limit(shape))


def _select_held_by(shape: QueryShape, name: Any, holder: Any) -> Select[Any]:
    """Return an ordered query for one candidate's tasks that have the specified assignee."""
    query = select(_CANDIDATE.due_at, _CANDIDATE.task_id).where(
        _CANDIDATE.candidate == name, _CANDIDATE.assignee == holder, _is_not_excluded()
    )
    if shape.starts:
        query = query.where(_CANDIDATE.due_at >= _datetime_parameter("due_from"))
    if shape.ends or not shape.undated:
        query = query.where(_CANDIDATE.due_at < _datetime_parameter("due_before"))
    if shape.task:
        query = query.where(_CANDIDATE.task_id == _TASK_ID_PARAMETER)
    if shape.process:
        query = query.where(in_precomputed_set(_CANDIDATE.definition_id, _select_process_versions()))
    if shape.min_priority:
        priority = select(TASK_COLUMNS.priority).where(TASK_COLUMNS.id == _CANDIDATE.task_id).scalar_subquery()
        query = query.where(priority >= shape.min_priority)
    if shape.element_ids:
        query = query.where(_is_at_elements(shape, _CANDIDATE.element_id))
    if shape.search_filter is not None:
        query = query.where(shape.search_filter.condition(_CANDIDATE))
    if shape.already_overdue_filter is not None:
        query = query.where(shape.already_overdue_filter.condition(_CANDIDATE.task_id))
    if shape.after is not CursorKind.NOTHING:
        cursor_time = _datetime_parameter("after_at")
        cursor_id = bindparam("after_last", type_=BigInteger())
        query = query.where(
            _CANDIDATE.due_at >= cursor_time,
            tuple_(_CANDIDATE.due_at, _CANDIDATE.task_id) > tuple_(cursor_time, cursor_id),
        )
    return query.where(*_not_hidden(shape, _CANDIDATE.task_id)).order_by(_CANDIDATE.due_at, _CANDIDATE.task_id)


def _is_not_excluded() -> ColumnElement[bool]:
    """Return the condition that the application does not keep the user from a candidate row's task."""
    excluded = select(_EXCLUSION.task_id).where(
        _EXCLUSION.candidate == literal_column(f"'{EXCLUDED}'"), _EXCLUSION.assignee == _PERSON
    )
    return _CANDIDATE.task_id.not_in(excluded)


def _waiting_conditions(shape: QueryShape, *, scans_whole_list: bool = False) -> list[Any]:
    """Return the conditions for open tasks that someone else has claimed, or that only others can claim.

    SQLite evaluates the conditions in this order, so the least selective one comes last.
    """
    names = [bindparam(f"name_{index}", type_=Text()) for index in range(shape.names)]
    claimable = select(_CANDIDATE.task_id).where(
        _CANDIDATE.candidate.in_(names), _CANDIDATE.assignee == NO_ASSIGNEE, _is_not_excluded()
    )
    if scans_whole_list:  # The whole list is scanned, so the tasks that the user can claim are collected once.
        can_claim = in_precomputed_set(TASK_COLUMNS.id, claimable)
    else:
        can_claim = exists_per_row(
            claimable.where(_CANDIDATE.due_at == _due_or_never(), _CANDIDATE.task_id == TASK_COLUMNS.id)
        )
    belongs_to_others = or_(TASK_COLUMNS.assignee != _PERSON, and_(TASK_COLUMNS.assignee.is_(None), ~can_claim))
    conditions = [OPEN, _HAS_BUSINESS_KEY, *_due_date_conditions(shape), *_filter_conditions(shape), belongs_to_others]
    return [*conditions, *_not_hidden(shape, TASK_COLUMNS.id)]


def _not_hidden(shape: QueryShape, task_id: Any) -> list[ColumnElement[bool]]:
    return [] if shape.hidden is None else [_is_visible(shape.hidden, task_id)]


def _filter_conditions(shape: QueryShape) -> list[ColumnElement[bool]]:
    """Return the conditions for the process, step, priority, search, visibility and lateness filters."""
    conditions = _process_conditions(shape)
    if shape.min_priority:
        conditions.append(TASK_COLUMNS.priority >= shape.min_priority)
    if shape.element_ids:
        conditions.append(_is_at_elements(shape, TASK_COLUMNS.element_id))
    by_step = shape.scans_by_step
    search = (
        shape.search_filter.without_first()
        if shape.search_filter is not None and shape.scans_by_step_name
        else shape.search_filter
    )
    if search is not None:
        by_subject = shape.walk is not ScanStrategy.WAITING_BY_SUBJECT and not shape.scans_by_step_name
        conditions.append(
            search.condition(TASK_COLUMNS, by_step=by_step and not shape.scans_by_step_name, by_subject=by_subject)
        )
    if shape.withheld is not None:
        conditions.append(_is_visible(shape.withheld, TASK_COLUMNS.business_key))
    if shape.already_overdue_filter is not None and shape.walk is not ScanStrategy.OPEN_AT_STEPS:
        conditions.append(shape.already_overdue_filter.condition(TASK_COLUMNS.id))
    return conditions


def _is_at_elements(shape: QueryShape, column: Any) -> ColumnElement[bool]:
    return or_(*(column == element_id for element_id in sorted(shape.element_ids)))


def _process_conditions(shape: QueryShape) -> list[ColumnElement[bool]]:
    if not shape.process:
        return []
    return [
        TASK_COLUMNS.definition_id.in_(_select_process_versions())
        if shape.scans_by_step
        else in_precomputed_set(TASK_COLUMNS.definition_id, _select_process_versions())
    ]


def _select_process_versions() -> Select[tuple[int]]:
    return select(_DEFINITION.id).where(_DEFINITION.key == bindparam("process", type_=Text()))


def _is_visible(withheld: Select[Any], key: Any) -> ColumnElement[bool]:
    """Return the condition that a business key or a task ID is not withheld.

    Each key is looked up separately, because PostgreSQL would otherwise compute all withheld keys.
    """
    withheld_keys = withheld.subquery()
    return hide_selectivity(~exists_per_row(select(literal(1)).where(withheld_keys.c[0] == key)))


def _was_offered(shape: QueryShape) -> ColumnElement[bool]:
    """Return the condition that a task was offered to one of the user's groups.

    Users can see a task that they completed for as long as they remain in its candidate group.
    """
    groups = func.coalesce(TASK_COLUMNS.candidate_groups, "")
    # Each name loses its "g:" prefix and is searched for, in quotes, in the JSON list of groups.
    names = [func.substr(bindparam(f"name_{index}", type_=Text()), 3) for index in range(1, shape.names)]
    quoted = [literal('"', Text()) + name + literal('"', Text()) for name in names]
    return or_(false(), *(func.replace(groups, name, "") != groups for name in quoted))


def _due_date_conditions(shape: QueryShape) -> list[ColumnElement[bool]]:
    if not shape.dated:
        return [TASK_COLUMNS.due_at.is_(None)]
    conditions: list[ColumnElement[bool]] = (
        [] if shape.undated or shape.starts or shape.ends else [TASK_COLUMNS.due_at.is_not(None)]
    )
    if shape.ends:
        conditions.append(TASK_COLUMNS.due_at < _datetime_parameter("due_before"))
    if shape.starts:
        later = TASK_COLUMNS.due_at >= _datetime_parameter("due_from")
        conditions.append(or_(later, TASK_COLUMNS.due_at.is_(None)) if shape.undated and not shape.ends else later)
    return conditions


def _due_or_never() -> ColumnElement[dt.datetime]:
    return func.coalesce(TASK_COLUMNS.due_at, literal(NEVER, UtcDateTime()))


def _datetime_parameter(name: str) -> Any:
    return bindparam(name, type_=UtcDateTime())


def _limit(shape: QueryShape) -> ColumnElement[int]:
    return literal_column(str(shape.limit), Integer())


_PERSON: Final = bindparam("person", type_=Text())
_TASK_ID_PARAMETER: Final = bindparam("task", type_=BigInteger())

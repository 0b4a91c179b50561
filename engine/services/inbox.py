"""What a person finds: mine, can take, waiting for others, done; by page, with counts by due moment."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import StrEnum
from itertools import islice, pairwise
from typing import Any, Final, TypeAlias

from sqlalchemy import Select

from engine.errors import InvalidArgument, TaskNotFound
from engine.execution.rows import task_view
from engine.execution.transaction import Transaction
from engine.services.ids import number
from engine.services.inbox_lists import (
    CameLate,
    Shape,
    T,
    Walk,
    count_of,
    counts_by_due,
    page_and_counts,
    page_of,
    size_of,
)
from engine.services.inbox_questions import Cursor, Question
from engine.services.search import Found, Named, Sought, seek
from engine.store.prepared import first_rows, keep_plans
from engine.store.task import ANYBODY, NEVER, NOBODY
from engine.views import Task

LONGEST_PAGE: Final = 200
COUNT_LIMIT: Final = 999
"""The largest exact count of an inbox list. Counting stops above it to keep the query fast."""
_FEW: Final = 6_000  # open tasks at some steps, each looked at in the index alone
_FEW_TASKS: Final = 3_000  # open ones of the subjects of a person: all are read and sorted
_SOME_STEPS: Final = 5_000  # done by a person: their subjects are gathered quicker than asked for with each task
PART_LIMIT: Final = 99
"""The largest exact count of a section of an inbox list, such as the overdue tasks or the search results."""
_AFTER: Final = "%Y-%m-%dT%H:%M:%S.%f%z"


_SORTED: Final = frozenset({Walk.WAITING_BY_SUBJECT, Walk.WAITING_BY_STEP})
"""Where all of a list is looked at and sorted."""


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


@dataclass(frozen=True, slots=True, kw_only=True)
class InboxFilter:
    """The person whose inbox is read, their groups, and optional filters."""

    person: str
    groups: frozenset[str] = frozenset()
    task_id: str | None = None
    text: str = ""  #: Search words. Each must match the task's name, subject (`describe_subjects`), number, or `named`.
    named: tuple[Named, ...] = ()  #: The people, groups and steps that the search words match.
    process_id: str = ""
    due_from: dt.datetime | None = None
    due_before: dt.datetime | None = None
    without_due: bool = False  #: Whether `due_from` also matches tasks without a due date.
    came_late: CameLate | None = None
    withheld: Withheld | None = None  #: The business keys to hide from the `WAITING` and `DONE` lists.


@dataclass(frozen=True, slots=True)
class TaskPage:
    """One page of an inbox list. Pass `next` as `after` to get the following page."""

    items: tuple[Task, ...]
    next: str | None


_Asked: TypeAlias = tuple[TaskList, InboxFilter, tuple[dt.datetime, ...]]


class Inbox:
    """Read and count the tasks in a person's inbox."""

    def __init__(self, tx: Transaction) -> None:
        self._tx = tx
        keep_plans(tx.connection)
        self._sought: dict[tuple[str, tuple[Named, ...]], Found] = {}
        self._sizes: dict[tuple[str, Withheld | None], _Size] = {}
        self._few_at_steps: dict[tuple[str, str], bool] = {}
        self._by_due: dict[_Asked, tuple[int, ...]] = {}
        self._parts: dict[tuple[TaskList, InboxFilter], int] = {}

    def prefetch_mine(self, wanted: InboxFilter, *, limit: int) -> None:
        """Prefetch the first `page` of `TaskList.MINE` with the next query, to save a database round trip."""
        if self._tx.locks_rows and (question := self._question(TaskList.MINE, wanted)) is not None:
            first = question.up_to(min(limit, LONGEST_PAGE) + 1)
            page_of(first.shape).ahead(self._tx.connection, first.values)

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
        limit = min(limit, LONGEST_PAGE)
        question = self._question(which, wanted)
        cursor = _cursor(after)
        rows: Sequence[Any] = []
        if question is not None:
            question = question.up_to(limit + 1)
            if bounds and question.shape.walk in _SORTED:
                apart = apart if wanted.came_late is None else None
                rows = self._page_and_counts((which, wanted, tuple(bounds)), question.after(cursor), apart)
            else:
                rows = self._page(question, cursor)
            if which is TaskList.WAITING:
                rows = sorted([*rows, *self._page(question.by(Walk.HANDED), cursor)], key=_urgency)
        shown = rows[:limit]
        column = T.ended_at.key if which is TaskList.DONE else T.due_at.key
        following = _token(shown[-1], column) if len(rows) > limit else None
        return TaskPage(tuple(self._view(row) for row in shown), following)

    def count(self, which: TaskList, wanted: InboxFilter) -> int:
        """Count the tasks in an inbox list, stopping at `COUNT_LIMIT + 1`."""
        return self.counts({which: COUNT_LIMIT}, wanted)[which]

    def counts(self, limits: Mapping[TaskList, int], wanted: InboxFilter) -> dict[TaskList, int]:
        """Count the tasks in several inbox lists, stopping at one more than each list's limit."""
        whole = not (wanted.task_id or wanted.text.strip() or wanted.process_id or wanted.due_from or wanted.due_before)
        ask = self._list if whole else self._question  # all that waits is counted through the subjects, up to the limit
        asked = {which: question for which in limits if (question := ask(which, wanted)) is not None}
        found = self._count((question, limits[which] + 1) for which, question in asked.items())
        return dict.fromkeys(limits, 0) | dict(zip(asked, found, strict=True))

    def count_part(self, which: TaskList, wanted: InboxFilter) -> int:
        """Count the tasks in a filtered section of an inbox list, stopping at `PART_LIMIT + 1`."""
        known = self._parts.get((which, wanted))
        return self.counts({which: PART_LIMIT}, wanted)[which] if known is None else min(known, PART_LIMIT + 1)

    def count_by_due(
        self, which: TaskList, wanted: InboxFilter, bounds: Sequence[dt.datetime], parts: Sequence[int] | None = None
    ) -> tuple[int, ...]:
        """Count tasks in the due date intervals separated by `bounds`. The last includes tasks without a due date.

        Each count stops at `PART_LIMIT + 1`. `parts` selects intervals by index.
        """
        places = range(len(bounds) + 1) if parts is None else parts
        known = self._by_due.get((which, wanted, tuple(bounds)))
        if known is not None:
            return tuple(known[place] for place in places)
        question = self._question(which, wanted)
        if question is None:
            return (0,) * len(places)
        if question.shape.walk in _SORTED:
            found = [self._counted_by_due(each, bounds) for each in (question, question.by(Walk.HANDED))]
            return tuple(min(sum(each[place] for each in found), PART_LIMIT + 1) for place in places)
        ends = [None, *bounds, None]
        wished = [question.within(ends[place], ends[place + 1]) for place in places]
        counted = iter(self._count((part, PART_LIMIT + 1) for part in wished if part is not None))
        return tuple(0 if part is None else next(counted) for part in wished)

    def _page_and_counts(self, asked: _Asked, question: Question, apart: CameLate | None) -> Sequence[Any]:
        """Return the rows of a page, and keep how many of all its pages are due when."""
        which, wanted, bounds = asked
        values = question.values | {f"bound_{position}": bound for position, bound in enumerate(bounds)}
        rows = page_and_counts(question.shape, len(bounds), apart, PART_LIMIT + 1).rows(self._tx.connection, values)
        if rows:
            before = [0, *(rows[0][f"before_{position}"] for position in range(len(bounds))), rows[0]["all"]]
            handed = self._counted_by_due(question.by(Walk.HANDED), bounds)
            found = [end - start + more for (start, end), more in zip(pairwise(before), handed, strict=True)]
            self._by_due[asked] = tuple(min(number, PART_LIMIT + 1) for number in found)
            passed = replace(wanted, due_before=min(bounds[0], wanted.due_before or NEVER))
            self._parts[which, passed] = found[0]
            if apart is not None and not handed[0]:
                self._parts[which, replace(passed, came_late=apart)] = rows[0]["apart"]
                if rows[0]["apart"] <= PART_LIMIT:  # else it is not known how many of them are left
                    others = replace(passed, came_late=replace(apart, wanted=not apart.wanted))
                    self._parts[which, others] = found[0] - rows[0]["apart"]
        return rows

    def _counted_by_due(self, question: Question, bounds: Sequence[dt.datetime]) -> list[int]:
        """Count a short list by due moment."""
        values = question.values | {f"bound_{position}": bound for position, bound in enumerate(bounds)}
        rows = counts_by_due(question.shape, len(bounds)).rows(self._tx.connection, values)
        found = {row["within"]: row["found"] for row in rows}
        return [found.get(place, 0) for place in range(len(bounds) + 1)]

    def _page(self, question: Question, cursor: Cursor | None) -> Sequence[Any]:
        stretches = question.stretches
        if question.shape.walk is Walk.WAITING_BY_URGENCY and cursor is not None and cursor.at is None:
            stretches = [stretch for stretch in stretches if stretch.shape.undated]  # the others are behind it
        rows: list[Any] = []
        for asked in (stretch.after(cursor) for stretch in stretches):
            if len(rows) < question.shape.limit:
                rows += page_of(asked.shape).rows(self._tx.connection, asked.values)
        return rows[: question.shape.limit]

    def _count(self, questions: Iterable[tuple[Question, int]]) -> list[int]:
        """Count what is asked for, each up to its limit; where the first stretch reaches that, no other is asked."""
        asked = [(question.up_to(limit).to_be_counted, limit) for question, limit in questions]
        found = self._sums([stretches[:1] for stretches, _limit in asked])
        rest = [
            stretches[1:] if number < limit else [] for number, (stretches, limit) in zip(found, asked, strict=True)
        ]
        numbers = zip(found, self._sums(rest), asked, strict=True)
        return [min(number + more, limit) for number, more, (_stretches, limit) in numbers]

    def _sums(self, asked: Sequence[Sequence[Question]]) -> list[int]:
        """Return how many the stretches of each list have together; all are asked at once."""
        each = [(count_of(stretch.shape), stretch.values) for stretches in asked for stretch in stretches]
        rows = iter(first_rows(self._tx.connection, *each) if each else [])
        return [sum(row["found"] for row in islice(rows, len(stretches)) if row is not None) for stretches in asked]

    def _question(self, which: TaskList, wanted: InboxFilter) -> Question | None:
        """Return a list as a question; None where no task can be in it."""
        question = self._list(which, wanted)
        if question is not None and which is TaskList.WAITING:
            question = self._waiting_question(wanted, question)
        if question is None or (wanted.due_from is None and wanted.due_before is None):
            return question
        return question.within(wanted.due_from, wanted.due_before, undated=wanted.without_due)

    def _list(self, which: TaskList, wanted: InboxFilter) -> Question | None:
        """Return a list whatever its due moments, what waits through the subjects."""
        names = [f"u:{wanted.person}", *(f"g:{group}" for group in sorted(wanted.groups))]
        values: dict[str, Any] = {"person": wanted.person, "holder": NOBODY}
        walk, withheld = Walk.HELD, wanted.withheld
        unclaimed = len(names) if which is TaskList.TO_DO else 0
        if which in {TaskList.MINE, TaskList.TO_DO}:
            names.append(ANYBODY)
            values["holder"] = wanted.person
        elif which is not TaskList.TAKEABLE:
            walk = Walk.DONE if which is TaskList.DONE else Walk.WAITING_BY_SUBJECT
        if walk is Walk.HELD:
            withheld = None
        sought: Sought | None = None
        if wanted.text.strip():
            own = Named("", frozenset({wanted.person}), wanted.groups)
            sought, words = self._seek(wanted).sought(None if which is TaskList.WAITING else own)
            values |= words
            if sought is None:
                return None
        values |= {f"name_{place}": name for place, name in enumerate(names)}
        values |= dict(withheld.values) if withheld is not None else {}
        values |= {"process": wanted.process_id}
        values |= {"task": number(wanted.task_id, TaskNotFound)} if wanted.task_id is not None else {}
        whole = Shape(
            walk=walk,
            names=len(names),
            unclaimed=unclaimed,
            process=bool(wanted.process_id),
            sought=sought,
            withheld=withheld.keys if withheld is not None else None,
            came_late=wanted.came_late,
            task=wanted.task_id is not None,
        )
        return Question(whole, values)

    def _seek(self, wanted: InboxFilter) -> Found:
        asked = (wanted.text, wanted.named)
        if asked not in self._sought:
            self._sought[asked] = seek(self._tx.connection, *asked)
        return self._sought[asked]

    def _waiting_question(self, wanted: InboxFilter, question: Question) -> Question:
        """Return what waits in the way that is the quickest: every way ends soon where the others would not.

        Through the subjects of which the person has done a step, where those are few. Who has more finds what stands
        at few steps through those, and the rest along the due moments, in every stretch of which there is enough of it.
        """
        sought = question.shape.sought
        if wanted.task_id is not None:
            return question.by(Walk.WAITING_BY_URGENCY)
        if sought is not None and sought.first.only_few_subjects:
            return question.by(Walk.WAITING_BY_SUBJECT)
        size = self._size_of(wanted)
        if size.is_small:
            return question.by(Walk.WAITING_BY_SUBJECT)
        question = Question(question.shape._replace(gathers_subjects=size.steps <= _SOME_STEPS), question.values)
        few = question.shape.is_at_steps and self._are_few_at_steps(wanted, question)
        return question.by(Walk.WAITING_BY_STEP if few else Walk.WAITING_BY_URGENCY)

    def _are_few_at_steps(self, wanted: InboxFilter, question: Question) -> bool:
        """Tell whether few open tasks stand at the steps asked for, whosever they are."""
        asked = (wanted.text, wanted.process_id)
        if asked not in self._few_at_steps:
            shape = question.shape._replace(walk=Walk.OPEN_AT_STEPS, withheld=None, gathers_subjects=False)
            shapes = [shape]
            if shape.sought is not None and shape.sought.first.only_steps and shape.sought.without_first():
                shapes.insert(0, shape._replace(sought=Sought((shape.sought.first,))))  # the index alone knows these
            counted = (self._count([(Question(each, question.values), _FEW + 1)])[0] for each in shapes)
            self._few_at_steps[asked] = any(found <= _FEW for found in counted)
        return self._few_at_steps[asked]

    def _size_of(self, wanted: InboxFilter) -> _Size:
        """Return how much a person may wait for."""
        asked = (wanted.person, wanted.withheld)
        if asked not in self._sizes:
            keys, values = (wanted.withheld.keys, wanted.withheld.values) if wanted.withheld else (None, {})
            statement = size_of(_SOME_STEPS + 1, _FEW_TASKS + 1, keys)
            row = statement.row(self._tx.connection, {"person": wanted.person, **values})
            assert row is not None
            self._sizes[asked] = _Size(**row)
        return self._sizes[asked]

    def _view(self, row: Any) -> Task:
        return task_view(row, self._tx.models.get(self._tx.connection, row["definition_id"]).definition)


@dataclass(frozen=True, slots=True)
class _Size:
    """How many steps a person has done, and how many tasks are open of the same subjects; each up to a limit."""

    steps: int
    tasks: int

    @property
    def is_small(self) -> bool:
        """Tell whether all of these tasks can be read and sorted."""
        return self.steps <= _SOME_STEPS and self.tasks <= _FEW_TASKS


def _urgency(row: Any) -> tuple[bool, dt.datetime | None, int]:
    return row["due_at"] is None, row["due_at"] or NEVER, row["id"]


def _cursor(after: str | None) -> Cursor | None:
    if not after:
        return None
    try:
        moment, last = after.rsplit("~", 1)
        at = dt.datetime.strptime(moment, _AFTER).astimezone(dt.UTC) if moment else None
        return Cursor(at, number(last, TaskNotFound))
    except (ValueError, OverflowError, TaskNotFound) as error:
        raise InvalidArgument("Expected the continuation of an earlier page, but got something else.") from error


def _token(row: Any, column: str) -> str:
    moment: dt.datetime | None = row[column]
    return f"{moment.strftime(_AFTER) if moment else ''}~{row['id']}"

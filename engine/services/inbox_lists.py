"""The lists of a person as statements: each walks an index in its order and stops when it has enough.

A statement is made once for each shape of a question and kept; its values come with each question.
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

from engine.services.index_hints import among, as_it_comes, asked_for_each, beginning_at
from engine.services.search import Sought
from engine.store import DefinitionRow, TaskCandidateRow, TaskRow, UtcDateTime
from engine.store.prepared import Prepared
from engine.store.task import DONE, NEVER, NOBODY, OPEN

T: Final = TaskRow.__table__.c
_C: Final = TaskCandidateRow.__table__.c
_D: Final = DefinitionRow.__table__.c
_MINE: Final = TaskRow.__table__.alias("mine")
_CAME: Final = TaskRow.__table__.alias("came")
# The words of the partial index once more, about the other table of the question.
_I_DID: Final = text("mine.state = 'completed' AND mine.business_key IS NOT NULL")
_OF_A_SUBJECT: Final = text("bpm_task.business_key IS NOT NULL")


class Walk(Enum):
    """How a list is found."""

    HELD = "held"  # by candidate and who has it, in the order of urgency
    WAITING_BY_SUBJECT = "waiting by subject"  # for those who wait for little
    WAITING_BY_STEP = "waiting by step"  # for those who wait for much, where little stands at the steps asked for
    WAITING_BY_URGENCY = "waiting by urgency"  # for those who wait for much: what has a due moment, then what has none
    HANDED = "handed"  # what waits for others because the person gave it to one of them; the rest is in the walks above
    DONE = "done"
    OPEN_AT_STEPS = "open at steps"  # whosever it is: only to be counted


class After(Enum):
    """After what a page continues."""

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
        came, (task, since) = _CAME.c, self.begun.subquery().c
        in_time = select(literal(1)).where(task == came.id, since <= came.due_at).correlate(_CAME)
        late = select(came.id).where(came.id == task_id, came.created_at > came.due_at, ~asked_for_each(in_time))
        return as_it_comes(asked_for_each(late) if self.wanted else ~asked_for_each(late))


class Shape(NamedTuple):
    """All that changes the words of a statement; a tuple, since a page varies and looks up dozens."""

    walk: Walk
    limit: int = 0  # of rows; stands in the words, or PostgreSQL, not knowing it, would plan anew for each question
    names: int = 0  # candidates
    unclaimed: int = 0  # The unclaimed tasks of this many candidates, from the first, are included too.
    starts: bool = False  # due from a moment on
    ends: bool = False  # due before a moment
    dated: bool = True  # those with a due moment
    undated: bool = True  # those without
    process: bool = False
    sought: Sought | None = None
    withheld: Select[tuple[str]] | None = None
    came_late: CameLate | None = None
    task: bool = False
    after: After = After.NOTHING
    ends_soon: bool = False  # there is more than is asked for, so that few are looked at
    gathers_subjects: bool = False  # those of which the person has done a step, instead of asking for each task

    @property
    def is_at_steps(self) -> bool:
        """Tell whether only tasks at some steps can be in it: of a process, or with a text in their names alone."""
        return self.process or (self.sought is not None and self.sought.first.only_steps)

    @property
    def walks_steps(self) -> bool:
        """Tell whether the list is walked from steps."""
        return self.walk in {Walk.WAITING_BY_STEP, Walk.OPEN_AT_STEPS}

    @property
    def begins_at_names(self) -> bool:
        """Tell whether the list is walked from the steps that have the text in their names."""
        return self.walks_steps and self.sought is not None and self.sought.first.only_steps


@lru_cache(maxsize=2_000)
def page_of(shape: Shape) -> Prepared:
    """Return the statement of a page: rows of `bpm_task`."""
    if shape.walk is Walk.DONE:
        return Prepared(_ordered(shape, _tasks(shape)).limit(_limit(shape)))
    if shape.walk is Walk.HELD:
        found = _held(shape).subquery()
        rows = select(TaskRow.__table__).join(found, found.c.task_id == T.id)
        return Prepared(rows.order_by(found.c.due_at, found.c.task_id))
    # Many are looked at, in an index that holds all that is asked; only those that are shown are read whole.
    found = _ordered(shape, _tasks(shape).with_only_columns(T.id, T.due_at)).limit(_limit(shape)).subquery()
    rows = select(TaskRow.__table__).join(found, found.c.id == T.id)
    if shape.walk is Walk.WAITING_BY_URGENCY:
        return Prepared(rows.order_by(found.c.due_at, found.c.id))
    return Prepared(rows.order_by(found.c.due_at.is_(None), found.c.due_at, found.c.id))


@lru_cache(maxsize=2_000)
def count_of(shape: Shape) -> Prepared:
    """Return the statement that counts a list as `found`, up to the limit."""
    some = _held(shape) if shape.walk is Walk.HELD else _tasks(shape).with_only_columns(T.id).limit(_limit(shape))
    return Prepared(select(func.count().label("found")).select_from(some.subquery()))


@lru_cache(maxsize=500)
def counts_by_due(shape: Shape, bounds: int) -> Prepared:
    """Return the statement that counts a short list by `within`: 0 is before `bound_0`, the last later or never."""
    whens = [(T.due_at < _moment(f"bound_{position}"), position) for position in range(bounds)]
    within = case(*whens, else_=bounds).label("within")
    return Prepared(_tasks(shape).with_only_columns(within, func.count().label("found")).group_by(within))


@lru_cache(maxsize=500)
def page_and_counts(shape: Shape, bounds: int, apart: CameLate | None, most: int) -> Prepared:
    """Return the statement of a page whose rows tell, as `before_0` … and `all`, how many of all are due before when.

    Where all of a list is looked at to find some of its tasks, it is looked at once for both.
    `apart` tells how many of those before the first bound are of that kind, up to `most`.
    """
    found = _tasks(shape).with_only_columns(T.id, T.due_at).cte("found").prefix_with("MATERIALIZED")
    earlier = [
        func.count(case((found.c.due_at < _moment(f"bound_{position}"), 1))).label(f"before_{position}")
        for position in range(bounds)
    ]
    if apart is not None:
        passed = select(found.c.id).where(found.c.due_at < _moment("bound_0"), apart.condition(found.c.id))
        earlier.append(_counted(passed.correlate(None), most).label("apart"))
    numbers = select(*earlier, func.count().label("all")).select_from(found).subquery("numbers")
    first = _ordered(shape, select(found), found.c).limit(_limit(shape)).subquery("first")
    rows = select(TaskRow.__table__, *numbers.c).join(first, first.c.id == T.id).join(numbers, true())
    return Prepared(rows.order_by(first.c.due_at.is_(None), first.c.due_at, first.c.id))


@lru_cache
def size_of(most_steps: int, most_tasks: int, withheld: Select[tuple[str]] | None) -> Prepared:
    """Return the statement that tells how much a person may wait for, each number up to its limit.

    `steps` are those that the person has done, `tasks` those that are open of the same subjects, the newest first.
    """
    steps = select(_MINE.c.business_key).where(_MINE.c.completed_by == _PERSON, _I_DID)
    newest = _newest(steps.distinct()).limit(literal_column(str(most_steps))).subquery()
    shown = [] if withheld is None else [_is_shown(withheld, newest.c.business_key)]
    tasks = select(T.id).join(newest, newest.c.business_key == T.business_key).where(OPEN, _OF_A_SUBJECT, *shown)
    return Prepared(select(_counted(steps, most_steps).label("steps"), _counted(tasks, most_tasks).label("tasks")))


def _counted(some: Select[Any], most: int) -> ColumnElement[int]:
    return select(func.count()).select_from(some.limit(literal_column(str(most))).subquery()).scalar_subquery()


def _tasks(shape: Shape) -> Select[Any]:
    """Return the tasks of a list in no order."""
    if shape.walk is Walk.DONE:
        shown = [] if shape.withheld is None else [or_(_is_shown(shape.withheld, T.business_key), _was_offered(shape))]
        narrowed = [*shown, *_narrow(shape._replace(withheld=None)), *_due(shape)]
        query = select(TaskRow.__table__).where(DONE, T.completed_by == _PERSON, *narrowed)
    elif shape.walk is Walk.WAITING_BY_SUBJECT:
        query = _through_subjects(shape)
    elif shape.walk is Walk.HANDED:
        handed = select(_C.task_id).where(_C.candidate == literal("h:", Text()) + _PERSON)
        steps = select(_MINE.c.business_key).where(_MINE.c.completed_by == _PERSON, _I_DID)
        elsewhere = ~asked_for_each(steps.where(_MINE.c.business_key == T.business_key))
        query = select(TaskRow.__table__).where(T.id.in_(handed), elsewhere, *_with_others(shape))
    elif shape.walk is Walk.OPEN_AT_STEPS:
        return _at_steps(shape).where(OPEN, _OF_A_SUBJECT, *_narrow(shape))
    else:
        mine = select(_MINE.c.business_key).where(_MINE.c.completed_by == _PERSON, _I_DID)
        did = asked_for_each(mine.where(_MINE.c.business_key == T.business_key))
        if shape.gathers_subjects:
            did = among(T.business_key, mine)
        query = _at_steps(shape).where(*_of_process(shape), did, *_with_others(shape._replace(process=False)))
    return query.where(T.id == _TASK) if shape.task else query


def _through_subjects(shape: Shape) -> Select[Any]:
    """Return what waits of the subjects of a person; what a subject decides is asked once, not for each task."""
    mine = select(_MINE.c.business_key).where(_MINE.c.completed_by == _PERSON, _I_DID).distinct()
    words = shape.sought.words if shape.sought is not None else ()
    whole = not shape.ends_soon
    if words and words[0].only_few_subjects:
        mine, whole = mine.where(_MINE.c.business_key.in_(words[0].keys())), False
        words = words if words[0].elsewhere else words[1:]
    if shape.ends_soon:
        mine = _newest(mine)
    # Without OFFSET PostgreSQL would ask whether a subject is shown for each step that was done of it.
    subjects = mine.offset(literal_column("0")).subquery("subjects")
    shown = [word.condition(subjects.c) for word in words if word.only_subjects]
    shown += [] if shape.withheld is None else [_is_shown(shape.withheld, subjects.c.business_key)]
    of_tasks = tuple(word for word in words if not word.only_subjects)
    waits = _with_others(shape._replace(withheld=None, sought=Sought(of_tasks) if of_tasks else None), whole=whole)
    query = select(TaskRow.__table__)
    if shape.ends_soon:
        return query.join(subjects, subjects.c.business_key == T.business_key).where(*shown, *waits)
    return query.where(beginning_at(T.business_key, select(subjects.c.business_key).where(*shown)), *waits)


def _at_steps(shape: Shape) -> Select[Any]:
    """Return all tasks, begun at the steps with the names that are asked for where only those can be in the list."""
    query = select(TaskRow.__table__)
    if shape.sought is None or not shape.begins_at_names:
        return query
    steps = shape.sought.first.steps().subquery("steps")
    # Nothing is added so that SQLite cannot look the steps up for each task: a handful of steps leads to their tasks.
    of_version = T.definition_id == steps.c.definition_id + literal_column("0")
    return query.join(steps, and_(of_version, T.element_id == steps.c.element_id))


def _ordered(shape: Shape, query: Select[Any], task: Any = T) -> Select[Any]:
    at, last = _moment("after_at"), bindparam("after_last", type_=BigInteger())
    if shape.walk is Walk.DONE:
        query = query.order_by(task.ended_at.desc(), task.id.desc())
        beyond = [task.ended_at <= at, tuple_(task.ended_at, task.id) < tuple_(at, last)]
        return query.where(*beyond) if shape.after is After.DATED else query
    if shape.walk is Walk.WAITING_BY_URGENCY:
        query = query.order_by(task.due_at, task.id)
        if shape.dated:
            beyond = [task.due_at >= at, tuple_(task.due_at, task.id) > tuple_(at, last)]
            return query.where(*beyond) if shape.after is After.DATED else query
        return query.where(task.id > last) if shape.after is After.UNDATED else query
    query = query.order_by(task.due_at.is_(None), task.due_at, task.id)
    if shape.after is After.UNDATED:
        return query.where(task.due_at.is_(None), task.id > last)
    if shape.after is After.DATED:
        return query.where(or_(task.due_at > at, and_(task.due_at == at, task.id > last), task.due_at.is_(None)))
    return query


def _held(shape: Shape) -> Select[Any]:
    """Return due moment and id of the first tasks of these candidates that one person has, or nobody."""
    names = [bindparam(f"name_{place}", type_=Text()) for place in range(shape.names)]
    holder = bindparam("holder", type_=Text())
    arms = [_held_by(shape, name, holder).limit(_limit(shape)) for name in names]
    arms += [_held_by(shape, name, NOBODY).limit(_limit(shape)) for name in names[: shape.unclaimed]]
    if len(arms) == 1:
        return arms[0]
    together = union_all(*(select(arm.subquery()) for arm in arms)).subquery()
    due_at, task_id = together.c
    return select(due_at, task_id).distinct().order_by(due_at, task_id).limit(_limit(shape))


def _held_by(shape: Shape, name: Any, holder: Any) -> Select[Any]:
    query = select(_C.due_at, _C.task_id).where(_C.candidate == name, _C.assignee == holder)
    if shape.starts:
        query = query.where(_C.due_at >= _moment("due_from"))
    if shape.ends or not shape.undated:
        query = query.where(_C.due_at < _moment("due_before"))
    if shape.task:
        query = query.where(_C.task_id == _TASK)
    if shape.process:
        query = query.where(among(_C.definition_id, _versions()))
    if shape.sought is not None:
        query = query.where(shape.sought.condition(_C))
    if shape.came_late is not None:
        query = query.where(shape.came_late.condition(_C.task_id))
    if shape.after is not After.NOTHING:
        at, last = _moment("after_at"), bindparam("after_last", type_=BigInteger())
        query = query.where(_C.due_at >= at, tuple_(_C.due_at, _C.task_id) > tuple_(at, last))
    return query.order_by(_C.due_at, _C.task_id)


def _with_others(shape: Shape, *, whole: bool = False) -> list[Any]:
    """Return the conditions of open tasks that somebody else has, or that others may take.

    SQLite asks in this order, so what most tasks pass comes last.
    """
    names = [bindparam(f"name_{place}", type_=Text()) for place in range(shape.names)]
    takeable = select(_C.task_id).where(_C.candidate.in_(names), _C.assignee == NOBODY)
    if whole:  # all that the person waits for is looked at: what they can take is gathered once
        takes = among(T.id, takeable)
    else:
        takes = asked_for_each(takeable.where(_C.due_at == _due_or_never(), _C.task_id == T.id))
    others = or_(T.assignee != _PERSON, and_(T.assignee.is_(None), ~takes))
    return [OPEN, _OF_A_SUBJECT, *_due(shape), *_narrow(shape), others]


def _narrow(shape: Shape) -> list[ColumnElement[bool]]:
    found, by_step = _of_process(shape), shape.walks_steps
    sought = shape.sought.without_first() if shape.sought is not None and shape.begins_at_names else shape.sought
    if sought is not None:
        by_subject = shape.walk is not Walk.WAITING_BY_SUBJECT and not shape.begins_at_names
        found.append(sought.condition(T, by_step=by_step and not shape.begins_at_names, by_subject=by_subject))
    if shape.withheld is not None:
        found.append(_is_shown(shape.withheld, T.business_key))
    if shape.came_late is not None and shape.walk is not Walk.OPEN_AT_STEPS:
        found.append(shape.came_late.condition(T.id))
    return found


def _of_process(shape: Shape) -> list[ColumnElement[bool]]:
    if not shape.process:
        return []
    return [T.definition_id.in_(_versions()) if shape.walks_steps else among(T.definition_id, _versions())]


def _versions() -> Select[tuple[int]]:
    return select(_D.id).where(_D.key == bindparam("process", type_=Text()))


def _is_shown(withheld: Select[tuple[str]], key: Any) -> ColumnElement[bool]:
    """Return that a business key is not among those withheld; each is looked up, or PostgreSQL would make them all."""
    kept = withheld.subquery()
    return as_it_comes(~asked_for_each(select(literal(1)).where(kept.c[0] == key)))


def _was_offered(shape: Shape) -> ColumnElement[bool]:
    """Return that a task was work of one of these candidates: whoever is still there sees what they have finished."""
    groups = func.coalesce(T.candidate_groups, "")
    names = [func.substr(bindparam(f"name_{place}", type_=Text()), 3) for place in range(1, shape.names)]
    quoted = [literal('"', Text()) + name + literal('"', Text()) for name in names]
    return or_(false(), *(func.replace(groups, name, "") != groups for name in quoted))


def _due(shape: Shape) -> list[ColumnElement[bool]]:
    if not shape.dated:
        return [T.due_at.is_(None)]
    found: list[ColumnElement[bool]] = [] if shape.undated or shape.starts or shape.ends else [T.due_at.is_not(None)]
    if shape.ends:
        found.append(T.due_at < _moment("due_before"))
    if shape.starts:
        later = T.due_at >= _moment("due_from")
        found.append(or_(later, T.due_at.is_(None)) if shape.undated and not shape.ends else later)
    return found


def _due_or_never() -> ColumnElement[dt.datetime]:
    return func.coalesce(T.due_at, literal(NEVER, UtcDateTime()))


def _moment(name: str) -> Any:
    return bindparam(name, type_=UtcDateTime())


def _newest(subjects: Select[tuple[str | None]]) -> Select[tuple[str | None]]:
    """Return subjects so that those still at work mostly come first: keys bear years or numbers."""
    return subjects.order_by(_MINE.c.business_key.desc())


def _limit(shape: Shape) -> ColumnElement[int]:
    return literal_column(str(shape.limit), Integer())


_PERSON: Final = bindparam("person", type_=Text())
_TASK: Final = bindparam("task", type_=BigInteger())

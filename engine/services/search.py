"""Tasks by words: where each word stands (step, subject, the task itself, who has it), as conditions for a list."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from enum import Enum
from functools import lru_cache
from typing import Any, Final, NamedTuple
from weakref import WeakKeyDictionary

import orjson
from sqlalchemy import (
    JSON,
    BigInteger,
    ColumnElement,
    CompoundSelect,
    Connection,
    Engine,
    Select,
    Text,
    and_,
    bindparam,
    case,
    cast,
    column,
    func,
    inspect,
    literal,
    literal_column,
    or_,
    select,
    table,
    tuple_,
    union_all,
)

from engine.search_text import ESCAPE, pattern, phrase, sought_words
from engine.services.index_hints import among, asked_for_each, beginning_at
from engine.store import DefinitionRow, SubjectRow, TaskCandidateRow, TaskNameRow, TaskRow
from engine.store.prepared import Prepared, first_rows
from engine.store.subject import SHORTEST_PART, WORDS_INDEX, WORDS_TABLE
from engine.store.task import TAKEN

_S: Final = SubjectRow.__table__.c
_N: Final = TaskNameRow.__table__.c
_D: Final = DefinitionRow.__table__.c
_T: Final = TaskRow.__table__.c
_C: Final = TaskCandidateRow.__table__.c
_NAMED: Final = TaskRow.__table__.alias("named")
_MOST_DIGITS: Final = 18  # of a number that both databases hold
_MANY_HOLDERS: Final = 500  # people and groups whose tasks are many without counting them
_FTS: Final = table(WORDS_TABLE, column("rowid"))
MANY: Final = 1_000
"""Subjects from which on a list asks each of its own whether it has the text, instead of all that have it."""

MANY_TASKS: Final = 3_000
"""Tasks that have a word by themselves, or by who has them, from which on a list does not begin at their subjects."""

_indexed: WeakKeyDictionary[Engine, bool] = WeakKeyDictionary()


class Hits(Enum):
    """How many subjects have a word."""

    NONE = 0
    FEW = 1
    MANY = 2


@dataclass(frozen=True, slots=True)
class Named:
    """The people, groups and steps whose names match a search word. The application looks them up for the engine."""

    word: str  #: One of the words returned by `sought_words`.
    people: frozenset[str] = frozenset()
    groups: frozenset[str] = frozenset()
    steps: frozenset[str] = frozenset()  #: The matching steps, each as `process_id/element_id`.


class Word(NamedTuple):
    """Where one word was found, and so how a list looks for it; its values bear its `place` in their names."""

    place: int
    on_sqlite: bool
    in_names: bool
    subjects: Hits
    in_tasks: bool = False  # a name that was worked out, or the number of a task
    people: bool = False
    groups: bool = False
    scattered: bool = False  # the tasks that have it in these three ways are too many to begin at their subjects
    names_steps: bool = False  # the host has said which steps it means

    @property
    def is_nowhere(self) -> bool:
        """Tell whether no task can have it."""
        return not self.in_names and self.subjects is Hits.NONE and not self.elsewhere

    @property
    def elsewhere(self) -> bool:
        """Tell whether tasks have it otherwise than by step and subject."""
        return self.in_tasks or self.people or self.groups

    @property
    def only_few_subjects(self) -> bool:
        """Tell whether open tasks are found quickest through the subjects of those that have it."""
        return not self.in_names and self.subjects is not Hits.MANY and not self.scattered

    @property
    def only_subjects(self) -> bool:
        """Tell whether tasks have it by their subjects alone."""
        return not self.in_names and not self.elsewhere

    @property
    def only_steps(self) -> bool:
        """Tell whether only tasks at some steps have it."""
        return self.subjects is Hits.NONE and not self.elsewhere

    def keys(self) -> Select[tuple[str]]:
        """Return the few business keys whose open tasks may have it, as they were found: no list looks again."""
        return self._each("reach")

    def steps(self) -> Select[tuple[int, str]]:
        """Return the steps (version and element) that have it in their names, or that it names; each once."""
        if not self.names_steps:
            return _names(self._value("like"))
        meant = or_(_has_words(_N.words, self._value("like")), (_D.key + "/" + _N.element_id).in_(self._each("steps")))
        return select(_N.definition_id, _N.element_id).join(DefinitionRow, _D.id == _N.definition_id).where(meant)

    def condition(self, task: Any, *, by_step: bool = False, by_subject: bool = False) -> ColumnElement[bool]:
        """Return the condition that a task, or a row of its candidates, has it.

        `by_step` and `by_subject` let the database begin at the steps or subjects that have it, where these are few;
        else each task is asked on its way.
        """
        found: list[ColumnElement[bool]] = []
        if self.in_names:
            step = tuple_(task.definition_id, task.element_id)
            found.append(step.in_(self.steps()) if by_step else among(step, self.steps()))
        if self.subjects is Hits.FEW:
            keys = self._each("keys")
            found.append(task.business_key.in_(keys) if by_subject else among(task.business_key, keys))
        elif self.subjects is Hits.MANY:
            has = _has_words(_S.words, self._value("like"))
            found.append(asked_for_each(select(_S.id).where(_S.key == task.business_key, has)))
        is_candidate = task is _C
        if self.in_tasks:
            own = _own(self._value("like"), bindparam(f"word_{self.place}_number", type_=BigInteger())).subquery()
            found.append(among(task.task_id if is_candidate else task.id, select(own.c.id)))
        if self.people:
            whose = task.assignee if is_candidate else func.coalesce(task.completed_by, task.assignee)
            found.append(among(whose, self._each("people")))
        if self.groups:
            found.append(among(task.candidate, self._each("candidates")) if is_candidate else self._is_offered(task))
        return or_(*found)

    def _is_offered(self, task: Any) -> ColumnElement[bool]:
        offered = _each(task.candidate_groups, on_sqlite=self.on_sqlite)
        return asked_for_each(offered.where(offered.selected_columns[0].in_(self._each("groups"))).correlate(TaskRow))

    def _value(self, name: str) -> Any:
        return bindparam(f"word_{self.place}_{name}", type_=Text())

    def _each(self, name: str) -> Select[tuple[str]]:
        return _each(self._value(name), on_sqlite=self.on_sqlite)


class Sought(NamedTuple):
    """The words of a search, all of which a task must have; the one that narrows it most comes first."""

    words: tuple[Word, ...]

    @property
    def first(self) -> Word:
        """The word at which a list begins, if at any."""
        return self.words[0]

    def without_first(self) -> Sought | None:
        """Return what is still to be asked of tasks that have the first word."""
        return Sought(self.words[1:]) if self.words[1:] else None

    def condition(self, task: Any, *, by_step: bool = False, by_subject: bool = False) -> ColumnElement[bool]:
        """Return the condition that a task has all words; the database may begin at the first."""
        first = self.first.condition(task, by_step=by_step, by_subject=by_subject and self.first.only_few_subjects)
        return and_(first, *(word.condition(task) for word in self.words[1:]))


@dataclass(frozen=True, slots=True)
class Found:
    """Where the words of a search stand, each with the values that its condition needs."""

    words: tuple[tuple[Word, Named, Mapping[str, object]], ...]

    def sought(self, own: Named | None) -> tuple[Sought | None, Mapping[str, object]]:
        """Return how a list looks for them; None where one is nowhere.

        `own` are the person and groups of whom a list holds all tasks; without, it is about open tasks of others.
        """
        asked = []
        for word, named, values in self.words:
            people, groups = named.people, named.groups
            if own is not None:
                people, groups = people & own.people, groups & own.groups
            is_held = own is not None or values["is_held"]
            there = word._replace(people=bool(people and is_held), groups=bool(groups and is_held))
            if there.is_nowhere:
                return None, {}
            asked.append((there, values if own is None else {**values, **_whose(people, groups)}))
        asked.sort(key=lambda one: (not one[0].only_few_subjects, not one[0].only_steps, len(str(one[1]["reach"]))))
        words = tuple(word._replace(place=place) for place, (word, _values) in enumerate(asked))
        return Sought(words), {
            f"word_{place}_{name}": value
            for place, (_word, values) in enumerate(asked)
            for name, value in values.items()
        }


def seek(connection: Connection, text: str, named: Iterable[Named] = ()) -> Found:
    """Look where each word of a text is."""
    known = {one.word: one for one in named}
    return Found(tuple(_seek(connection, known.get(word, Named(word))) for word in sought_words(text) or [""]))


def _seek(connection: Connection, named: Named) -> tuple[Word, Named, Mapping[str, object]]:
    word, on_sqlite = named.word, connection.dialect.name == "sqlite"
    values: dict[str, object] = {"like": pattern(word), "phrase": phrase(word), "number": _number(word)}
    values |= _whose(named.people, named.groups) | {"steps": _json(named.steps)}
    is_common = len(named.people) + len(named.groups) > _MANY_HOLDERS
    statements = [
        _IN_NAMES,
        _some_subjects(on_sqlite=on_sqlite, by_phrase=_by_phrase(connection, word)),
        _some_tasks(MANY_TASKS, on_sqlite=on_sqlite),
        *([_some_held(MANY_TASKS, on_sqlite=on_sqlite)] if (named.people or named.groups) and not is_common else []),
    ]
    in_names, subjects, *tasks = (row or {} for row in first_rows(connection, *((one, values) for one in statements)))
    found = Word(
        place=0,
        on_sqlite=on_sqlite,
        in_names=bool(in_names["found"] or named.steps),
        names_steps=bool(named.steps),
        subjects=Hits.MANY if subjects["found"] > MANY else Hits.FEW if subjects["found"] else Hits.NONE,
        in_tasks=bool(tasks[0]["found"]),
        scattered=is_common or any(some["found"] > MANY_TASKS for some in tasks),
    )
    reach = {key for some in (subjects, *tasks) for key in orjson.loads(some["keys"] or "[]") if key is not None}
    is_held = is_common or any(some["found"] for some in tasks[1:])
    return found, named, values | {"keys": subjects["keys"], "reach": _json(reach), "is_held": is_held}


def _number(word: str) -> int:
    """Return the task that a word names by its number; 0 is none."""
    digits = word.removeprefix("#")
    return int(digits) if digits.isascii() and digits.isdecimal() and len(digits) <= _MOST_DIGITS else 0


def _whose(people: Iterable[str], groups: Collection[str]) -> dict[str, str]:
    return {"people": _json(people), "groups": _json(groups), "candidates": _json([f"g:{group}" for group in groups])}


def _json(texts: Iterable[str]) -> str:
    return orjson.dumps(list(texts)).decode()


def find_subjects(connection: Connection, text: str) -> Select[tuple[str]]:
    """Return a SQL query for the business keys whose `describe_subjects` text contains every word of `text`."""
    has = [
        _is_in_subject(literal(pattern(word)), literal(phrase(word)), by_phrase=_by_phrase(connection, word))
        for word in sought_words(text)
    ]
    return select(_S.key).where(*has)


def _by_phrase(connection: Connection, word: str) -> bool:
    return connection.dialect.name == "sqlite" and len(word) >= SHORTEST_PART and words_are_indexed(connection)


def words_are_indexed(connection: Connection) -> bool:
    """Return whether the database has a text search index. Without one, `find_subjects` scans the whole table."""
    known = _indexed.get(connection.engine)
    if known is None:
        looks = inspect(connection)
        if connection.dialect.name == "sqlite":
            known = looks.has_table(WORDS_TABLE)
        else:
            known = any(index["name"] == WORDS_INDEX for index in looks.get_indexes(SubjectRow.__tablename__))
        _indexed[connection.engine] = known
    return known


def _has_words(words: Any, like: Any) -> ColumnElement[bool]:
    has: ColumnElement[bool] = words.like(like, escape=ESCAPE)
    return has


def _each(texts: Any, *, on_sqlite: bool) -> Select[tuple[str]]:
    """Return the texts of a list in JSON."""
    each = func.json_each(texts) if on_sqlite else func.json_array_elements_text(cast(texts, JSON))
    return select(each.table_valued(column("value", Text())).c.value)


def _names(like: Any) -> Select[tuple[int, str]]:
    return select(_N.definition_id, _N.element_id).where(_has_words(_N.words, like))


def _own(like: Any, number: Any) -> CompoundSelect[Any]:
    """Return the tasks that have a word in a name of their own, or as their number."""
    tasks = select(_NAMED.c.id, _NAMED.c.business_key)
    named = tasks.where(_NAMED.c.words.is_not(None), _has_words(_NAMED.c.words, like))
    return union_all(named, tasks.where(_NAMED.c.id == number))


def _is_in_subject(like: Any, words: Any, *, by_phrase: bool) -> ColumnElement[bool]:
    if not by_phrase:
        return _has_words(_S.words, like)
    return _S.id.in_(_with_phrase(words))


def _with_phrase(words: Any) -> Select[Any]:
    return select(_FTS.c.rowid).where(literal_column(WORDS_TABLE).op("MATCH")(words))


def _some(keys: Select[Any], most: int, *, on_sqlite: bool) -> Prepared:
    """Return the statement that counts rows up to a limit; it tells their `keys` where they are few."""
    some = keys.limit(literal_column(str(most + 1))).subquery()
    each = some.c[0].distinct()
    listed = func.json_group_array(each) if on_sqlite else cast(func.json_agg(each), Text())
    few = case((func.count() <= most, listed))
    return Prepared(select(func.count().label("found"), few.label("keys")).select_from(some))


@lru_cache
def _some_subjects(*, on_sqlite: bool, by_phrase: bool) -> Prepared:
    first = _with_phrase(bindparam("phrase", type_=Text())).limit(literal_column(str(MANY + 1)))
    has = _S.id.in_(first) if by_phrase else _has_words(_S.words, _LIKE)
    return _some(select(_S.key).where(has), MANY, on_sqlite=on_sqlite)


@lru_cache
def _some_tasks(most: int, *, on_sqlite: bool) -> Prepared:
    own = _own(_LIKE, bindparam("number", type_=BigInteger())).subquery()
    return _some(select(own.c.business_key), most, on_sqlite=on_sqlite)


@lru_cache
def _some_held(most: int, *, on_sqlite: bool) -> Prepared:
    """Return the statement about the open tasks that some people have, or that are offered to some groups."""
    people, groups = (_each(bindparam(name, type_=Text()), on_sqlite=on_sqlite) for name in ("people", "candidates"))
    held = union_all(
        select(_T.business_key).where(TAKEN, beginning_at(_T.assignee, people)),
        select(_C.business_key).where(beginning_at(_C.candidate, groups)),
    ).subquery()
    return _some(select(held.c.business_key), most, on_sqlite=on_sqlite)


_LIKE: Final = bindparam("like", type_=Text())
_IN_NAMES: Final = Prepared(select(_names(_LIKE).exists().label("found")))

"""Turns search text into SQL conditions for task lists.

Each word can match a step name, the description of a subject (a business key), a task's own name or ID, or a task's
assignee or candidate groups.

A search has two phases. Each word is first looked up to learn where it has matches, and how many. The list's query then
gets only the conditions that can match. The `words` columns hold normalised text, and candidate groups are stored with
the prefix "g:".
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from enum import Enum
from functools import lru_cache
from typing import Any, Final, NamedTuple
from weakref import WeakKeyDictionary

import orjson
from sqlalchemy import (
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
    union,
    union_all,
)

from saanphaen.engine.search_text import ESCAPE, fts_phrase, like_pattern, sought_words
from saanphaen.engine.services.index_hints import exists_per_row, in_by_index_lookup, in_precomputed_set
from saanphaen.engine.store import DefinitionRow, SubjectRow, TaskCandidateRow, TaskNameRow, TaskRow
from saanphaen.engine.store.base import select_json_elements
from saanphaen.engine.store.prepared import Prepared, first_rows
from saanphaen.engine.store.subject import TRIGRAM_LENGTH, WORDS_INDEX, WORDS_TABLE
from saanphaen.engine.store.task import TAKEN

_SUBJECT: Final = SubjectRow.__table__.c
_STEP_NAME: Final = TaskNameRow.__table__.c
_DEFINITION: Final = DefinitionRow.__table__.c
_TASK: Final = TaskRow.__table__.c
_CANDIDATE: Final = TaskCandidateRow.__table__.c
_NAMED_TASK: Final = TaskRow.__table__.alias("named")
_MAX_ID_DIGITS: Final = 18  # The longest number that fits an integer in both databases.
_MANY_HOLDERS: Final = 500  # Above this many people and groups, their tasks are assumed to be numerous.
# SQLite's full-text index of the subjects.
_FTS: Final = table(WORDS_TABLE, column("rowid"))
MANY_SUBJECTS: Final = 1_000
"""Above this many matching subjects, a list checks each task's subject instead of collecting all matches."""

MANY_TASKS: Final = 3_000
"""Above this many tasks that match by name, ID, assignee or group, a scan does not start from their subjects."""

_indexed: WeakKeyDictionary[Engine, bool] = WeakKeyDictionary()


class SubjectMatches(Enum):
    """How many subjects match a search word."""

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
    names: frozenset[str] = frozenset()  #: The keys of `Inbox.task_names` that match, for example in translation.


class SearchWord(NamedTuple):
    """Where a search word has matches, which determines how a list filters by it.

    `place` is the word's index in the search, and is part of the names of its SQL parameters.
    """

    place: int
    matches_step_names: bool
    subjects: SubjectMatches
    matches_tasks: bool = False  # Matches a task's computed name or its ID.
    # Matches the name of a person who has tasks.
    people: bool = False
    # Matches the name of a candidate group.
    groups: bool = False
    has_many_task_matches: bool = (
        False  # Too many tasks match through the three fields above to start from their subjects.
    )
    has_supplied_steps: bool = False  # The application has supplied the steps that the word matches.
    has_supplied_names: bool = False  # The application has supplied names of steps or tasks that the word matches.

    @property
    def matches_nothing(self) -> bool:
        """Whether no task can match the word."""
        return not self.matches_step_names and self.subjects is SubjectMatches.NONE and not self.matches_task_details

    @property
    def matches_task_details(self) -> bool:
        """Whether any task matches by something other than its step or subject."""
        return self.matches_tasks or self.people or self.groups

    @property
    def only_few_subjects(self) -> bool:
        """Whether the fastest way to find the matching open tasks is through their subjects."""
        return (
            not self.matches_step_names and self.subjects is not SubjectMatches.MANY and not self.has_many_task_matches
        )

    @property
    def only_subjects(self) -> bool:
        """Whether tasks match only through their subjects."""
        return not self.matches_step_names and not self.matches_task_details

    @property
    def only_steps(self) -> bool:
        """Whether tasks match only through their steps."""
        return self.subjects is SubjectMatches.NONE and not self.matches_task_details

    def select_business_keys(self) -> Select[tuple[str]]:
        """Return a query for the business keys whose open tasks may match, reusing the initial lookup's result."""
        # The parameter "reach" lists the business keys of all matching subjects and tasks.
        return self._list_parameter("reach")

    def select_steps(self) -> Select[tuple[int, str]]:
        """Return a query for the steps (version and element) that match by name or that the application supplied."""
        has_name = _has_name(_STEP_NAME.words, self._parameter("like"), self._supplied_names())
        if not self.has_supplied_steps:
            return select(_STEP_NAME.definition_id, _STEP_NAME.element_id).where(has_name)
        matches = or_(
            has_name,
            (_DEFINITION.key + "/" + _STEP_NAME.element_id).in_(self._list_parameter("steps")),
        )
        return (
            select(_STEP_NAME.definition_id, _STEP_NAME.element_id)
            .join(DefinitionRow, _DEFINITION.id == _STEP_NAME.definition_id)
            .where(matches)
        )

    def condition(self, task: Any, *, by_step: bool = False, by_subject: bool = False) -> ColumnElement[bool]:
        """Return the condition that a task, or one of its candidate rows, matches the word.

        `by_step` and `by_subject` let the database start from the matching steps or subjects if there are few.
        Otherwise each task is checked as it is scanned.
        """
        conditions: list[ColumnElement[bool]] = []
        if self.matches_step_names:
            step = tuple_(task.definition_id, task.element_id)
            conditions.append(
                step.in_(self.select_steps()) if by_step else in_precomputed_set(step, self.select_steps())
            )
        if self.subjects is SubjectMatches.FEW:
            keys = self._list_parameter("keys")
            conditions.append(
                task.business_key.in_(keys) if by_subject else in_precomputed_set(task.business_key, keys)
            )
        elif self.subjects is SubjectMatches.MANY:
            contains_word = _has_words(_SUBJECT.words, self._parameter("like"))
            conditions.append(
                exists_per_row(select(_SUBJECT.id).where(_SUBJECT.key == task.business_key, contains_word))
            )
        is_candidate = task is _CANDIDATE
        if self.matches_tasks:
            matching_tasks = _select_matching_tasks(
                self._parameter("like"),
                bindparam(f"word_{self.place}_number", type_=BigInteger()),
                self._supplied_names(),
            ).subquery()
            conditions.append(
                in_precomputed_set(task.task_id if is_candidate else task.id, select(matching_tasks.c.id))
            )
        if self.people:
            person = task.assignee if is_candidate else func.coalesce(task.completed_by, task.assignee)
            conditions.append(in_precomputed_set(person, self._list_parameter("people")))
        if self.groups:
            conditions.append(
                in_precomputed_set(task.candidate, self._list_parameter("candidates"))
                if is_candidate
                else self._is_offered(task)
            )
        return or_(*conditions)

    def _is_offered(self, task: Any) -> ColumnElement[bool]:
        """Return the condition that one of a task's candidate groups matches the word."""
        candidate_groups = select_json_elements(task.candidate_groups)
        return exists_per_row(
            candidate_groups.where(candidate_groups.selected_columns[0].in_(self._list_parameter("groups"))).correlate(
                TaskRow
            )
        )

    def _supplied_names(self) -> Select[tuple[str]] | None:
        return self._list_parameter("names") if self.has_supplied_names else None

    def _parameter(self, name: str) -> Any:
        return bindparam(f"word_{self.place}_{name}", type_=Text())

    def _list_parameter(self, name: str) -> Select[tuple[str]]:
        return select_json_elements(self._parameter(name))


class SearchTerms(NamedTuple):
    """The words of a search, all of which a task must match. The most selective word comes first."""

    words: tuple[SearchWord, ...]

    @property
    def first(self) -> SearchWord:
        """The word from whose matches a scan can start."""
        return self.words[0]

    def without_first(self) -> SearchTerms | None:
        """Return the remaining words to check for tasks that match the first word, or None if there are none."""
        return SearchTerms(self.words[1:]) if self.words[1:] else None

    def condition(self, task: Any, *, by_step: bool = False, by_subject: bool = False) -> ColumnElement[bool]:
        """Return the condition that a task matches all words. The database may start from the first word's matches."""
        first = self.first.condition(task, by_step=by_step, by_subject=by_subject and self.first.only_few_subjects)
        return and_(first, *(word.condition(task) for word in self.words[1:]))


@dataclass(frozen=True, slots=True)
class SearchMatches:
    """Where each word of a search has matches, with the parameter values for its condition."""

    words: tuple[tuple[SearchWord, Named, Mapping[str, object]], ...]

    def terms_for(self, owner: Named | None) -> tuple[SearchTerms | None, Mapping[str, object]]:
        """Return the search terms and SQL parameters for a list. The terms are None if a word has no match.

        `owner` is the person and groups to whom all tasks in the list belong. It is None for a list of other people's
        open tasks.
        """
        terms = []
        for word, named, values in self.words:
            people = named.people
            groups = named.groups
            if owner is not None:
                people = people & owner.people
                groups = groups & owner.groups
            # "is_held" says whether the matching people or groups may have open tasks.
            have_tasks = owner is not None or values["is_held"]
            effective_word = word._replace(people=bool(people and have_tasks), groups=bool(groups and have_tasks))
            if effective_word.matches_nothing:
                return None, {}
            terms.append(
                (effective_word, values if owner is None else {**values, **_assignee_parameters(people, groups)})
            )
        # Put the most selective word first: few subjects, then steps only, then the shortest list of keys.
        terms.sort(key=lambda term: (not term[0].only_few_subjects, not term[0].only_steps, len(str(term[1]["reach"]))))
        words = tuple(word._replace(place=index) for index, (word, _values) in enumerate(terms))
        return SearchTerms(words), {
            f"word_{index}_{name}": value
            for index, (_word, values) in enumerate(terms)
            for name, value in values.items()
        }


def look_up_search_words(connection: Connection, text: str, named: Iterable[Named] = ()) -> SearchMatches:
    """Look up where each word of a search text has matches."""
    named_by_word = {match.word: match for match in named}
    return SearchMatches(
        tuple(_look_up_word(connection, named_by_word.get(word, Named(word))) for word in sought_words(text) or [""])
    )


def _look_up_word(connection: Connection, named: Named) -> tuple[SearchWord, Named, Mapping[str, object]]:
    """Look up one word in step names, subjects and tasks. Return the matches with their SQL parameters."""
    word = named.word
    on_sqlite = connection.dialect.name == "sqlite"
    values: dict[str, object] = {"like": like_pattern(word), "phrase": fts_phrase(word), "number": _parse_task_id(word)}
    values |= _assignee_parameters(named.people, named.groups) | {"steps": _json(named.steps)}
    values["names"] = _json(named.names)
    is_common = len(named.people) + len(named.groups) > _MANY_HOLDERS
    statements = [
        _step_matches_statement(with_names=bool(named.names)),
        _subject_matches_statement(on_sqlite=on_sqlite, by_phrase=_can_use_full_text_index(connection, word)),
        _task_matches_statement(MANY_TASKS, on_sqlite=on_sqlite, with_names=bool(named.names)),
    ]
    if (named.people or named.groups) and not is_common:
        statements.append(_assignee_matches_statement(MANY_TASKS, on_sqlite=on_sqlite))
    # `tasks` has the matches by task name or ID, followed by those by assignee or group if they were queried.
    in_names, subjects, *tasks = (
        row or {} for row in first_rows(connection, *((statement, values) for statement in statements))
    )
    if subjects["found"] > MANY_SUBJECTS:
        subject_matches = SubjectMatches.MANY
    elif subjects["found"]:
        subject_matches = SubjectMatches.FEW
    else:
        subject_matches = SubjectMatches.NONE
    search_word = SearchWord(
        place=0,
        matches_step_names=bool(in_names["found"] or named.steps),
        has_supplied_steps=bool(named.steps),
        has_supplied_names=bool(named.names),
        subjects=subject_matches,
        matches_tasks=bool(tasks[0]["found"]),
        has_many_task_matches=is_common or any(matches["found"] > MANY_TASKS for matches in tasks),
    )
    business_keys = {
        key for matches in (subjects, *tasks) for key in orjson.loads(matches["keys"] or "[]") if key is not None
    }
    have_tasks = is_common or any(matches["found"] for matches in tasks[1:])
    return search_word, named, values | {"keys": subjects["keys"], "reach": _json(business_keys), "is_held": have_tasks}


def read_task_names(connection: Connection) -> dict[str, str]:
    """Return the search texts of all steps and computed task names, each with that name or else an empty one."""
    return {row["words"]: row["name"] for row in _TASK_NAMES.rows(connection, {})}


def _parse_task_id(word: str) -> int:
    """Return the task ID in a word such as `#12`, or 0 if the word is not an ID."""
    digits = word.removeprefix("#")
    return int(digits) if digits.isascii() and digits.isdecimal() and len(digits) <= _MAX_ID_DIGITS else 0


def _assignee_parameters(people: Iterable[str], groups: Collection[str]) -> dict[str, str]:
    return {"people": _json(people), "groups": _json(groups), "candidates": _json([f"g:{group}" for group in groups])}


def _json(texts: Iterable[str]) -> str:
    return orjson.dumps(list(texts)).decode()


def find_subjects(connection: Connection, text: str) -> Select[tuple[str]]:
    """Return a SQL query for the business keys whose `describe_subjects` text contains every word of `text`."""
    conditions = [
        _is_in_subject(
            literal(like_pattern(word)), literal(fts_phrase(word)), by_phrase=_can_use_full_text_index(connection, word)
        )
        for word in sought_words(text)
    ]
    return select(_SUBJECT.key).where(*conditions)


def _can_use_full_text_index(connection: Connection, word: str) -> bool:
    return connection.dialect.name == "sqlite" and len(word) >= TRIGRAM_LENGTH and words_are_indexed(connection)


def words_are_indexed(connection: Connection) -> bool:
    """Return whether the database has a text search index. Without one, `find_subjects` scans the whole table."""
    is_indexed = _indexed.get(connection.engine)
    if is_indexed is None:
        inspector = inspect(connection)
        if connection.dialect.name == "sqlite":
            is_indexed = inspector.has_table(WORDS_TABLE)
        else:
            is_indexed = any(index["name"] == WORDS_INDEX for index in inspector.get_indexes(SubjectRow.__tablename__))
        _indexed[connection.engine] = is_indexed
    return is_indexed


def _has_words(words: Any, like: Any) -> ColumnElement[bool]:
    condition: ColumnElement[bool] = words.like(like, escape=ESCAPE)
    return condition


def _has_name(words: Any, like: Any, names: Select[tuple[str]] | None) -> ColumnElement[bool]:
    """Return the condition that a name contains a word, or is one of those that the application supplied."""
    contains_word = _has_words(words, like)
    return contains_word if names is None else or_(contains_word, in_precomputed_set(words, names))


def _select_matching_tasks(like: Any, number: Any, names: Select[tuple[str]] | None) -> CompoundSelect[Any]:
    """Return a query for the tasks whose computed name or ID matches a word."""
    tasks = select(_NAMED_TASK.c.id, _NAMED_TASK.c.business_key)
    named = tasks.where(_NAMED_TASK.c.words.is_not(None), _has_name(_NAMED_TASK.c.words, like, names))
    return union_all(named, tasks.where(_NAMED_TASK.c.id == number))


def _is_in_subject(like: Any, words: Any, *, by_phrase: bool) -> ColumnElement[bool]:
    if not by_phrase:
        return _has_words(_SUBJECT.words, like)
    return _SUBJECT.id.in_(_with_phrase(words))


def _with_phrase(words: Any) -> Select[Any]:
    return select(_FTS.c.rowid).where(literal_column(WORDS_TABLE).op("MATCH")(words))


def _count_and_keys_statement(keys: Select[Any], limit: int, *, on_sqlite: bool) -> Prepared:
    """Return a statement that counts rows up to a limit, and lists their keys if the limit is not exceeded."""
    limited_keys = keys.limit(literal_column(str(limit + 1))).subquery()
    distinct_keys = limited_keys.c[0].distinct()
    keys_json = func.json_group_array(distinct_keys) if on_sqlite else cast(func.json_agg(distinct_keys), Text())
    keys_if_few = case((func.count() <= limit, keys_json))
    return Prepared(select(func.count().label("found"), keys_if_few.label("keys")).select_from(limited_keys))


@lru_cache
def _subject_matches_statement(*, on_sqlite: bool, by_phrase: bool) -> Prepared:
    first_matches = _with_phrase(bindparam("phrase", type_=Text())).limit(literal_column(str(MANY_SUBJECTS + 1)))
    condition = _SUBJECT.id.in_(first_matches) if by_phrase else _has_words(_SUBJECT.words, _LIKE)
    return _count_and_keys_statement(select(_SUBJECT.key).where(condition), MANY_SUBJECTS, on_sqlite=on_sqlite)


@lru_cache
def _step_matches_statement(*, with_names: bool) -> Prepared:
    names = select_json_elements(_NAMES) if with_names else None
    steps = select(_STEP_NAME.definition_id).where(_has_name(_STEP_NAME.words, _LIKE, names))
    return Prepared(select(steps.exists().label("found")))


@lru_cache
def _task_matches_statement(limit: int, *, on_sqlite: bool, with_names: bool) -> Prepared:
    names = select_json_elements(_NAMES) if with_names else None
    tasks = _select_matching_tasks(_LIKE, bindparam("number", type_=BigInteger()), names).subquery()
    return _count_and_keys_statement(select(tasks.c.business_key), limit, on_sqlite=on_sqlite)


@lru_cache
def _assignee_matches_statement(limit: int, *, on_sqlite: bool) -> Prepared:
    """Return the statement that counts the open tasks assigned to certain people or offered to certain groups."""
    people, groups = (select_json_elements(bindparam(name, type_=Text())) for name in ("people", "candidates"))
    tasks = union_all(
        select(_TASK.business_key).where(TAKEN, in_by_index_lookup(_TASK.assignee, people)),
        select(_CANDIDATE.business_key).where(in_by_index_lookup(_CANDIDATE.candidate, groups)),
    ).subquery()
    return _count_and_keys_statement(select(tasks.c.business_key), limit, on_sqlite=on_sqlite)


_LIKE: Final = bindparam("like", type_=Text())
_NAMES: Final = bindparam("names", type_=Text())
_TASK_NAMES: Final = Prepared(
    union(
        select(_STEP_NAME.words, literal_column("''").label("name")),
        select(_TASK.words, _TASK.name).where(_TASK.words.is_not(None)),
    )
)

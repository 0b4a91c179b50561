"""Searches every text column of the inventory for a person. Exports, previews and erasures share this one search."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import reduce
from itertools import pairwise
from typing import Any, Final

from sqlalchemy import ColumnElement, LargeBinary, Text, case, cast, false, func, literal_column, or_, select
from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.web.administration.privacy import person_rows
from saanphaen.web.administration.privacy.passages import Answers, Passage, PassageFinder, checksum
from saanphaen.web.administration.privacy.person import ADDRESS, IDENTIFYING_COLUMNS, DataSubject, contact_queries
from saanphaen.web.administration.privacy.table_descriptions import ColumnKind, TableDescription, Treatment
from saanphaen.web.administration.privacy.tables import table
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.organization.models import Person, RegisterCorrection
from saanphaen.workflows.plans.content.storage.change_log import Log

CHANGE_LOG: Final = "content_change"
REGISTER: Final = ("org_person", "org_correction")
"""The tables whose name columns are the row's person's. Elsewhere, they name a speaker, guest or signer."""
_SEARCHED_KINDS: Final = (*person_rows.FREE_TEXT_KINDS, ColumnKind.PLAIN)
_UNSEARCHED_TABLES: Final = frozenset({"org_person", "org_words", "search_entry", "bpm_subject"})
"""The register, whose rows are found by ID, and the search indexes, which follow the records that they index."""
_JSON_STRING: Final = re.compile(r'("(?:[^"\\]|\\.)*")(\s*:)?', re.DOTALL)  # "name": or "สมชาย"
_FIELD_NAME: Final = re.compile(r"[a-z_]\w*", re.ASCII)
_NEIGHBOURS: Final = 3
_MAX_ADDRESSES_IN_ROW: Final = 3  # an old one, a new one, and one in the reason
_BATCH_SIZE: Final = 100


class PassagesUndecided(DomainError):
    """Expected an answer for each passage that could be about somebody else, but some have none."""

    code = "passages_undecided"
    user_message = N_("Some passages could be about somebody else. Choose an answer for each of them.")


@dataclass(frozen=True, slots=True)
class FoundText:
    """A text with its passages. It is a column's value, or the JSON strings at `spans` of that value."""

    text: str
    passages: Sequence[Passage]
    spans: tuple[tuple[int, int], ...] = ()  # two if a sheet has the given and the family name in separate cells
    is_key: bool = False
    neighbours: str = ""  # the strings around it, which show a reader whose row it is


@dataclass(frozen=True, slots=True)
class Cell:
    """One column of one row in which the person may be named."""

    description: TableDescription
    column: str
    row_key: Mapping[str, Any]
    value: str
    texts: Sequence[FoundText]
    is_own: bool  # whether an erasure deletes the whole row
    plan_id: int | None = None  # set for an entry of a plan's change log

    @property
    def record(self) -> str:
        """The row's primary key, as a text."""
        return "/".join(map(str, self.row_key.values()))

    @property
    def is_kept(self) -> bool:
        """Whether an erasure leaves the value, because it is an official record or identifies something."""
        is_official = self.description.treatment is Treatment.BY_LAW and self.description.table != CHANGE_LOG
        return is_official or self.description.columns[self.column] is ColumnKind.PLAIN

    def passages(self) -> Iterator[Passage]:
        """Yield the passages of all its texts."""
        return (passage for found in self.texts for passage in found.passages)

    def names_the_person(self, answers: Answers) -> bool:
        """Return whether a passage is certain or was confirmed."""
        return any(passage.is_the_person(answers) for passage in self.passages())


@dataclass(frozen=True, slots=True)
class Question:
    """A doubtful passage, where it first stands, and in how many places."""

    passage: Passage
    cell: Cell
    neighbours: str
    places: int


@dataclass(frozen=True, slots=True)
class Mentions:
    """Everything that a search for a person found."""

    subject: DataSubject
    finder: PassageFinder
    cells: Sequence[Cell]

    def questions(self, *, for_erasure: bool) -> list[Question]:
        """Return the passages to decide. An erasure does not ask about rows that it keeps or deletes anyway."""
        questions: dict[str, Question] = {}
        for cell in self.cells:
            if for_erasure and (cell.is_kept or cell.is_own):
                continue
            for found in cell.texts:
                for passage in (passage for passage in found.passages if passage.is_doubtful):
                    first = questions.get(passage.key, Question(passage, cell, found.neighbours, 0))
                    questions[passage.key] = replace(first, places=first.places + 1)
        return list(questions.values())

    def undecided(self, answers: Answers, *, for_erasure: bool) -> list[Question]:
        """Return the questions that have no answer."""
        return [question for question in self.questions(for_erasure=for_erasure) if question.passage.key not in answers]

    def ensure_decided(self, answers: Answers, *, for_erasure: bool) -> None:
        """Refuse to go on while a passage has no answer, such as one that was written after the questions were shown.

        Raises:
            PassagesUndecided: A doubtful passage has no answer.
        """
        if self.undecided(answers, for_erasure=for_erasure):
            raise PassagesUndecided


def find_mentions(read: UnitOfWork, subject: DataSubject) -> Mentions:
    """Search all tables for a person's names and addresses, without a limit."""
    from saanphaen.web.administration.privacy.inventory import INVENTORY

    others = other_people(read.session, subject)
    finder = PassageFinder(subject, others)
    if beside := _addresses_beside(read.session, subject, finder):
        finder = PassageFinder(subject, others, possible_addresses=beside)
    cells = [cell for description in INVENTORY for cell in _search(read, description, subject, finder)]
    return Mentions(subject, finder, cells)


def other_people(session: Session, subject: DataSubject) -> list[tuple[str, str]]:
    """Return every name and address that anybody else in the register has had, each with their present name."""
    is_other = Person.id != subject.id
    former = select(RegisterCorrection.before, Person.name).join(Person, Person.id == RegisterCorrection.person_id)
    queries = (
        select(Person.name, Person.name.label("person")).where(is_other),
        select(Person.email, Person.name).where(is_other),
        former.where(is_other, RegisterCorrection.what.in_(IDENTIFYING_COLUMNS)),
    )
    known = [(spelling, person) for query in queries for spelling, person in session.execute(query) if spelling]
    contacts = (row for query in contact_queries() for row in session.execute(query.where(is_other)))
    return known + [(contact, person) for contact, person in contacts if contact and ADDRESS.fullmatch(contact)]


def searched_columns(description: TableDescription) -> list[str]:
    """Return the columns that are searched. Even a column that should name nobody is, so that none is overlooked."""
    if description.table in _UNSEARCHED_TABLES:
        return []
    columns = table(description.table).c
    # Outside the engine, bytes are packed documents, pictures and fonts.
    return [
        name
        for name in description.columns_of_kind(*_SEARCHED_KINDS)
        if not isinstance(columns[name].type, LargeBinary)
        or (description.table.startswith("bpm_") and description.columns[name] is ColumnKind.DATA)
    ]


def texts_in(value: str, finder: PassageFinder, record: str = "", *, splits_names: bool = True) -> list[FoundText]:
    """Return the texts of a stored value that have passages. In JSON, only the strings are searched."""
    if not is_json(value):
        passages = finder.find(value, record)
        return [FoundText(value, passages)] if passages else []
    matches = [match for match in _JSON_STRING.finditer(value) if not _is_field_name(match)]
    strings = [str(json.loads(match[1])) for match in matches]
    found = {}

    def add(first: int, last: int, text: str, passages: Sequence[Passage]) -> None:
        match = matches[first]
        is_key = bool(match[2]) or (value[match.start() - 1] == "[" and '"$map"' in value)
        around = " · ".join(string[:60] for string in strings[max(0, first - _NEIGHBOURS) : last + 1 + _NEIGHBOURS])
        spans = tuple(part.span(1) for part in matches[first : last + 1])
        is_whole_field = passages[0].text == text
        if is_whole_field and passages[0].record:  # One list can have a row for each of two namesakes.
            passages = [replace(passages[0], record=f"{record}/{checksum(around)}")]
        found[first] = FoundText(text, passages, spans, is_key, around if is_whole_field else "")

    for index, string in enumerate(strings):
        if passages := finder.find(string, record):
            add(index, index, string, passages)
    for index, cells in enumerate(pairwise(strings) if splits_names else ()):
        if index not in found and index + 1 not in found:
            text = " ".join(cell.strip() for cell in cells)
            passages = finder.find(text, record)
            if passages and passages[0].text == text:
                add(index, index + 1, text, passages)
    return [found[index] for index in sorted(found)]


def passage_scope(table_name: str, row: Mapping[Any, object]) -> str:
    """Return what identifies a row in its passages. The engine and the change logs treat equal texts alike."""
    if table_name.startswith("bpm_") or table_name == CHANGE_LOG:
        return ""
    return "/".join([table_name, *(str(row.get(key.name)) for key in table(table_name).primary_key.columns)])


def is_json(value: str) -> bool:
    """Return whether a stored text is a JSON object, list or string."""
    try:
        return isinstance(json.loads(value), dict | list | str)
    except (ValueError, RecursionError):
        return False


def _is_field_name(match: re.Match[str]) -> bool:
    return bool(match[2]) and _FIELD_NAME.fullmatch(match[1][1:-1]) is not None


def _search(
    read: UnitOfWork, description: TableDescription, subject: DataSubject, finder: PassageFinder
) -> Iterator[Cell]:
    name, session = description.table, read.session
    columns = searched_columns(description)
    if not columns or not finder.fragments():
        return
    sql_table = table(name)
    keys = sql_table.primary_key.columns
    is_deleted = description.treatment is Treatment.DELETED
    is_own = person_rows.erasable_rows(read, description, subject) if is_deleted else None
    query = select(sql_table, case((false() if is_own is None else is_own, 1), else_=0).label("is_own_row"))
    query = query.where(
        _may_contain(session, [sql_table.c[column] for column in columns], finder.fragments())
    ).order_by(*keys)
    if name == CHANGE_LOG:
        query = query.where(sql_table.c.act != "erased")
    logs: dict[int, Log] = {}
    for row in session.execute(query, execution_options={"yield_per": _BATCH_SIZE}).mappings():
        row_key = {key.name: row[key.name] for key in keys}
        record = passage_scope(name, row)
        plan_id = row["document_id"] if name == CHANGE_LOG else None
        for column in columns:
            value = as_text(row[column])
            if name == "org_correction" and row["what"] in IDENTIFYING_COLUMNS and column != "reason":
                continue  # A former name belongs to the row's person, whoever else has had it.
            if plan_id is not None:
                value = logs.setdefault(plan_id, Log(session, plan_id)).masked(row["id"], value)
            texts = texts_in(value, finder, record, splits_names=bool(record))
            if subject.id and description.columns[column] is ColumnKind.NAME and name not in REGISTER:
                texts = [_as_doubtful(found, record) for found in texts]
            if texts:
                yield Cell(description, column, row_key, value, texts, bool(row["is_own_row"]), plan_id)


def _as_doubtful(found: FoundText, record: str) -> FoundText:
    """Have each record of a speaker or guest decided, because a citizen can have the name of a member of staff."""
    passages = [
        replace(passage, is_certain=False, record=record) if passage.is_certain else passage
        for passage in found.passages
    ]
    return replace(found, passages=passages)


def as_text(value: object) -> str:
    """Return a stored value as the text that is searched."""
    if isinstance(value, bytes | memoryview):
        return bytes(value).decode("utf-8", "replace")
    return value if isinstance(value, str) else json.dumps(value, ensure_ascii=False)


def _may_contain(
    session: Session, columns: Sequence[ColumnElement[Any]], fragments: Collection[str]
) -> ColumnElement[bool]:
    """Return the condition that a column contains a fragment, in any case, plainly or escaped as in JSON."""
    is_postgresql = session.connection().dialect.name == "postgresql"
    texts: list[ColumnElement[Any]] = []
    for column in columns:
        is_bytes = isinstance(column.type, LargeBinary) and is_postgresql
        text = func.convert_from(column, literal_column("'UTF8'")) if is_bytes else cast(column, Text)
        texts.append(func.coalesce(text, literal_column("''"), type_=Text))
    joined = reduce(lambda left, right: left.concat(right), texts)
    conditions = []
    for fragment in fragments:
        has_case = fragment != fragment.upper()
        # SQLite changes the case of ASCII letters only.
        forms = {fragment} if fragment.isascii() or not has_case else {max(re.split(r"[^ -~]", fragment), key=len)}
        forms |= {json.dumps(form, ensure_ascii=is_ascii)[1:-1] for form in forms for is_ascii in (False, True)}
        searched = func.lower(joined, type_=Text) if has_case else joined
        conditions += [person_rows.contains_text(session, searched, form) for form in sorted(forms)]
    return or_(*conditions)


def _addresses_beside(session: Session, subject: DataSubject, finder: PassageFinder) -> set[str]:
    """Return the addresses in the person's rows of staff lists and requests, which the register may never have had.

    A row with many addresses is about several people, so none of them counts.
    """
    fragments = finder.fragments() | ({subject.id.lower()} if subject.id else set())
    if not fragments:
        return set()

    def is_person(text: str) -> bool:
        is_name = "@" not in text and any(passage.text == text for passage in finder.find(text))
        return is_name or (bool(text) and text == subject.id)

    def documents(*columns: ColumnElement[Any]) -> Iterator[list[object]]:
        for values in session.execute(select(*columns).where(_may_contain(session, columns, fragments))):
            yield [json.loads(value) if value and is_json(value) else None for value in values]

    def own_rows() -> Iterator[list[str]]:
        imports = table("import_file").c
        for sheets in documents(imports.source, imports.content):
            yield from _own_records(sheets, is_person)
        requests = table("second_person_request").c
        for fields, differences in documents(requests.sent, requests.differences):
            yield from _own_rows_of_request(fields, differences, is_person)

    in_rows = ({address.lower() for address in ADDRESS.findall(" ".join(row))} for row in own_rows())
    return {address for addresses in in_rows if len(addresses) <= _MAX_ADDRESSES_IN_ROW for address in addresses}


def _own_records(document: object, is_person: Callable[[str], bool]) -> Iterator[list[str]]:
    """Yield the records of parsed JSON in which one string is the person's name or ID."""
    return (record for record in _flat_records(document) if any(map(is_person, record)))


def _own_rows_of_request(fields: object, differences: object, is_person: Callable[[str], bool]) -> Iterator[list[str]]:
    """Yield the person's records among a request's fields, and the strings of each difference that is about them.

    If the fields have the person, the whole request is about them. An import has a difference for each person.
    """
    own_fields = list(_own_records(fields, is_person))
    yield from own_fields
    if not isinstance(differences, list):
        return
    for difference in differences:
        row = [text for record in _flat_records(difference) for text in record]
        if own_fields or any(map(is_person, row)):
            yield row


def _flat_records(node: object) -> Iterator[list[str]]:
    """Yield, for each object and list in parsed JSON, the strings that are its direct members."""
    members = list(node.values()) if isinstance(node, dict) else node if isinstance(node, list) else []
    yield [member for member in members if isinstance(member, str)]
    for member in members:
        if isinstance(member, dict | list):
            yield from _flat_records(member)

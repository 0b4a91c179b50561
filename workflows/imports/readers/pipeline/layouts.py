"""Finds the tables of a sheet under the user's choices, and records their layout.

A list ends where a table of another kind begins below it, such as a summary by district.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final

from workflows.imports.readers.columns import IGNORE, Said, keyed, with_meanings
from workflows.imports.readers.findings import Place
from workflows.imports.readers.interpretation.choices import (
    Aspect,
    CellRef,
    Choice,
    Choices,
    Origin,
    choice_key,
    chosen,
)
from workflows.imports.readers.interpretation.interpreter import Interpreter
from workflows.imports.readers.interpretation.model import Question, RowRole, TableLayout
from workflows.imports.readers.non_data_rows import TOTAL, is_note, is_signature
from workflows.imports.readers.pipeline.contradicted_headings import without_contradictions
from workflows.imports.readers.pipeline.validation import NONE, VALUES, parse_range, parse_rows
from workflows.imports.readers.sheets import Area, Opened, Row, Sheet, letters, shown
from workflows.imports.readers.tables import OF_YEAR, FieldOf, Table, guessed_tables, plain_heading, table_below
from workflows.imports.readers.values.amounts import read_number

_MAX_HEADING: Final = 60  # characters
_MIN_KNOWN: Final = 2

_REMOVED: Final = (RowRole.NOTE, RowRole.REJECTED)


@dataclass(frozen=True, slots=True, kw_only=True)
class TableKind:
    """How to recognise the tables of one kind of list."""

    field_of: FieldOf
    is_enough: Callable[[Collection[str]], bool]
    detect: Callable[[Sheet], list[Table]]
    fields: Sequence[str]
    """The meanings that a user can give a column."""
    required: str
    """The field to ask for if the headings are unknown."""
    ignored: str | None = None
    """The field that the reader gets for a column that the user ignores."""
    worded: Collection[str] = ()
    """The fields besides `required` that hold text. If there are any, the headings are checked against their cells."""


def sheet_tables(sheet: Sheet, interpreter: Interpreter, kind: TableKind) -> list[Table]:
    """Return the tables to read, without the rows that the user has excluded."""
    if not sheet.rows:
        return []
    sheet_choice = Choice(aspect=Aspect.SHEET, sheet=sheet.name, value="read", options=VALUES[Aspect.SHEET])
    if interpreter.decide(sheet_choice).value == "skip":
        return []
    tables, is_detected = _find(sheet, interpreter, kind)
    tables = [_with_choices(table, interpreter, kind) for table in _with_suffixes(tables)]
    if kind.worded and is_detected:
        tables = [_with_fitting_cells(table, interpreter, kind) for table in tables]
    tables = [_without_other_table(table, interpreter, kind) for table in tables]
    _record(tables, interpreter, kind)
    if is_detected or any(_is_readable(table, kind) for table in tables):
        return tables
    interpreter.decide(replace(sheet_choice, value="skip", origin=Origin.ASSUMED))
    interpreter.unrecognised += [question for table in tables if (question := _missing_column(table, kind))]
    return []


def refine_columns(interpreter: Interpreter, table: Table, meanings: Mapping[int, str]) -> None:
    """Record the meanings that a reader has derived from the cells of columns."""
    for position, meaning in meanings.items():
        interpreter.decide(_column_choice(table, position, meaning, ()))


def with_said(opened: Opened, kind: TableKind, meanings: Said | None, choices: Choices | None) -> Choices:
    """Add to the choices the column meanings that are given by heading. Existing choices win."""
    if not meanings:
        return choices or {}
    return {
        choice_key(Aspect.COLUMN, table.subject(column.at), sheet.name): meanings[key]
        for sheet in opened.sheets
        for table in _with_suffixes(kind.detect(sheet) or guessed_tables(sheet, kind.field_of))
        for key, column in keyed(table).items()
        if key in meanings and not chosen(choices or {}, Aspect.COLUMN, table.subject(column.at), sheet.name)
    } | dict(choices or {})


def _find(sheet: Sheet, interpreter: Interpreter, kind: TableKind) -> tuple[list[Table], bool]:
    """Return the tables, and whether their headings were recognised."""
    area = parse_range(chosen(interpreter.given, Aspect.RANGE, sheet=sheet.name) or "")
    header = chosen(interpreter.given, Aspect.HEADER_ROWS, sheet=sheet.name)
    header_rows = parse_rows(header or "")
    roles = {row.number: role for row in sheet.rows if (role := interpreter.chosen_role(Place(sheet.name, row.number)))}
    visible = _visible(sheet, area, header_rows, roles) if area or roles else sheet
    tables = kind.detect(visible) if visible.rows else []
    if header and not (tables and list(tables[0].header_rows) == list(header_rows)):
        tables = []
    is_detected = bool(tables)
    if not tables:
        tables = (
            [table_below(visible, kind.field_of, header_rows)] if header else guessed_tables(visible, kind.field_of)
        )
    if forced := [row for row in visible.rows if roles.get(row.number) in (RowRole.DATA, RowRole.TOTAL)]:
        tables = _with_rows(tables, forced)
    if area:
        tables = [replace(table, rows=[row for row in table.rows if row.number >= area.first_row]) for table in tables]
    return tables, is_detected


def _visible(sheet: Sheet, area: Area | None, header: range, roles: Mapping[int, RowRole]) -> Sheet:
    """Crop a sheet. The titles directly above the range stay, because they can state its unit, area or year."""
    rows = [row for row in sheet.rows if roles.get(row.number) not in _REMOVED]
    if area is None:
        return replace(sheet, rows=rows)
    cropped_rows: list[Row] = []
    top = min([area.first_row, *header])
    for row in rows:
        if area.first_row <= row.number <= area.last_row or row.number in header:
            values = [*[None] * area.first_column, *row.values[area.first_column : area.last_column + 1]]
            if any(value not in (None, "") for value in values):
                cropped_rows.append(Row(row.number, values))
        elif row.number < top and sum(value not in (None, "") for value in row.values) == 1:
            cropped_rows.append(row)
        elif row.number < top:
            cropped_rows.clear()
    return replace(sheet, rows=cropped_rows)


def _with_rows(tables: Sequence[Table], rows: Sequence[Row]) -> list[Table]:
    """Add rows that detection left out to the nearest table above them."""
    result = list(tables)
    present = {row.number for table in tables for row in table.rows}
    for row in (row for row in rows if tables and row.number not in present):
        index = max(
            (table_index for table_index, table in enumerate(tables) if min(table.header_rows, default=0) < row.number),
            default=0,
        )
        result[index] = replace(
            result[index], rows=sorted([*result[index].rows, row], key=lambda table_row: table_row.number)
        )
    return result


def _with_suffixes(tables: Sequence[Table]) -> list[Table]:
    """Give each further table with different headings its own column keys.

    Tables with the same headings, such as printed pages, share their keys.
    """
    suffixes: dict[tuple[tuple[int, str], ...], str] = {}
    result = []
    for table in tables:
        headings = tuple((column.at, plain_heading(column.heading)) for column in table.columns)
        suffix = "" if table.header_rows == tables[0].header_rows else str(min(table.header_rows, default=""))
        result.append(replace(table, key_suffix=suffixes.setdefault(headings, suffix)))
    return result


def _with_choices(table: Table, interpreter: Interpreter, kind: TableKind) -> Table:
    """Apply the column meanings that the user chose, and ask about those that the reader does not know."""
    if not interpreter.given:
        return table
    meanings = {}
    for position in table.positions():
        value = chosen(interpreter.given, Aspect.COLUMN, table.subject(position), table.sheet.name)
        if value is None:
            continue
        if (
            value in (*kind.fields, IGNORE, kind.ignored)
            or value.startswith(OF_YEAR)
            or position in table.of_field(value)
        ):
            meanings[position] = value
        else:
            choice = _column_choice(table, position, IGNORE, kind.fields)
            interpreter.add_question(Question(choice=choice, reason="unknown_meaning", facts={"text": value}))
    return with_meanings(table, meanings, kind.ignored)


def _with_fitting_cells(table: Table, interpreter: Interpreter, kind: TableKind) -> Table:
    """If the column of names holds only running numbers, ask whether another column has the names."""
    fitting = without_contradictions(table, kind.required, kind.worded)
    if fitting.of_field(kind.required) or not table.of_field(kind.required):
        return fitting
    question = _missing_column(fitting, kind)
    if question is None or question.choice.source is None or question.choice.source.column is None:
        return fitting
    interpreter.add_question(replace(question, reason="names_elsewhere"))
    return with_meanings(fitting, {question.choice.source.column: kind.required}, kind.ignored)


def _without_other_table(table: Table, interpreter: Interpreter, kind: TableKind) -> Table:
    """End a table at the header of another, and ask, because the rows below it could also continue the list."""
    index = other_header(table, kind.field_of, kind.required)
    if index is None:
        return table
    sheet = table.sheet.name
    header = table.rows[index].number
    if interpreter.chosen_role(Place(sheet, header)):
        return table
    proposal = Choice(
        aspect=Aspect.OTHER_TABLE,
        subject=str(header),
        sheet=sheet,
        value="skip",
        source=CellRef(sheet, header),
        options=VALUES[Aspect.OTHER_TABLE],
    )
    below = table.rows[index + 1 :]
    if interpreter.ask(proposal, "other_table").value == "skip":
        below = [row for row in below if interpreter.chosen_role(Place(sheet, row.number))]
    return replace(table, rows=[*table.rows[:index], *below], repeated_rows=[*table.repeated_rows, header])


def _is_readable(table: Table, kind: TableKind) -> bool:
    is_confirmed = any(column.is_chosen and column.field == kind.required for column in table.columns)
    return is_confirmed or kind.is_enough(
        {column.field for column in table.columns if column.field and not column.is_hidden}
    )


def _column_choice(table: Table, position: int, value: str, fields: Sequence[str]) -> Choice:
    return Choice(
        aspect=Aspect.COLUMN,
        subject=table.subject(position),
        sheet=table.sheet.name,
        value=value,
        origin=Origin.FILE if table.header_rows and value != IGNORE else Origin.ASSUMED,
        source=table.heading_cell(position),
        options=tuple(dict.fromkeys([*fields, value, IGNORE])) if fields else (),
    )


def _record(tables: Sequence[Table], interpreter: Interpreter, kind: TableKind) -> None:
    layouts = []
    for table in tables:
        name = table.sheet.name
        positions = table.positions()
        numbers = [*table.header_rows, *(row.number for row in table.rows)]
        if not numbers or not positions:
            continue
        fields = {column.at: column.field for column in table.columns if column.field != kind.ignored}
        columns = {
            position: interpreter.decide(_column_choice(table, position, fields.get(position) or IGNORE, kind.fields))
            for position in positions
        }
        area = Area(min(numbers), positions[0], max(numbers), positions[-1])
        layouts.append(TableLayout(sheet=name, range=area, header_rows=table.header_rows, columns=columns))
        interpreter.roles |= {Place(name, row): RowRole.HEADING for row in (*table.header_rows, *table.repeated_rows)}
    if not layouts:
        return
    interpreter.tables += layouts
    first = layouts[0]
    areas = [layout.range for layout in layouts]
    start = CellRef(first.sheet, first.range.first_row, min(area.first_column for area in areas))
    end = f"{letters(max(area.last_column for area in areas))}{max(area.last_row for area in areas)}"
    header = "-".join(map(str, dict.fromkeys([*first.header_rows[:1], *first.header_rows[-1:]]))) or NONE
    for aspect, value in ((Aspect.RANGE, f"{start.address}:{end}"), (Aspect.HEADER_ROWS, header)):
        interpreter.decide(Choice(aspect=aspect, sheet=first.sheet, value=value, source=start))


def _missing_column(table: Table, kind: TableKind) -> Question | None:
    """Propose the unknown column with the most varied text as the required one."""
    known = {column.at for column in table.columns if column.field or column.is_chosen}

    def count_letters(position: int) -> int:
        values = {row.values[position] for row in table.rows if position < len(row.values)}
        return sum(sum(map(str.isalpha, value)) for value in values if isinstance(value, str))

    candidates = table.of_field(kind.required) or [position for position in table.positions() if position not in known]
    best = max(candidates, key=count_letters, default=None)
    if best is None or not count_letters(best):
        return None
    choice = _column_choice(table, best, kind.required, kind.fields)
    return Question(choice=replace(choice, origin=Origin.ASSUMED), reason="missing_column")


def other_header(table: Table, field_of: FieldOf, required: str) -> int | None:
    """Return the index of the first row that heads another table.

    Such a row follows an empty row, a title or a total. It has no number, and its texts are headings that differ from
    those of the list.
    """
    fields = {column.at: column.field for column in table.columns}
    for index in range(1, len(table.rows) - 1):
        above = table.rows[index - 1]
        row = table.rows[index]
        if not _follows_break(above, row):
            continue
        texts = {position: text for position, value in enumerate(row.values) if (text := shown(value).strip())}
        cells = list(texts.values())
        if any(len(text) > _MAX_HEADING or read_number(text) is not None for text in cells):
            continue
        known = {position: field for position, text in texts.items() if (field := field_of(plain_heading(text)))}
        if len(set(known.values())) < _MIN_KNOWN or is_note(cells) or is_signature(cells, is_signed=False):
            continue
        if any(position in texts and known.get(position) != required for position in table.of_field(required)) and (
            2 * len(known) > len(texts) or any(fields.get(position) == field for position, field in known.items())
        ):
            return index
    return None


def _follows_break(above: Row, row: Row) -> bool:
    """Return whether a row follows an empty row, a title or a total."""
    filled = list(filter(None, above.values))
    return above.number + 1 < row.number or len(filled) <= 1 or TOTAL.match(str(filled[0])) is not None

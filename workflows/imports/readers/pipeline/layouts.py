"""Finds the tables of an imported sheet, and records their layout.

A field is the meaning of a column. The user's choices, which the `Interpreter` holds, override the detected range,
header rows and fields. A table ends where one of another kind begins below it, such as a summary by district.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise
from typing import Final

from saanphaen.workflows.imports.readers.columns import IGNORE, ColumnFields, columns_by_key, with_meanings
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import (
    Aspect,
    ChoiceOrigin,
    Choices,
    InterpretationChoice,
    choice_key,
    get_chosen_value,
)
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import InterpretationQuestion, RowRole, TableLayout
from saanphaen.workflows.imports.readers.non_data_rows import TOTAL, is_note, is_signature
from saanphaen.workflows.imports.readers.pipeline.contradicted_headings import without_contradictions
from saanphaen.workflows.imports.readers.pipeline.equal_headings import alternating_columns, without_repeated_columns
from saanphaen.workflows.imports.readers.pipeline.flat_tables import FLAT, RowShapes, find_printed_row, layout_choice
from saanphaen.workflows.imports.readers.pipeline.found_tables import describe_table
from saanphaen.workflows.imports.readers.pipeline.validation import ALLOWED_VALUES, NONE, parse_range, parse_rows
from saanphaen.workflows.imports.readers.sheets import (
    CellRange,
    CellRef,
    OpenedFile,
    Sheet,
    SheetRow,
    Value,
    column_to_letters,
    format_cell_value,
)
from saanphaen.workflows.imports.readers.tables import (
    YEAR_FIELD_PREFIX,
    FieldOf,
    SheetTable,
    guessed_tables,
    plain_heading,
    table_below,
)
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell, read_number

_MAX_HEADING_LENGTH: Final = 60  # characters
_MIN_KNOWN_HEADINGS: Final = 2
_MAX_QUOTED_ROWS: Final = 3
_LINK_OR_ID: Final = re.compile(r"(?=.*[\d/])[!-~]+")

_EXCLUDED_ROLES: Final = (RowRole.NOTE, RowRole.REJECTED)


@dataclass(frozen=True, slots=True, kw_only=True)
class TableKind:
    """How to recognise the tables of one kind of list."""

    # Maps a normalised heading to its field.
    field_of: FieldOf
    # Decides whether a set of recognised fields identifies such a table.
    is_enough: Callable[[Collection[str]], bool]
    detect: Callable[[Sheet], list[SheetTable]]
    fields: Sequence[str]
    """The meanings that a user can give a column."""
    required_field: str
    """The field to ask for if the headings are unknown."""
    label_field: str | None = None
    """A field that makes a table readable instead of the required one, because it also tells the rows apart."""
    ignored_field: str | None = None
    """The field that the reader gets for a column that the user ignores."""
    single_fields: Collection[str] = ()
    """The fields that are read from only one of several columns with the same heading."""
    has_figures: bool = False
    """Whether its rows hold figures, so that a row of words in their place can be the header of another table."""
    text_fields: Collection[str] = ()
    """The fields besides `required` that hold text. If there are any, the headings are checked against their cells."""
    refine: Callable[[SheetTable], SheetTable] | None = None
    """Corrects the fields of a table that `detect` did not find, just as `detect` corrects its own."""


def sheet_tables(sheet: Sheet, interpreter: Interpreter, kind: TableKind) -> list[SheetTable]:
    """Return the tables to read, without the rows that the user has excluded."""
    if not sheet.rows:
        return []
    sheet_choice = InterpretationChoice(
        aspect=Aspect.SHEET, sheet=sheet.name, value="read", options=ALLOWED_VALUES[Aspect.SHEET]
    )
    if interpreter.decide(sheet_choice).value == "skip":
        return []
    tables, is_detected = _find_tables(sheet, interpreter, kind)
    tables = [_with_choices(table, interpreter, kind) for table in _with_suffixes(tables)]
    tables = [without_repeated_columns(table, kind.single_fields, kind.ignored_field) for table in tables]
    if kind.text_fields and is_detected:
        tables = [_with_fitting_cells(table, interpreter, kind) for table in tables]
    tables = [_without_other_table(table, interpreter, kind) for table in tables]
    _record_layouts(tables, interpreter, kind)
    is_readable = is_detected or any(_is_readable(table, kind) for table in tables)
    interpreter.found_tables += [
        describe_table(table, kind.required_field, is_readable=is_readable) for table in tables[:1]
    ]
    if is_readable:
        interpreter.alternating_columns += [pair for table in tables for pair in alternating_columns(table)]
        return tables
    interpreter.decide(replace(sheet_choice, value="skip", origin=ChoiceOrigin.ASSUMED))
    interpreter.unknown_table_questions += [
        question for table in tables if (question := _missing_column_question(table, kind))
    ]
    return []


def refine_columns(interpreter: Interpreter, table: SheetTable, meanings: Mapping[int, str]) -> None:
    """Record the meanings that a reader has derived from the cells of columns."""
    for position, meaning in meanings.items():
        interpreter.decide(_column_choice(table, position, meaning, ()))


def with_heading_meanings(
    opened: OpenedFile, kind: TableKind, meanings: ColumnFields | None, choices: Choices | None
) -> Choices:
    """Add to the choices the column meanings that are given by heading. Existing choices win."""
    if not meanings:
        return choices or {}
    return {
        choice_key(Aspect.COLUMN, table.subject(column.at), sheet.name): meanings[key]
        for sheet in opened.sheets
        for table in _with_suffixes(kind.detect(sheet) or guessed_tables(sheet, kind.field_of))
        for key, column in columns_by_key(table).items()
        if key in meanings and not get_chosen_value(choices or {}, Aspect.COLUMN, table.subject(column.at), sheet.name)
    } | dict(choices or {})


def _find_tables(sheet: Sheet, interpreter: Interpreter, kind: TableKind) -> tuple[list[SheetTable], bool]:
    """Return the tables, and whether their headings were recognised."""
    area = parse_range(get_chosen_value(interpreter.user_choices, Aspect.RANGE, sheet=sheet.name) or "")
    header = get_chosen_value(interpreter.user_choices, Aspect.HEADER_ROWS, sheet=sheet.name)
    header_rows = parse_rows(header or "")
    roles = {
        row.number: role for row in sheet.rows if (role := interpreter.chosen_role(RowLocation(sheet.name, row.number)))
    }
    visible = _crop_sheet(sheet, area, header_rows, roles) if area or roles else sheet
    forced = [row for row in visible.rows if roles.get(row.number) in (RowRole.DATA, RowRole.TOTAL)]
    visible = replace(visible, data_rows={row.number for row in forced})
    tables, is_detected = _decide_layout(visible, interpreter, kind, header)
    if forced:
        tables = _with_rows(tables, forced)
    if area:
        tables = [replace(table, rows=[row for row in table.rows if row.number >= area.first_row]) for table in tables]
    return tables, is_detected


def _decide_layout(
    sheet: Sheet, interpreter: Interpreter, kind: TableKind, header: str | None
) -> tuple[list[SheetTable], bool]:
    """Find the tables of a sheet in the layout that its rows show or the user has chosen."""
    if not sheet.rows:
        return _detect(sheet, kind, header)
    chosen = get_chosen_value(interpreter.user_choices, Aspect.LAYOUT, sheet=sheet.name)
    printed_row = find_printed_row(sheet, kind.field_of)
    if chosen == FLAT or not (chosen or printed_row):
        tables, is_detected = _detect(replace(sheet, has_one_header=True), kind, header)
        shapes = [RowShapes(table, kind.required_field) for table in tables]
        if tables and not chosen:
            other = find_other_header(tables[0], kind.field_of, kind.required_field)
            other = other or _find_unknown_header(tables[0], kind)
            printed_row = tables[0].rows[other].number if other else shapes[0].find_irregular_row()
        if chosen or not printed_row:
            interpreter.decide(layout_choice(sheet, printed_row))
            records = [shape.rows_without_totals() if chosen else shape.complete_rows() for shape in shapes]
            return [
                replace(table, record_rows=rows, is_literal=bool(chosen))
                for table, rows in zip(tables, records, strict=True)
            ], is_detected
    interpreter.decide(layout_choice(sheet, printed_row))
    return _detect(sheet, kind, header)


def _detect(sheet: Sheet, kind: TableKind, header: str | None) -> tuple[list[SheetTable], bool]:
    """Return the tables with known headings, or else the table below the chosen or guessed header."""
    header_rows = parse_rows(header or "")
    tables = kind.detect(sheet) if sheet.rows else []
    if tables and (not header or list(tables[0].header_rows) == list(header_rows)):
        if header and (records := _unrelated_header_rows(tables)):
            tables = kind.detect(replace(sheet, data_rows={*sheet.data_rows, *records}))
        return tables, True
    tables = [table_below(sheet, kind.field_of, header_rows)] if header else guessed_tables(sheet, kind.field_of)
    return [kind.refine(table) if kind.refine and table.header_rows else table for table in tables], False


def _unrelated_header_rows(tables: Sequence[SheetTable]) -> set[int]:
    """Return the later headers that a chosen header overrules: they interrupt the rows and repeat no heading."""
    headings = {(column.at, column.heading) for column in tables[0].columns}
    unbroken = {row.number for above, row in pairwise(tables[0].sheet.rows) if not _follows_break(above, row)}
    return {
        number
        for table in tables[1:]
        if not table.span
        and unbroken.issuperset(table.header_rows)
        and headings.isdisjoint((column.at, column.heading) for column in table.columns)
        for number in table.header_rows
    }


def _crop_sheet(sheet: Sheet, area: CellRange | None, header: range, roles: Mapping[int, RowRole]) -> Sheet:
    """Crop a sheet. The titles directly above the range stay, because they can state its unit, area or year."""
    rows = [row for row in sheet.rows if roles.get(row.number) not in _EXCLUDED_ROLES]
    if area is None:
        return replace(sheet, rows=rows)
    cropped_rows: list[SheetRow] = []
    top = min([area.first_row, *header])
    for row in rows:
        if area.first_row <= row.number <= area.last_row or row.number in header:
            values = [*[None] * area.first_column, *row.values[area.first_column : area.last_column + 1]]
            if any(value not in (None, "") for value in values):
                cropped_rows.append(SheetRow(row.number, values))
        elif row.number < top and sum(value not in (None, "") for value in row.values) == 1:
            cropped_rows.append(row)
        elif row.number < top:
            cropped_rows.clear()
    return replace(sheet, rows=cropped_rows)


def _with_rows(tables: Sequence[SheetTable], rows: Sequence[SheetRow]) -> list[SheetTable]:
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


def _with_suffixes(tables: Sequence[SheetTable]) -> list[SheetTable]:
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


def _with_choices(table: SheetTable, interpreter: Interpreter, kind: TableKind) -> SheetTable:
    """Apply the column meanings that the user chose, and ask about those that the reader does not know."""
    if not interpreter.user_choices:
        return table
    meanings = {}
    for position in table.positions():
        value = get_chosen_value(interpreter.user_choices, Aspect.COLUMN, table.subject(position), table.sheet.name)
        if value is None:
            continue
        if (
            value in (*kind.fields, IGNORE, kind.ignored_field)
            or value.startswith(YEAR_FIELD_PREFIX)
            or position in table.columns_with_field(value)
        ):
            meanings[position] = value
        else:
            choice = _column_choice(table, position, IGNORE, kind.fields)
            interpreter.add_question(
                InterpretationQuestion(choice=choice, reason="unknown_meaning", facts={"text": value})
            )
    return with_meanings(table, meanings, kind.ignored_field)


def _with_fitting_cells(table: SheetTable, interpreter: Interpreter, kind: TableKind) -> SheetTable:
    """If the column of names holds only running numbers, ask whether another column has the names."""
    fitting = without_contradictions(table, kind.required_field, kind.text_fields)
    if fitting.columns_with_field(kind.required_field) or not table.columns_with_field(kind.required_field):
        return fitting
    question = _missing_column_question(fitting, kind)
    if question is None or question.choice.source is None or question.choice.source.column is None:
        return fitting
    interpreter.add_question(replace(question, reason="names_elsewhere"))
    return with_meanings(fitting, {question.choice.source.column: kind.required_field}, kind.ignored_field)


def _without_other_table(table: SheetTable, interpreter: Interpreter, kind: TableKind) -> SheetTable:
    """End a table at the header of another, and ask, because the rows below it could also continue the list."""
    index = None if table.record_rows else find_other_header(table, kind.field_of, kind.required_field)
    reason = "other_table" if index else "other_list"
    index = index or (None if table.record_rows else _find_unknown_header(table, kind))
    if index is None:
        return table
    sheet = table.sheet.name
    header = table.rows[index].number
    if interpreter.chosen_role(RowLocation(sheet, header)):
        return table
    proposal = InterpretationChoice(
        aspect=Aspect.OTHER_TABLE,
        subject=str(header),
        sheet=sheet,
        value="skip",
        source=CellRef(sheet, header),
        options=ALLOWED_VALUES[Aspect.OTHER_TABLE],
    )
    below = table.rows[index + 1 :]
    names = (next(filter(_has_words, row.values), None) for row in below[:_MAX_QUOTED_ROWS])
    facts = {"text": ", ".join(f"“{name}”" for name in names if name)} if reason == "other_list" else {}
    if interpreter.ask(proposal, reason, **facts).value == "skip":
        below = [row for row in below if interpreter.chosen_role(RowLocation(sheet, row.number))]
    return replace(table, rows=[*table.rows[:index], *below], repeated_rows=[*table.repeated_rows, header])


def _is_readable(table: SheetTable, kind: TableKind) -> bool:
    chosen = {column.field for column in table.columns if column.is_chosen and column.field}
    is_confirmed = not chosen.isdisjoint((kind.required_field, kind.label_field))
    return is_confirmed or kind.is_enough(
        {column.field for column in table.columns if column.field and not column.is_hidden}
    )


def _column_choice(table: SheetTable, position: int, value: str, fields: Sequence[str]) -> InterpretationChoice:
    return InterpretationChoice(
        aspect=Aspect.COLUMN,
        subject=table.subject(position),
        sheet=table.sheet.name,
        value=value,
        origin=ChoiceOrigin.FILE if table.header_rows and value != IGNORE else ChoiceOrigin.ASSUMED,
        source=table.heading_cell(position),
        options=tuple(dict.fromkeys([*fields, value, IGNORE])) if fields else (),
    )


def _record_layouts(tables: Sequence[SheetTable], interpreter: Interpreter, kind: TableKind) -> None:
    layouts = []
    for table in tables:
        name = table.sheet.name
        positions = table.positions()
        numbers = [*table.header_rows, *(row.number for row in table.rows)]
        if not numbers or not positions:
            continue
        fields = {column.at: column.field for column in table.columns if column.field != kind.ignored_field}
        columns = {
            position: interpreter.decide(_column_choice(table, position, fields.get(position) or IGNORE, kind.fields))
            for position in positions
        }
        area = CellRange(min(numbers), positions[0], max(numbers), positions[-1])
        layouts.append(TableLayout(sheet=name, range=area, header_rows=table.header_rows, columns=columns))
        interpreter.table_cells.append(table)
        interpreter.roles |= {
            RowLocation(name, row): RowRole.HEADING for row in (*table.header_rows, *table.repeated_rows)
        }
    if not layouts:
        return
    interpreter.tables += layouts
    first = layouts[0]
    areas = [layout.range for layout in layouts]
    start = CellRef(first.sheet, first.range.first_row, min(area.first_column for area in areas))
    end = f"{column_to_letters(max(area.last_column for area in areas))}{max(area.last_row for area in areas)}"
    header = "-".join(map(str, dict.fromkeys([*first.header_rows[:1], *first.header_rows[-1:]]))) or NONE
    for aspect, value in ((Aspect.RANGE, f"{start.address}:{end}"), (Aspect.HEADER_ROWS, header)):
        interpreter.decide(InterpretationChoice(aspect=aspect, sheet=first.sheet, value=value, source=start))


def _missing_column_question(table: SheetTable, kind: TableKind) -> InterpretationQuestion | None:
    """Propose the unknown column with the most varied text as the required one. A link or ID counts as one letter.

    If no unknown column has text, a column that this kind of list normally leaves out may label the rows.
    """
    known = {column.at for column in table.columns if column.field or column.is_chosen}

    def count_letters(position: int) -> int:
        values = {row.values[position] for row in table.rows if position < len(row.values)}
        texts = (value for value in values if isinstance(value, str))
        return sum(
            any(map(str.isalpha, text)) if _LINK_OR_ID.fullmatch(text) else sum(map(str.isalpha, text))
            for text in texts
        )

    candidates = table.columns_with_field(kind.required_field) or [
        position for position in table.positions() if position not in known
    ]
    best = max(candidates, key=count_letters, default=None)
    field = kind.required_field
    reason = "other_headings_unknown" if best in known else "missing_column"
    if best is None or not count_letters(best):
        unread = (
            column.at
            for column in table.columns
            if column.field not in (*kind.fields, kind.ignored_field) and not (column.is_chosen or column.is_hidden)
        )
        best = max(unread, key=count_letters, default=None)
        field = kind.label_field or field
        reason = "missing_column"
    if best is None or not count_letters(best):
        return None
    choice = _column_choice(table, best, field, kind.fields)
    return InterpretationQuestion(choice=replace(choice, origin=ChoiceOrigin.ASSUMED), reason=reason)


def find_other_header(table: SheetTable, field_of: FieldOf, required: str) -> int | None:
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
        texts = {
            position: text for position, value in enumerate(row.values) if (text := format_cell_value(value).strip())
        }
        cells = list(texts.values())
        if not cells or any(map(_is_number, cells)) or not _may_be_headings(cells):
            continue
        known = {position: field for position, text in texts.items() if (field := field_of(plain_heading(text)))}
        if len(set(known.values())) < _MIN_KNOWN_HEADINGS:
            continue
        if any(
            position in texts and known.get(position) != required for position in table.columns_with_field(required)
        ) and (2 * len(known) > len(texts) or any(fields.get(position) == field for position, field in known.items())):
            return index
    return None


def _find_unknown_header(table: SheetTable, kind: TableKind) -> int | None:
    """Return the index of the first row that heads another table, whatever its words.

    Such a row has a label, no number, and words in columns that held only numbers so far.
    """
    rows = table.rows if kind.has_figures else ()
    number_columns: set[int] = set()
    word_columns: set[int] = set()
    for index, row in enumerate(rows[:-1]):
        words = {position: str(value) for position, value in enumerate(row.values) if _has_words(value)}
        headings = {position: words[position] for position in (words.keys() & number_columns) - word_columns}
        has_label = len(words) > len(headings)
        looks_like_header = (
            headings and has_label and not any(map(_is_number, row.values)) and _may_be_headings(list(words.values()))
        )
        if looks_like_header and _begins_table(rows, index, headings):
            return index
        for position, value in enumerate(row.values):
            if position not in number_columns and position not in words and _is_number(value):
                number_columns.add(position)
        if words and sum(value is not None for value in row.values) > 1:  # A title belongs to no column.
            word_columns.update(words)
    return None


def _begins_table(rows: Sequence[SheetRow], index: int, headings: Mapping[int, str]) -> bool:
    """Return whether words in columns of numbers are headings, and not the values of a record, such as "passed".

    The row must follow a break and have several different words, or the numbers of those columns must end with it.
    """
    follows_break = _follows_break(rows[index - 1], rows[index])
    if follows_break and len(set(headings.values())) > 1:
        return True
    below = rows[index + 1 :]
    numbers_end = not any(_is_number(row.cell(position)) for row in below for position in headings)
    return numbers_end and (follows_break or len(below) > 1)


def _has_words(value: Value) -> bool:
    return isinstance(value, str) and value.lstrip()[:1].isalpha() and not is_blank_cell(value)


def _is_number(value: Value) -> bool:
    return value is not None and read_number(value) is not None


def _may_be_headings(cells: Sequence[str]) -> bool:
    are_short = all(len(text) <= _MAX_HEADING_LENGTH for text in cells)
    return are_short and not (is_note(cells) or is_signature(cells, in_signature_block=False))


def _follows_break(above: SheetRow, row: SheetRow) -> bool:
    """Return whether a row follows an empty row, a title or a total."""
    filled = list(filter(None, above.values))
    return above.number + 1 < row.number or len(filled) <= 1 or TOTAL.match(str(filled[0])) is not None

"""Pastes cells from Excel or Word into a list that is shown as a table. Each cell keeps its column and its text.

A "line" is pasted text, and a "row" belongs to the form's list field, `parent`. The input `<list>:row` holds the row
IDs, and rows that a user adds have the IDs n0, n1 and so on.

If an office's name reveals its sector, that column is filled in too. For example, ทต.คลองขุด is a local government.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from flask_babel import gettext as _

from saanphaen.web.core.task_forms.bulk_entry.choice_pasting import paste_choices
from saanphaen.web.core.task_forms.bulk_entry.headings import (
    field_for_heading,
    fields_for_headings,
    is_heading,
    is_recognised,
)
from saanphaen.web.core.task_forms.bulk_entry.known_rows import (
    CHOICES,
    NAME_SEPARATOR,
    KnownValues,
    NameIndex,
    find_known_values,
    unabbreviated_name,
)
from saanphaen.web.core.task_forms.bulk_entry.paste_report import (
    CellConverter,
    FormInputs,
    PasteReport,
    describe_accepted_values,
    shorten_quote,
)
from saanphaen.web.core.task_forms.bulk_entry.repeated_lines import TEXT_FIELD_TYPES, find_repeated_lines
from saanphaen.web.core.task_forms.field_tree import MAX_ROWS, FieldNode, submitted_row_ids
from saanphaen.web.core.task_forms.schema import Field, FieldType
from saanphaen.workflows.imports.readers.pasted.paragraphs import rejoin_paragraphs
from saanphaen.workflows.imports.readers.pasted.rows import PastedLine, is_running_number
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.office_kinds import infer_office_kind
from saanphaen.workflows.organization.structure.offices import SECTORS

_KINDS_WITH_CLEAR_SECTOR: Final = frozenset({UnitKind.LOCAL, UnitKind.DISTRICT, UnitKind.BUSINESS})
"""Other kinds are ambiguous. An agency may be central, regional or an enterprise, and a club may be a trade body."""

PASTED_AT: Final = "pasted-at"
"""The input name suffix that identifies the cell into which the user pasted."""
_MAX_TITLE_LINES: Final = 5  # The lines allowed above the headings.


def supports_cell_paste(list_field: Field) -> bool:
    """Return whether a list is a table that is extensible, or has one choice and at most its reason per fixed row."""
    input_fields = _editable_fields(list_field)
    if input_fields and input_fields[-1].key == input_fields[0].reason_key:
        input_fields = input_fields[:-1]
    return list_field.table and (
        not list_field.fixed_rows or (len(input_fields) == 1 and input_fields[0].type in CHOICES)
    )


def paste_cells(
    node: FieldNode,
    lines: Sequence[PastedLine],
    inputs: FormInputs,
    convert_cell: CellConverter,
    other_lists: Sequence[FieldNode],
) -> PasteReport:
    """Write pasted lines into the inputs, starting at the cell into which the user pasted."""
    target_input = "".join(inputs.pop(f"{node.field.name}:{PASTED_AT}", ())[:1])
    cells = (
        (row_index, column_index)
        for row_index, row in enumerate(node.children)
        for column_index, child in enumerate(child for child in row.children if child.field.has_value)
        if target_input in child.field.names()
    )
    row, column = next(cells, (0, 0))
    totals = [line.text for line in lines if line.is_total]
    lines = [line for line in lines if not line.is_total]
    if node.field.fixed_rows:
        report = paste_choices(node, lines, inputs, convert_cell, first_row=row)
    else:
        title_count = _count_title_lines(lines, node.field, convert_cell)
        rows, continuation_lines = _join_split_rows(lines[title_count:], node.field, convert_cell)
        report = add_rows(
            node,
            rows,
            inputs,
            convert_cell,
            start=(row, column),
            known_values=find_known_values(_editable_fields(node.field), other_lists),
        )
        report.report_joined_lines(continuation_lines)
        report.report_skipped_titles(lines[:title_count])
    report.remarks += [_("“%(text)s” is a total and was left out.", text=text) for text in totals]
    return report


def _count_title_lines(lines: Sequence[PastedLine], parent: Field, convert_cell: CellConverter) -> int:
    """Return the number of title lines above the headings. Titles have fewer cells and contain no choice."""
    choices = [form_field for form_field in _editable_fields(parent) if form_field.type in CHOICES]
    widest = 0
    for index, line in enumerate(lines[: _MAX_TITLE_LINES + 1]):
        cells = [cell for cell in line.cells if cell]
        heading_count = sum(is_heading(cell, parent.children) for cell in cells)
        if heading_count > 1 and len(cells) > widest and _is_header_line(line, parent.children, convert_cell):
            return index
        if any(convert_cell(form_field, cell) for form_field in choices for cell in cells):
            break
        widest = max(widest, len(cells))
    return 0


def _join_split_rows(
    lines: Sequence[PastedLine], parent: Field, convert_cell: CellConverter
) -> tuple[list[PastedLine], list[PastedLine]]:
    """Return the table's rows without repeated headings, and the lines that were further paragraphs of a cell."""
    input_fields = _editable_fields(parent)
    takes_paragraphs = any(form_field.type is FieldType.TEXTAREA for form_field in input_fields)

    def starts_new_row(line: PastedLine) -> bool:
        starts_with_choice = input_fields[0].type in CHOICES and convert_cell(input_fields[0], line.cells[0])
        return bool(starts_with_choice) or (
            len(line.cells) > 1 and _is_header_line(line, parent.children, convert_cell)
        )

    is_headed = bool(lines) and _is_header_line(lines[0], parent.children, convert_cell)
    rows, continuation_lines = (
        rejoin_paragraphs(lines, starts_new_row, has_header=is_headed) if takes_paragraphs else (list(lines), [])
    )
    rows = [line for line in rows if line.text]
    if rows and is_headed:
        rows[1:] = [line for line in rows[1:] if line.cells != rows[0].cells]
    return rows, continuation_lines


def add_rows(
    node: FieldNode,
    lines: Sequence[PastedLine],
    inputs: FormInputs,
    convert_cell: CellConverter,
    *,
    start: tuple[int, int],
    known_values: Sequence[KnownValues],
) -> PasteReport:
    """Put each line into the next row whose cells are empty, or into a new row. Input is never overwritten.

    `start` holds the row and column indexes of the cell into which the user pasted.
    """
    parent = node.field
    report = PasteReport()
    rejected_cells: dict[int, list[tuple[int, str]]] = {}  # Row numbers and texts, by column index.
    headings, lines, columns = _read_columns(parent, lines, convert_cell, report, first_column=start[1])
    # Includes rows from another paste.
    rows = list(dict.fromkeys([*(row.row for row in node.children), *submitted_row_ids(parent, inputs)]))
    empty_rows = [row for row in rows[start[0] :] if _cells_are_empty(parent, row, columns, inputs)]
    last_new_row_number = max((int(row[1:]) for row in rows if row.startswith("n")), default=-1)
    names = NameIndex(parent, rows, inputs)
    filled_rows = list[str]()
    repeated_indexes = _lines_to_skip(parent, lines, columns, inputs, convert_cell, empty_rows=empty_rows)
    for line_index, line in enumerate(lines):
        merged_cells = _merge_cells(line.original_cells, columns)
        duplicate_message = names.describe_duplicate(merged_cells, columns)
        if duplicate_message is not None or line_index in repeated_indexes:
            report.repeated_count += 1
            report.remarks += filter(None, [duplicate_message])
            continue
        fills_a_column = any(cell and column for cell, column in zip(merged_cells, columns, strict=False))
        if not fills_a_column:
            if not is_running_number(line.text):
                message = _("“%(text)s” appears in no column of this list and was left out.", text=line.text)
                report.remarks.append(message)
            continue
        if empty_rows:
            row = empty_rows.pop(0)
        elif len(rows) < MAX_ROWS:
            last_new_row_number += 1
            row = f"n{last_new_row_number}"
            rows.append(row)
        else:
            report.overflow.append(line)
            continue
        report.count += 1
        filled_rows.append(row)
        row_number = rows.index(row) + 1
        report.remarks += names.add(merged_cells, columns, row_number)
        for column_index, cell in _write_cells(merged_cells, columns, inputs, convert_cell, parent=parent, row=row):
            rejected_cells.setdefault(column_index, []).append((row_number, cell))
    autofill_messages = [
        message
        for source in known_values
        if (message := _fill_known_values(source, parent, filled_rows, inputs, convert_cell))
    ]
    autofill_messages += fill_sectors_from_names(parent, filled_rows, inputs, convert_cell)
    _report_missing_columns(parent, columns if headings else _editable_fields(parent), filled_rows, inputs, report)
    report.remarks += autofill_messages
    for column_index, cells in sorted(rejected_cells.items()):
        column = columns[column_index] if column_index < len(columns) else None
        if column is None:
            heading = "".join(headings[column_index : column_index + 1]) or str(column_index + 1)
            report.remarks.append(_describe_skipped_column(cells, heading))
        else:
            fields = [column.in_row(parent, rows[row_number - 1]) for row_number, _text in cells]
            _report_rejected_cells(cells, fields, inputs, report)
    inputs[f"{parent.name}:row"] = rows
    return report


def _write_cells(
    cells: Sequence[str],
    columns: Sequence[Field | None],
    inputs: FormInputs,
    convert_cell: CellConverter,
    *,
    parent: Field,
    row: str,
) -> list[tuple[int, str]]:
    """Write a line's cells into a row. Return the column index and text of those that no field accepts."""
    rejected = []
    for index, cell in enumerate(cells):
        if not cell:
            continue
        column = columns[index] if index < len(columns) else None
        if column is None and index == 0 and is_running_number(cell):
            continue
        if column and (field_inputs := convert_cell(column.in_row(parent, row), cell)):
            inputs.update(field_inputs)
        else:
            rejected.append((index, cell))
    return rejected


def _read_columns(
    parent: Field, lines: Sequence[PastedLine], convert_cell: CellConverter, report: PasteReport, *, first_column: int
) -> tuple[Sequence[str], Sequence[PastedLine], list[Field | None]]:
    """Return the pasted headings (if any), the data lines and the field of each column."""
    if lines and _is_header_line(lines[0], parent.children, convert_cell):
        headings = lines[0].cells
        return headings, lines[1:], _columns_by_heading(headings, _editable_fields(parent), report)
    return (), lines, _columns_by_position(lines, _editable_fields(parent), convert_cell, first=first_column)


def _columns_by_heading(
    headings: Sequence[str], input_fields: Sequence[Field], report: PasteReport
) -> list[Field | None]:
    """Return the field of each column, and report the columns that were only guessed."""
    columns = fields_for_headings(headings, input_fields)
    for heading, column in zip(headings, columns, strict=True):
        if column is not None and heading and not is_recognised(heading, input_fields):
            report.report_guessed_column(heading, column)
    return columns


def _lines_to_skip(
    parent: Field,
    lines: Sequence[PastedLine],
    columns: Sequence[Field | None],
    inputs: FormInputs,
    convert_cell: CellConverter,
    *,
    empty_rows: Sequence[str],
) -> set[int]:
    """Return the indexes of lines that are already in a row.

    No line is skipped in a column that is pasted beside existing cells, because it must stay aligned with them.
    """
    if not all(_cells_are_empty(parent, row, _editable_fields(parent), inputs) for row in empty_rows[: len(lines)]):
        return set()
    inputs_per_line = []
    for line in lines:
        line_inputs: FormInputs = {
            column.name: () for column in columns[: len(line.cells)] if column and column.type in TEXT_FIELD_TYPES
        }
        for column, cell in zip(columns, _merge_cells(line.original_cells, columns), strict=False):
            line_inputs.update(convert_cell(column, cell) if column and cell else {})
        inputs_per_line.append(line_inputs)
    repeated_indexes = find_repeated_lines(parent, inputs_per_line, inputs)
    # In a paste of a single column, repeats are skipped only if every line is one.
    return (
        repeated_indexes
        if len(repeated_indexes) == len(lines) or any(len(line_inputs) > 1 for line_inputs in inputs_per_line)
        else set()
    )


def _fill_known_values(
    source: KnownValues, parent: Field, rows: Sequence[str], inputs: FormInputs, convert_cell: CellConverter
) -> str:
    """Fill empty cells with the values that another list has for the same names. Return a message, if any."""
    count = 0
    for row in rows:
        known_value = source.value_for("".join(inputs.get(source.name_field.in_row(parent, row).name, ())))
        if known_value and _cells_are_empty(parent, row, [source.field], inputs):
            field_inputs = convert_cell(source.field.in_row(parent, row), known_value)
            inputs.update(field_inputs)
            count += bool(field_inputs)
    placeholders = {"label": source.field.label, "count": count, "list": source.list_label}
    return str(_("“%(label)s” of %(count)s rows is taken from “%(list)s”.", **placeholders)) if count else ""


def _merge_cells(cells: Sequence[str], columns: Sequence[Field | None]) -> list[str]:
    """Merge the cells that belong to one field, such as a name and an office, into the first of them."""
    joined = list(cells)
    for column_index, column in enumerate(columns[: len(cells)]):
        if column is not None and (first := columns.index(column)) < column_index:
            separator = "\n" if column.type is FieldType.TEXTAREA else NAME_SEPARATOR
            joined[first] = separator.join(dict.fromkeys(filter(None, [joined[first], cells[column_index]])))
            joined[column_index] = ""
    return joined


def _columns_by_position(
    lines: Sequence[PastedLine], input_fields: Sequence[Field], convert_cell: CellConverter, *, first: int
) -> list[Field | None]:
    """Return the field of each column, starting at the paste position or as far left as needed to fit."""
    width = max((len(line.cells) for line in lines), default=0)
    takes_numbers = input_fields[first].type is FieldType.NUMBER and width <= len(input_fields)
    is_numbered = width > 1 and not takes_numbers and all(is_running_number(line.cells[0]) for line in lines)
    offset = 1 if is_numbered else 0
    width -= offset
    first = max(0, min(first, len(input_fields) - width))
    if first + width < len(input_fields) and input_fields[first].type in CHOICES:
        # The pasted table may lack the choice column with which the form's table begins.
        first_cells = (cell for line in lines for cell in line.cells[offset : offset + 1])
        if not any(convert_cell(input_fields[first], cell) for cell in first_cells):
            first += 1
    return [*([None] if is_numbered else []), *input_fields[first:]]


def _is_header_line(line: PastedLine, fields: Sequence[Field], convert_cell: CellConverter) -> bool:
    """Return whether at least half of a line's cells are headings. If any is also a choice, all must be headings."""
    cells = [cell for cell in line.cells if cell]
    headings = [cell for cell in cells if is_heading(cell, fields)]
    choice_cells = [
        cell for cell in cells for form_field in fields if form_field.type in CHOICES and convert_cell(form_field, cell)
    ]
    return (
        2 * len(headings) >= len(cells)
        and set(choice_cells) <= set(headings)
        and (not choice_cells or len(headings) == len(cells))
    )


def _cells_are_empty(parent: Field, row: str, columns: Sequence[Field | None], inputs: FormInputs) -> bool:
    names = (name for column in columns if column for name in column.in_row(parent, row).names())
    return not any("".join(inputs.get(name, ())).strip() for name in names)


def _editable_fields(parent: Field) -> list[Field]:
    return [child for child in parent.children if child.has_value]


def _report_missing_columns(
    parent: Field, columns: Sequence[Field | None], rows: Sequence[str], inputs: FormInputs, report: PasteReport
) -> None:
    """Ask the user to fill in the required fields for which the paste had no column."""
    for form_field in (
        form_field for form_field in _editable_fields(parent) if form_field.required and form_field not in columns
    ):
        if empty_inputs := [
            form_field.in_row(parent, row).names()[0]
            for row in rows
            if _cells_are_empty(parent, row, [form_field], inputs)
        ]:
            report.request_input(
                _("The pasted table has no column for “%(label)s”: please fill it in.", label=form_field.label),
                empty_inputs,
            )


def _describe_skipped_column(cells: Sequence[tuple[int, str]], heading: str) -> str:
    """Return one message for all cells of a pasted column that has no field."""
    (number, cell), *other_cells = cells
    if not other_cells:
        return str(_("Row %(number)s: there is no column for “%(text)s”.", number=number, text=cell))
    placeholders = {"heading": heading, "count": len(cells), "text": shorten_quote(cell)}
    return str(
        _("Column “%(heading)s” has no field here: %(count)s cells, such as “%(text)s”, were left out.", **placeholders)
    )


def _report_rejected_cells(
    cells: Sequence[tuple[int, str]], row_fields: Sequence[Field], inputs: FormInputs, report: PasteReport
) -> None:
    """Add one remark for the invalid cells of a column whose inputs stayed empty, with the accepted values."""
    names = [form_field.names()[0] for form_field in row_fields]
    cells_by_empty_input = {
        name: cell for name, cell in zip(names, cells, strict=True) if not any(inputs.get(name, ()))
    }
    if cells_by_empty_input:
        report.request_input(
            _describe_rejected_cells([*cells_by_empty_input.values()], row_fields[0]), cells_by_empty_input
        )


def _describe_rejected_cells(cells: Sequence[tuple[int, str]], column: Field) -> str:
    numbers = ", ".join(str(row) for row, _text in cells)
    label = column.label
    texts = "”, “".join(dict.fromkeys(text for _row, text in cells))
    if len(cells) > 1:
        message = _("Rows %(numbers)s: “%(texts)s” do not fit “%(label)s”.", numbers=numbers, texts=texts, label=label)
    else:
        message = _("Row %(number)s: “%(text)s” does not fit “%(label)s”.", number=numbers, text=texts, label=label)
    return f"{message} {describe_accepted_values(column, texts)}".strip()


def fill_sectors_from_names(
    parent: Field, rows: Sequence[str], inputs: FormInputs, convert_cell: CellConverter
) -> list[str]:
    """Fill in missing sectors that can be inferred from the office name, and return the messages for the user."""
    input_fields = [child for child in parent.children if child.has_value]
    sector_field = field_for_heading("ภาคส่วน", input_fields)
    office_field = field_for_heading("หน่วยงาน", input_fields)
    if sector_field is None or office_field is None:
        return []
    count = 0
    for row in rows:
        row_field = sector_field.in_row(parent, row)
        name = "".join(inputs.get(office_field.in_row(parent, row).name, ()))
        kinds = (infer_office_kind(unabbreviated_name(part)) for part in name.split(NAME_SEPARATOR))
        sectors = {SECTORS[kind] for kind in kinds if kind is not None and kind in _KINDS_WITH_CLEAR_SECTOR}
        if (
            len(sectors) == 1
            and not any(inputs.get(row_field.name, ()))
            and (sector_inputs := convert_cell(row_field, sectors.pop()))
        ):
            inputs.update(sector_inputs)
            count += 1
    placeholders = {"label": sector_field.label, "count": count, "list": office_field.label}
    return [str(_("“%(label)s” of %(count)s rows is taken from “%(list)s”.", **placeholders))] if count else []

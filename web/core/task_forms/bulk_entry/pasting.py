"""Puts pasted table lines into the rows of a form's list as if they had been typed, and undoes a paste.

A list either has fixed rows or is extensible. Its input `<list>:row` holds the row IDs, and a cell's input is named
`<list>:<row ID>:<key>`. Rows that a user adds have the IDs n0, n1 and so on.

If a table has fixed rows, pasted names that match no row go into the table that it names as `others`. An undo removes
the rows that the paste added and restores the cells that it filled.
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Final

from flask_babel import gettext as _
from flask_babel import ngettext

from saanphaen.web.core.task_forms.bulk_entry.known_rows import CHOICES, NAME_SEPARATOR
from saanphaen.web.core.task_forms.bulk_entry.paste_report import CellConverter, FormInputs, PasteReport, Remark
from saanphaen.web.core.task_forms.bulk_entry.repeated_lines import describe_repeated_lines, find_repeated_lines
from saanphaen.web.core.task_forms.bulk_entry.table_pasting import add_rows, paste_cells, supports_cell_paste
from saanphaen.web.core.task_forms.field_tree import MAX_ROWS, FieldNode, Tree
from saanphaen.web.core.task_forms.schema import Field, FieldType, Option
from saanphaen.web.core.task_forms.values import RawInputs, plain_digits, value_to_inputs
from saanphaen.workflows.core.numbers import without_exponent
from saanphaen.workflows.core.thai import canonical, tidy
from saanphaen.workflows.imports.readers.pasted.rows import PastedLine, match_lines_to_rows, read_lines, without_name
from saanphaen.workflows.imports.readers.values.date_order import writes_month_first
from saanphaen.workflows.imports.readers.values.dates import read_date_cell

UNPASTE: Final = "unpaste"
"""The input name suffix of the undo button, whose value records what the paste changed."""

PASTED: Final = "pasted"
"""The input name suffix for the text that was pasted into a list."""
FILL: Final = "fill"
"""The input name suffix of the button that puts the pasted text into the rows."""
_TEXT_INPUT_TYPES: Final = frozenset({FieldType.TEXTFIELD, FieldType.TEXTAREA, FieldType.NUMBER})
_CHOICES: Final = frozenset({FieldType.RADIO, FieldType.SELECT, FieldType.REFERENCE})
# Thai particles that do not change an answer: รับไว้, มาแล้ว.
_PARTICLES: Final = re.compile("ไว้|แล้ว|ครับ|ค่ะ")
OptionsOf = Callable[[Field], Sequence[Option]]


def encode_undo_data(names: Sequence[str], before: RawInputs, after: RawInputs) -> str:
    """Return the value of the undo button for the named lists, or "" if the paste changed nothing."""
    changes = [_list_changes(name, before, after) for name in names]
    return json.dumps({**changes[0], "others": changes[1:]}) if any(any(change.values()) for change in changes) else ""


def _list_changes(name: str, before: RawInputs, after: RawInputs) -> dict[str, object]:
    """Return the rows that a paste added to a list and the previous values of the cells that it changed."""
    rows_input = f"{name}:row"
    added = set(after.get(rows_input, ())) - set(before.get(rows_input, ()))
    ignored_rows = {"", *added}
    previous_values = {
        cell: "".join(before.get(cell, ()))
        for cell in after
        if _row_of(name, cell) not in ignored_rows and "".join(after[cell]) != "".join(before.get(cell, ()))
    }
    return {"added": sorted(added), "stood": previous_values}


def undo_paste(names: Sequence[str], undo_data: str, inputs: dict[str, Sequence[str]]) -> bool:
    """Undo a paste, keeping later edits to other cells. Return False if `undo_data` is invalid."""
    try:
        first_change = json.loads(undo_data)
        changes = [
            ({str(row) for row in change["added"]}, {cell: str(text) for cell, text in change["stood"].items()})
            for change in (first_change, *first_change.get("others", ()))
        ]
    except (ValueError, TypeError, KeyError, AttributeError, RecursionError):
        return False
    for name, (added, previous_values) in zip(names, changes, strict=False):
        _revert_list(name, added, previous_values, inputs)
    return True


def _revert_list(name: str, added: set[str], previous_values: dict[str, str], inputs: dict[str, Sequence[str]]) -> None:
    for cell in [cell for cell in inputs if _row_of(name, cell) in added]:
        del inputs[cell]
    if added:
        inputs[f"{name}:row"] = [row for row in inputs.get(f"{name}:row", ()) if row not in added]
    inputs.update({cell: [text] for cell, text in previous_values.items() if _row_of(name, cell)})


def _row_of(name: str, cell: str) -> str:
    """Return the ID of the row to which an input belongs, or "" if it is in no row of this list."""
    row, separator, _key = cell.removeprefix(f"{name}:").partition(":")
    return row if separator and cell.startswith(f"{name}:") else ""


@dataclass(frozen=True, slots=True)
class Filled:
    """The result of a paste or other bulk entry. `left` holds messages about the lines that were not applied."""

    message: str
    left: Sequence[str]
    is_done: bool = True  # False if there was an error and nothing was applied.
    way_back: str = ""  # The value of the undo button.
    about: Mapping[str, Sequence[str]] | None = None  # The inputs to fill in, for each message in `left`.

    @property
    def remarks(self) -> list[Remark]:
        """The remarks that the user should review."""
        return [Remark(text, (self.about or {}).get(text, ())) for text in self.left]


def apply_pastes(tree: Tree, typed: RawInputs, options: OptionsOf) -> tuple[RawInputs, dict[str, Filled]]:
    """Return the inputs with the pasted lines applied, and the result for each list by node ID.

    Rows that no line matches keep their input. If a line matches a row but cannot be read, the row is cleared so that
    its old value does not look pasted. If no line can be read, nothing changes.
    """
    inputs: dict[str, Sequence[str]] = dict(typed)
    results: dict[str, Filled] = {}
    for node in tree.walk():
        name = node.field.name
        if not node.field.pasted or node.row:
            continue
        button_pressed = bool(inputs.pop(f"{name}:{FILL}", ()))
        text = "".join(inputs.pop(f"{name}:{PASTED}", ()))
        lists = [name]
        if others := find_others_table(node.field, tree):
            lists.append(others.field.name)
        if undo_paste(lists, "".join(inputs.pop(f"{name}:{UNPASTE}", ())), inputs):
            results[node.id] = Filled(_("The paste has been undone."), ())
        elif text.strip():
            before = dict(inputs)
            results[node.id] = replace(
                _paste_into_list(node, read_lines(text), inputs, options, tree),
                way_back=encode_undo_data(lists, before, inputs),
            )
        elif button_pressed:
            results[node.id] = Filled(_("Paste the lines first, then put them into the rows."), ())
    return inputs, results


def _paste_into_list(
    node: FieldNode, lines: Sequence[PastedLine], inputs: dict[str, Sequence[str]], options: OptionsOf, tree: Tree
) -> Filled:
    """Write pasted lines into the inputs of one list and describe the result."""
    month_first = writes_month_first(cell for line in lines for cell in line.cells)
    if supports_cell_paste(node.field):
        convert_cell = partial(_cell_to_inputs, options=options, month_first=month_first)
        return _paste_into_table(node, lines, inputs, convert_cell, tree)
    return _paste_line_by_line(node, lines, inputs, options, month_first=month_first)


def _paste_into_table(
    node: FieldNode,
    lines: Sequence[PastedLine],
    inputs: dict[str, Sequence[str]],
    convert_cell: CellConverter,
    tree: Tree,
) -> Filled:
    """Write each pasted cell into its column of a table."""
    fixed_lists = [other_node for other_node in tree.walk() if other_node.field.fixed_rows and not other_node.row]
    report = paste_cells(node, lines, inputs, convert_cell, fixed_lists)
    others = find_others_table(node.field, tree)
    has_others = others is not None and add_unlisted_attendees(others, report, inputs, convert_cell)
    remarks = (
        *_describe_lines(report.overflow),
        *(_describe_unmatched_line(line, node.field, tree) for line in report.unmatched),
        *report.remarks,
    )
    if report.refusal:
        return Filled(report.refusal, (), is_done=False)
    if (report.unmatched or has_others) and not report.count and not report.unreadable_count:
        return Filled(_("No pasted line names a row of this list."), remarks)
    return Filled(
        _summary_message(
            report.count,
            len(report.overflow) + report.unreadable_count,
            report.repeated_count,
            is_emptied=bool(report.inputs_by_remark),
        ),
        remarks,
        about=report.inputs_by_remark,
    )


def _paste_line_by_line(
    node: FieldNode,
    lines: Sequence[PastedLine],
    inputs: dict[str, Sequence[str]],
    options: OptionsOf,
    *,
    month_first: bool,
) -> Filled:
    """Assign each line to a row of a list that takes no cells, and fill the row's fields in order."""
    before = dict(inputs)
    assignments: list[tuple[Sequence[FieldNode], PastedLine, Sequence[str]]]
    repeated_indexes: set[int] = set()
    if node.field.fixed_rows:
        names = [_row_name(row) for row in node.children]
        placed = match_lines_to_rows(lines, names)
        assignments = [
            (node.children[row].children, line, without_name(line, names[row])) for row, line in placed.rows.items()
        ]
        unread_lines = list(placed.unmatched)
        unmatched_names = [name for row, name in enumerate(names) if row not in placed.rows]
    else:
        line_inputs = [
            _row_inputs_from_cells(node.field.children, line.cells, options, month_first=month_first) or {}
            for line in lines
        ]
        repeated_indexes = find_repeated_lines(node.field, line_inputs, inputs)
        added_rows, unread_lines = _new_rows(
            node.field, [line for index, line in enumerate(lines) if index not in repeated_indexes], inputs
        )
        assignments = [(fields, line, line.cells) for fields, line in added_rows]
        unmatched_names = []
    count = 0
    for fields, line, cells in assignments:
        row_inputs = _row_inputs_from_cells([child.field for child in fields], cells, options, month_first=month_first)
        if row_inputs is None:
            unread_lines.append(line)
            if node.field.fixed_rows:
                inputs |= {
                    name: [""] for child in fields if child.field.has_value for name in _inputs_of(child.field, inputs)
                }
            continue
        inputs |= row_inputs
        count += 1
    if node.field.fixed_rows and not count:
        _restore(node.field, before, inputs)
    remarks = _describe_lines(unread_lines)
    if len(unmatched_names) <= count:  # Otherwise the paste was evidently meant for only some rows.
        remarks += tuple(
            str(_("No line for “%(name)s”: its value is unchanged.", name=name)) for name in unmatched_names
        )
    return Filled(_summary_message(count, len(unread_lines), len(repeated_indexes)), remarks)


def _restore(list_field: Field, before: RawInputs, inputs: dict[str, Sequence[str]]) -> None:
    """Reset the inputs of a list to their previous values."""
    for name in _inputs_of(list_field, inputs):
        if name in before:
            inputs[name] = before[name]
        else:
            del inputs[name]


def _describe_unmatched_line(line: PastedLine, list_field: Field, tree: Tree) -> str:
    """Return the message for a line that matches no row, suggesting a text area in which to note it instead."""
    column_label = next((child.label for child in reversed(list_field.children) if child.shown), list_field.label)
    message = _(
        "Line %(number)s: “%(text)s” was not found among “%(label)s”.",
        number=line.number,
        text=line.text,
        label=column_label,
    )
    text_areas = (
        node.field for node in tree.walk() if tree.row_of(node) is None and node.field.type is FieldType.TEXTAREA
    )
    text_area_label = next((text_area.label for text_area in text_areas if text_area.has_value), None)
    if text_area_label is None:
        return str(message)
    advice = _("If it is none of them, write it down in “%(label)s”.", label=text_area_label)
    return f"{message} {advice}"


def _inputs_of(field: Field, typed: RawInputs) -> list[str]:
    return [name for name in typed if name == field.name or name.startswith(f"{field.name}:")]


def _new_rows(
    parent: Field, lines: Sequence[PastedLine], inputs: dict[str, Sequence[str]]
) -> tuple[list[tuple[Sequence[FieldNode], PastedLine]], list[PastedLine]]:
    """Add a row for each line to an extensible list. Return the new rows and the lines beyond the row limit.

    A line that repeats the field labels is skipped.
    """
    labels = [canonical(child.label) for child in parent.children]
    source_labels = [canonical(child.untranslated.label) for child in parent.children]
    lines = [
        line for line in lines if line.text and [cell for cell in line.cells if cell] not in (labels, source_labels)
    ]
    existing_rows = list(inputs.get(f"{parent.name}:row", ()))
    first_number = 1 + max(
        (int(row[1:]) for row in existing_rows if row.startswith("n") and row[1:].isdecimal()), default=-1
    )
    names = [f"n{first_number + number}" for number in range(min(len(lines), MAX_ROWS - len(existing_rows)))]
    inputs[f"{parent.name}:row"] = [*existing_rows, *names]
    rows = [[FieldNode(child.in_row(parent, name)) for child in parent.children] for name in names]
    return list(zip(rows, lines, strict=False)), list(lines[len(rows) :])


def _row_inputs_from_cells(
    fields: Sequence[Field], cells: Sequence[str], options: OptionsOf, *, month_first: bool
) -> dict[str, Sequence[str]] | None:
    """Return the inputs of a row from cells taken in order, or None if the assignment is ambiguous."""
    input_fields = [field for field in fields if field.has_value]
    row_inputs: dict[str, Sequence[str]] = {}
    remaining_cells = [cell for cell in cells if cell]
    for field in input_fields:
        readable = (
            (index, _cell_to_inputs(field, cell, options, month_first=month_first))
            for index, cell in enumerate(remaining_cells)
        )
        index, field_inputs = next(
            ((index, field_inputs) for index, field_inputs in readable if field_inputs), (0, None)
        )
        if field_inputs is None:
            continue
        row_inputs |= field_inputs
        remaining_cells = remaining_cells[index + 1 :]
    only_field = input_fields[0] if len(input_fields) == 1 else None
    if only_field is not None and any(
        _cell_to_inputs(only_field, cell, options, month_first=month_first) for cell in remaining_cells
    ):
        return None  # For example, the line has two dates but the row takes one.
    return row_inputs or None


def _cell_to_inputs(field: Field, cell: str, options: OptionsOf, *, month_first: bool) -> Mapping[str, Sequence[str]]:
    """Return the inputs that a user would have typed for a cell, or nothing if it does not fit the field."""
    if field.type is FieldType.DATETIME and field.subtype == "date":
        date_range = read_date_cell(cell, month_first=month_first)
        return (
            value_to_inputs(field, date_range.first)
            if date_range is not None and date_range.first == date_range.last
            else {}
        )
    if field.type in _CHOICES:
        text = canonical(cell)
        variants = {text, _PARTICLES.sub("", text).strip() or text}
        matches = [
            option
            for option in options(field)
            if text in map(canonical, (option.label, option.source_label, option.code))
        ][:1]
        # Without an exact match, try the option's synonyms (`also`).
        matches = matches or [
            option for option in options(field) if variants & {*map(canonical, (option.source_label, *option.also))}
        ]
        return {field.name: [matches[0].code]} if len(matches) == 1 else {}  # Ambiguous words select nothing.
    if field.type is FieldType.NUMBER and not any(char.isdecimal() for char in plain_digits(cell)):
        return {}
    return (
        {field.name: [cell if field.type is FieldType.TEXTAREA else tidy(cell)]}
        if field.type in _TEXT_INPUT_TYPES
        else {}
    )


def _row_name(row: FieldNode) -> str:
    """Return the name of a row, which consists of the values of its display-only fields."""
    texts = (str(without_exponent(row.base.get(child.field.key) or "")) for child in row.children if child.field.shown)
    return " ".join(filter(None, texts))


def _summary_message(count: int, unread_count: int, repeated: int, *, is_emptied: bool = False) -> str:
    if not (count or repeated or is_emptied):
        return str(_("None of the pasted lines could be read. What was there stays."))
    applied_message = ngettext(
        "%(num)d line was put into its row. Please check it.",
        "%(num)d lines were put into their rows. Please check them.",
        count,
    )
    unread_message = (
        ngettext("%(num)d line could not be read.", "%(num)d lines could not be read.", unread_count)
        if unread_count
        else ""
    )
    return " ".join(
        filter(
            None,
            [applied_message if count else "", describe_repeated_lines(repeated) if repeated else "", unread_message],
        )
    )


def _describe_lines(lines: Sequence[PastedLine]) -> tuple[str, ...]:
    ordered = sorted(lines, key=lambda line: line.number)
    return tuple(str(_("Line %(number)s: %(text)s", number=line.number, text=line.text)) for line in ordered)


def find_others_table(list_field: Field, tree: Tree) -> FieldNode | None:
    """Return the table for unmatched names. It must be extensible and start with a text field."""
    tables = (node for node in tree.walk() if node.field.table and not (node.row or node.field.fixed_rows))
    table = next((node for node in tables if node.field.key == list_field.others), None)
    return table if table is not None and table.field.children[0].type is FieldType.TEXTFIELD else None


def add_unlisted_attendees(
    others: FieldNode, report: PasteReport, inputs: FormInputs, convert_cell: CellConverter
) -> bool:
    """Move unmatched lines with the default answer, such as "attended", to `others`. Return whether any moved.

    Anyone who was absent or sent a representative must have been invited. Such a line therefore belongs to a fixed row
    that was not recognised, and is not moved.
    """
    rows = ((line.number, _attendee_cells(line, others.field, convert_cell)) for line in report.unlisted_attendees)
    attendee_lines = [PastedLine(number, cells, cells) for number, cells in rows if cells[0]]
    if not attendee_lines:
        return False
    others_report = add_rows(others, attendee_lines, inputs, convert_cell, start=(0, 0), known_values=())
    placed = {line.number for line in attendee_lines} - {line.number for line in others_report.overflow}
    report.unmatched = [line for line in report.unmatched if line.number not in placed]
    placeholders = {
        "names": "”, “".join(line.cells[0] for line in attendee_lines if line.number in placed),
        "list": others.field.label,
    }
    message = _(
        "Not found in this list, so added to “%(list)s”: “%(names)s”. Remove anyone who already has a row here.",
        **placeholders,
    )
    if placed:
        report.remarks.insert(0, message)
    report.remarks += others_report.remarks
    return bool(placed)


def _attendee_cells(line: PastedLine, table: Field, convert_cell: CellConverter) -> list[str]:
    """Convert a line into a table row of the name and office followed by the choices. Numbers are dropped."""
    cells = [cell for cell in line.cells if any(map(str.isalpha, cell))]
    choice_cells = [
        next((cell for cell in cells if form_field.type in CHOICES and convert_cell(form_field, cell)), "")
        for form_field in table.children[1:]
    ]
    return [NAME_SEPARATOR.join(dict.fromkeys(cell for cell in cells if cell not in choice_cells)), *choice_cells]

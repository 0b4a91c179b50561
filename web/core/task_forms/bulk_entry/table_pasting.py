"""Pastes cells from Excel or Word into a list that is shown as a table. Each cell keeps its column and its text.

A pasted name that reveals its sector also gets that sector. For example, ทต.คลองขุด is a local government.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from flask_babel import gettext as _

from web.core.task_forms.bulk_entry.choice_pasting import choose
from web.core.task_forms.bulk_entry.headings import columns_of, field_headed, is_heading, is_recognised
from web.core.task_forms.bulk_entry.known_rows import CHOICES, JOINT, Known, Names, known_beside, written_out
from web.core.task_forms.bulk_entry.paste_report import Put, Typed, Written, accepted_words, short
from web.core.task_forms.bulk_entry.repeated_lines import TEXTS, repeated_among
from web.core.task_forms.field_tree import MAX_ROWS, Node, typed_rows
from web.core.task_forms.schema import Field, FieldType
from workflows.imports.readers.pasted import Line, counts
from workflows.imports.readers.pasted_paragraphs import rejoined
from workflows.organization.roles import UnitKind
from workflows.organization.structure.office_kinds import kind_of
from workflows.organization.structure.offices import SECTORS

_SURE: Final = frozenset({UnitKind.LOCAL, UnitKind.DISTRICT, UnitKind.BUSINESS})
"""An agency may be central, regional or an enterprise, and a club may be one of traders."""

AT: Final = "pasted-at"
"""Part of the name under which a list is told in which of its inputs somebody pasted."""
_TITLE_LINES: Final = 5  # so many may stand above the headings


def takes_cells(entry: Field) -> bool:
    """Tell whether a list is a table of any number of rows, or asks one choice, maybe with its reason, of its own."""
    asked = _asked(entry)
    if asked and asked[-1].key == asked[0].reason_key:
        asked = asked[:-1]
    return entry.table and (not entry.fixed_rows or (len(asked) == 1 and asked[0].type in CHOICES))


def put_cells(node: Node, lines: Sequence[Line], now: Typed, written: Written, beside: Sequence[Node]) -> Put:
    """Write pasted lines into what is typed, from the cell on in which they were pasted; `beside` are other lists."""
    at = "".join(now.pop(f"{node.field.name}:{AT}", ())[:1])
    cells = (
        (down, across)
        for down, row in enumerate(node.children)
        for across, child in enumerate(child for child in row.children if child.field.has_value)
        if at in child.field.names()
    )
    row, column = next(cells, (0, 0))
    totals, lines = [line.text for line in lines if line.is_total], [line for line in lines if not line.is_total]
    if node.field.fixed_rows:
        put = choose(node, lines, now, written, first=row)
    else:
        above = _above_headings(lines, node.field, written)
        rows, further = _whole_rows(lines[above:], node.field, written)
        put = add_rows(node, rows, now, written, start=(row, column), known=known_beside(_asked(node.field), beside))
        put.tell_joined(further)
        put.leave_out_titles(lines[:above])
    put.remarks += [_("“%(text)s” is a total and was left out.", text=text) for text in totals]
    return put


def _above_headings(lines: Sequence[Line], parent: Field, written: Written) -> int:
    """Return how many lines stand above the headings, as a title does: narrower than they are, and with no choice."""
    choices = [entry for entry in _asked(parent) if entry.type in CHOICES]
    widest = 0
    for index, line in enumerate(lines[: _TITLE_LINES + 1]):
        cells = [cell for cell in line.cells if cell]
        called = sum(is_heading(cell, parent.children) for cell in cells)
        if called > 1 and len(cells) > widest and _is_heading(line, parent.children, written):
            return index
        if any(written(entry, cell) for entry in choices for cell in cells):
            break
        widest = max(widest, len(cells))
    return 0


def _whole_rows(lines: Sequence[Line], parent: Field, written: Written) -> tuple[list[Line], list[Line]]:
    """Return the rows of a table, with its headings once, and the lines that were further paragraphs of a cell."""
    asked = _asked(parent)
    takes_paragraphs = any(entry.type is FieldType.TEXTAREA for entry in asked)

    def stands_alone(line: Line) -> bool:
        chooses = asked[0].type in CHOICES and written(asked[0], line.cells[0])
        return bool(chooses) or (len(line.cells) > 1 and _is_heading(line, parent.children, written))

    is_headed = bool(lines) and _is_heading(lines[0], parent.children, written)
    rows, further = rejoined(lines, stands_alone, is_headed=is_headed) if takes_paragraphs else (list(lines), [])
    rows = [line for line in rows if line.text]
    if rows and is_headed:
        rows[1:] = [line for line in rows[1:] if line.cells != rows[0].cells]
    return rows, further


def add_rows(
    node: Node, lines: Sequence[Line], now: Typed, written: Written, *, start: tuple[int, int], known: Sequence[Known]
) -> Put:
    """Give each line the next row in which its cells are free, else a new one: nothing typed is written over."""
    parent, put = node.field, Put()
    headings: Sequence[str] = ()
    unfit: dict[int, list[tuple[int, str]]] = {}  # by column: row and text
    if lines and _is_heading(lines[0], parent.children, written):
        headings, lines = lines[0].cells, lines[1:]
        columns = _by_headings(headings, _asked(parent), put)
    else:
        columns = _in_order(lines, _asked(parent), written, first=start[1])
    rows = list(dict.fromkeys([*(row.row for row in node.children), *typed_rows(parent, now)]))  # another paste's too
    free = [row for row in rows[start[0] :] if _is_free(parent, row, columns, now)]
    number = max((int(row[1:]) for row in rows if row.startswith("n")), default=-1)
    names, filled = Names(parent, rows, now), list[str]()
    again = _repeated(parent, lines, columns, now, written, free=free)
    for at, line in enumerate(lines):
        joined = _joined(line.written, columns)
        if (same := names.row_of(joined, columns)) is not None or at in again:
            put.repeated += 1
            put.remarks += filter(None, [same])
            continue
        if not any(cell for cell, column in zip(joined, columns, strict=False) if column):
            told = _("“%(text)s” appears in no column of this list and was left out.", text=line.text)
            put.remarks += [] if counts(line.text) else [told]
            continue
        if not free and len(rows) >= MAX_ROWS:
            put.left.append(line)
            continue
        rows += [] if free else [f"n{(number := number + 1)}"]
        row = free.pop(0) if free else rows[-1]
        put.count += 1
        filled.append(row)
        put.remarks += names.add(joined, columns, rows.index(row) + 1)
        for place, cell in enumerate(joined):
            column = columns[place] if place < len(columns) else None
            entry = written(column.in_row(parent, row), cell) if column and cell else {}
            now.update(entry)
            if cell and not entry and not (place == 0 and column is None and counts(cell)):
                unfit.setdefault(place, []).append((rows.index(row) + 1, cell))
    taken_over = [told for one in known if (told := _take_over(one, parent, filled, now, written))]
    taken_over += sectors_by_name(parent, filled, now, written)
    _tell_lacking(parent, columns if headings else _asked(parent), filled, now, put)
    put.remarks += taken_over
    for place, cells in sorted(unfit.items()):
        if (column := columns[place] if place < len(columns) else None) is None:
            put.remarks.append(_without_field(cells, "".join(headings[place : place + 1]) or str(place + 1)))
        else:
            _tell_unfit(cells, [column.in_row(parent, rows[number - 1]) for number, _text in cells], now, put)
    now[f"{parent.name}:row"] = rows
    return put


def _by_headings(headings: Sequence[str], asked: Sequence[Field], put: Put) -> list[Field | None]:
    """Return the field of each column, and tell of those that are only guessed."""
    columns = columns_of(headings, asked)
    for heading, column in zip(headings, columns, strict=True):
        if column is not None and heading and not is_recognised(heading, asked):
            put.tell_guessed(heading, column)
    return columns


def _repeated(
    parent: Field,
    lines: Sequence[Line],
    columns: Sequence[Field | None],
    now: Typed,
    written: Written,
    *,
    free: Sequence[str],
) -> set[int]:
    """Return the places of the lines that stand in a row already; a column beside others must keep its order."""
    if not all(_is_free(parent, row, _asked(parent), now) for row in free[: len(lines)]):
        return set()
    said = []
    for line in lines:
        inputs: Typed = {column.name: () for column in columns[: len(line.cells)] if column and column.type in TEXTS}
        for column, cell in zip(columns, _joined(line.written, columns), strict=False):
            inputs.update(written(column, cell) if column and cell else {})
        said.append(inputs)
    again = repeated_among(parent, said, now)
    return again if len(again) == len(lines) or any(len(inputs) > 1 for inputs in said) else set()


def _take_over(known: Known, parent: Field, rows: Sequence[str], now: Typed, written: Written) -> str:
    """Fill in what pasted rows lack and another list knows of whom they name; returns what is to be said of it."""
    count = 0
    for row in rows:
        words = known.of("".join(now.get(known.by.in_row(parent, row).name, ())))
        if words and _is_free(parent, row, [known.field], now):
            entry = written(known.field.in_row(parent, row), words)
            now.update(entry)
            count += bool(entry)
    facts = {"label": known.field.label, "count": count, "list": known.told_in}
    return str(_("“%(label)s” of %(count)s rows is taken from “%(list)s”.", **facts)) if count else ""


def _joined(cells: Sequence[str], columns: Sequence[Field | None]) -> list[str]:
    """Return the cells of a line with those that are for one field, as a name and its office, together in the first."""
    joined = list(cells)
    for place, column in enumerate(columns[: len(cells)]):
        if column is not None and (first := columns.index(column)) < place:
            between = "\n" if column.type is FieldType.TEXTAREA else JOINT
            joined[first], joined[place] = between.join(dict.fromkeys(filter(None, [joined[first], cells[place]]))), ""
    return joined


def _in_order(lines: Sequence[Line], asked: Sequence[Field], written: Written, *, first: int) -> list[Field | None]:
    """Return the field of each column from the one in which it was pasted, or from as far left as they need."""
    width = max((len(line.cells) for line in lines), default=0)
    takes_numbers = asked[first].type is FieldType.NUMBER and width <= len(asked)
    counted = width > 1 and not takes_numbers and all(counts(line.cells[0]) for line in lines)
    width -= counted
    first = max(0, min(first, len(asked) - width))
    if first + width < len(asked) and asked[first].type in CHOICES:
        # A table of the office may have no column for the choice with which ours begins.
        first += not any(written(asked[first], cell) for line in lines for cell in line.cells[counted : counted + 1])
    return [*([None] if counted else []), *asked[first:]]


def _is_heading(line: Line, fields: Sequence[Field], written: Written) -> bool:
    """Tell whether half of a line's cells are what columns are called, and none is a choice that heads none."""
    cells = [cell for cell in line.cells if cell]
    called = [cell for cell in cells if is_heading(cell, fields)]
    chosen = [cell for cell in cells for entry in fields if entry.type in CHOICES and written(entry, cell)]
    return 2 * len(called) >= len(cells) and set(chosen) <= set(called) and (not chosen or len(called) == len(cells))


def _is_free(parent: Field, row: str, columns: Sequence[Field | None], now: Typed) -> bool:
    names = (name for column in columns if column for name in column.in_row(parent, row).names())
    return not any("".join(now.get(name, ())).strip() for name in names)


def _asked(parent: Field) -> list[Field]:
    return [child for child in parent.children if child.has_value]


def _tell_lacking(parent: Field, columns: Sequence[Field | None], rows: Sequence[str], now: Typed, put: Put) -> None:
    """Ask for what is needed and has no column."""
    for entry in (entry for entry in _asked(parent) if entry.required and entry not in columns):
        if empty := [entry.in_row(parent, row).names()[0] for row in rows if _is_free(parent, row, [entry], now)]:
            put.ask(_("The pasted table has no column for “%(label)s”: please fill it in.", label=entry.label), empty)


def _without_field(cells: Sequence[tuple[int, str]], heading: str) -> str:
    """Say once of a pasted column that its cells went nowhere."""
    (number, cell), *more = cells
    if not more:
        return str(_("Row %(number)s: there is no column for “%(text)s”.", number=number, text=cell))
    facts = {"heading": heading, "count": len(cells), "text": short(cell)}
    return str(
        _("Column “%(heading)s” has no field here: %(count)s cells, such as “%(text)s”, were left out.", **facts)
    )


def _tell_unfit(cells: Sequence[tuple[int, str]], inputs: Sequence[Field], now: Typed, put: Put) -> None:
    """Say once of a pasted column which of its cells have left their inputs empty, and what would fit."""
    names = [entry.names()[0] for entry in inputs]
    empty = {name: cell for name, cell in zip(names, cells, strict=True) if not any(now.get(name, ()))}
    if empty:
        put.ask(_not_taken([*empty.values()], inputs[0]), empty)


def _not_taken(cells: Sequence[tuple[int, str]], column: Field) -> str:
    numbers, label = ", ".join(str(row) for row, _text in cells), column.label
    texts = "”, “".join(dict.fromkeys(text for _row, text in cells))
    if len(cells) > 1:
        told = _("Rows %(numbers)s: “%(texts)s” do not fit “%(label)s”.", numbers=numbers, texts=texts, label=label)
    else:
        told = _("Row %(number)s: “%(text)s” does not fit “%(label)s”.", number=numbers, text=texts, label=label)
    return f"{told} {accepted_words(column, texts)}".strip()


def sectors_by_name(parent: Field, rows: Sequence[str], now: Typed, written: Written) -> list[str]:
    """Fill in the sector of those rows that have none and whose office tells it; returns what is to be said of it."""
    asked = [child for child in parent.children if child.has_value]
    sector, naming = field_headed("ภาคส่วน", asked), field_headed("หน่วยงาน", asked)
    if sector is None or naming is None:
        return []
    count = 0
    for row in rows:
        entry, name = sector.in_row(parent, row), "".join(now.get(naming.in_row(parent, row).name, ()))
        kinds = (kind_of(written_out(part)) for part in name.split(JOINT))
        told = {SECTORS[kind] for kind in kinds if kind is not None and kind in _SURE}
        if len(told) == 1 and not any(now.get(entry.name, ())) and (inputs := written(entry, told.pop())):
            now.update(inputs)
            count += 1
    facts = {"label": sector.label, "count": count, "list": naming.label}
    return [str(_("“%(label)s” of %(count)s rows is taken from “%(list)s”.", **facts))] if count else []

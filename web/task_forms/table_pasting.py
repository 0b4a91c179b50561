"""Cells of Excel or Word that are pasted into a list shown as a table: each keeps its column and its text."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Final

from flask_babel import gettext as _

from web.task_forms.headings import columns_of, is_heading
from web.task_forms.known_rows import CHOICES, JOINT, Known, Names, known_beside, written_out
from web.task_forms.repeated_lines import TEXTS, repeated_among
from web.task_forms.schema import Field, FieldType
from web.task_forms.tree import MAX_ROWS, Node, typed_rows
from workflows.lists.pasted import Line, row_holding, row_named

AT: Final = "pasted-at"
"""Part of the name under which a list is told in which of its inputs somebody pasted."""
Typed = dict[str, Sequence[str]]
Written = Callable[[Field, str], Mapping[str, Sequence[str]]]
"""Answers what the inputs of a field hold for a cell; nothing where it does not fit."""
_TITLE_LINES: Final = 5  # so many may stand above the headings


@dataclass(slots=True)
class Put:
    """How many lines went into rows, which into none, and what is to be looked at."""

    count: int = 0
    repeated: int = 0  # stood in a row already
    left: list[Line] = field(default_factory=list)
    strangers: list[Line] = field(default_factory=list)  # were read, and name nobody of a list with fixed rows
    remarks: list[str] = field(default_factory=list)
    columns: Sequence[Field | None] = ()  # of a list with fixed rows, by the headings that were pasted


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
    above = _above_headings(lines, node.field, written)
    titles, lines = [line.text for line in lines[:above] if line.text], lines[above:]
    totals, lines = [line.text for line in lines if line.is_total], [line for line in lines if not line.is_total]
    if node.field.fixed_rows:
        put = _choose(node, lines, now, written, first=row)
    else:
        known = known_beside(_asked(node.field), beside)
        put = add_rows(node, [line for line in lines if line.text], now, written, start=(row, column), known=known)
    put.remarks += [_("“%(text)s” stands above the headings and was left out.", text=text) for text in titles]
    put.remarks += [_("“%(text)s” is a total and was left out.", text=text) for text in totals]
    return put


def _above_headings(lines: Sequence[Line], parent: Field, written: Written) -> int:
    """Return how many lines stand above the headings, as a title does: narrower than they are, and with no choice."""
    choices = [entry for entry in _asked(parent) if entry.type in CHOICES]
    widest = 0
    for index, line in enumerate(lines[: _TITLE_LINES + 1]):
        cells = [cell for cell in line.cells if cell]
        called = sum(is_heading(cell, parent.children) for cell in cells)
        heads = (called > 1 and len(cells) > widest) or (parent.fixed_rows and index > 0 and called == len(cells) > 0)
        if heads and _is_heading(line, parent.children, written):
            return index
        if any(written(entry, cell) for entry in choices for cell in cells):
            break
        widest = max(widest, len(cells))
    return 0


def _choose(node: Node, lines: Sequence[Line], now: Typed, written: Written, *, first: int) -> Put:
    """Set the choice of each row that a line names; lines that hold nothing but a choice go in order."""
    asked, *why = _asked(node.field)
    naming = [child for child in node.field.children if child.shown][-1:]
    names = [" ".join(str(row.base.get(one.key) or "") for one in naming) for row in node.children]
    columns: list[Field | None] = []
    headings: Sequence[str] = ()
    if lines and _is_heading(lines[0], node.field.children, written):
        headings, columns = lines[0].cells, columns_of(lines[0].cells, node.field.children)
        first, lines = first - lines[0].number, lines[1:]
    said = [[cell for cell in line.cells if cell and written(asked, cell)] for line in lines]
    because = [_reason_at(line, own, columns, why) for line, own in zip(lines, said, strict=True)]
    rest = [
        [cell for place, cell in enumerate(line.cells) if cell and cell not in own and place != at]
        for line, own, at in zip(lines, said, because, strict=True)
    ]
    named = _rows_named(rest, names)
    if all(one.type is not FieldType.TEXTAREA for one in naming):  # any word may occur in a long text
        named = _with_parts(named, rest, names)
    is_proposed = all(row.base.get(asked.key) for row in node.children)
    if is_proposed and not any(said) and _only_names(node, zip(headings, columns, strict=True), rest, named, names):
        return replace(_tick_off(node, zip(lines, named, strict=True), names, now, written), columns=columns)
    beside = (cell for cells, own in zip(rest, said, strict=True) if own for cell in cells)
    in_order = all(row is None for row in named) and all(map(_counts, beside))
    put, taken = Put(columns=columns), set[int]()
    for index, line in enumerate(lines):
        row = first + line.number - 1 if in_order else named[index]
        if not line.text:
            continue
        if row is None or row >= len(names) or row in taken:
            is_stranger = row is None and said[index] and not all(map(_counts, rest[index]))
            (put.strangers if is_stranger else put.left).append(line)
            continue
        taken.add(row)
        entry = asked.in_row(node.field, node.children[row].row)
        if len(set(said[index])) == 1:
            now.update(written(entry, said[index][0]))
            if (at := because[index]) is not None:
                _add_text(why[0].in_row(node.field, node.children[row].row), line.written[at], now)
            put.count += 1
        else:
            now[entry.name] = [""]  # what stood there is not what was pasted
            put.left.append(line)
    if len(names) - len(taken) <= put.count:  # else only some rows were meant
        is_unsure = not in_order and any(own and row is None for own, row in zip(said, named, strict=True))
        passed_over = ((node.children[row], name) for row, name in enumerate(names) if row not in taken)
        put.remarks += [_pass_over(row, asked, name, now, is_unsure=is_unsure) for row, name in passed_over]
    return put


def _only_names(
    node: Node,
    headed: Iterable[tuple[str, Field | None]],
    lines: Sequence[Sequence[str]],
    named: Sequence[int | None],
    names: Sequence[str],
) -> bool:
    """Tell whether lines name rows and hold no answer: no column is headed so, or nothing stands behind the name."""
    if all(row is None for row in named):
        return False
    if columns := [column for heading, column in headed if is_heading(heading, node.field.children)]:
        return _asked(node.field)[0] not in columns
    last = [cells[-1:] for cells in lines]
    ending = _with_parts(_rows_named(last, names), last, names)
    return all(row in (None, end) for row, end in zip(named, ending, strict=True))


def _tick_off(
    node: Node, named: Iterable[tuple[Line, int | None]], names: Sequence[str], now: Typed, written: Written
) -> Put:
    """Read a list of names, as people sign it: what is proposed holds of the rows that it names, and of no other."""
    asked, put, taken = _asked(node.field)[0], Put(), set[int]()
    for line, at in named:
        if at is not None:
            row = node.children[at]
            now.update(written(asked.in_row(node.field, row.row), str(row.base[asked.key])))
            taken.add(at)
            put.count += 1
        elif line.text:
            put.strangers.append(line)
    told = _("The list has only names: those on it get the proposed answer for “%(label)s”.", label=asked.label)
    others = ((node.children[at], name) for at, name in enumerate(names) if at not in taken)
    put.remarks += [told, *(_pass_over(row, asked, name, now, is_unsure=True) for row, name in others)]
    return put


def _pass_over(row: Node, asked: Field, name: str, now: Typed, *, is_unsure: bool) -> str:
    """Say that no line names a row; where one that was not read may be its own, what was only proposed is emptied."""
    (entry,) = (child.field for child in row.children if child.field.key == asked.key)
    proposed = row.base.get(asked.key)
    if is_unsure and proposed and list(now.get(entry.name, ())) == [proposed]:
        now[entry.name] = [""]
        return str(_("No line was found for “%(name)s”: please choose its answer.", name=name))
    return str(_("No line for “%(name)s”: what stood there stays.", name=name))


def _rows_named(lines: Sequence[Sequence[str]], names: Sequence[str]) -> list[int | None]:
    """Return the row that each line names; rows of the same words are taken one after the other."""
    found: list[int | None] = []
    names = [written_out(name) for name in names]
    offices = [name.rpartition(JOINT)[2] for name in names]
    for line in lines:
        cells = [written_out(cell) for cell in line]
        row = row_named(cells, names)
        if row is None and offices != names:
            row = row_named(cells, offices)
            row = row if row is not None and offices.count(offices[row]) == 1 else None
        if row is not None and row in found:
            row = next((at for at, name in enumerate(names) if name == names[row] and at not in found), row)
        found.append(row)
    return found


def _with_parts(named: Sequence[int | None], lines: Sequence[Sequence[str]], names: Sequence[str]) -> list[int | None]:
    """Give a line that names no row the one of whose name it has a part, unless another line may mean that too."""
    names = [written_out(name) for name in names]
    meant = [
        row_holding([written_out(cell) for cell in line], names) if row is None else row
        for row, line in zip(named, lines, strict=True)
    ]
    return [one if meant.count(one) == 1 else row for row, one in zip(named, meant, strict=True)]


def _reason_at(line: Line, chosen: Sequence[str], columns: Sequence[Field | None], why: Sequence[Field]) -> int | None:
    """Return the place of the cell with the reason: under its heading, or without headings behind the choice."""
    if not why or not chosen or (columns and why[0] not in columns):
        return None
    at = columns.index(why[0]) if columns else line.cells.index(chosen[0]) + 1
    return at if at < len(line.cells) and line.cells[at] else None


def _add_text(entry: Field, text: str, now: Typed) -> None:
    there = "".join(now.get(entry.name, ())).strip()
    now[entry.name] = [there if text in there else f"{there}\n{text}".strip()]


def add_rows(
    node: Node, lines: Sequence[Line], now: Typed, written: Written, *, start: tuple[int, int], known: Sequence[Known]
) -> Put:
    """Give each line the next row in which its cells are free, else a new one: nothing typed is written over."""
    parent, put = node.field, Put()
    headings: Sequence[str] = ()
    unfit: dict[int, list[tuple[int, str]]] = {}  # by column: row and text
    if lines and _is_heading(lines[0], parent.children, written):
        headings, lines = lines[0].cells, lines[1:]
        columns = columns_of(headings, _asked(parent))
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
        if not free and len(rows) >= MAX_ROWS:
            put.left.append(line)
            continue
        if not free:
            number += 1
            rows.append(f"n{number}")
        row = free.pop(0) if free else rows[-1]
        put.count += 1
        filled.append(row)
        put.remarks += names.add(joined, columns, rows.index(row) + 1)
        for place, cell in enumerate(joined):
            column = columns[place] if place < len(columns) else None
            entry = written(column.in_row(parent, row), cell) if column and cell else {}
            now.update(entry)
            if cell and not entry and not (place == 0 and column is None and _counts(cell)):
                unfit.setdefault(place, []).append((rows.index(row) + 1, cell))
    taken_over = [told for one in known if (told := _take_over(one, parent, filled, now, written))]
    lacking = (entry for entry in _asked(parent) if headings and entry.required and entry not in columns)
    put.remarks += [
        _no_column(entry) for entry in lacking if any(_is_free(parent, row, [entry], now) for row in filled)
    ]
    put.remarks += taken_over
    for place, cells in sorted(unfit.items()):
        heading = "".join(headings[place : place + 1]) or str(place + 1)
        put.remarks.append(_not_taken(cells, columns[place] if place < len(columns) else None, heading))
    now[f"{parent.name}:row"] = rows
    return put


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
    counted = width > 1 and not takes_numbers and all(_counts(line.cells[0]) for line in lines)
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


def _counts(cell: str) -> bool:
    return cell.strip("().").isdecimal()


def _is_free(parent: Field, row: str, columns: Sequence[Field | None], now: Typed) -> bool:
    names = (name for column in columns if column for name in column.in_row(parent, row).names())
    return not any("".join(now.get(name, ())).strip() for name in names)


def _asked(parent: Field) -> list[Field]:
    return [child for child in parent.children if child.has_value]


def _no_column(entry: Field) -> str:
    return str(_("The pasted table has no column for “%(label)s”: please fill it in.", label=entry.label))


def _not_taken(cells: Sequence[tuple[int, str]], column: Field | None, heading: str) -> str:
    """Say once of a pasted column which of its cells went nowhere."""
    (number, cell), *more = cells
    if more and column is None:
        facts = {"heading": heading, "count": len(cells), "text": cell}
        return str(
            _("Column “%(heading)s” has no field here: %(count)s cells, such as “%(text)s”, were left out.", **facts)
        )
    if more and column is not None:
        numbers, texts = (
            ", ".join(str(row) for row, _text in cells),
            "”, “".join(dict.fromkeys(text for _row, text in cells)),
        )
        return str(
            _("Rows %(numbers)s: “%(texts)s” do not fit “%(label)s”.", numbers=numbers, texts=texts, label=column.label)
        )
    if column is None:
        return str(_("Row %(number)s: there is no column for “%(text)s”.", number=number, text=cell))
    return str(_("Row %(number)s: “%(text)s” does not fit “%(label)s”.", number=number, text=cell, label=column.label))

"""Puts pasted table lines into the rows of a form's list as if they had been typed, and undoes a paste.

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

from web.core.task_forms.bulk_entry.known_rows import CHOICES, JOINT
from web.core.task_forms.bulk_entry.paste_report import Put, Remark, Typed, Written
from web.core.task_forms.bulk_entry.repeated_lines import repeated_among, told_repeated
from web.core.task_forms.bulk_entry.table_pasting import add_rows, put_cells, takes_cells
from web.core.task_forms.field_tree import MAX_ROWS, Node, Tree
from web.core.task_forms.schema import Field, FieldType, Option
from web.core.task_forms.values import Raw, plain_digits, show_value
from workflows.core.numbers import without_exponent
from workflows.core.thai import canonical, tidy
from workflows.imports.readers.pasted import Line, place, read_lines, without_name
from workflows.imports.readers.values.date_order import writes_month_first
from workflows.imports.readers.values.dates import read_cell

UNPASTE: Final = "unpaste"
"""Part of the name of the button that does it; its value says what the paste has changed."""

PASTED: Final = "pasted"
"""Part of the name under which a list gets what was pasted."""
FILL: Final = "fill"
"""That of the button which puts it into the rows."""
_WORDS: Final = frozenset({FieldType.TEXTFIELD, FieldType.TEXTAREA, FieldType.NUMBER})
_CHOICES: Final = frozenset({FieldType.RADIO, FieldType.SELECT, FieldType.REFERENCE})
_PARTICLES: Final = re.compile("ไว้|แล้ว|ครับ|ค่ะ")  # they leave a choice what it is: รับไว้, มาแล้ว
OptionsOf = Callable[[Field], Sequence[Option]]


def way_back(names: Sequence[str], before: Raw, after: Raw) -> str:
    """Return what the button sends of the lists into which a paste may go; nothing where it has changed nothing."""
    ways = [_way(name, before, after) for name in names]
    return json.dumps({**ways[0], "others": ways[1:]}) if any(any(way.values()) for way in ways) else ""


def _way(name: str, before: Raw, after: Raw) -> dict[str, object]:
    rows = f"{name}:row"
    added = set(after.get(rows, ())) - set(before.get(rows, ()))
    left_out = {"", *added}
    stood = {
        cell: "".join(before.get(cell, ()))
        for cell in after
        if _row_of(name, cell) not in left_out and "".join(after[cell]) != "".join(before.get(cell, ()))
    }
    return {"added": sorted(added), "stood": stood}


def go_back(names: Sequence[str], sent: str, now: dict[str, Sequence[str]]) -> bool:
    """Take a paste out of what is typed; what was typed elsewhere since stays. False where `sent` is no way back."""
    try:
        first = json.loads(sent)
        ways = [
            ({str(row) for row in way["added"]}, {cell: str(text) for cell, text in way["stood"].items()})
            for way in (first, *first.get("others", ()))
        ]
    except (ValueError, TypeError, KeyError, AttributeError, RecursionError):
        return False
    for name, (added, stood) in zip(names, ways, strict=False):
        _take_out(name, added, stood, now)
    return True


def _take_out(name: str, added: set[str], stood: dict[str, str], now: dict[str, Sequence[str]]) -> None:
    for cell in [cell for cell in now if _row_of(name, cell) in added]:
        del now[cell]
    if added:
        now[f"{name}:row"] = [row for row in now.get(f"{name}:row", ()) if row not in added]
    now.update({cell: [text] for cell, text in stood.items() if _row_of(name, cell)})


def _row_of(name: str, cell: str) -> str:
    """Return the row of the list to which an input belongs, if it does."""
    row, inside, _key = cell.removeprefix(f"{name}:").partition(":")
    return row if inside and cell.startswith(f"{name}:") else ""


@dataclass(frozen=True, slots=True)
class Filled:
    """What became of pasted lines; `left` are those that went into no row, as people read them."""

    message: str
    left: Sequence[str]
    is_done: bool = True  # else something is wrong, and nothing was put anywhere
    way_back: str = ""  # what the button sends that takes it back
    about: Mapping[str, Sequence[str]] | None = None  # by line of `left`: the inputs that it asks to fill in

    @property
    def remarks(self) -> list[Remark]:
        """What is left to look at."""
        return [Remark(text, (self.about or {}).get(text, ())) for text in self.left]


def fill_in(tree: Tree, typed: Raw, options: OptionsOf) -> tuple[Raw, dict[str, Filled]]:
    """Return what is typed once pasted lines stand in their rows, and what became of them, by node of the list.

    What no line speaks of stays as it was typed; where a line has a row and cannot be read, the row is emptied: what
    stood there is not what was pasted. Where no line can be read, nothing changes.
    """
    now: dict[str, Sequence[str]] = dict(typed)
    filled: dict[str, Filled] = {}
    for node in tree.walk():
        name = node.field.name
        if not node.field.pasted or node.row:
            continue
        is_asked = bool(now.pop(f"{name}:{FILL}", ()))
        text = "".join(now.pop(f"{name}:{PASTED}", ()))
        lists = [name, *([others.field.name] if (others := others_of(node.field, tree)) else [])]
        if go_back(lists, "".join(now.pop(f"{name}:{UNPASTE}", ())), now):
            filled[node.id] = Filled(_("The paste has been undone."), ())
        elif text.strip():
            before = dict(now)
            filled[node.id] = replace(
                _fill(node, read_lines(text), now, options, tree), way_back=way_back(lists, before, now)
            )
        elif is_asked:
            filled[node.id] = Filled(_("Paste the lines first, then put them into the rows."), ())
    return now, filled


def _fill(node: Node, lines: Sequence[Line], now: dict[str, Sequence[str]], options: OptionsOf, tree: Tree) -> Filled:
    month_first = writes_month_first(cell for line in lines for cell in line.cells)
    before = dict(now)
    if takes_cells(node.field):
        beside = [one for one in tree.walk() if one.field.fixed_rows and not one.row]
        written = partial(_written, options=options, month_first=month_first)
        put, others = put_cells(node, lines, now, written, beside), others_of(node.field, tree)
        has_others = others is not None and put_others(others, put, now, written)
        told = (*_told(put.left), *(_stranger(line, node.field, tree) for line in put.strangers), *put.remarks)
        if put.refusal:
            return Filled(put.refusal, (), is_done=False)
        if (put.strangers or has_others) and not put.count and not put.unread:
            return Filled(_("No pasted line names a row of this list."), told)
        return Filled(
            _message(put.count, len(put.left) + put.unread, put.repeated, is_emptied=bool(put.about)),
            told,
            about=put.about,
        )
    found: list[tuple[Sequence[Node], Line, Sequence[str]]]
    again: set[int] = set()
    if node.field.fixed_rows:
        names = [_name_of(row) for row in node.children]
        placed = place(lines, names)
        found = [
            (node.children[row].children, line, without_name(line, names[row])) for row, line in placed.rows.items()
        ]
        left = list(placed.left)
        passed_over = [name for row, name in enumerate(names) if row not in placed.rows]
    else:
        said = [_entries(node.field.children, line.cells, options, month_first=month_first) or {} for line in lines]
        again = repeated_among(node.field, said, now)
        made, left = _new_rows(node.field, [line for at, line in enumerate(lines) if at not in again], now)
        found = [(fields, line, line.cells) for fields, line in made]
        passed_over = []
    count = 0
    for fields, line, cells in found:
        entries = _entries([child.field for child in fields], cells, options, month_first=month_first)
        if entries is None:
            left.append(line)
            if node.field.fixed_rows:
                now |= {
                    name: [""] for child in fields if child.field.has_value for name in _inputs_of(child.field, now)
                }
            continue
        now |= entries
        count += 1
    if node.field.fixed_rows and not count:
        _restore(node.field, before, now)
    told = _told(left)
    if len(passed_over) <= count:  # else only some rows were meant
        told += tuple(str(_("No line for “%(name)s”: its value is unchanged.", name=name)) for name in passed_over)
    return Filled(_message(count, len(left), len(again)), told)


def _restore(entry: Field, before: Raw, now: dict[str, Sequence[str]]) -> None:
    """Let the inputs of a list hold what they held before."""
    for name in _inputs_of(entry, now):
        if name in before:
            now[name] = before[name]
        else:
            del now[name]


def _stranger(line: Line, entry: Field, tree: Tree) -> str:
    """Say that a line names nobody of a list, and in which long text of the form it can be written down."""
    among = next((child.label for child in reversed(entry.children) if child.shown), entry.label)
    told = _(
        "Line %(number)s: “%(text)s” was not found among “%(label)s”.", number=line.number, text=line.text, label=among
    )
    texts = (one.field for one in tree.walk() if tree.row_of(one) is None and one.field.type is FieldType.TEXTAREA)
    where = next((one.label for one in texts if one.has_value), None)
    if where is None:
        return str(told)
    advice = _("If it is none of them, write it down in “%(label)s”.", label=where)
    return f"{told} {advice}"


def _inputs_of(field: Field, typed: Raw) -> list[str]:
    return [name for name in typed if name == field.name or name.startswith(f"{field.name}:")]


def _new_rows(
    parent: Field, lines: Sequence[Line], now: dict[str, Sequence[str]]
) -> tuple[list[tuple[Sequence[Node], Line]], list[Line]]:
    """Add a row for each line to a list that takes any number, and return those for which there is no room.

    A line that repeats the labels is none.
    """
    labels = [canonical(child.label) for child in parent.children]
    source_labels = [canonical(child.untranslated.label) for child in parent.children]
    lines = [
        line for line in lines if line.text and [cell for cell in line.cells if cell] not in (labels, source_labels)
    ]
    known = list(now.get(f"{parent.name}:row", ()))
    first = 1 + max((int(row[1:]) for row in known if row.startswith("n") and row[1:].isdecimal()), default=-1)
    names = [f"n{first + number}" for number in range(min(len(lines), MAX_ROWS - len(known)))]
    now[f"{parent.name}:row"] = [*known, *names]
    rows = [[Node(child.in_row(parent, name)) for child in parent.children] for name in names]
    return list(zip(rows, lines, strict=False)), list(lines[len(rows) :])


def _entries(
    fields: Sequence[Field], cells: Sequence[str], options: OptionsOf, *, month_first: bool
) -> dict[str, Sequence[str]] | None:
    """Return what the inputs of a row hold by these cells, taken in their order; None where that is not certain."""
    asked = [field for field in fields if field.has_value]
    found: dict[str, Sequence[str]] = {}
    rest = [cell for cell in cells if cell]
    for field in asked:
        readable = ((at, _written(field, cell, options, month_first=month_first)) for at, cell in enumerate(rest))
        at, entry = next(((at, entry) for at, entry in readable if entry), (0, None))
        if entry is None:
            continue
        found |= entry
        rest = rest[at + 1 :]
    only = asked[0] if len(asked) == 1 else None
    if only is not None and any(_written(only, cell, options, month_first=month_first) for cell in rest):
        return None  # two dates, and one is asked for
    return found or None


def _written(field: Field, cell: str, options: OptionsOf, *, month_first: bool) -> Mapping[str, Sequence[str]]:
    """Return what somebody would have typed into a field for a cell; nothing where it does not fit."""
    if field.type is FieldType.DATETIME and field.subtype == "date":
        told = read_cell(cell, month_first=month_first)
        return show_value(field, told.first) if told is not None and told.first == told.last else {}
    if field.type in _CHOICES:
        said = canonical(cell)
        words = {said, _PARTICLES.sub("", said).strip() or said}
        same = [one for one in options(field) if said in map(canonical, (one.label, one.source_label, one.code))][:1]
        same = same or [one for one in options(field) if words & {*map(canonical, (one.source_label, *one.also))}]
        return {field.name: [same[0].code]} if len(same) == 1 else {}  # a word of two choices decides nothing
    if field.type is FieldType.NUMBER and not any(char.isdecimal() for char in plain_digits(cell)):
        return {}
    return {field.name: [cell if field.type is FieldType.TEXTAREA else tidy(cell)]} if field.type in _WORDS else {}


def _name_of(row: Node) -> str:
    shown = (str(without_exponent(row.base.get(child.field.key) or "")) for child in row.children if child.field.shown)
    return " ".join(filter(None, shown))


def _message(count: int, left: int, repeated: int, *, is_emptied: bool = False) -> str:
    if not (count or repeated or is_emptied):
        return str(_("None of the pasted lines could be read. What was there stays."))
    told = ngettext(
        "%(num)d line was put into its row. Please check it.",
        "%(num)d lines were put into their rows. Please check them.",
        count,
    )
    more = ngettext("%(num)d line could not be read.", "%(num)d lines could not be read.", left) if left else ""
    return " ".join(filter(None, [told if count else "", told_repeated(repeated) if repeated else "", more]))


def _told(lines: Sequence[Line]) -> tuple[str, ...]:
    ordered = sorted(lines, key=lambda line: line.number)
    return tuple(str(_("Line %(number)s: %(text)s", number=line.number, text=line.text)) for line in ordered)


def others_of(entry: Field, tree: Tree) -> Node | None:
    """Return the table for other names: one of any number of rows, which begins with a line of text."""
    tables = (one for one in tree.walk() if one.field.table and not (one.row or one.field.fixed_rows))
    found = next((one for one in tables if one.field.key == entry.others), None)
    return found if found is not None and found.field.children[0].type is FieldType.TEXTFIELD else None


def put_others(others: Node, put: Put, now: Typed, written: Written) -> bool:
    """Take out of `put` the strangers that give the usual answer, such as "came"; tells whether any were.

    Who stayed away or sent somebody was asked to come: such a line means a row that was not found.
    """
    rows = ((line.number, _cells(line, others.field, written)) for line in put.came)
    taken = [Line(number, cells, cells) for number, cells in rows if cells[0]]
    if not taken:
        return False
    added = add_rows(others, taken, now, written, start=(0, 0), known=())
    placed = {line.number for line in taken} - {line.number for line in added.left}
    put.strangers = [line for line in put.strangers if line.number not in placed]
    facts = {"names": "”, “".join(line.cells[0] for line in taken if line.number in placed), "list": others.field.label}
    told = _(
        "Not found in this list, so added to “%(list)s”: “%(names)s”. Remove anyone who already has a row here.",
        **facts,
    )
    put.remarks[:0] = [told] if placed else []
    put.remarks += added.remarks
    return bool(placed)


def _cells(line: Line, table: Field, written: Written) -> list[str]:
    """Return a line as a row of the table: the name with its office, and its choices; no numbers."""
    cells = [cell for cell in line.cells if any(map(str.isalpha, cell))]
    chosen = [
        next((cell for cell in cells if entry.type in CHOICES and written(entry, cell)), "")
        for entry in table.children[1:]
    ]
    return [JOINT.join(dict.fromkeys(cell for cell in cells if cell not in chosen)), *chosen]

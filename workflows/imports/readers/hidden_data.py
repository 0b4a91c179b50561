"""What people do not see of a list, and columns with numbers of persons, which nobody takes over."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from typing import Final

from workflows.core.personal_data.numbers import Kind
from workflows.imports.readers.findings import Code, Finding, Place
from workflows.imports.readers.personal_numbers import find_number, kind_of_heading
from workflows.imports.readers.sheets import Opened, letters, listed, shown
from workflows.imports.readers.tables import Table, plain_heading

_MOST_OF: Final = 0.5


def columns_left_out(table: Table, figures: Collection[int] = ()) -> tuple[set[int], list[Finding]]:
    """Return the columns that are not taken over, by their headings or by what stands in them, and what to tell.

    Those of `figures` hold no numbers of persons, even if they count telephones.
    """
    sheet, texts = table.sheet, _columns(table, {*figures}.difference(table.sheet.hidden_columns))
    headings = {column.at: plain_heading(column.heading) for column in table.columns}
    taken = {column.at for column in table.columns if column.field is not None and not column.is_hidden}
    personal = {
        at: _kind(headings.get(at, ""), texts[at], is_taken=at in taken) for at in sorted(texts) if at not in figures
    }
    hidden = sorted(texts.keys() & set(sheet.hidden_columns))
    findings = [
        *(
            Finding(code=Code.PERSONAL_DATA, sheet=sheet.name, column=letters(at), kind=kind)
            for at, kind in personal.items()
            if kind is not None
        ),
        *(Finding(code=Code.HIDDEN, sheet=sheet.name, column=letters(at)) for at in hidden),
    ]
    return {*hidden, *(at for at, kind in personal.items() if kind is not None)}, findings


def _kind(heading: str, texts: Sequence[str], *, is_taken: bool) -> Kind | None:
    """Return which numbers of persons a column holds."""
    kind = kind_of_heading(heading)
    if kind is not None:
        return kind if any(any(map(str.isdigit, text)) or find_number(text) for text in texts) else None
    numbers = [] if is_taken else [number[0] for text in texts if (number := find_number(text))]
    return max(set(numbers), key=numbers.count) if len(numbers) > _MOST_OF * len(texts) else None


def row_findings(table: Table) -> Iterator[Finding]:
    """Yield that rows of a list are hidden, as a filter leaves them: they are read all the same."""
    hidden = [str(row.number) for row in table.rows if row.number in table.sheet.hidden_rows]
    if hidden:
        yield Finding(code=Code.HIDDEN_ROWS, sheet=table.sheet.name, text=listed(hidden))


def file_findings(opened: Opened) -> list[Finding]:
    """Return what a file holds that is not read: hidden sheets, and formulas that were saved without their values."""
    findings = [Finding(code=Code.HIDDEN_SHEET, sheet=name) for name in opened.hidden]
    for sheet in opened.sheets:
        if cells := [(row, at) for row, at in sheet.uncomputed if at not in sheet.hidden_columns]:
            named = listed([f"{letters(at)}{row}" for row, at in cells])
            findings.append(Finding(code=Code.UNCOMPUTED, at=Place(sheet.name, cells[0][0]), text=named))
    return findings


def _columns(table: Table, skipped: Collection[int]) -> dict[int, list[str]]:
    """Return the texts of the other columns that have any."""
    found: dict[int, list[str]] = {}
    for row in table.rows:
        for at, value in enumerate(row.values):
            if value is not None and at not in skipped and (text := shown(value).strip()):
                found.setdefault(at, []).append(text)
    return found

"""Reports the phone and ID numbers of a document, and those in a table by column."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from workflows.lists.formats.docx.passages import Note, Odd, Passage
from workflows.lists.personal_numbers import find_number
from workflows.richtext.walk import texts
from workflows.thai import shortened, tidy


def personal_data(passage: Passage, block: int) -> Iterator[Note]:
    """Yield one note for each affected column of a table, and one for the other text of a passage."""
    for index, column in enumerate(zip(*passage.cells, strict=True), 1):
        if numbers := _numbers(column):
            heading = tidy(" ".join(one for one in column[: passage.header_rows] if not find_number(one)))
            yield Note(
                code=Odd.PERSONAL_DATA, block=block, text=numbers[0], column=index, heading=shortened(heading, 60),
                count=len(numbers),
            )  # fmt: skip
    others = [passage.text, *(piece.footnote for piece in passage.pieces)]
    others += [one.text for one in texts(passage.form) if one.role in {"footnote", "alt"}]
    others += [one.text for attached in passage.attached for one in texts(attached)]
    yield from (Note(code=Odd.PERSONAL_DATA, block=block, text=number) for number in _numbers(others)[:1])


def _numbers(cells: Sequence[str]) -> list[str]:
    found = (next(filter(None, map(find_number, cell.split("\n"))), None) for cell in cells if cell)
    return [one[1] for one in found if one]

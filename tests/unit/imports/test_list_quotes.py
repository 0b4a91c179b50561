"""Quotation marks that people type do not join cells or rows, and correct CSV is read unchanged."""

import csv
import io
import random

import pytest

from saanphaen.workflows.imports.readers.errors import FileUnreadable, UnreadableReason
from saanphaen.workflows.imports.readers.formats.delimited_text import read_text
from saanphaen.workflows.imports.readers.pasted.rows import read_lines

HEADER = ["no", "name", "text", "office"]


def cells(text):
    return [[value or "" for value in row.values] for row in read_text(text)[0].rows]


@pytest.mark.parametrize("delimiter", ",;\t")
@pytest.mark.parametrize(
    "lines",
    [
        '1|a|"open|x 2|b|c|y 3|d|e|z',
        '1|a|b|"open 2|b|c|y 3|d|e|z',
        '1|a|"open|x 2|b|c|y 3|d|pipe4"|z',
        '1|a|b|"open 2|b|c|y 3|d|e|closed"',
        '1|a|"open|x 2|b|c|y 3|"|e|z',
        '1|a|"open|x 2|b|"again|y',
        '"1|a|b|x 2|b|c|y"',
        '1|a|b|x 2|"|"|y 3|"|"|z 4|"|"|"',
        '1|a|b|x 2|c|d|" 3|e|f|"',
        '1|a|b|x 2|"|d|y 3|"|f|z',
        '1|4"|6"|x 2|"so"said|d|y',
    ],
)
def test_typed_quotation_marks_stay_in_their_cells(lines, delimiter):
    rows = [HEADER, *(line.split("|") for line in lines.split())]

    assert cells("\r\n".join(map(delimiter.join, rows))) == rows
    assert len(read_lines("\n".join(map("\t".join, rows)))) == len(rows)


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ('="0012",="1,5",a,b', ["0012", "1,5", "a", "b"]),
        ('1,"pipe 4" long, blue",a,b', ["1", 'pipe 4" long, blue', "a", "b"]),
        ('1,"yes" or "no",a,b', ["1", '"yes" or "no"', "a", "b"]),
        ('1, "a, b",c,d', ["1", "a, b", "c", "d"]),
        ('1,"open,"1,500",d', ["1", '"open', "1,500", "d"]),
    ],
)
def test_careless_exports(line, expected):
    assert cells(f"{','.join(HEADER)}\n{line}")[1] == expected


@pytest.mark.parametrize("delimiter", ",;\t")
@pytest.mark.parametrize("quoting", [csv.QUOTE_MINIMAL, csv.QUOTE_ALL])
def test_correct_csv_is_read_unchanged(delimiter, quoting):
    texts = [
        "น้ำ",
        "",
        '"',
        '4"',
        '"so" he said',
        "a, b\nc, d",
        "\nถนน",
        "ฝาย\n",
        "\tย่อหน้า\n\tสอง",
        "1,500\n2,000",
        ", a",
    ]
    texts += ["1.\tฝาย\n2.\tถนน", "1,500,000", "1,250\n2,750"]
    for seed in range(300):
        chance = random.Random(seed)
        width = chance.randint(3, 6)
        rows = [list("abcdef"[:width])]
        rows += [[str(number), *chance.choices(texts, k=width - 1)] for number in range(chance.randint(1, 6))]
        written = io.StringIO()
        csv.writer(written, delimiter=delimiter, quoting=quoting).writerows(rows)

        assert cells(written.getvalue()) == rows, seed


@pytest.mark.parametrize("filler", [",", "\n", "\r"])
def test_a_text_that_is_larger_than_an_excel_sheet_is_refused(filler):
    with pytest.raises(FileUnreadable) as refusal:
        read_text("a,b\n" + filler * 1_100_000)

    assert refusal.value.reason is UnreadableReason.TOO_LARGE


def test_empty_rows_do_not_count_towards_the_row_limit():
    assert cells("a,b\n" + ",\n" * 30_000) == [["a", "b"]]

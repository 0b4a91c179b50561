"""Cells are read as a person sees them."""

import datetime as dt

import pytest
from openpyxl.formatting.rule import CellIsRule
from openpyxl.styles import PatternFill
from openpyxl.worksheet.table import Table

from saanphaen.workflows.imports.readers.cells.ditto import Dittos, is_ditto
from saanphaen.workflows.imports.readers.cells.preparation import prepare_cells
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import InterpretationOutcome
from saanphaen.workflows.imports.readers.sheets import format_cell_value
from saanphaen.workflows.imports.readers.values.scales import in_unit
from tests.support.imports.formatted_files import (
    FORMATTED,
    HEADINGS,
    MARKET,
    OFFICE,
    ROAD,
    STRUCK,
    WEIR,
    WHITE,
    styled,
    with_superscript,
)
from tests.support.imports.list_files import rewritten, workbook


class Seen:
    def __init__(self, content, choices=None, **options):
        interpreter = Interpreter(choices)
        content = content.encode() if isinstance(content, str) else content
        opened, findings = prepare_cells(open_file(content), interpreter, **options)
        self.sheet = opened.sheets[0]
        self.rows = [[format_cell_value(value) for value in row.values] for row in self.sheet.rows]
        self.findings = [(one.code, one.at.row, one.kind) for one in findings]
        self.questions = [one.choice.key for one in interpreter.result(InterpretationOutcome(0)).questions]
        self.roles = {at.row: role for at, role in interpreter.roles.items()}


@pytest.mark.parametrize("name", FORMATTED)
def test_formatting_means_the_same_in_every_format(name):
    seen = Seen(FORMATTED[name])

    assert seen.rows == [list(HEADINGS), ["1", WEIR, OFFICE, "2.51234567", "3"], ["3", MARKET, OFFICE, "6", ""]]
    assert seen.findings == [("hidden_text", 4, None), ("struck_out", 2, "part"), ("struck_out", 3, "skip_row")]
    assert (seen.roles, seen.questions) == ({3: "rejected"}, [])


@pytest.mark.parametrize("name", FORMATTED)
def test_the_user_can_read_struck_out_and_invisible_cells(name):
    seen = Seen(FORMATTED[name], {"struck_out": "read", "hidden_text": "read"})

    assert [row[4] for row in seen.rows[1:]] == ["3", "4", "77"]
    assert ("struck_out", 3, "read") in seen.findings


def formatted(number, code):
    return Seen(styled([("a", number)], {"B1": {"number_format": code}})).sheet.rows[0].values[1]


@pytest.mark.parametrize(
    ("number", "code", "value"),
    [
        (1234.567, "#,##0", 1234.567),
        (1234, '#,##0","', 1234),
        (1234, "#,##0 บาท", 1234),
        (1234, "[$-D07041E]t#,##0", 1234),
        (1234, "@", 1234),
        (1234, "[Red]General", 1234),
        (-2500, "#,##0;(#,##0,)", -2.5),
        (0, '_-* #,##0_-;-* #,##0_-;_-* "-"_-;_-@_-', 0),
        (0, "0;-0;;@", 0),
        (1e308, "0%", float("inf")),
        (0.125, "0.0%", 12.5),
        (12.5, '0.0"%"', 12.5),
        (12.5, r"0.0\%", 12.5),
        (12, "0000", "0012"),
        (5205, "0000", 5205),
        (800000001, r"000\-000\-0000", "080-000-0001"),
        (2, '[=1]"ชาย";[=2]"หญิง";General', "หญิง"),
        (5, ";;;", None),
        ("text", ";;;", None),
        (46447, "[$-107041E]d mmm yy;@", dt.date(2027, 3, 1)),
        (46447, "yyyy-mm-dd 00:00", dt.date(2027, 3, 1)),
        (0.5, "hh:mm:ss.000", "12:00"),
    ],
)
def test_number_formats(number, code, value):
    assert formatted(number, code) == value


@pytest.mark.parametrize(
    ("number", "code", "without_unit", "in_millions"),
    [
        (2_512_345.67, "#,##0.00,,", 2_512_345.67, 2.51234567),
        (2_500_000, "#,##0,,.00", 2_500_000, 2.5),
        (2_500, "0.0,", 2_500, 2.5),
        (2_500_000, '0.0,, "ล้านบาท"', 2_500_000, 2.5),
        (2.5, '0.0 "ล้านบาท"', 2_500_000, 2.5),
        (2.5, '0.0 "ลบ.ม."', 2.5, 2.5),
        (500_000, '[>=1000000]0.0,,"M";[>=1000]0,"K";0', 500_000, 0.5),
    ],
)
def test_a_number_is_scaled_exactly_once(number, code, without_unit, in_millions):
    value = formatted(number, code)

    assert (in_unit(value, 1), in_unit(value, 1_000_000)) == (without_unit, in_millions)


@pytest.mark.parametrize(
    ("cell", "text"),
    [
        *((with_superscript("7.5", mark), "7.5") for mark in ("2", "1/", "(1)", "1,2", "p", "*", "ก")),
        *((typed, "7.5") for typed in ("7.5¹²", "7.5 1/", "7.5¹/", "7.5⁽¹⁾", "7.5**", "7.5[1]", "'7.5")),
        (with_superscript("", "1", "75"), "75"),
        (with_superscript("", "1/", "75"), "75"),
        (with_superscript("ปี 2566", "p"), "ปี 2566"),
        (with_superscript("พื้นที่ (กม.", "2", ")"), "พื้นที่ (กม.²)"),
        (with_superscript("โรงแรม", "2"), "โรงแรม"),
        (with_superscript("1.5×10", "6"), "1.5×10⁶"),
        (with_superscript("1", "st"), "1st"),
        (with_superscript("", "1/", "ข้อมูลเบื้องต้น"), "1/ ข้อมูลเบื้องต้น"),
        ("ประชากร1/ (คน¹)", "ประชากร (คน)"),
        *((kept, kept) for kept in ("PM₂.₅ (µg/m³)", "1/10/2566", "บ้านเลขที่ 5/1", "7.51/", "หมู่ 1/\nหมู่ 2")),
    ],
)
def test_footnote_marks_are_not_digits(cell, text):
    assert Seen(workbook([cell])).rows == [[text]]


def test_statistics_keep_the_marks_of_provisional_figures():
    seen = Seen(
        workbook(["7.5*", with_superscript("7.5", "1/"), with_superscript("2566", "p")]), keep_provisional_marks=True
    )

    assert seen.rows == [["7.5*", "7.5 1/", "2566 p"]]


ROWS = [HEADINGS, (1, WEIR, OFFICE, 1, 2), (2, ROAD, '"', 3, 4)]


def test_struck_out_amounts_leave_their_row():
    seen = Seen(styled(ROWS, {"D2:E2": STRUCK}))

    assert (seen.rows[1], seen.questions) == (["1", WEIR, OFFICE, "", ""], [])


def test_a_struck_out_name_alone_is_a_question():
    content = styled(ROWS, {"B2": STRUCK})

    assert (Seen(content).roles, Seen(content).questions) == ({2: "rejected"}, ["struck_out:B@Sheet"])
    assert Seen(content, {"struck_out:B@Sheet": "read"}).rows[1][1] == WEIR


@pytest.mark.parametrize("edit", [None, lambda sheet: sheet.merge_cells("C2:C3")], ids=["ditto", "merged"])
def test_the_row_below_a_struck_out_row_keeps_what_it_repeats(edit):
    assert Seen(styled(ROWS, {"A2:E2": STRUCK}, edit)).rows[1:] == [["2", ROAD, OFFICE, "3", "4"]]


def test_values_underneath_merged_cells_are_not_read():
    merges = b'</sheetData><mergeCells><mergeCell ref="B1:B3"/></mergeCells>'
    seen = Seen(rewritten(workbook(("a", 5), ("b", 5), ("c", 9)), (b"</sheetData>", merges)))

    assert ([row[1] for row in seen.rows], seen.findings) == (["5", "", ""], [("hidden_text", 3, None)])


@pytest.mark.parametrize(
    "edit",
    [
        lambda sheet: sheet.add_table(Table(displayName="list", ref="A1:E3")),
        lambda sheet: sheet.conditional_formatting.add(
            "A1:E1", CellIsRule("notEqual", ["0"], fill=PatternFill("solid"))
        ),
    ],
)
def test_white_text_that_may_have_a_background_is_read(edit):
    assert Seen(styled(ROWS, {"A1:E1": WHITE}, edit)).rows[0] == list(HEADINGS)


def test_phonetic_guides_are_not_text_and_rows_without_height_are_hidden():
    changes = (b"</t>", b"</t><rPh><t>x</t></rPh>"), (b'<row r="1"', b'<row r="1" ht="0"')
    seen = Seen(rewritten(workbook(["a"]), *changes))

    assert (seen.rows, seen.sheet.hidden_rows) == ([["a"]], {1})


@pytest.mark.parametrize(
    "hidden",
    [
        *(f'<b style="{css}"><i>9</i></b>' for css in ("DISPLAY: none !important", "visibility:hidden", "font-size:0")),
        *(
            f"<font {how}>9</font>"
            for how in ("hidden", "class='a key'", "id=k", "color=white", "style='mso-hide:all'")
        ),
        "<!-- 9 -->",
        "<rt>9</rt>",
    ],
)
def test_hidden_html_is_not_read(hidden):
    page = f"<html><style>td .key, #k {{display:none}}</style><table><tr><td hidden>8<td>{hidden}41</table>"

    assert Seen(page).rows == [["41"]]


def test_a_rowspan_ends_with_its_row_group():
    page = "<table><thead><tr><th rowspan=3>a<th>b</thead><tbody><tr><td rowspan=0>c<td>d<tr><td>e</tbody></table>"

    assert Seen(page).rows == [["a", "b"], ["c", "d"], ["", "e"]]


@pytest.mark.parametrize(
    "mark", ['"', "''", " ” ", "“ ”", "〃", ",,", '-"-', '-- " --', "″", "’’", "-do-", "เช่นเดียวกัน"]
)
def test_a_ditto_mark_repeats_any_value(mark):
    dittos, day = Dittos(), dt.date(2027, 1, 1)

    assert [dittos.resolve(0, value) for value in (mark, 5, None, mark, day, mark)] == [mark, 5, None, 5, day, day]


@pytest.mark.parametrize("text", ["-", '4"', ",", "do", "เช่นเดียวกัน"])
def test_other_free_text_is_no_ditto_mark(text):
    assert not is_ditto(text, include_phrases=False)


@pytest.mark.parametrize(
    ("heading", "written", "read", "asks"),
    [
        ("2571", "2,525 4,25 1,2", "2.525 4.25 1.2", False),
        ("2571", "2,525 0,500", "2.525 0.500", False),
        ("2571", "1.250,50 2.500 900,00", "1,250.50 2,500 900.00", False),
        ("2571", "1.250.000 500.000 3.000.000", "1,250,000 500,000 3,000,000", False),
        ("2571", "2,525 4.25", "2,525 4.25", False),
        ("2571", "2,525 3,125", "2,525 3,125", False),
        ("2571", "300,000 500,00 250,000", "300,000 500,00 250,000", False),
        ("2571", "2,525 4,25", "2.525 4.25", True),
        ("2571", "2,525 4,25 1.5", "2,525 4,25 1.5", True),
        ("งบประมาณ (ล้านบาท)", "2,525 3,125", "2.525 3.125", True),
        ("หมู่ที่", "1,2 3,4 5", "1,2 3,4 5", False),
        ("หมู่ที่", "7,2 3,4 5", "7,2 3,4 5", False),
        ("ปี", "2571,2572 2572,2573", "2571,2572 2572,2573", False),
    ],
)
def test_the_decimal_mark_follows_the_evidence(heading, written, read, asks):
    seen = Seen("\n".join(f"ก;{cell}" for cell in [heading, *written.split()]))

    assert ([row[1] for row in seen.rows[1:]], seen.questions) == (read.split(), ["decimal_mark"] * asks)


def test_columns_that_contradict_each_other_have_their_own_decimal_marks():
    text = "2571;2572;2573\n0,5;1,250.50;3,125\n2,525;2,525;4,125"

    assert Seen(text).questions == ["decimal_mark:C"]
    assert Seen(text, {"decimal_mark:C": "comma"}).rows[2] == ["2.525", "2,525", "4.125"]

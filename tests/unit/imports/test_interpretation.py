"""What all readers share: choices, row accounting, and the checks against the file's own figures."""

from decimal import Decimal

import pytest

from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.findings import Code, RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin, InterpretationChoice
from saanphaen.workflows.imports.readers.interpretation.model import Check, CheckKind, InterpretationOutcome, RowRole
from saanphaen.workflows.imports.readers.kinds.participation.opinions import read_opinions
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.kinds.staff import read_staff
from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators
from saanphaen.workflows.imports.readers.pipeline.driver import Reading, interpret
from saanphaen.workflows.imports.readers.pipeline.validation import InvalidChoice, normalize
from saanphaen.workflows.imports.readers.sheets import CellRef, MarkedCell, MarkKind, OpenedFile, Sheet, SheetRow

HEADER = "ที่|ชื่อโครงการ|งบประมาณ 2571 (บาท)"
ROWS = ("1|โครงการถนน|500000", "2|โครงการฝาย|300000", "3|โครงการตลาด|250000")
NAMES = ["โครงการถนน", "โครงการฝาย", "โครงการตลาด"]
PEOPLE = [f"นาย{name} ใจดี|นักวิชาการ" for name in ("สมชาย", "วิชัย", "ประเสริฐ", "อนันต์", "ธนา")]
KINDS = {
    "projects": (lambda file, **more: read_projects(file, province="TH-52", **more), (HEADER, *ROWS)),
    "staff": (lambda file, **more: read_staff(file, province="TH-52", **more), ("ชื่อ-สกุล|ตำแหน่ง", *PEOPLE[:3])),
    "indicators": (
        lambda file, **more: read_indicators(file, province="TH-52", **more),
        ("ตัวชี้วัด|2565|2566", "ประชากร|700|710", "ครัวเรือน|200|210", "โรงเรียน|120|121"),
    ),
    "opinions": (
        read_opinions,
        ("ภาคส่วน|ความคิดเห็น", "ภาครัฐ|ควรซ่อมถนนสายหลัก", "ภาคเอกชน|ควรสร้างฝายเพิ่ม", "ภาครัฐ|ควรปรับปรุงตลาด"),
    ),
}


def sheet(*lines, name=None, **more):
    rows = [
        SheetRow(number, [cell or None for cell in line.split("|")]) for number, line in enumerate(lines, 1) if line
    ]
    return Sheet(name=name, rows=rows, **more)


def projects(*lines, choices=None, **more):
    return read_projects(OpenedFile([sheet(*lines, **more)]), province="TH-52", choices=choices)


def names(found):
    return [line.name for line in found.lines]


def asked(found):
    return [question.choice.key for question in found.interpretation.questions]


def codes(found):
    return [finding.code for finding in found.findings]


def test_a_clean_file_asks_nothing_and_every_row_has_a_role():
    found = projects("บัญชีโครงการ", HEADER, *ROWS, "|รวม|1050000", "หมายเหตุ ร่าง")
    roles = [found.interpretation.roles[RowLocation(None, row)] for row in range(1, 8)]
    assert roles == ["heading", "heading", "data", "data", "data", "total", "note"]
    assert (found.findings, found.interpretation.outcome) == ([], InterpretationOutcome(3, 1_050_000))


def test_an_unexplained_total_asks_once_until_it_is_accepted():
    lines = (HEADER, *ROWS, "|รวม 4 โครงการ|1900000")
    assert asked(projects(*lines)) == ["mismatch"]
    assert not {Code.QUESTION, Code.CHOICE_UNUSED} & {*codes(projects(*lines, choices={"mismatch": "accept"}))}


def test_a_total_in_words_settles_the_unit():
    found = projects("ที่|ชื่อโครงการ|2571", "1|โครงการถนน|1.5", "2|โครงการฝาย|2.5", "รวมเป็นเงินทั้งสิ้น (สี่ล้านบาทถ้วน)")
    [unit] = [one for one in found.interpretation.choices if one.aspect is Aspect.MONEY_UNIT]
    assert (unit.value, unit.origin, unit.source.row, asked(found)) == ("million", ChoiceOrigin.CHECKED, 4, [])
    assert found.interpretation.outcome.baht == 4_000_000


def test_a_total_in_the_same_unit_settles_nothing():
    found = projects("ที่|ชื่อโครงการ|2571", "1|โครงการถนน|1.5", "2|โครงการฝาย|2.5", "|รวม|4")
    [question] = found.interpretation.questions
    assert [one.baht for one in question.outcomes.values()] == [4, 4_000, 4_000_000]


def test_a_struck_row_in_the_total_is_one_question_with_either_answer():
    lines, marks = (HEADER, *ROWS, "|รวม|1050000"), [MarkedCell(3, at, MarkKind.STRUCK) for at in range(3)]
    assert asked(projects(*lines, marks=marks)) == ["struck_out"]
    for answer, count in (("skip", 2), ("read", 3)):
        found = projects(*lines, marks=marks, choices={"struck_out": answer})
        assert (len(found.lines), asked(found)) == (count, [])


@pytest.mark.parametrize(("stated", "most"), [(1, 1), (2, 17)])
def test_the_number_of_passes_is_bounded(stated, most):
    passes = []

    def read(_opened, interpreter):
        passes.append(interpreter)
        for at in range(100):
            interpreter.decide(
                InterpretationChoice(aspect=Aspect.MONEY_UNIT, subject=str(at), value="a", options=("a", "b"))
            )
        check = Check(kind=CheckKind.COUNT, source=CellRef(None, 1), stated=Decimal(stated), read=Decimal(1))
        interpreter.checks.append(check)
        return Reading([], [])

    interpret(OpenedFile([sheet("a")]), None, read)
    assert len(passes) == most


def test_a_row_that_a_reader_forgets_is_reported():
    def read(_opened, interpreter):
        interpreter.roles[RowLocation(None, 1)] = RowRole.DATA
        return Reading([], [])

    found = interpret(OpenedFile([sheet(*ROWS[:2])]), None, read)
    assert [(one.code, one.at.row) for one in found.findings] == [(Code.ROW_UNUSED, 2)]
    assert found.interpretation.roles[RowLocation(None, 2)] is RowRole.REJECTED


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize("role", list(RowRole))
def test_every_reader_obeys_the_role_of_a_row(kind, role):
    read, lines = KINDS[kind]
    found = read(OpenedFile([sheet(*lines)]), choices={"row:4": role})
    is_read = role == "data" or (kind, role) == ("indicators", "total")  # The total of a statistic is a value too.
    assert (found.interpretation.roles[RowLocation(None, 4)], len(found.lines)) == (role, 3 if is_read else 2)


@pytest.mark.parametrize("kind", KINDS)
def test_every_reader_obeys_sheets_and_ranges(kind):
    read, lines = KINDS[kind]
    file = OpenedFile([sheet(*lines, name="Sheet1"), sheet(*lines, name="Sheet2")])
    found = read(file, choices={"sheet@Sheet1": "skip", "range": "A1:C3"})
    assert [line.at for line in found.lines] == [RowLocation("Sheet2", 2), RowLocation("Sheet2", 3)]
    assert {Code.SHEET_SKIPPED, Code.ROWS_EXCLUDED} <= {*codes(found)}
    assert len(found.interpretation.roles) == 8


@pytest.mark.parametrize("kind", KINDS)
def test_confirming_every_proposal_changes_nothing(kind):
    read, lines = KINDS[kind]
    file = OpenedFile([sheet("จังหวัดลำปาง", *lines)])
    found = read(file)
    again = read(file, choices={one.key: one.value for one in found.interpretation.choices})
    assert (again.lines, again.findings) == (found.lines, found.findings)


def test_unknown_headings_ask_for_the_name_column():
    lines = ("ที่|สิ่งที่จะทำ|2571", *ROWS)
    with pytest.raises(FileUnreadable) as refused:
        projects(*lines)
    [question] = refused.value.interpretation.questions
    assert names(projects(*lines, choices={question.choice.key: question.choice.value})) == NAMES


def test_a_table_without_a_header_is_read_by_its_chosen_columns():
    found = projects(*ROWS, choices={"header_rows": "none", "column:B": "name", "column:c": "๒๕๗๑"})
    assert (names(found), found.lines[0].money) == (NAMES, {2028: 50_000_000})


def test_different_tables_on_one_sheet_have_their_own_column_keys():
    lines = (HEADER, *ROWS, "", "ชื่อโครงการ|2572|หน่วยงาน", "โครงการสะพาน|700000|อบจ.")
    found = projects(*lines, choices={"column:C": "2573", "column:B6": "2574"})
    assert [list(line.money) for line in found.lines] == [[2030], [2030], [2030], [2031]]


def test_a_summary_below_a_list_gives_no_records():
    lines = (HEADER, *ROWS, "", "ที่|อำเภอ|งบประมาณ", "1|เถิน|800000", "2|งาว|250000")
    found = projects(*lines)
    assert (names(found), asked(found)) == (NAMES, ["other_table:6"])
    assert len(projects(*lines, choices={"other_table:6": "read"}).lines) == 5


def test_a_numbered_row_below_a_signature_is_a_record():
    assert names(projects(HEADER, *ROWS[:2], "ลงชื่อ ผู้จัดทำ", "3|โครงการตลาด")) == NAMES


def test_a_group_heading_that_equals_a_title_still_begins_its_group():
    first, second = "แผนงานเกษตร", "แผนงานท่องเที่ยว"
    found = projects(first, HEADER, ROWS[0], second, ROWS[1], first, ROWS[2])
    assert [line.programme for line in found.lines] == [first, second, first]


def test_a_last_row_whose_value_looks_like_a_year_is_no_header():
    lines = ("จังหวัด|ปี|เดือน|รายการ|จำนวน", "ลำปาง|2568|ธันวาคม|ผู้บาดเจ็บ|120", "ลำปาง|2568|รวม|ผู้บาดเจ็บ|69")
    found = read_indicators(OpenedFile([sheet(*lines)]), province="TH-52")
    assert found.interpretation.roles[RowLocation(None, 3)] in (RowRole.DATA, RowRole.TOTAL)


@pytest.mark.parametrize(
    ("numbers", "stated"),
    [("1 2 3 4 5", 5), ("1 2 33 4 5", 5), ("1 2 3 1 2", 5), ("1 1.1 1.2 2 3", 5), ("3 1 5 2 4", 5), ("1 2 5 6 7", 7)],
)
def test_only_a_gap_makes_running_numbers_differ(numbers, stated):
    lines = map("|".join, zip(numbers.split(), PEOPLE, strict=True))
    found = read_staff(OpenedFile([sheet("ลำดับ|ชื่อ-สกุล|ตำแหน่ง", *lines)]), province="TH-52")
    assert [(check.stated, check.read) for check in found.interpretation.checks] == [(stated, 5)]


@pytest.mark.parametrize(
    "choice",
    [
        "colour=red",
        "money_unit=euro",
        "range=C3:A1",
        "header_rows=4-3",
        "header_rows=1-999999",
        "row=data",
        "row:0=data",
        "column=name",
        "column:C=year:12345",
        "period=2569-13",
        "area=TH-99",
        "area=5299",
        "area=529901",
        "area=520599",
        "area=Atlantis",
        "sheet@Other=skip",
        "mismatch=",
    ],
)
def test_an_invalid_choice_is_refused(choice):
    with pytest.raises(InvalidChoice):
        projects(HEADER, *ROWS, choices=dict([choice.split("=")]))


@pytest.mark.parametrize(
    ("key", "typed", "stored"),
    [
        ("period", "2565-3", "2022-03"),
        ("period", "2022-q4", "2022-Q4"),
        ("area", "ลำปาง", "TH-52"),
        ("area", "5205", "5205"),
    ],
)
def test_a_choice_is_normalized(key, typed, stored):
    assert normalize(key, typed) == (key, stored)


@pytest.mark.parametrize("choice", ["row:99=note", "column:Z=name", "date_order=mdy", "mismatch=accept"])
def test_a_choice_without_effect_is_reported(choice):
    found = projects(HEADER, *ROWS, choices=dict([choice.split("=")]))
    assert [(one.code, one.text) for one in found.findings] == [(Code.CHOICE_UNUSED, choice)]


def test_a_meaning_of_another_kind_of_list_is_asked_about():
    assert asked(projects(HEADER, *ROWS, choices={"column:A": "email"})) == ["column:A"]


def test_an_office_heading_that_equals_the_title_still_begins_its_group():
    first, second = "สำนักงานเกษตรจังหวัด", "สำนักงานประมงจังหวัด"
    file = OpenedFile([sheet(first, "ชื่อ-สกุล|ตำแหน่ง", PEOPLE[0], second, PEOPLE[1], first, PEOPLE[2])])
    assert [line.unit for line in read_staff(file, province="TH-52").lines][1:] == [second, first]


def test_more_records_than_running_numbers_is_a_question():
    lines = (f"1|{PEOPLE[0]}", f"2|{PEOPLE[1]}", "|นายปิติ คำแก้ว", f"3|{PEOPLE[3]}")
    assert asked(read_staff(OpenedFile([sheet("ลำดับ|ชื่อ-สกุล|ตำแหน่ง", *lines)]), province="TH-52")) == ["mismatch"]

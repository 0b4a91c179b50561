"""Every reader lists the provinces or budget units of a file, and takes only exact matches unless the user chooses."""

import pytest

from saanphaen.workflows.budget.action_plans.screening.reader import read_screening
from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.readers.kinds.budget.progress.reader import read_progress, read_year_list
from saanphaen.workflows.imports.readers.kinds.budget.statements.reader import read_budget
from saanphaen.workflows.imports.readers.kinds.participation.stakeholders import read_stakeholders
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.kinds.staff import read_staff
from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators
from saanphaen.workflows.imports.readers.owners.selection import MAX_LISTED_OWNERS
from tests.support.imports.list_files import workbook

HEAD = "โครงการ,ปีงบประมาณ,งบประมาณ,เบิกจ่าย"
money_readers = pytest.mark.parametrize("reader", [read_projects, read_budget, read_progress])


def record(index):
    return f"ฝายบ้านที่ {index},2571,{100_000 + index},1000"


def table(*names, heading="จังหวัด"):
    return "\n".join([f"{heading},{HEAD}", *(f"{name},{record(index)}" for index, name in enumerate(names))]).encode()


def rows(reading):
    return [line.at.row for line in reading.lines]


def is_asked(reading):
    return any(question.reason == "other_provinces" for question in reading.interpretation.questions)


@money_readers
@pytest.mark.parametrize("heading", ["จังหวัด", "prov_th"])
def test_only_exact_names_are_taken_until_the_user_ticks_others(reader, heading):
    file = table("ลำปาง", "", "น่าน", "จ.ลำปาง", "-", "อบจ.ลำปาง", "Lampang", heading=heading)

    proposed = reader(file, province="TH-52")
    chosen = reader(file, province="TH-52", choices={"rows_of:empty": "read", "rows_of:ลำปาง": "skip"})

    assert [(owner.name, owner.outcome.count, owner.outcome.baht) for owner in proposed.interpretation.owners] == [
        ("ลำปาง", 3, 300_009),
        ("", 2, 200_005),
        ("อบจ.ลำปาง", 1, 100_005),
        ("น่าน", 1, 100_002),
    ]
    assert (rows(proposed), is_asked(proposed)) == ([2, 5, 8], True)
    assert (rows(chosen), is_asked(chosen)) == ([3, 6], False)
    assert "choice_unused" not in {finding.code for finding in chosen.findings}


@money_readers
@pytest.mark.parametrize("name", ["ลำปาง", ""])
def test_a_clean_column_asks_nothing(reader, name):
    reading = reader(table(name, name), province="TH-52")

    assert (rows(reading), is_asked(reading)) == ([2, 3], False)


@money_readers
def test_nothing_is_taken_without_a_match(reader):
    file = table("เทศบาลเมืองริมธาร", "เทศบาลเมืองในพื้นที่จังหวัดลำปาง เทศบาลเมืองดอยงาม")

    with pytest.raises(FileUnreadable) as refused:
        reader(file, province="TH-52")

    assert refused.value.reason == "no_data"
    key = refused.value.interpretation.owners[0].choice.key
    assert rows(reader(file, province="TH-52", choices={key: "read"})) == [3]


@money_readers
def test_headings_and_sheet_names_name_owners(reader):
    headed = "\n".join([HEAD, "จังหวัดน่าน", record(1), "จังหวัดลำปาง", record(2), "จังหวัดแพร่", record(3)])
    head, first, second = (text.split(",") for text in (HEAD, record(1), record(2)))
    sheets = workbook(head, first, sheet="น่าน", more={"ลำปาง": [head, second]})

    assert rows(reader(headed.encode(), province="TH-52")) == [5]
    assert [line.at.sheet for line in reader(sheets, province="TH-52").lines] == ["ลำปาง"]


@money_readers
def test_the_block_below_a_name_can_be_ticked(reader):
    file = table("น่าน", "", "ลำปาง", "")

    assert rows(reader(file, province="TH-52")) == [4]
    assert rows(reader(file, province="TH-52", choices={"rows_of:belowth52": "read"})) == [4, 5]


def test_a_long_list_of_names_is_cut_without_losing_rows():
    names = [f"กรมที่ {index}" for index in range(MAX_LISTED_OWNERS + 5)]

    owners = read_budget(table(*names, "ลำปาง"), province="TH-52").interpretation.owners

    assert (owners[0].name, owners[-1].choice.subject, owners[-1].outcome.count) == ("ลำปาง", "others", 5)


def test_lists_without_money_use_the_same_step():
    staff = "ชื่อ-สกุล,ตำแหน่ง,จังหวัด\nนายสมมติ ใจดี,นิติกร,น่าน\nนางทดลอง รักงาน,นิติกร,ลำปาง"
    stakeholders = "หน่วยงาน,จังหวัด\nสมาคมกาแฟ,น่าน\nสมาคมไม้สัก,ลำปาง"

    assert rows(read_staff(staff.encode(), province="TH-52")) == [3]
    assert rows(read_stakeholders(stakeholders.encode(), unit="TH-52")) == [3]


def test_statistics_can_keep_single_provinces():
    file = "จังหวัด,ปี,ผลผลิต (ตัน)\nลำปาง,2567,10\n,2566,7\nน่าน,2567,21\nตาก,2567,45\nตาก,2566,41".encode()

    reading = read_indicators(file, province="TH-52", choices={"rows_of": "skip", "rows_of:น่าน": "read"})

    assert [(line.area, [*line.values]) for line in reading.lines] == [("TH-52", [2024]), ("TH-55", [2024])]


@pytest.mark.parametrize("for_plan", [False, True])
@pytest.mark.parametrize("last", ["ตาก", "แพร่"])
def test_statistics_without_a_province_wait_for_a_tick(last, for_plan):
    file = f"จังหวัด,ปี,ผลผลิต (ตัน)\nลำปาง,2567,10\n,2566,7\nตาก,2567,45\n{last},2566,41".encode()

    proposed = read_indicators(file, province="TH-52", for_plan=for_plan)
    chosen = read_indicators(
        file, province="TH-52", for_plan=for_plan, choices={"rows_of:empty": "read", "area": "TH-52"}
    )

    assert (proposed.lines[0].values, is_asked(proposed)) == ({2024: 10}, True)
    assert (chosen.lines[0].values, is_asked(chosen)) == ({2023: 7, 2024: 10}, False)


@pytest.mark.parametrize(
    ("heading", "others"), [("พื้นที่", ["น่าน"]), ("prov", ["ส่วนกลาง"] * 70 + ["น่าน"]), ("รหัสจังหวัด", ["55"])]
)
def test_provinces_are_found_among_places_codes_and_other_names(heading, others):
    own = "52" if heading == "รหัสจังหวัด" else "ลำปาง"
    file = table(own, *others, heading=heading)

    assert rows(read_projects(file, province="TH-52", choices={f"rows_of:{own}": "read"})) == [2]


def test_screening_sums_count_a_project_or_its_activities():
    file = "จังหวัด,โครงการ,กิจกรรม,Y1 (พันบาท)\nลำปาง,น้ำ,,30\n,,ฝาย,10\n,,สระ,20\nน่าน,ป่า,ปลูก,5\n,,ดูแล,2"

    owners = read_screening(file.encode(), [], "TH-52").interpretation.owners

    assert [owner.outcome.baht for owner in owners] == [30_000, 7_000]


@money_readers
@pytest.mark.parametrize(("heading", "other"), [("หน่วยรับงบประมาณ", "กรมทางหลวง"), ("สถานที่ดำเนินการ", "น่าน")])
def test_other_budget_units_and_places_wait_for_a_tick(reader, heading, other):
    file = table("จังหวัดลำปาง", other, other, heading=heading)

    assert rows(reader(file, province="TH-52")) == [2]
    assert rows(reader(file, province="TH-52", choices={f"rows_of:{other}": "read"})) == [2, 3, 4]


@pytest.mark.parametrize("reader", [read_projects, read_progress])
def test_budget_units_divide_only_the_own_province(reader):
    file = table("ลำปาง,จังหวัดลำปาง", "ลำปาง,กรมทางหลวง", "น่าน,กรมทางหลวง", heading="จังหวัด,หน่วยรับงบประมาณ")

    assert rows(reader(file, province="TH-52")) == [2]
    assert rows(reader(file, province="TH-52", choices={"rows_of:กรมทางหลวง": "read"})) == [2, 3]


@pytest.mark.parametrize(("province", "warnings"), [("TH-55", ["จ.สุรินทร์"]), ("TH-32", [])])
def test_a_years_sheet_in_the_districts_of_another_province_needs_an_answer(province, warnings):
    file = open_file(table("อำเภอบัวเชด", "อ.ชุมพลบุรี", "อ.สังขะ", "", heading="พื้นที่ดำเนินการ"))

    for reading in (
        read_progress(file, province=province),
        read_year_list(file, province=province, members=(), fiscal_year=2028, choices={}),
    ):
        assert rows(reading) == [2, 3, 4, 5]
        assert [finding.text for finding in reading.findings if finding.code == "other_province"] == warnings
        asked = [question for question in reading.interpretation.questions if question.reason == "doubt_other_province"]
        assert len(asked) == len(warnings)

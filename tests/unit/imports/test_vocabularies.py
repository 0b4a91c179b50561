"""All readers share the words for totals, months and units of money."""

import pytest

from saanphaen.workflows.budget.action_plans.screening.reader import read_screening
from saanphaen.workflows.core.typed_values.numbers import parse_baht
from saanphaen.workflows.imports.readers.formats.format_codes import printed_unit
from saanphaen.workflows.imports.readers.interpretation.model import RowRole
from saanphaen.workflows.imports.readers.kinds.budget.progress.reader import read_progress
from saanphaen.workflows.imports.readers.kinds.budget.statements.reader import read_budget
from saanphaen.workflows.imports.readers.kinds.goal_trees.reader import read_tree
from saanphaen.workflows.imports.readers.kinds.holidays.reader import read_holidays
from saanphaen.workflows.imports.readers.kinds.participation.opinions import read_opinions
from saanphaen.workflows.imports.readers.kinds.participation.stakeholders import read_stakeholders
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.kinds.staff import read_staff
from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators
from saanphaen.workflows.imports.readers.kinds.statistics.periods import split_period
from saanphaen.workflows.imports.readers.pasted.rows import read_lines


def in_lampang(read):
    return lambda content: read(content, province="TH-52")


# Each list has two records, and then a row with the label.
LISTS = {
    "projects": (in_lampang(read_projects), "ที่,โครงการ,ปี 2571|1,สร้างฝาย,200000|2,ขุดสระ,300000|,{},500000"),
    "budget": (in_lampang(read_budget), "ที่,รายการ,งบประมาณ (บาท)|1,สร้างฝาย,200000|2,ขุดสระ,300000|,{},500000"),
    "progress": (
        in_lampang(read_progress),
        "ที่,โครงการ,งบประมาณ,เบิกจ่าย|1,สร้างฝาย,200000,5000|2,ขุดสระ,300000,7000|,{},500000,12000",
    ),
    "screening": (
        lambda content: read_screening(content, [], "TH-52"),
        "โครงการ,Y1 (บาท),Y2 (บาท)|สร้างฝาย,200000,|ขุดสระ,300000,|{},500000,",
    ),
    "statistics": (in_lampang(read_indicators), "อำเภอ,2567,2568|งาว,20,21|เถิน,30,31|{},50,52"),
    "staff": (in_lampang(read_staff), "ชื่อ - สกุล,ตำแหน่ง|นายสมมติ ใจดี,นักวิชาการ|นางทดลอง รักงาน,นิติกร|{},2 คน"),
    "opinions": (read_opinions, "ความคิดเห็น,ภาคส่วน|ขอให้สร้างฝาย,ประชาชน|ขอให้ขุดสระ,เอกชน|{},2 ข้อ"),
    "stakeholders": (read_stakeholders, "หน่วยงาน,อีเมล|หอการค้า,a@x.example|สภาเกษตรกร,b@x.example|{},2 แห่ง"),
    "holidays": (
        lambda content: read_holidays(content, area_of=lambda _word: None),
        "ชื่อวันหยุด,วันที่|วันสงกรานต์,13 เมษายน 2570|วันฉัตรมงคล,4 พฤษภาคม 2570|{},2 วัน",
    ),
    "goals": (read_tree, "รหัส,ชื่อ|1,เกษตร|2,น้ำ|,{}"),
}
TOTALS = ("รวม", "รวมทั้งสิ้น", "ยอดรวม", "ผลรวมทั้งหมด", "ทั้งหมด", "Total", "Grand Total", "Subtotal")


def role_of_label(kind, label):
    read, text = LISTS[kind]
    roles = read(text.format(label).replace("|", "\n").encode()).interpretation.roles
    return next(role for at, role in roles.items() if at.row == 4)


@pytest.mark.parametrize("kind", LISTS)
def test_all_readers_agree_on_the_labels_of_totals(kind):
    assert {label: role_of_label(kind, label) for label in TOTALS} == dict.fromkeys(TOTALS, RowRole.TOTAL)


def test_pasted_lines_have_the_same_labels():
    assert all(read_lines(f"{label} 5 ข้อ")[0].is_total for label in TOTALS)


@pytest.mark.parametrize("name", ["รวมพลังชุมชน", "รวมค่ายเยาวชน", "รวมใจภักดิ์"])
def test_a_name_that_begins_like_a_total_is_a_record(name):
    for kind in ("projects", "budget", "progress"):
        read, text = LISTS[kind]
        text = text.replace(",{},500000", f"3,{name},140000").replace("|", "\n")
        assert len(read(text.encode()).lines) == 3, kind
    for kind in ("stakeholders", "goals", "screening"):
        assert role_of_label(kind, name) is not RowRole.TOTAL, kind


def test_a_place_that_begins_like_a_total_keeps_its_values():
    text = "ตำบล,2567,2568\nป่าหอม,20,21\nรวมมิตร,7,8\nทุ่งทอง,30,31\nรวม,57,60"
    lines = read_indicators(text.encode(), province="TH-52").lines
    assert [(line.place, line.values[2024]) for line in lines if not line.is_total][1] == ("รวมมิตร", 7)


@pytest.mark.parametrize("month", ["กรกฎาคม", "กรกฏาคม", "กรกฎา", "ก.ค.", "ก.ค", "กค", "Jul", "JULY"])
def test_statistics_and_progress_sheets_know_the_same_months(month):
    assert split_period(f"เดือน{month} 2569")[0].text == "2026-07"
    text = f"ผลการเบิกจ่าย ณ วันที่ 31 {month} 2569\nโครงการ,งบประมาณ,เบิกจ่าย\nสร้างฝาย,200000,5000"
    assert str(read_progress(text.encode(), province="TH-52").lines[0].as_of) == "2026-07-31"


@pytest.mark.parametrize(
    ("unit", "baht"), [("พันบาท", 10**3), ("แสนบาท", 10**5), ("ลบ.", 10**6), ("million baht", 10**6)]
)
def test_all_readers_know_the_same_units_of_money(unit, baht):
    projects = read_projects(f"โครงการ,งบประมาณ ปี 2571 ({unit})\nสร้างฝาย,25".encode(), province="TH-52")
    budget = read_budget(f"รายการ,งบประมาณ ({unit})\nสร้างฝาย,25".encode(), province="TH-52")
    assert projects.lines[0].satang == budget.lines[0].amount == parse_baht(f"25 {unit}") == 25 * baht * 100
    assert printed_unit(unit, 1) == baht

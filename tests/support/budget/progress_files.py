"""An invented progress sheet."""

from io import BytesIO

from lxml import html

from saanphaen.workflows.budget.monitoring.progress_sheet.imports import ProgressSheetReader
from saanphaen.workflows.imports.models import ImportKind
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.reading import read_table
from saanphaen.workflows.imports.store import add_import
from tests.support.imports.account import missing_date
from tests.support.imports.list_files import workbook

WEIR = "ก่อสร้างฝายบ้านน้ำพาง"
FAIR = "จัดงานผ้าทอ อำเภอปัว"
HEAD = [
    "รหัสโครงการ",
    "โครงการ",
    "หน่วยงาน",
    "งบประมาณ (บาท)",
    "วงเงินตามสัญญา",
    "เบิกจ่ายสะสม",
    "ความก้าวหน้า",
    "กำหนดแล้วเสร็จ",
]


def weir(paid=400_000, budget=2_000_000, name=WEIR):
    return ["N-01", name, "สนง.เกษตรจังหวัด", budget, 1_900_000, paid, 25, "ก.ย. 69"]


def fair(paid=100_000):
    return ["N-02", FAIR, "สมาคมผ้าทอ", 500_000, 450_000, paid, 40, "31/8/69"]


def sheet(quarter, *rows):
    return [[f"ไตรมาสที่ {quarter} ปีงบประมาณ พ.ศ. 2569"], HEAD, *rows]


FIRST = sheet(1, weir(), fair(), [None, "รวมทั้งสิ้น", None, 2_500_000, 2_350_000, 500_000])


def previewed_sheet(uow, unit):
    """Store the first sheet as a preview, and return its id."""
    parsed = read_table(uow.session, ProgressSheetReader(unit, 2569), open_file(workbook(*FIRST)), {})
    return add_import(uow, ImportKind.PROGRESS, f"{unit}/2569", "sheet.xlsx", parsed).id


def upload(office, rows, year=2569):
    file = BytesIO(rows if isinstance(rows, bytes) else workbook(*rows))
    return office.client.post("/budget/register", {"year": year, "file": (file, "ผล.xlsx")}).location


def submit(office, url, *ticked, choice=None, day=None):
    forms = html.fromstring(office.client.get(url).text).forms
    form = next(
        candidate
        for candidate in forms
        if "/sheets/" in (candidate.action or "") or (candidate.action or "").endswith("undo")
    )
    values = dict(form.form_values()) | {name: form.inputs[name].get("value") for name in ticked}
    values |= {key: choice for key in values if choice and key.startswith("row:")}
    values |= missing_date(office.client, form)
    if day:
        values |= zip(("v:as_of:day", "v:as_of:month", "v:as_of:year"), day.split("/"), strict=True)
    if form.action.endswith("undo"):
        values["reason"] = "ผิดไฟล์"
    return office.client.post(form.action, values).status_code


def imported(office, rows, *ticked, year=2569, choice=None):
    url = upload(office, rows, year)
    if choice:  # A changed choice is previewed first.
        assert submit(office, url, *ticked, choice=choice) == 422
    assert submit(office, url, *ticked) == 303
    assert f"{url}/undo" in office.client.get(url).text
    return url

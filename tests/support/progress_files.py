"""An invented progress sheet."""

from tests.support.list_files import workbook
from workflows.imports.models import ImportKind
from workflows.imports.reading import read_table
from workflows.imports.store import add_import
from workflows.lists.formats.format_detection import open_file
from workflows.monitoring.progress_sheet.imports import SheetReader

WEIR, FAIR = "ก่อสร้างฝายบ้านน้ำพาง", "จัดงานผ้าทอ อำเภอปัว"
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
    parsed = read_table(uow.session, SheetReader(unit, 2569), open_file(workbook(*FIRST)), {})
    return add_import(uow, ImportKind.PROGRESS, f"{unit}/2569", "sheet.xlsx", parsed).id

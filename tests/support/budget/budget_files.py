"""Invented budget files in the layouts of the published ones."""

from saanphaen.workflows.budget.ledger.imports import BudgetReader
from saanphaen.workflows.imports.models import ImportKind
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.reading import read_table
from saanphaen.workflows.imports.store import add_import
from tests.support.imports.list_files import workbook

FARMING = "โครงการพัฒนาด้านเกษตร"
WATER = "โครงการบริหารจัดการน้ำ"
PIPE_3 = "ก่อสร้างท่อส่งน้ำและอาคารประกอบ หมู่ที่ 3 ตำบลปงแสนทอง อำเภอเมืองลำปาง"
PIPE_7 = PIPE_3.replace("3", "7")
SERVICES = "ค่าจ้างเหมาบริการ"
EXTRACT = [
    ("BUDGETARY_UNIT", "PROJECT", "CATEGORY_LV1", "ITEM_DESCRIPTION", "FISCAL_YEAR", "AMOUNT"),
    ("จังหวัดลำปาง", FARMING, "งบดำเนินงาน", SERVICES, 2028, 500_000.25),
    ("จังหวัดล้าปาง", WATER, "งบลงทุน", PIPE_3, 2028, 12_000_000),
    ("จังหวัดลำปาง", WATER, "งบลงทุน", PIPE_3, 2029, 30_000_000),
    ("จังหวัดล าปาง", WATER, "งบลงทุน", PIPE_7, 2028, 12_000_000),
    ("จังหวัดลำพูน", FARMING, "งบรายจ่ายอิ่น", SERVICES, 2028, 70_000),
    ("กลุ่มจังหวัดภาคเหนือตอนบน", FARMING, "งบดำเนินงาน", SERVICES, 2028, 80_000),
    ("กลุมจังหวัดภาคเหนือตอนลาง ๒", FARMING, "งบดำเนินงาน", SERVICES, 2028, 90_000),
]
PRINTED = [
    ("งบประมาณรายจ่ายประจำปีงบประมาณ พ.ศ. 2571",),
    ("รายการ", "จำนวนเงิน (บาท)"),
    ("จังหวัดลำปาง", 24_500_000.25),
    (FARMING, 500_000.25),
    ("1. งบดำเนินงาน", 500_000.25),
    ("1.1 ค่าตอบแทน ใช้สอยและวัสดุ", 500_000.25),
    (f"(1) {SERVICES}", 500_000.25),
    (WATER, 24_000_000),
    ("1. งบลงทุน", 24_000_000),
    ("1.1 ค่าครุภัณฑ์ ที่ดินและสิ่งก่อสร้าง", 24_000_000),
    ("1.1.1 ค่าก่อสร้างแหล่งน้ำ", 24_000_000),
    (f"(1) {PIPE_3}", 12_000_000),
    ("งบประมาณทั้งสิ้น", 42_000_000),
    ("ปี 2571 ตั้งงบประมาณ", 12_000_000),
    ("ปี 2572 ผูกพันงบประมาณ", 30_000_000),
    (f"(2) {PIPE_7}", 12_000_000),
    ("จังหวัดลำพูน (1 โครงการ)", 70_000),
    (FARMING, 70_000),
    (f"(1) {SERVICES}", 70_000),
    ("รวมทั้งสิ้น", 24_570_000.25),
]
# These two fit the projects of `tests.support.budget.ledger.funded_year`.
BILL = [
    ("โครงการ", "งบรายจ่าย", "รายการ", "จำนวนเงิน (บาท)"),
    (WATER, "งบลงทุน", "ก่อสร้างฝายน้ำล้น 1 แห่ง", 4_000_000),
    (FARMING, "งบลงทุน", "ค่าก่อสร้างที่มีราคาต่อหน่วยต่ำกว่า 10 ล้านบาท รวม 2 รายการ", 8_000_000),
]
ACT = [
    BILL[0],
    ("โครงการพัฒนาด้านสังคม", "งบลงทุน", "รถพยาบาล 1 คัน", 1_500_000.25),
    BILL[2],
    (WATER, "งบลงทุน", "ก่อสร้างฝายน้าล้น 1 แห่ง", 3_000_000),
]


def previewed_bill(uow, year_id):
    """Store the preview of a bill for Lampang, and return the import's id."""
    parsed = read_table(uow.session, BudgetReader("TH-52", 2575, "bill"), open_file(workbook(*BILL)), {})
    return add_import(uow, ImportKind.BUDGET, str(year_id), "bill.xlsx", parsed).id

"""Registers a running year whose projects lie in one, two or no known districts."""

from saanphaen.workflows.budget.monitoring.progress_sheet.imports import ProgressSheetReader, apply_sheet
from saanphaen.workflows.budget.monitoring.progress_sheet.preview import PreviewAnswers
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.imports.models import ImportKind
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.reading import read_table
from saanphaen.workflows.imports.store import add_import
from tests.support.imports.list_files import workbook

SHEET = [
    ["โครงการ", "กิจกรรม", "อำเภอ", "งบประมาณ (บาท)", "วงเงินตามสัญญา", "เบิกจ่ายสะสม", "ความก้าวหน้า"],
    ["พัฒนาแหล่งน้ำเพื่อการเกษตร", "ก่อสร้างฝาย", "แม่จริม", 2_000_000, 1_900_000, 400_000.25, 25],
    ["พัฒนาแหล่งน้ำเพื่อการเกษตร", "ขุดลอกคลอง", "ปัว", 1_000_000, 900_000, 500_000, 60],
    ["จัดงานผ้าทอ อำเภอปัว", None, None, 500_000, 500_000, 500_000, 100],
    ["แนวกันไฟ อำเภอปัว และอำเภอเวียงสา", None, None, 800_000, None, None, None],
    ["ค่าใช้จ่ายในการบริหารงานจังหวัด", None, None, 300_000, None, 100_000, None],
]


def register_sheet(uow, unit, fiscal_year, rows):
    parsed = read_table(uow.session, ProgressSheetReader(unit, fiscal_year), open_file(workbook(*rows)), {})
    stored = add_import(uow, ImportKind.PROGRESS, f"{unit}/{fiscal_year}", "sheet.xlsx", parsed)
    apply_sheet(uow, stored, PreviewAnswers(day_of(uow.now)))

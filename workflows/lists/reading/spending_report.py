"""Keeps the Comptroller General's report out of the other readers, which would misread its national figures."""

from __future__ import annotations

from typing import Final

from workflows.lists.errors import FileUnreadable, Reason
from workflows.lists.sheets import Opened

_MARKS: Final = ("รหัสกรมจังหวัด", "ของจังหวัดที่ได้รับจัดสรรเงินงบประมาณ", "งบประมาณที่ส่วนกลางจัดสรรให้จังหวัด")


def refuse_spending_report(opened: Opened) -> None:
    """Raise `FileUnreadable` for the report. An office's workbook that only includes a sheet of it passes."""
    has_provinces, alike = False, 0
    for sheet in opened.sheets:
        cells = ["".join(one.split()) for row in sheet.rows[:8] for one in row.values if isinstance(one, str)]
        text = " ".join(cells)
        is_provinces = "จังหวัด" in cells and "รายจ่ายลงทุน" in text and any(mark in text for mark in _MARKS)
        has_provinces |= is_provinces
        alike += is_provinces or "ตั้งแต่ต้นปีงบประมาณ" in text
    if has_provinces and 2 * alike > len(opened.sheets):
        message = "Expected an office's list, but the file is the Comptroller General's spending report."
        raise FileUnreadable(message, reason=Reason.SPENDING_REPORT)

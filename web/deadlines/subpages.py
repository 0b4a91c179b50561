"""The pages about the working calendar that the search offers."""

from __future__ import annotations

from typing import Final

from saanphaen.web.core.search.subpages import Subpage, subpages, view
from saanphaen.web.deadlines.analytics.labels import TABS

_TAB_KEYWORDS: Final = {"returns": "plans sent back returned rejected แผนถูกส่งกลับ ตีกลับ"}

SUBPAGES: Final = (
    subpages(
        Subpage("deadlines.index", "late tasks overdue work escalated งานล่าช้า งานค้าง เลยกำหนด", names=("งานเกินกำหนด",)),
        Subpage("holidays.announced", "special cabinet วันหยุดพิเศษ", template="holidays/announced.html"),
        Subpage("holidays.new", "add new เพิ่มวันหยุด", template="holidays/edit.html"),
        Subpage("holidays.file_form", "upload", template="holidays/import.html"),
        Subpage(
            "holidays.hours",
            "office settings change opening time เปลี่ยนเวลาทำงาน เวลาราชการ",
            template="holidays/hours.html",
        ),
        Subpage("holidays.changes", "history ประวัติวันหยุด", template="holidays/changes.html"),
        Subpage("escalation.ahead", "escalation reminders", template="escalation/ahead.html"),
        *(view("analytics.index", title, _TAB_KEYWORDS.get(tab, ""), tab=tab) for tab, title in TABS.items()),
    ),
)

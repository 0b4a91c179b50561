"""The pages about the working calendar that the search offers."""

from __future__ import annotations

from typing import Final

from web.core.search.subpages import Subpage, subpages

SUBPAGES: Final = (
    subpages(
        Subpage("holidays.new", "add new เพิ่มวันหยุด"),
        Subpage("holidays.file_form", "upload"),
        Subpage("holidays.hours", "office settings"),
        Subpage("holidays.changes"),
        Subpage("ladders.ahead", "escalation reminders"),
    ),
)

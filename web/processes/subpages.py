"""The pages about processes that the search offers."""

from __future__ import annotations

from typing import Final

from web.core.search.subpages import Subpage, subpages

SUBPAGES: Final = (
    subpages(
        Subpage("tasks.inbox", "inbox awaiting signature รอลงนาม งานค้าง"),
        Subpage("processes.new_matter"),
        Subpage("processes.drafts", "edit diagram editor BPMN แก้ไขแผนภาพ"),
        Subpage("processes.deploy", "upload deploy import process BPMN"),
        Subpage("processes.translations", "English ภาษาอังกฤษ"),
        Subpage("processes.repair_requests"),
    ),
)

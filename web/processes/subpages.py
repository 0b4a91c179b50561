"""The pages about processes that the search offers, each with its endpoint and any extra search keywords."""

from __future__ import annotations

from typing import Final

from web.core.search.subpages import Subpage, subpages

SUBPAGES: Final = (
    subpages(
        Subpage("tasks.inbox", "inbox awaiting signature รอลงนาม งานค้าง"),
        Subpage("processes.index", "workflows running cases"),
        Subpage("processes.roles", "roles positions บทบาทและตำแหน่ง"),
        Subpage("processes.new_matter", template="processes/matters.html"),
        Subpage("processes.drafts", "edit diagram editor BPMN แก้ไขแผนภาพ"),
        Subpage("processes.deploy", "upload deploy import process BPMN", template="processes/deploy.html"),
        Subpage("processes.translations", "English ภาษาอังกฤษ"),
    ),
)

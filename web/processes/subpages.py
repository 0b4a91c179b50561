"""The pages about processes that the search offers, each with its endpoint and any extra search keywords."""

from __future__ import annotations

from typing import Final

from saanphaen.web.core.search.subpages import Subpage, subpages, view
from saanphaen.web.processes.tasks.inbox_page.lists import TABS

SUBPAGES: Final = (
    subpages(
        Subpage("processes.new_matter", "new request เริ่มเรื่องใหม่", template="processes/matters.html"),
        Subpage("processes.deploy", "upload deploy import process BPMN", template="processes/deploy.html"),
        *(view("tasks.inbox", title, "tasks งาน", tab=tab.value) for tab, title in TABS.items()),
    ),
)

"""The pages about statistics that the search offers."""

from __future__ import annotations

from typing import Final

from web.core.search.subpages import Subpage, subpages

SUBPAGES: Final = (
    subpages(
        Subpage("data.profile"),
        Subpage("data_editing.new", "new statistic เพิ่มสถิติ"),
        Subpage("data_imports.form", "imports upload statistics Excel CSV"),
        Subpage("data_subscriptions.index", "open data CKAN"),
        Subpage("bulk_releases.show", "publish open data ข้อมูลเปิด"),
    ),
)

"""The pages about statistics that the search offers."""

from __future__ import annotations

from typing import Final

from saanphaen.web.core.search.subpages import Subpage, subpages

SUBPAGES: Final = (
    subpages(
        Subpage("data_editing.new", "new statistic เพิ่มสถิติ", template="data/editing/new.html"),
        Subpage("data_imports.form", "imports upload statistics Excel CSV", template="data/imports/upload.html"),
        Subpage("bulk_releases.show", "publish open data ข้อมูลเปิด", template="data/releases/bulk.html"),
    ),
)

"""The labels and notices of a data import, for the page and the command."""

from __future__ import annotations

from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from web.core.text.imports.causes import notices
from workflows.data.imports.table import DataTable
from workflows.data.observations import Changes

COUNT_LABELS: Final = {
    "jumps": _l("tenfold change"),
    "disagrees": _l("differs from another source"),
    "revised": _l("revised figure"),
    "kept": _l("stored number stays"),
    "duplicate": _l("repeated, not imported"),
    "new": _l("new"),
    "unchanged": _l("unchanged"),
    "rejected": _l("unreadable, not imported"),
}
"""In the order in which the preview lists the values."""


def import_notices(table: DataTable, changes: Changes | None = None) -> list[str]:
    """Return one notice for each cause."""
    found = notices(table.findings)
    if zeros := changes and changes.zeros_before_area:
        found.append(_("Zeros read as no data, because the area did not exist yet: %(count)s.", count=f"{zeros:,}"))
    return found

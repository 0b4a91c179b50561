"""The labels and notices of a data import, for the page and the command."""

from __future__ import annotations

from collections import defaultdict
from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from web.core.text.imports.spreadsheets import finding_words, place_words
from workflows.data.imports.table import DataTable
from workflows.data.observations import Changes
from workflows.imports.readers.findings import Code, Finding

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
_MOST_OF_A_KIND: Final = 5


def import_notices(table: DataTable, changes: Changes | None = None) -> list[str]:
    """Return the first few different notices of each kind, and how many more there are."""
    kinds: defaultdict[Code, dict[object, Finding]] = defaultdict(dict)
    for one in table.findings:
        if one.code is not Code.QUESTION:
            kinds[one.code].setdefault(one.text if one.code is Code.UNKNOWN_AREA else one, one)
    shown = [one for found in kinds.values() for one in list(found.values())[:_MOST_OF_A_KIND]]
    notices = [f"{place_words(one.at)}: {finding_words(one)}" if one.at else finding_words(one) for one in shown]
    if zeros := changes and changes.zeros_before_area:
        notices.append(_("Zeros read as no data, because the area did not exist yet: %(count)s.", count=f"{zeros:,}"))
    if more := sum(map(len, kinds.values())) - len(shown):
        notices.append(_("Items not listed here: %(count)s.", count=f"{more:,}"))
    return notices

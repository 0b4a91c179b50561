"""Names the limit that an imported list or document exceeds."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.workflows.imports.readers.errors import FileUnreadable, SizeLimit

TOO_LARGE: Final = _l("“%(file)s” is too large.")
_LIMITS: Final[Mapping[object, LazyString]] = {
    SizeLimit.ROWS: _l("“%(file)s” has more than the limit of %(most)s rows."),
    SizeLimit.COLUMNS: _l("“%(file)s” has more than the limit of %(most)s columns."),
    SizeLimit.CELLS: _l("“%(file)s” has more than the limit of %(most)s cells (rows times columns)."),
    SizeLimit.MEGABYTES: _l("“%(file)s” is larger than the limit of %(most)s MB."),
    SizeLimit.UNPACKED: _l("“%(file)s” is too large when it is unpacked. The limit is %(most)s MB."),
    SizeLimit.DAYS: _l("“%(file)s” has more than the limit of %(most)s holidays."),
    SizeLimit.PARAGRAPHS: _l("“%(file)s” has more than the limit of %(most)s paragraphs and table rows."),
    SizeLimit.HEADINGS: _l("“%(file)s” has more than the limit of %(most)s headings."),
    SizeLimit.ELEMENTS: _l("“%(file)s” has more than the limit of %(most)s pieces of text and formatting."),
    SizeLimit.DEPTH: _l("“%(file)s” has more than the limit of %(most)s levels of nested content."),
    SizeLimit.FOOTNOTES: _l("“%(file)s” has more than the limit of %(most)s characters in footnotes."),
}


def describe_exceeded_limit(error: FileUnreadable, file: str) -> str | None:
    """Return the sentence that names the limit, or None if the error names none."""
    message = _LIMITS.get(error.facts.get("limit"))
    return None if message is None else str(message) % {"file": file, "most": f"{error.facts['most']:,}"}

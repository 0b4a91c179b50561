"""The message and remedy for a file without the expected table, by the kind of table."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.workflows.imports.readers.interpretation.model import TableGap

TABLE_GAPS: Final[Mapping[TableGap, LazyString]] = {
    TableGap.REQUIRED_COLUMN: _l("None of its columns was recognised as “%(field)s”."),
    TableGap.OTHER_COLUMNS: _l("It has a column for “%(field)s”, but too few of its other headings were recognised."),
    TableGap.ROWS: _l("Its headings were recognised, but none of the rows below them could be used."),
}
MISSING_TABLES: Final[Mapping[object, tuple[LazyString, LazyString]]] = {
    "projects": (
        _l("No projects were found in “%(file)s”."),
        _l("Check that projects appear below headings such as name of the project and budget, and send it again."),
    ),
    "replies": (
        _l("No replies were found in “%(file)s”."),
        _l("Put the questions in one row and each reply in a row below, and send it again."),
    ),
    "indicators": (
        _l("No indicators were found in “%(file)s”."),
        _l("Check that the table names its indicators or districts, and the year of each value, and send it again."),
    ),
    "opinions": (
        _l("No opinions were found in “%(file)s”."),
        _l("Check that they appear below headings such as date, sector and opinion, and send it again."),
    ),
    "budget": (
        _l("No budget lines were found in “%(file)s”."),
        _l("Check that it has headings such as item and amount, and upload it again."),
    ),
    "progress": (
        _l("No projects with spending or progress were found in “%(file)s”."),
        _l("The sheet needs project names or codes, and a column for payments, commitments or progress."),
    ),
    "stakeholders": (
        _l("No organisations were found in “%(file)s”."),
        _l("The list needs a table with a column for the organisation's name."),
    ),
    "screening": (
        _l("No screening results were found in “%(file)s”."),
        _l("The list needs project names, and either a result column or amount columns for Y1 and Y2."),
    ),
    "references": (
        _l("No goals were found in “%(file)s”."),
        _l("Check that it has headings such as code and name, or one heading for each level, and send it again."),
    ),
    "projects or indicators": (
        _l("Neither projects nor indicators were found in “%(file)s”."),
        _l("Check that it has headings such as name of the project or indicator and years, and send it again."),
    ),
}

"""Prints the account of an imported file, which is every column of numbers with its sum and its fate."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from flask_babel import gettext as _

from saanphaen.web.cli.output import to_json_number
from saanphaen.web.core.text.imports.interpretation import value_label
from saanphaen.workflows.core.numbers import format_trimmed
from saanphaen.workflows.imports.readers.interpretation.account import AccountColumn, Fate
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect


def account_lines(account: Sequence[AccountColumn], kind: str) -> list[str]:
    """Return a title and a line for each column, or nothing if the file has no account."""
    has_several_sheets = len({column.choice.sheet for column in account}) > 1
    lines = [_("Columns of numbers, with their sums:")] if account else []
    for column in account:
        sheet = f"{column.choice.sheet} · " if has_several_sheets else ""
        heading = f" “{column.heading}”" if column.heading else ""
        lines.append(f"  {sheet}{column.choice.subject}{heading}: {format_trimmed(column.sum)} · {_fate(column, kind)}")
    return lines


def account_as_json(account: Sequence[AccountColumn]) -> list[Mapping[str, object]]:
    """Return the field `account` of an interpretation."""
    return [
        {
            "key": column.choice.key,
            "sheet": column.choice.sheet,
            "column": column.choice.subject,
            "heading": column.heading,
            "sum": to_json_number(column.sum),
            "fate": column.fate,
            "meaning": column.choice.value if column.fate is Fate.IMPORTED else None,
            "formula": column.formula or None,
        }
        for column in account
    ]


def _fate(column: AccountColumn, kind: str) -> str:
    labels = {
        Fate.IMPORTED: _("imported as “%(meaning)s”", meaning=value_label(Aspect.COLUMN, column.choice.value, kind)),
        Fate.CODE: _("codes, years or running numbers"),
        Fate.DERIVED: _("derived from others: %(formula)s", formula=column.formula),
        Fate.LEFT_OUT: _("left out of the import"),
        Fate.UNEXPLAINED: _("unexplained, awaiting your answer"),
    }
    return str(labels[column.fate])

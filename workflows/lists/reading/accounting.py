"""Gives every non-empty row a role, so that no row is dropped without a finding."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from typing import Final

from workflows.lists.findings import Code, Finding, Place
from workflows.lists.interpretation.choices import Aspect, chosen
from workflows.lists.interpretation.interpreter import Interpreter
from workflows.lists.interpretation.model import RowRole
from workflows.lists.other_rows import is_note, is_signature
from workflows.lists.reading.validation import parse_range
from workflows.lists.sheets import Opened, Row, Sheet, listed, shown
from workflows.lists.values.amounts import read_number, says_nothing

_IMPLIED: Final = {
    Code.JOINED: RowRole.DATA,
    Code.HEADING_GUESSED: RowRole.HEADING,
    Code.ROW_UNUSED: RowRole.REJECTED,
    Code.VACANT: RowRole.REJECTED,
}
_MAX_TITLE_CELLS: Final = 2


def account_for_rows(
    opened: Opened, interpreter: Interpreter, starts: Collection[Place], findings: Sequence[Finding]
) -> list[Finding]:
    """Complete the roles that a reader has set. Return findings for the rows and sheets that nothing explains."""
    roles = interpreter.roles
    for at in starts:
        roles.setdefault(at, RowRole.DATA)
    for finding in findings:
        if finding.at and finding.code in _IMPLIED:
            roles.setdefault(finding.at, _IMPLIED[finding.code])
    reported = {finding.sheet for finding in findings if finding.code in (Code.SHEET_UNUSED, Code.REPEATED_SHEET)}
    used = {at.sheet for at, role in roles.items() if role is RowRole.DATA}.union(at.sheet for at in starts) - reported
    if any(finding.code is Code.OTHER_AREAS for finding in findings):  # These tables were read, then left out.
        used |= {table.sheet for table in interpreter.tables} - reported
    added: list[Finding] = []
    for sheet in opened.sheets:
        if sheet.name in used:
            added += _account(sheet, interpreter)
            continue
        for at in (Place(sheet.name, row.number) for row in sheet.rows):
            if roles.get(at, RowRole.DATA) is RowRole.DATA:
                roles[at] = RowRole.REJECTED
        if sheet.rows and sheet.name not in reported:
            added.append(Finding(code=Code.SHEET_UNUSED, sheet=sheet.name))
    return added


def _account(sheet: Sheet, interpreter: Interpreter) -> Iterable[Finding]:
    roles = interpreter.roles
    top = min((table.range.first_row for table in interpreter.tables if table.sheet == sheet.name), default=0)
    area = parse_range(chosen(interpreter.given, Aspect.RANGE, sheet=sheet.name) or "")
    excluded = []
    for row in sheet.rows:
        at = Place(sheet.name, row.number)
        wanted = interpreter.chosen_role(at)
        if wanted and wanted is not RowRole.DATA:
            roles.setdefault(at, wanted)
            if wanted is RowRole.REJECTED:
                excluded.append(str(row.number))
        elif at not in roles:
            roles[at] = _unclaimed_role(row, is_above=row.number < top)
            if roles[at] is RowRole.REJECTED and area and not area.first_row <= row.number <= area.last_row:
                excluded.append(str(row.number))
            elif roles[at] is RowRole.REJECTED:
                yield Finding(code=Code.ROW_UNUSED, at=at, text="…")  # Its cells may hold personal data.
    if excluded:
        yield Finding(code=Code.ROWS_EXCLUDED, sheet=sheet.name, text=listed(excluded))


def _unclaimed_role(row: Row, *, is_above: bool) -> RowRole:
    texts = [shown(value).strip() for value in row.values if not says_nothing(value)]
    has_number = any(read_number(text) is not None for text in texts)
    if is_above and (len(texts) <= _MAX_TITLE_CELLS or not has_number):
        return RowRole.HEADING
    if not texts or is_note(texts) or is_signature(texts, is_signed=False):
        return RowRole.NOTE
    return RowRole.REJECTED

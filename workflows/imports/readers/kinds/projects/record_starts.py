"""Decides which data rows of a spreadsheet begin a project, and which continue the project above them.

An entry is one classified row, and `head` is a project's first row. In names, โครงการ means "project" and กิจกรรม means
"activity". `guesses` records the guessed rule, which the user can override.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import pairwise
from typing import Final

from saanphaen.workflows.imports.readers.figures import OF_DISTRICT, PLACE, YEAR
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect
from saanphaen.workflows.imports.readers.interpretation.model import RowRole
from saanphaen.workflows.imports.readers.kinds.projects import headings
from saanphaen.workflows.imports.readers.kinds.projects.row_kinds import ACTIVITY_PREFIX, PROJECT_PREFIX, ClassifiedRow
from saanphaen.workflows.imports.readers.kinds.projects.suggested_choices import TableGuesses
from saanphaen.workflows.imports.readers.pipeline.flat_tables import are_mostly_sums
from saanphaen.workflows.imports.readers.sheets import CellRef

# The possible rules: a project begins in every named row, at each running number, or also at each amount.
ROW = "row"
NUMBER = "number"
AMOUNT = "amount"
# the Thai mark for a text that continues an earlier one
CONTINUED: Final = "(ต่อ)"
_OPTIONS: Final = (ROW, NUMBER, AMOUNT)
_ONCE_PER_PROJECT: Final = frozenset({headings.OFFICE, PLACE, OF_DISTRICT, headings.SOURCE})


def mark_project_starts(entries: Sequence[ClassifiedRow], guesses: TableGuesses) -> bool:
    """Set `starts_project` on the data rows of a table. Return whether running numbers should match the projects."""
    data_rows = [entry for entry in entries if entry.role is RowRole.DATA]
    candidates = list(_candidates(entries))
    if not candidates:
        return False
    blocks = _numbered_blocks(candidates)
    is_numbered = bool(candidates[0].number) or 2 * sum(bool(entry.number) for entry in candidates) > len(candidates)
    records = [entry for entry in candidates if entry.cells.is_record]
    is_numbered = is_numbered and all(entry.number for entry in records)
    if is_numbered:
        amounts = _first_amounts(data_rows)
        unexplained = [entry for block in blocks for entry in _unexplained(block, amounts)]
        fills_gaps = {id(entry) for entry in _in_gaps(blocks)}
        doubtful = next((entry for entry in unexplained if id(entry) not in fills_gaps), None)
        by_amount = {id(entry) for entry in unexplained} | fills_gaps
        guess = AMOUNT if by_amount else NUMBER
    else:
        by_amount = {id(entry) for entry in _starts_by_amount(candidates)}
        guess, doubtful = _guess_without_numbers(candidates, by_amount | set(map(id, records)))
        if guess == AMOUNT:
            by_amount.update(map(id, records))
    example = doubtful or candidates[0]
    source = CellRef(example.cells.at.sheet, example.cells.at.row, example.layout.name)
    if doubtful:
        rule = guesses.ask("project_start", Aspect.RECORD_START, guess, source, options=_OPTIONS, text=example.name)
    else:
        rule = guesses.decide(Aspect.RECORD_START, guess, source, options=_OPTIONS)
    for entry in candidates:
        entry.starts_project |= bool(entry.number) or rule == ROW or (rule == AMOUNT and id(entry) in by_amount)
    if rule == ROW and guess != ROW:
        for entry in data_rows:
            entry.starts_project |= bool(entry.name)
    separated = [entry for entry in data_rows if guesses.is_own_record(entry.cells.at.row)]
    for entry in separated:
        entry.starts_project = True
    joined = [entry for entry in data_rows if guesses.is_continued(entry.cells.at.row)]
    for entry in joined:
        entry.starts_project = False
    return is_numbered and not (doubtful or separated or joined)


def unmark_records_if_nested(entries: Sequence[ClassifiedRow], guesses: TableGuesses) -> None:
    """Clear `is_record` in a table that only looks flat: its activity rows mostly add up to their projects."""
    if guesses.table.is_literal or not guesses.table.record_rows:
        return
    groups: list[tuple[ClassifiedRow, list[int]]] = []
    for entry in entries:
        if groups and _is_marked_as_activity(entry, groups[-1][0]):
            groups[-1][1].append(entry.money.amount)
        elif not (groups and groups[-1][1]) or PROJECT_PREFIX.match(entry.name):
            groups.append((entry, []))
    # A project that states no amount leaves it to its activities.
    if are_mostly_sums(
        (head.money.amount if head.money.has_amount or not PROJECT_PREFIX.match(head.name) else sum(parts), parts)
        for head, parts in groups
    ):
        for entry in entries:
            entry.cells = replace(entry.cells, is_record=False)


def is_sub_item(entry: ClassifiedRow, project: ClassifiedRow) -> bool:
    """Return whether a row is marked as an activity of a project, by its number, its first word or its amount."""
    return entry.is_activity or (not entry.cells.is_record and _is_marked_as_activity(entry, project))


def _is_marked_as_activity(entry: ClassifiedRow, project: ClassifiedRow) -> bool:
    if entry.number and project.number and entry.number.startswith(f"{project.number}."):
        return True
    name = entry.name
    is_marked = ACTIVITY_PREFIX.match(name) is not None
    if project.number and not entry.number and is_marked:
        return True
    if name.startswith("กิจกรรม") and not entry.number and entry.money.has_amount:
        return not project.name.startswith("กิจกรรม") and bool(
            project.number or PROJECT_PREFIX.match(project.name) or is_marked
        )
    return is_marked and ACTIVITY_PREFIX.match(project.name) is None


def mark_breakdowns(data_rows: Sequence[ClassifiedRow]) -> None:
    """Mark the unnumbered rows that add up to the activity above them, within a numbered project."""
    groups: list[list[ClassifiedRow]] = []
    for entry in data_rows:
        if entry.number or (groups and entry.money.amount and entry.name.startswith("กิจกรรม")):
            groups.append([entry])
        elif groups and entry.name and entry.money.amount:
            groups[-1].append(entry)
    for activity, *items in groups:
        if not activity.number and activity.money.amount == sum(entry.money.amount for entry in items):
            for item in items:
                item.is_breakdown = len(items) > 1 or not item.name.startswith("โครงการ")


def _candidates(entries: Sequence[ClassifiedRow]) -> Iterator[ClassifiedRow]:
    """Yield the rows that can begin a project. The first complete one in a group always does."""
    head: ClassifiedRow | None = None
    numbered: ClassifiedRow | None = None
    groups: dict[str, str] = {}
    years: set[int] = set()
    has_numbers = any(entry.number for entry in entries)
    for entry in entries:
        if entry.group and CONTINUED not in entry.group[1] and groups.get(entry.group[0]) != entry.group[1]:
            head = numbered = None
            groups[entry.group[0]] = entry.group[1]
        if entry.role is not RowRole.DATA or (head and entry.is_breakdown):
            continue
        if head and (_continues(entry, numbered or head) or _is_next_year(entry, head, years)):
            years.update(entry.years)
        elif entry.name or _is_nameless_project(entry, is_numbered=numbered is not None):
            entry.starts_project = head is None and (entry.money.has_amount or not has_numbers)
            head = entry
            numbered = entry if entry.number else numbered
            years = {*entry.years}
            yield entry


def _is_nameless_project(entry: ClassifiedRow, *, is_numbered: bool) -> bool:
    """Return whether a row without a name is nevertheless a project."""
    if entry.number or (entry.cells.is_record and not entry.activity):
        return bool(entry.own_texts or entry.money.amount or entry.money.unreadable)
    return entry.money.has_amount and bool(entry.own_texts) and not (is_numbered or entry.activity)


def _continues(entry: ClassifiedRow, head: ClassifiedRow) -> bool:
    if entry.cells.is_record and (not entry.activity or entry.layout.guesses.table.is_literal):
        return entry.is_activity
    if not entry.name:
        return (
            headings.NAME in entry.texts
            or is_sub_item(entry, head)
            or bool(entry.number and entry.number == head.number)
        )
    if entry.number in (None, head.number):
        is_repeated = entry.name == head.name and bool(entry.activity or (entry.number and not entry.money.has_amount))
        if is_repeated or (entry.name.endswith(CONTINUED) and not entry.money.has_amount):
            return True
    return is_sub_item(entry, head)


def _is_next_year(entry: ClassifiedRow, head: ClassifiedRow, years: set[int]) -> bool:
    """Return whether a row repeats the project `head` with an amount for a new year."""
    if YEAR not in entry.layout.columns or not entry.money.has_amount or not entry.years or years & {*entry.years}:
        return False
    if entry.layout.guesses.table.is_literal or (entry.cells.is_record and entry.texts != head.texts):
        return False
    return all(head.texts.get(field) == text for field, text in entry.texts.items())


def _numbered_blocks(candidates: Sequence[ClassifiedRow]) -> list[list[ClassifiedRow]]:
    """Return each numbered row with the unnumbered rows below it."""
    blocks: list[list[ClassifiedRow]] = []
    for entry in candidates:
        if entry.number or entry.starts_project or not blocks:
            blocks.append([])
        blocks[-1].append(entry)
    return blocks


def _first_amounts(data_rows: Sequence[ClassifiedRow]) -> dict[int, int]:
    """Return the first amount at or below each numbered row, by the number of that row."""
    amounts: dict[int, int] = {}
    row = 0
    for entry in data_rows:
        row = entry.cells.at.row if entry.number else row
        if entry.money.amount and (entry.number or not entry.name):
            amounts.setdefault(row, entry.money.amount)
    return amounts


def _unexplained(block: Sequence[ClassifiedRow], amounts: dict[int, int]) -> list[ClassifiedRow]:
    """Return the unnumbered rows that look like projects, unless the amounts show that they belong to the first."""
    head, *rest = block
    rows_with_money = [entry for entry in rest if entry.money.amount]
    head_amount = amounts.get(head.cells.at.row, head.money.amount)
    if len(rows_with_money) > 1 and head_amount == sum(entry.money.amount for entry in rows_with_money):
        return []
    if not head_amount and len(rows_with_money) == 1 and not PROJECT_PREFIX.match(rows_with_money[0].name):
        return []
    named = (
        entry for entry in rest if PROJECT_PREFIX.match(entry.name) and not (entry.money.amount or entry.is_wrapped)
    )
    return [
        *rows_with_money,
        *(entry for entry in named if _has_money_cell(entry) or _ONCE_PER_PROJECT & entry.own_texts.keys()),
    ]


def _in_gaps(blocks: Sequence[Sequence[ClassifiedRow]]) -> Iterator[ClassifiedRow]:
    """Yield the unnumbered rows for which the running numbers leave exactly enough room."""
    for (head, *rest), (next_head, *_others) in pairwise(blocks):
        if rest and head.number and next_head.number and f"{head.number}{next_head.number}".isdecimal():
            rows = [entry for entry in rest if entry.money.amount] or [
                entry for entry in rest if PROJECT_PREFIX.match(entry.name)
            ]
            if int(next_head.number) - int(head.number) == len(rows) + 1:
                yield from rows


def _has_money_cell(entry: ClassifiedRow) -> bool:
    return not entry.layout.year_by_money_column.keys().isdisjoint(entry.cells.values) or entry.shares_amount


def _starts_by_amount(candidates: Sequence[ClassifiedRow]) -> Iterator[ClassifiedRow]:
    """Yield the rows with an amount. A name that begins with โครงการ starts a project whose amount may follow later."""
    awaits_amount = False
    for entry in candidates:
        if PROJECT_PREFIX.match(entry.name):
            awaits_amount = not _has_money_cell(entry)
            yield entry
        elif _has_money_cell(entry):
            if not awaits_amount:
                yield entry
            awaits_amount = False


def _guess_without_numbers(
    candidates: Sequence[ClassifiedRow], by_amount: set[int]
) -> tuple[str, ClassifiedRow | None]:
    """Return the likely rule for where projects start, and a doubtful row to ask about, if any.

    A name without an amount may be either a project without money or a wrapped line.
    """
    starts = [entry for entry in candidates if id(entry) in by_amount]
    others = [entry for entry in candidates if id(entry) not in by_amount and not entry.starts_project]
    if not starts or not others:
        return ROW, None
    common_fields = _ONCE_PER_PROJECT.intersection(*(entry.texts for entry in starts))
    incomplete = [entry for entry in others if not common_fields <= entry.texts.keys()]
    known_values = {(field, entry.texts[field]) for entry in starts for field in common_fields}
    are_named_projects = all(PROJECT_PREFIX.match(entry.name) for entry in starts)
    are_many = 2 * len(others) >= len(starts) > 1
    if common_fields and not incomplete:
        repeats_value = any((field, entry.texts[field]) in known_values for entry in others for field in common_fields)
        return ROW, others[0] if are_many and not repeats_value else None
    if incomplete:
        return AMOUNT, None if are_named_projects and len(incomplete) == len(others) else incomplete[0]
    return AMOUNT if are_named_projects or are_many else ROW, others[0]

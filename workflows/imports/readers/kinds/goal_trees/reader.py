"""Reads all sheets of a file as one tree of goals, such as the national strategy that plans refer to.

Every goal gets a unique code and its parent, and parents are sorted before their children.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.errors import no_table
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding
from saanphaen.workflows.imports.readers.hidden_data import hidden_row_findings
from saanphaen.workflows.imports.readers.interpretation.choices import Choices
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.kinds.goal_trees.codes import is_usable, number_of, split_code
from saanphaen.workflows.imports.readers.kinds.goal_trees.entries import GoalEntry, TreeReport
from saanphaen.workflows.imports.readers.kinds.goal_trees.headings import GOAL_TREE_TABLES
from saanphaen.workflows.imports.readers.kinds.goal_trees.rows import TreeRows
from saanphaen.workflows.imports.readers.pipeline.driver import Reading, interpret
from saanphaen.workflows.imports.readers.pipeline.layouts import sheet_tables
from saanphaen.workflows.imports.readers.pipeline.row_roles import RowTally
from saanphaen.workflows.imports.readers.sheets import OpenedFile, column_to_letters

_NO_PARENT: Final = ("", "0", "null", "none", "n/a", "na", "nan", "root", "ไม่มี")


def read_tree(content: bytes | OpenedFile, choices: Choices | None = None) -> Reading[GoalEntry]:
    """Return the goals of a file, parents before their children, or raise `FileUnreadable`."""
    return interpret(content, choices, _read, has_figures=False)


def _read(opened: OpenedFile, interpreter: Interpreter) -> Reading[GoalEntry]:
    report = TreeReport(interpreter)
    entries = []
    for sheet in opened.sheets:
        tally = RowTally(sheet, interpreter)
        tables = sheet_tables(sheet, interpreter, GOAL_TREE_TABLES)
        for table in tables:
            entries += TreeRows(table, tally, report).entries()
            report.findings += hidden_row_findings(table)
            for column in table.columns:
                if not (column.field or column.is_chosen):
                    code = Code.HIDDEN if column.is_hidden else Code.COLUMN_UNUSED
                    finding = ReaderFinding(
                        code=code, sheet=sheet.name, column=column_to_letters(column.at), text=column.heading
                    )
                    report.findings.append(finding)
        tally.check(tables, "รายการ|รหัส|items|codes")
    if not entries:
        raise no_table("references", [])
    return Reading(as_tree(entries, report), report.findings)


def as_tree(entries: Sequence[GoalEntry], report: TreeReport) -> list[GoalEntry]:
    """Link each goal to its parent, and return the goals in depth-first order."""
    _complete_codes(entries, report)
    by_code = _index_by_code(entries, report)
    by_name = defaultdict(list)
    by_number = dict[str, GoalEntry]()
    for entry in by_code.values():
        by_name[canonical(entry.name)].append(entry)
    by_truncated_code = {entry.code.rstrip("0"): entry for entry in entries if entry.has_restored_code}
    children = defaultdict[GoalEntry | None, list[GoalEntry]](list)
    for entry in by_code.values():
        if entry.parent:
            entry.parent = by_code[entry.parent.code]
        elif entry.parent_code:
            entry.parent = _stated_parent(entry, by_code, by_name, by_truncated_code, report)
        else:
            entry.parent = _implied_parent(entry, by_code, by_number, report)
        by_number[number_of(entry.code)] = entry
        children[entry.parent].append(entry)
    ordered = []
    stack = children.pop(None, [])[::-1]
    while stack:
        ordered.append(stack.pop())
        stack += children.pop(ordered[-1], [])[::-1]
    # Goals that the walk did not reach are in or below a cycle. Follow their parents to find it.
    unreached = next(iter(children), None)
    seen = set()
    while unreached and unreached not in seen:
        seen.add(unreached)
        unreached = unreached.parent
    if unreached:
        report.ask_cell(unreached.parent_cell or unreached.cell, "tree_cycle", unreached.code)
    return ordered + [entry for group in children.values() for entry in group]


def _complete_codes(entries: Sequence[GoalEntry], report: TreeReport) -> None:
    """Number the goals without a code, and qualify numbers that start again below each parent."""
    uses = Counter((entry.at.sheet, entry.code) for entry in entries)
    restarting = {
        (entry.at.sheet, entry.cell.column)
        for entry in entries
        if entry.parent and entry.code and uses[entry.at.sheet, entry.code] > 1 and _is_local(entry, entry.parent)
    }
    positions = Counter[GoalEntry | None]()
    numbered = []
    for entry in entries:
        parent = entry.parent
        positions[parent] += 1
        if not entry.code:
            entry.code = f"{number_of(parent.code)}.{positions[parent]}" if parent else str(positions[parent])
            numbered.append(entry)
        elif parent and (entry.at.sheet, entry.cell.column) in restarting:
            number = number_of(entry.code)
            entry.code = f"{entry.code.removesuffix(number)}{number_of(parent.code)}.{number.rpartition('.')[2]}"
            numbered.append(entry)
    if numbered:
        report.findings.append(ReaderFinding(code=Code.CODES_NUMBERED, at=numbered[0].at, text=numbered[0].code))


def _is_local(entry: GoalEntry, parent: GoalEntry) -> bool:
    """Return whether a number is unique only within its parent, such as 2, or 2.1 below such a 2."""
    head, _dot, last = number_of(entry.code).rpartition(".")
    if head:
        return parent.parent is not None and head == number_of(parent.code) and _is_local(parent, parent.parent)
    return bool(re.fullmatch(r"\d\d?", last))


def _index_by_code(entries: Sequence[GoalEntry], report: TreeReport) -> dict[str, GoalEntry]:
    """Return the goals by code. Merge identical goals, and ask about unusable or conflicting codes."""
    by_code: dict[str, GoalEntry] = {}
    for entry in entries:
        first = by_code.setdefault(entry.code, entry)
        if not is_usable(entry.code):
            report.ask_cell(entry.cell, "tree_unusable", entry.code)
        elif _identity(first) != _identity(entry):
            other = first.cell.address if first.at.sheet == entry.at.sheet else f"{first.at.sheet}!{first.cell.address}"
            report.ask_cell(entry.cell, "tree_duplicate", entry.code, other=other)
        elif first is not entry:
            first.kpis += entry.kpis
    return by_code


def _identity(entry: GoalEntry) -> tuple[str, str]:
    return canonical(entry.name), entry.parent.code if entry.parent else entry.parent_code


def _stated_parent(
    entry: GoalEntry,
    by_code: Mapping[str, GoalEntry],
    by_name: Mapping[str, Sequence[GoalEntry]],
    by_truncated_code: Mapping[str, GoalEntry],
    report: TreeReport,
) -> GoalEntry | None:
    """Return the goal that the parent column names by code or name. Ask if it is ambiguous or unknown."""
    stated = entry.parent_code
    cell = entry.parent_cell or entry.cell
    # Excel may have shortened the parent's code from 1.10 to 1.1.
    if (longer := by_code.get(f"{stated}0")) and "." in stated and entry.code.startswith(f"{longer.code}."):
        return longer
    if stated in by_truncated_code and not entry.code.startswith(f"{stated}.") and cell not in report.corrected_cells:
        report.ask_cell(cell, "tree_which_parent", stated, other=by_truncated_code[stated].code)
    named = by_name.get(stated, ())
    parent = by_code.get(stated) or (named[0] if len(named) == 1 else by_code.get(split_code(stated)[0]))
    if parent is None and stated.lower() not in _NO_PARENT:
        report.ask_cell(cell, "tree_no_parent", stated)
    return parent


def _implied_parent(
    entry: GoalEntry, by_code: Mapping[str, GoalEntry], by_number: Mapping[str, GoalEntry], report: TreeReport
) -> GoalEntry | None:
    """Return the parent that a code implies: 1.2 belongs to 1 or to "Milestone 1", and 010203 to 0102."""
    code = entry.code
    above = by_code[entry.parent_by_depth.code] if entry.parent_by_depth else None
    if code.isdecimal():
        is_running_number = "99" in by_code and "100" in by_code
        return above if is_running_number else by_code.get(code[:-2], above)
    head = re.sub(r"[.\-_/]?[^.\-_/]*$", "", code, count=1) if is_usable(code) else ""
    parent = by_code.get(head) or by_number.get(number_of(head), above)
    if parent is None and head[-1:].isdecimal():
        report.findings.append(ReaderFinding(code=Code.PARENT_MISSING, at=entry.at, text=head))
    return parent

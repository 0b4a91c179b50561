"""Finds the sheets that would count money twice: copies, summaries and other versions of a list."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Hashable, Iterator, Mapping, Sequence
from typing import Final

from workflows.lists.interpretation.choices import Aspect, CellRef, Choice, Origin, chosen
from workflows.lists.interpretation.interpreter import Interpreter
from workflows.lists.projects.records import ProjectLine
from workflows.lists.reading.validation import VALUES
from workflows.lists.repeats import OF_ALL, repeated_sheets

_FEWEST_SHARED: Final = 3

BySheet = Mapping[str, Sequence[ProjectLine]]


def sheets_to_skip(lines: Sequence[ProjectLine], interpreter: Interpreter) -> set[str]:
    """Return the sheets that repeat others, and ask where the names of the projects do not prove it."""
    sheets: defaultdict[str, list[ProjectLine]] = defaultdict(list)
    for line in lines:
        sheets[line.at.sheet or ""].append(line)
    if len(sheets) == 1:
        return set()
    skipped = _named_summaries(lines) or repeated_sheets((line.at, _identity(line)) for line in lines)
    others = {name: own for name, own in sheets.items() if name not in skipped}
    doubts = [(name, "read", "similar_sheets") for name in _versions(others)]
    for name, value, reason in doubts or [(name, "skip", "summary_sheet") for name in _sums(others)]:
        proposal = Choice(
            aspect=Aspect.SHEET, sheet=name, value=value, origin=Origin.ASSUMED,
            source=CellRef(name, sheets[name][0].at.row), options=VALUES[Aspect.SHEET],
        )  # fmt: skip
        if interpreter.ask(proposal, reason, text=name).value == "skip":
            skipped.add(name)
    return {name for name in skipped if chosen(interpreter.given, Aspect.SHEET, sheet=name) != "read"}


def _identity(line: ProjectLine) -> Hashable:
    return line.name, line.place, tuple(line.money.items()) or line.total


def _named_summaries(lines: Sequence[ProjectLine]) -> set[str]:
    """Return the sheets that are called summaries, and name nothing but projects and groups of the others."""
    called = {sheet for sheet in {line.at.sheet for line in lines} if sheet and OF_ALL.search(sheet)}
    others = [line for line in lines if line.at.sheet not in called]
    known = {text for line in others for text in (line.name, line.set, line.programme, line.issue, line.at.sheet)}
    return called - {line.at.sheet for line in lines if line.name not in known}


def _versions(sheets: BySheet) -> Iterator[str]:
    """Yield the sheets that share most of their projects with others."""
    keys = {name: {(_identity(line), line.unit) for line in own} for name, own in sheets.items()}
    seen = Counter(key for own in keys.values() for key in own)
    for name, own in keys.items():
        shared = sum(seen[key] > 1 for key in own)
        if shared >= _FEWEST_SHARED and 2 * shared > len(own):
            yield name


def _sums(sheets: BySheet) -> Iterator[str]:
    """Yield the sheet whose few rows have as much money as all other sheets together, in the same years."""
    sums = {name: sum(line.satang for line in own) for name, own in sheets.items()}
    years = {name: {year for line in own for year in line.money} for name, own in sheets.items()}
    seen = Counter(year for own in years.values() for year in own)
    whole, count = sum(sums.values()), sum(map(len, sheets.values()))
    for name, own in sheets.items():
        if 2 * sums[name] == whole > 0 and 3 * len(own) <= count and all(seen[year] > 1 for year in years[name]):
            yield name

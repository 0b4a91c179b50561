"""Prints the governor's one-page summary of a budget year as an A4 PDF or as an image.

The Typst template `briefing.typ` reads the fields of these classes.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from saanphaen.workflows.plans.documents.rendering.pdf import render_builtin_template


@dataclass(frozen=True, slots=True)
class BriefingEntry:
    """A text with its value.

    `colour` names a part of the budget, such as "paid", or a status style: "late" (problem), "due" (warning) or "done".
    """

    text: str
    value: str = ""
    note: str = ""
    colour: str = ""


@dataclass(frozen=True, slots=True)
class EntryList:
    """A heading with its entries and a closing line."""

    heading: str
    entries: Sequence[BriefingEntry]
    footer: str


@dataclass(frozen=True, slots=True)
class ProjectLine:
    """A row of the project table. `bar` has the percentage of each part of the budget."""

    name: str
    note: str
    status: BriefingEntry
    budget: str
    paid: str
    bar: Mapping[str, float]


@dataclass(frozen=True, slots=True, kw_only=True)
class Briefing:
    """The texts of the page. The table shows as many of the projects as fit."""

    title: str
    subtitle: str
    day: dt.date
    spending: BriefingEntry
    # The unit's rank in spending among all provinces or clusters.
    rank: BriefingEntry | None
    # The percentage of the bar chart that each part of the budget fills.
    bar: Mapping[str, float]
    # The national spending target, as a percentage that is marked on the bar.
    target: float | None
    parts: Sequence[BriefingEntry]
    facts: Sequence[BriefingEntry]
    lapsing: EntryList | None
    decisions: EntryList
    counts: BriefingEntry
    columns: Sequence[str]
    projects: Sequence[ProjectLine]
    project_count: int
    results: Sequence[EntryList]
    partners: str


def print_briefing(briefing: Briefing, suffix: str) -> bytes:
    """Return the briefing as `pdf` or `png`, or raise `NotPrinted`."""
    source = Path(__file__).with_suffix(".typ").read_text("utf-8")
    return render_builtin_template(source, {"briefing": briefing}, suffix, briefing.day)

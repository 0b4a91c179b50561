"""Prints the governor's briefing as one A4 page or as an image."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from workflows.plans.documents.rendering.pdf import render_builtin_template


@dataclass(frozen=True, slots=True)
class BriefingEntry:
    """A text with its value. `colour` names a part of the budget, or is late, due or done."""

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
    rank: BriefingEntry | None
    bar: Mapping[str, float]
    target: float | None
    parts: Sequence[BriefingEntry]
    facts: Sequence[BriefingEntry]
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

"""Reads the CSV tables in this directory, whose rows apply from the fiscal year in their `since` column."""

from __future__ import annotations

import csv
from pathlib import Path

from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.plans.content.objects.tree import PlanFrame


def read_applicable_rows(name: str, frame: PlanFrame, **criteria: str) -> list[dict[str, str]]:
    """Return the matching rows that apply in a plan's fiscal year, or the earliest ones if none applies yet."""
    table = Path(__file__).with_name(name).read_text("utf-8").splitlines()
    rows = [row for row in csv.DictReader(table) if criteria.items() <= row.items()]
    start_years = [int(row["since"]) for row in rows]
    since = max((year for year in start_years if year <= to_buddhist_year(frame.fiscal_year)), default=min(start_years))
    return [row for row in rows if int(row["since"]) == since]

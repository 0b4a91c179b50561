"""The tables beside this file whose rows hold `since` a fiscal year."""

from __future__ import annotations

import csv
from pathlib import Path

from workflows.core.fiscal_years import to_buddhist_year
from workflows.plans.content.objects.tree import Frame


def rows_for(name: str, frame: Frame, **wanted: str) -> list[dict[str, str]]:
    """Return the rows with some values as they hold in a plan's fiscal year; before the first date, the first."""
    table = Path(__file__).with_name(name).read_text("utf-8").splitlines()
    rows = [row for row in csv.DictReader(table) if wanted.items() <= row.items()]
    dates = [int(row["since"]) for row in rows]
    since = max((year for year in dates if year <= to_buddhist_year(frame.fiscal_year)), default=min(dates))
    return [row for row in rows if int(row["since"]) == since]

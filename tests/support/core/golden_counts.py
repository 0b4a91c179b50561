"""Writes the table of expected due dates: `python -m tests.support.core.golden_counts`.

It uses the reference calendar and the shipped holidays, not the product's counting. Rows that cite a section of the law
are model-labelled: a model worked out their dates from that section.
"""

from __future__ import annotations

import csv
import datetime as dt
from collections.abc import Iterator
from pathlib import Path

from saanphaen.workflows.core.calendar.shipped_holidays import shipped_holidays
from saanphaen.workflows.core.places.geography import areas_of_code
from tests.support.core.reference_calendar import DAY, slow_count

TABLE = Path(__file__).resolve().parents[2] / "unit" / "core" / "golden_counts.csv"
HEADS = ("start", "number", "unit", "area", "due", "about")
Case = tuple[dt.date, int, str, str, str]

BY_HAND = (
    # s. 193/5: ends the day before the one that corresponds to its beginning, the day after the event.
    ("2026-01-15", 1, "months", "TH", "2026-02-16", "s. 193/5: 16 Jan to 15 Feb, a Sunday, runs to Monday (193/8)"),
    ("2026-01-14", 1, "months", "TH", "2026-02-16", "s. 193/5: 15 Jan to 14 Feb, a Saturday, runs to Monday (193/8)"),
    ("2026-06-30", 1, "months", "TH", "2026-07-31", "s. 193/5: July from its first day to its last"),
    ("2026-08-31", 1, "months", "TH", "2026-09-30", "s. 193/5: September from its first day to its last"),
    ("2023-01-30", 1, "months", "TH", "2023-02-28", "s. 193/5: February has no 31st, so its last day"),
    ("2024-01-30", 1, "months", "TH", "2024-02-29", "s. 193/5: the same in a leap year"),
    (
        "2024-02-28",
        1,
        "years",
        "TH",
        "2025-02-28",
        "s. 193/5: 29 Feb 2024 has no like in 2025: the last day of February",
    ),
    ("2023-02-28", 1, "years", "TH", "2024-02-29", "s. 193/5: from 1 March to the last day before it"),
    ("2025-09-30", 1, "years", "TH", "2026-09-30", "s. 193/5: a fiscal year"),
    # s. 193/3 and 193/8
    ("2026-04-09", 1, "calendar", "TH", "2026-04-10", "s. 193/3: the first day does not count"),
    ("2026-04-09", 4, "calendar", "TH", "2026-04-16", "s. 193/8: 13 April is Songkran, the 16th the next working day"),
    ("2027-04-01", 30, "working", "TH-50", "2027-05-24", "the civil service works on Labour Day and its substitute"),
    ("2021-03-25", 1, "working", "TH-50", "2021-03-29", "26 March 2564 was off in the North only"),
    ("2021-03-25", 1, "working", "TH-40", "2021-03-26", "and worked in the Northeast"),
)


def cases() -> Iterator[Case]:
    """Yield the periods to count, around the dates where mistakes are likely."""
    for year in range(2017, 2032):
        eve = dt.date(year, 12, 28)
        yield from ((eve, number, unit, "TH", "year end") for number in (1, 3, 10) for unit in ("working", "calendar"))
        yield dt.date(year + 1, 1, 6), -5, "working", "TH", "year end, backwards"
        yield dt.date(year + 1, 1, 6), -7, "calendar", "TH", "year end, backwards"
        songkran = dt.date(year, 4, 10)
        yield from ((songkran, number, "working", "TH-50", "Songkran") for number in (1, 2, 5, 15))
        yield from ((songkran, number, "calendar", "TH", "Songkran") for number in (3, 4, 5, 30))
        yield dt.date(year, 4, 20), -4, "working", "TH", "Songkran, backwards"
        yield dt.date(year, 4, 20), -6, "calendar", "TH", "Songkran, backwards"
        yield dt.date(year, 4, 29), 5, "working", "TH", "Labour Day, Coronation Day, Ploughing Day"
        yield dt.date(year, 7, 10), 12, "working", "TH", "July, days off back to back"
        yield dt.date(year, 7, 10), 18, "calendar", "TH", "July, days off back to back"
        yield dt.date(year, 12, 3), 2, "working", "TH", "substitution in December"
        yield dt.date(year, 10, 20), 3, "working", "TH", "substitution in October"
        for february in (dt.date(year, 2, 27), dt.date(year, 2, 28)):
            yield from ((february, 1, unit, "TH", "end of February") for unit in ("working", "calendar", "months"))
        yield dt.date(year, 1, 30), 1, "months", "TH", "end of February"
        yield dt.date(year, 3, 31), -1, "months", "TH", "end of February, backwards"
        yield dt.date(year, 10, 31), 4, "months", "TH", "end of February"
        yield dt.date(year, 2, 28), 1, "years", "TH", "end of February"
    for day, area in ((26, "TH-52"), (26, "TH-40"), (26, "TH")):
        yield from ((dt.date(2021, 3, day) - DAY, number, "working", area, "regional") for number in (1, 5, 20))
    regional = (
        (5, 7, "TH-40"),
        (10, 5, "TH-84"),
        (10, 5, "TH-95"),
        (10, 20, "TH-14"),
        (12, 27, "TH-20"),
        (12, 27, "TH"),
    )
    for month, day, area in regional:
        for number, unit in ((1, "working"), (3, "working"), (1, "calendar"), (-3, "working")):
            yield dt.date(2021, month, day), number, unit, area, "regional"
    yield from ((dt.date(2020, 9, 3), number, "working", "TH", "Songkran made up for") for number in (1, 2, 10))
    yield dt.date(2024, 2, 29), 1, "years", "TH", "29 February"
    yield dt.date(2024, 2, 29), 12, "months", "TH", "29 February"
    yield dt.date(2028, 2, 29), 366, "calendar", "TH", "29 February"
    yield dt.date(2028, 3, 1), -1, "calendar", "TH", "29 February, backwards"


def write() -> int:
    """Write the table using the reference calendar, and return the number of rows."""
    off = shipped_holidays()
    rows: list[tuple[object, ...]] = list(BY_HAND)
    for start, number, unit, area, about in cases():
        closed = {day.date for day in off if day.area in areas_of_code(area)}
        rows.append(
            (start.isoformat(), number, unit, area, slow_count(start, number, unit, closed)[0].isoformat(), about)
        )
    with TABLE.open("w", encoding="utf-8", newline="") as file:
        writer = csv.writer(file, lineterminator="\n")
        writer.writerow(HEADS)
        writer.writerows(rows)
    return len(rows)


if __name__ == "__main__":
    print(write(), "cases in", TABLE)

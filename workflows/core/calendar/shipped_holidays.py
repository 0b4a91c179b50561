"""The civil service holidays that ship with the product, computed only from what is written here.

The `holidays` library knows the public holidays, but the government's own differ. Labour Day and its substitute are
working days, Children's Day is not a holiday, and the Ploughing Day is one. The cabinet has also added days, moved days
and given days to regions. A holiday cites its announcement or cabinet resolution only where one is known.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Iterator
from dataclasses import dataclass
from enum import StrEnum
from functools import cache
from typing import Final

from workflows.core.calendar.working_days import DayOff
from workflows.core.fiscal_years import to_buddhist_year
from workflows.core.thai import MONTHS

Resolution = tuple[str, dt.date | None]
"""Its words, and its day where that is known."""

NATION: Final = "TH"
FIRST_YEAR: Final = 2017
LAST_YEAR: Final = 2032
"""B.E. 2560 to 2575, the last year of the plan period 2571-2575."""
ANNOUNCED_UNTIL: Final = dt.date(2026, 12, 31)
"""Of later years neither the Ploughing Day nor cabinet's special days are known to this list."""


def _cabinet(day: int, month: int, year: int) -> Resolution:
    on = dt.date(year, month, day)
    return f"มติคณะรัฐมนตรีเมื่อวันที่ {day} {MONTHS[month - 1]} {to_buddhist_year(year)}", on


_NOVEMBER_2564: Final[Resolution] = ("มติคณะรัฐมนตรี เดือนพฤศจิกายน 2564", None)

BASE: Final = ("ประกาศสำนักนายกรัฐมนตรี ลงวันที่ 24 พฤษภาคม 2562", dt.date(2019, 5, 24))
"""The annual holidays."""
SUBSTITUTION: Final = ("มติคณะรัฐมนตรีเมื่อวันที่ 1 พฤษภาคม 2544", dt.date(2001, 5, 1))
"""A holiday on a weekend is made up for on the next working day."""

# Days that the library lists, with the resolution behind them.
RESOLVED: Final[dict[dt.date, Resolution]] = {
    dt.date(2017, 1, 2): _cabinet(22, 11, 2016),
    dt.date(2017, 1, 3): _cabinet(22, 11, 2016),
    dt.date(2017, 7, 28): _cabinet(11, 4, 2017),
    dt.date(2017, 10, 13): _cabinet(11, 4, 2017),
    dt.date(2020, 7, 27): _cabinet(30, 6, 2020),
    dt.date(2020, 9, 4): _cabinet(13, 8, 2020),
    dt.date(2020, 9, 7): _cabinet(13, 8, 2020),
    dt.date(2020, 11, 19): _cabinet(22, 9, 2020),
    dt.date(2020, 11, 20): _cabinet(22, 9, 2020),
    dt.date(2021, 2, 12): _cabinet(29, 12, 2020),
    dt.date(2021, 4, 12): _cabinet(29, 12, 2020),
    dt.date(2021, 9, 24): _cabinet(29, 12, 2020),
    dt.date(2022, 7, 15): _NOVEMBER_2564,
    dt.date(2022, 7, 29): _NOVEMBER_2564,
    dt.date(2022, 10, 14): _NOVEMBER_2564,
    dt.date(2022, 12, 30): _NOVEMBER_2564,
    dt.date(2023, 5, 5): _cabinet(10, 1, 2023),
    dt.date(2023, 7, 31): _cabinet(25, 7, 2023),
    dt.date(2024, 4, 12): _cabinet(13, 2, 2024),
    dt.date(2024, 12, 30): _cabinet(24, 10, 2023),
    dt.date(2025, 6, 2): _cabinet(12, 11, 2024),
    dt.date(2025, 8, 11): _cabinet(12, 11, 2024),
    dt.date(2026, 1, 2): _cabinet(12, 11, 2024),
}


@dataclass(frozen=True, slots=True)
class Moved:
    """A substitution day that cabinet moved: from where the rule puts it, to where it was."""

    rule: dt.date
    day: dt.date
    name: str
    resolution: Resolution


MOVED: Final = (
    Moved(
        dt.date(2020, 12, 7),
        dt.date(2020, 12, 11),
        "ชดเชยวันคล้ายวันพระบรมราชสมภพ วันชาติ และวันพ่อแห่งชาติ",
        _cabinet(22, 9, 2020),
    ),
    Moved(dt.date(2021, 10, 25), dt.date(2021, 10, 22), "ชดเชยวันปิยมหาราช", _cabinet(29, 12, 2020)),
    Moved(dt.date(2024, 1, 2), dt.date(2023, 12, 29), "ชดเชยวันสิ้นปี", _cabinet(24, 10, 2023)),
)
REGIONAL: Final = (
    (dt.date(2021, 3, 26), "NORTH", "วันหยุดราชการประจำภาคเหนือ (ประเพณีไหว้พระธาตุ)", _cabinet(29, 12, 2020)),
    (
        dt.date(2021, 5, 10),
        "NORTHEAST",
        "วันหยุดราชการประจำภาคตะวันออกเฉียงเหนือ (ประเพณีงานบุญบั้งไฟ)",
        _cabinet(29, 12, 2020),
    ),
    (dt.date(2021, 10, 6), "SOUTH", "วันหยุดราชการประจำภาคใต้ (ประเพณีสารทเดือนสิบ)", _cabinet(29, 12, 2020)),
    (dt.date(2021, 10, 21), "CENTRAL", "วันหยุดราชการประจำภาคกลาง (เทศกาลออกพรรษา)", _cabinet(29, 12, 2020)),
    (dt.date(2021, 12, 28), "EAST", "วันหยุดราชการประจำภาคตะวันออก (วันสมเด็จพระเจ้าตากสินมหาราช)", _NOVEMBER_2564),
)


class Kind(StrEnum):
    """What kind of day off it is."""

    ANNUAL = "annual"
    SUBSTITUTION = "substitution"
    SPECIAL = "special"
    REGIONAL = "regional"
    AWAITED = "awaited"  # it will come, but nobody has said yet on which day: none that counts


@dataclass(frozen=True, slots=True)
class SeedHoliday:
    """A day off as shipped, or as somebody adds it."""

    date: dt.date
    name: str
    kind: Kind
    area: str = NATION
    source: str | None = None
    announced_on: dt.date | None = None
    until: dt.date | None = None
    """Of a day that is awaited: it will be one from `date` to this."""

    def as_day_off(self) -> DayOff:
        """Return it for counting."""
        return DayOff(self.date, self.name, self.source)


_WORKED: Final = re.compile(r"วันแรงงาน|วันเด็ก|\b(?:labou?r|children.?s) day\b", re.IGNORECASE)
_SUBSTITUTE: Final = "ชดเชย"
_SPECIAL: Final = "วันหยุดพิเศษ"
# Once, by their own announcements, which this list does not know.
_ONCE: Final = frozenset({dt.date(2017, 10, 26), dt.date(2019, 5, 6)})
_PLOUGHING: Final = "วันพืชมงคล"  # its day is chosen anew each year


@cache
def shipped_holidays() -> tuple[SeedHoliday, ...]:
    """Return the days off of the civil service from B.E. 2560 to 2575, by date and area."""
    return tuple(sorted([*_of_the_nation(), *_of_regions()], key=lambda holiday: (holiday.date, holiday.area)))


@cache
def shipped_awaited() -> tuple[SeedHoliday, ...]:
    """Return the days off that come each year on a day that is announced anew: so far, only that of May is known."""
    years = range(ANNOUNCED_UNTIL.year + 1, LAST_YEAR + 1)
    may = ((dt.date(year, 5, 1), dt.date(year, 5, 31)) for year in years)
    return tuple(SeedHoliday(first, _PLOUGHING, Kind.AWAITED, until=last) for first, last in may)


def _of_the_nation() -> Iterator[SeedHoliday]:
    from holidays import country_holidays

    years = range(FIRST_YEAR, LAST_YEAR + 1)
    listed = country_holidays("TH", years=years, categories=("public", "government"), language="th")
    moved_away = {moved.rule for moved in MOVED}
    moved_here = {moved.day for moved in MOVED}
    for day, name in sorted(listed.items()):
        names = [part for part in name.split("; ") if not is_worked(part)]
        if names and day not in moved_away and day not in moved_here:
            yield _holiday(day, "; ".join(names))
    for moved in MOVED:
        source, on = moved.resolution
        yield SeedHoliday(moved.day, moved.name, Kind.SUBSTITUTION, source=source, announced_on=on)


def _of_regions() -> Iterator[SeedHoliday]:
    for day, area, name, (source, on) in REGIONAL:
        yield SeedHoliday(day, name, Kind.REGIONAL, area=area, source=source, announced_on=on)


def _holiday(day: dt.date, name: str) -> SeedHoliday:
    kind = _kind(day, name)
    source, on = RESOLVED.get(day) or _usual_source(day, name, kind)
    return SeedHoliday(day, name, kind, source=source, announced_on=on)


def _kind(day: dt.date, name: str) -> Kind:
    if day in _ONCE or name.startswith(_SPECIAL):
        return Kind.SPECIAL
    return Kind.SUBSTITUTION if name.startswith(_SUBSTITUTE) else Kind.ANNUAL


def _usual_source(day: dt.date, name: str, kind: Kind) -> tuple[str | None, dt.date | None]:
    if kind is Kind.SUBSTITUTION:
        return SUBSTITUTION
    if kind is Kind.ANNUAL and name != _PLOUGHING and day >= BASE[1]:
        return BASE
    return None, None


def is_worked(name: str) -> bool:
    """Tell whether the civil service works on a day off of others, or on its substitute, by its name."""
    return all(_WORKED.search(part) for part in name.split(";"))

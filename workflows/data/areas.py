"""Area codes, and the dates on which areas were split. A renamed area keeps its code.

A province has a code such as "TH-50". Its districts have four digits ("5003") and its tambons (subdistricts) six.
"""

from __future__ import annotations

import datetime as dt
import re
from typing import Final, NamedTuple

from saanphaen.workflows.core.places.geography import NATION, clusters, provinces, regions
from saanphaen.workflows.data.errors import UnknownArea
from saanphaen.workflows.data.states import AreaLevel


class Split(NamedTuple):
    """A new area was separated from an older one, which kept its code and became smaller."""

    on: dt.date
    new: str
    old: str


# The days on which the establishing laws took effect.
SPLITS: Final = (
    Split(dt.date(1972, 3, 1), "TH-35", "TH-34"),  # Yasothon from Ubon Ratchathani
    Split(dt.date(1977, 8, 28), "TH-56", "TH-57"),  # Phayao from Chiang Rai
    Split(dt.date(1982, 9, 27), "TH-49", "TH-48"),  # Mukdahan from Nakhon Phanom
    Split(dt.date(1993, 12, 1), "TH-27", "TH-25"),  # Sa Kaeo from Prachin Buri
    Split(dt.date(1993, 12, 1), "TH-37", "TH-34"),  # Amnat Charoen from Ubon Ratchathani
    Split(dt.date(1993, 12, 1), "TH-39", "TH-41"),  # Nong Bua Lam Phu from Udon Thani
    Split(dt.date(2009, 12, 26), "5025", "5003"),  # Galyani Vadhana district from Mae Chaem
    Split(dt.date(2011, 3, 23), "TH-38", "TH-43"),  # Bueng Kan from Nong Khai
)
ESTABLISHED: Final = {split.new: split.on for split in SPLITS}
_BANGKOK: Final = "TH-10"  # has statistics, but no provincial plan
_BELOW_PROVINCE: Final = re.compile(r"(\d\d)\d\d(\d\d)?", re.ASCII)


def level_of(code: str) -> AreaLevel:
    """Return the level of an area code, or raise `UnknownArea`.

    An empty code means a named place that is not an administrative area.
    """
    if _is_province(code):
        return AreaLevel.PROVINCE
    if (match := _BELOW_PROVINCE.fullmatch(code)) and _is_province(f"TH-{match[1]}"):
        return AreaLevel.TAMBON if match[2] else AreaLevel.DISTRICT
    codes_by_level = {
        AreaLevel.PLACE: ("",),
        AreaLevel.NATION: (NATION,),
        AreaLevel.REGION: regions(),
        AreaLevel.CLUSTER: clusters(),
    }
    for level, codes in codes_by_level.items():
        if code in codes:
            return level
    raise UnknownArea(field="area", area=code)


def parent_of(code: str) -> str:
    """Return the province of a district or the district of a tambon, and otherwise an empty string."""
    return {AreaLevel.DISTRICT: f"TH-{code[:2]}", AreaLevel.TAMBON: code[:4]}.get(level_of(code), "")


def _is_province(code: str) -> bool:
    return code in provinces() or code == _BANGKOK

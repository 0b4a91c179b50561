"""Recognises budget units and expense categories in Thai text that was extracted from a PDF.

A budget unit is a province or a cluster (a group of provinces).
"""

from __future__ import annotations

import re
from collections.abc import Collection
from functools import cache, lru_cache
from typing import Final

from saanphaen.workflows.core.places.province_table import province_rows
from saanphaen.workflows.imports.readers.tables import plain_heading
from saanphaen.workflows.imports.readers.values.areas import province_code

CAPITAL: Final = "งบลงทุน"
# Capital, operating, other, subsidy and personnel expenses.
CATEGORIES: Final = (CAPITAL, "งบดำเนินงาน", "งบรายจ่ายอื่น", "งบเงินอุดหนุน", "งบบุคลากร")
_FOLDED: Final = str.maketrans("ำีึืู", "าิิิุ", "\u0e47\u0e48\u0e49\u0e4a\u0e4b\u0e4c\u0e4d")
_PROVINCE = "จังหวัด"
# Spelled without its tone mark, because it is compared with folded text.
_CLUSTER = "กลุมจังหวัด"
_AROUND_NAME: Final = re.compile(
    r"^[\d\s.:-]*(?:จ\.)?|\([^()\d]*\)$|(?:รวม|จำนวน)? ?(?:\d{5}|\d{1,4} ?(?:โครงการ|รายการ))"
)
_MIN_SIMILARITY: Final = 84


def folded_pattern(pattern: re.Pattern[str]) -> re.Pattern[str]:
    """Return a pattern that finds the same Thai words in text that `folded` has normalised."""
    return re.compile(pattern.pattern.translate(_FOLDED), pattern.flags)


def folded(text: str) -> str:
    """Return a text without the differences that extraction causes: spaces, tone marks and similar vowels."""
    return plain_heading(text).translate(_FOLDED)


_CATEGORIES: Final = {folded(name).removeprefix("งบ"): name for name in CATEGORIES} | {
    "รายจายลงทุน": CAPITAL,
    "capital": CAPITAL,
    "อุดหนุน": "งบเงินอุดหนุน",
}


@lru_cache(maxsize=1_024)
def category_of(text: str) -> str | None:
    """Return the expense category that a cell or heading names, correctly spelled."""
    return _CATEGORIES.get(re.sub(r"^\d*(?:งบ)?|(?:ลาน|พัน)?บาท$", "", folded(text)))


@cache
def _units() -> dict[str, frozenset[str]]:
    """Return the units by name. A cluster's name without its number fits two clusters."""
    units: dict[str, set[str]] = {}
    for row in province_rows():
        for name in (_PROVINCE + row["province_th"], row["iso_code"]):
            units[folded(name)] = {row["iso_code"]}
        for name in (row["cluster_th"], row["cluster_th"].rstrip("12"), row["cluster_en"]):
            units.setdefault(folded(name), set()).add(row["cluster_code"])
    return {name: frozenset(codes) for name, codes in units.items()}


@lru_cache(maxsize=1_024)
def units_named_exactly(text: str) -> frozenset[str]:
    """Return the codes of the provinces or clusters whose name is a whole cell, apart from numbers and remarks."""
    text = _AROUND_NAME.sub("", text[:200])
    name = folded(text)
    units = _units()
    if codes := units.get(name) or units.get(_PROVINCE + name) or units.get(_CLUSTER + name):
        return codes
    code = province_code(text.lower().removeprefix(_PROVINCE).removesuffix("province"))
    return frozenset([code] if code else ())


@lru_cache(maxsize=1_024)
def units_named(text: str) -> frozenset[str]:
    """Return the codes of the provinces or clusters that a whole cell can mean, even if it is misspelled."""
    if codes := units_named_exactly(text):
        return codes
    name = folded(_AROUND_NAME.sub("", text[:200]))
    units = _units()
    if not name.startswith(_PROVINCE):
        return frozenset()
    from rapidfuzz import fuzz, process

    close = process.extract(
        name,
        list(units),
        scorer=fuzz.ratio,
        processor=lambda unit_name: unit_name[len(_PROVINCE) :],
        score_cutoff=_MIN_SIMILARITY,
    )
    return frozenset(code for other, _score, _index in close for code in units[other])


def unit_name(codes: Collection[str]) -> str:
    """Return the Thai name of a unit, or the name that two clusters share. It is empty for any other area."""
    for row in province_rows():
        if row["iso_code"] in codes:
            return _PROVINCE + row["province_th"]
        if row["cluster_code"] in codes:
            return row["cluster_th"].rstrip("12 ") if len(codes) > 1 else row["cluster_th"]
    return ""


def units_in_title(text: str) -> frozenset[str]:
    """Return the units that a title mentions. A cluster takes precedence over its provinces."""
    title = folded(re.sub(r"\d{2,}", "", text).replace(" จ.", _PROVINCE))
    names = [name for name in _units() if name in title]
    return _units()[max(names, key=lambda name: (_CLUSTER in name, len(name)))] if names else units_named(text)

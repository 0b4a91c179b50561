"""Recognizes the areas of published statistics, from the nation down to local governments.

A cluster is a group of provinces, and a tambon is a subdistrict. `PROVINCE`, `DISTRICT` and `TAMBON` are the numbers of
digits in the area codes (2, 4 and 6), and also select the levels of a lookup.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Sequence
from enum import StrEnum
from functools import cache, lru_cache
from typing import Final, NamedTuple

from saanphaen.workflows.core.places.area_names import DISTRICT, PROVINCE, TAMBON, thai_area_name
from saanphaen.workflows.core.places.province_table import NATION, province_rows, region_code
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.findings import Code
from saanphaen.workflows.imports.readers.non_data_rows import WHOLE_TABLE_WORD
from saanphaen.workflows.imports.readers.tables import plain_heading
from saanphaen.workflows.imports.readers.values.areas import AREA_PREFIX, AreaLookup, province_code

_NATION: Final = (
    r"(?:ทั่ว|ทั้ง|ระดับ|ภาพรวม|รวม)(?:ราชอาณาจักร|ประเทศ)(?:ไทย)?|(?<!แห่ง)ประเทศไทย|whole ?(?:kingdom|country)"
    r"|nationwide|thailand"
)
_NATION_IN_TITLE: Final = re.compile(rf"{_NATION}|ของประเทศ|ของไทย", re.IGNORECASE)
_NATION_ALONE: Final = re.compile(rf"{_NATION}|ประเทศ|ราชอาณาจักร|national")
_OTHER_REGION: Final = re.compile(
    r"ภาคตะวันตก|west(?:ern)?(?:region)?|มหานครกรุงเทพ|greaterbangkok|(?:กรุงเทพ|กทม).*(?:ปริมณฑล|จังหวัด).*|ปริมณฑล"
    r"|(?:bangkok|bkk).*(?:vicinit|region).*|เขต(?:สุขภาพ|ตรวจราชการ)(?:ที่)?\d+|ภาค(?:เหนือ|กลาง|ใต้|ตะวันออก).+"
)
"""Regions that publishers use but the planning system does not. They have no code.

Examples, without spaces, are `ภาคตะวันตก` (western region), `greaterbangkok` and `เขตสุขภาพที่1` (health region 1).
"""
_LOCAL_GOVERNMENT: Final = re.compile(
    r"(?:ท้องถิ่น)?(?:เทศบาล|เมืองพัทยา)|องค์การบริหารส่วน|อบ[ตจ]|ท[นมต]\.|.+ municipality$", re.IGNORECASE
)
_UNNAMED_LARGER_AREA: Final = re.compile(r"ภาค|กลุ่มจังหวัด|เขต(?:สุขภาพ|ตรวจราชการ)?(?:ที่)? ?\d*")
"""A word such as "region", for a larger area that a table uses for comparison without naming it."""
# Finds the area at the end of `รายได้ของประเทศ` (income of the country) or `ค่าเฉลี่ยระดับภาค` (regional average).
_TRAILING_AREA: Final = re.compile(
    r"(?:(?:^| |(?<=เฉลี่ย))ระดับ| ?\(?(?:ของ|ทั้ง|ทั่ว)?(?<!ระดับ))"
    rf"(?P<name>ประเทศ(?:ไทย)?|(?:ภาค|(?:กลุ่ม)?จังหวัด)[ก-๙]*(?: \d)?|{_UNNAMED_LARGER_AREA.pattern})\)?$"
)
_MEAN: Final = re.compile(r"(?:(?:ค่า|คะแนน)?เฉลี่ย|ภาพรวม)?")
_RELATIVE: Final = re.compile(r"อันดับ|ลำดับ|เทียบ|(?:ต่อ|จาก|กว่า|ใน|นอก)$|^(?:สัดส่วน|ร้อยละ)$")
"""The start of a name such as "rank in the country", whose values belong to the table's own area."""
_LEVEL_OF_EVENT: Final = re.compile(r"(?:รางวัล|แข่งขัน|ประกวด|เหรียญ|มหกรรม|^(?:จำนวน)?(?:กิจกรรม|การประชุม|นักกีฬา)).*ระดับ")
"""A name such as "awards at national level", which grades what the table's own area has won or held."""
_NUMBERING: Final = re.compile(r"^(?:[-•]|\d[\d.]*\)?)[\s:-]*(?=[^\d.])|(?<=\D)\s*(?:\*+|\d/|\(\d\))$")
_BILINGUAL: Final = re.compile(r"([^a-z]*[ก-๙][^a-z]*?)[\s(/:-]*([a-z][^ก-๙]*)", re.IGNORECASE)
GRAND_TOTAL_WORDS: Final = re.compile(f"{WHOLE_TABLE_WORD.pattern}|ยอด", re.IGNORECASE)
"""Marks the total of a whole table. Statistical tables keep `ยอดรวม` for it."""
_MAX_TEXT_LENGTH: Final = 120
_MAX_NAME_WORDS: Final = 4
_MIN_PROVINCES_FOR_NATION: Final = 70  # Older tables have fewer than 77 provinces.
_MIN_REGIONS_FOR_NATION: Final = 4


class LocationLevel(StrEnum):
    """The kind of an area, from the largest to the smallest."""

    NATION = "nation"
    REGION = "region"
    CLUSTER = "cluster"
    PROVINCE = "province"
    DISTRICT = "district"
    TAMBON = "tambon"
    LOCAL_GOVERNMENT = "local_government"


ABOVE_PROVINCE: Final = (LocationLevel.NATION, LocationLevel.REGION, LocationLevel.CLUSTER)


class Location(NamedTuple):
    """An area with its code, or with its name where it has no code."""

    # The area code.
    area: str | None = None
    level: LocationLevel | None = None
    # The name of a location that has no code.
    place: str | None = None
    within: str | None = None
    """The code of the area that contains a place without a code."""
    # The original text, if it matched the area's name only approximately.
    guessed_from: str | None = None

    @property
    def is_certain(self) -> bool:
        """Whether the name was recognized as it is spelled."""
        return self.level is not None and self.guessed_from is None

    @property
    def province(self) -> str | None:
        """The province that is or contains the area."""
        digits = (self.area or self.within or "").removeprefix("TH-")[:PROVINCE]
        return f"TH-{digits}" if digits.isdecimal() else None

    @property
    def district(self) -> str | None:
        """The district that is or contains the area."""
        code = self.area or self.within or ""
        return code[:DISTRICT] if code.isdecimal() else None


@lru_cache(maxsize=4_096)
def locate_code(code: str) -> Location:
    """Return the area of a code such as `TH`, `NORTH`, `TH-52`, `52`, `5205` or `52050000`."""
    if code in _province_groups():
        return Location(code, _province_groups()[code][0])
    digits = re.sub(r"^TH-?|(?:00)+$", "", code)
    level = {PROVINCE: LocationLevel.PROVINCE, DISTRICT: LocationLevel.DISTRICT, TAMBON: LocationLevel.TAMBON}.get(
        len(digits)
    )
    # For an unknown code, `thai_area_name` returns the code itself or the name of the parent area.
    if level is None or thai_area_name(digits) in (digits, thai_area_name(digits[:-2])):
        return Location(place=code)
    return Location(f"TH-{digits}" if level is LocationLevel.PROVINCE else digits, level)


def members_of(code: str) -> Collection[str]:
    """Return the provinces of the nation, a region or a cluster."""
    return _province_groups()[code][1] if code in _province_groups() else ()


@lru_cache(maxsize=16_384)
def locate(text: str, levels: tuple[int, ...], provinces: tuple[str, ...], district: str | None = None) -> Location:
    """Return the area that a cell names in Thai, English or both.

    The `levels` are tried in order. Districts are looked up in `provinces`, and tambons in `district`.
    """
    text = canonical(text)
    name = re.sub("^ท้องถิ่น(?=เขต)", "", _NUMBERING.sub("", text[:_MAX_TEXT_LENGTH]))
    if _LOCAL_GOVERNMENT.match(name):
        within = _areas(provinces).in_text(name).area if "จังหวัด" in name else None
        return Location(level=LocationLevel.LOCAL_GOVERNMENT, place=text, within=within)
    best = Location(place=text)
    bilingual = _BILINGUAL.fullmatch(name)
    for spelling in bilingual.groups() if bilingual else (name,):
        if larger_area := _locate_above_province(spelling):
            return larger_area
        if re.fullmatch(r"TH-?\d\d|\d{4}|\d{6}", spelling) or (levels[0] == PROVINCE and spelling.isdecimal()):
            return locate_code(spelling)
        lookup = _areas(provinces).by_name(spelling, levels, district)
        if lookup.area and not lookup.doubt:
            return locate_code(lookup.area)
        if lookup.area and lookup.doubt is Code.AREA_GUESSED:
            best = locate_code(lookup.area)._replace(guessed_from=text)
        elif lookup.area and not best.area:  # an unknown tambon in a known district
            best = Location(place=text, within=lookup.area)
    return best


def locate_region(text: str) -> Location:
    """Return the area that a cell below the heading "region" names, where `เหนือ` is short for `ภาคเหนือ`."""
    if text.isdecimal():
        return Location(level=LocationLevel.REGION, place=text)
    region = locate(f"ภาค{text}", (PROVINCE,), ())
    return region if region.is_certain else locate(text, (PROVINCE,), ())


def compared_areas(names: Collection[str]) -> dict[str, tuple[str, Location | None]]:
    """Return the names that repeat a measure for another area, each as that measure and that area.

    An example is `รายได้ของประเทศ` (income of the country) beside `รายได้` (income). The area is None for `จังหวัด`
    (province), which is the table's own province. An empty name stands for values that only the title names.
    """
    split_names = {name: _split_area(name) for name in names}
    counts = Counter(measure for measure, _area in split_names.values())
    zones = Counter(
        measure for measure, area in split_names.values() if area and re.match(r"เขต(?:ที่)? ?\d", area.place or "")
    )
    return {
        name: (measure, area)
        for name, (measure, area) in split_names.items()
        if measure != name
        and not _RELATIVE.search(measure)
        and not _LEVEL_OF_EVENT.search(name)
        and (counts[measure] > 1 or (measure and _MEAN.fullmatch(measure)) or (area and name.startswith("ระดับ")))
        and not (zones[measure] > 1 and area and not area.area)  # Several numbered zones divide a province.
    }


def _split_area(text: str) -> tuple[str, Location | None]:
    """Split a name into its measure and the area at its end, if it has one."""
    match = _TRAILING_AREA.search(text[:_MAX_TEXT_LENGTH])
    if match is None:
        return text, None
    measure = text[: match.start()]
    name = match["name"]
    if name == "จังหวัด":
        return measure, None
    location = (
        Location(level=LocationLevel.REGION, place=name)
        if _UNNAMED_LARGER_AREA.fullmatch(name)
        else locate(name, (PROVINCE,), ())
    )
    return (measure, location) if location.is_certain else (text, None)


def area_in_title(text: str, provinces: tuple[str, ...]) -> Location | None:
    """Return the smallest area that a title or the name of a sheet mentions."""
    whole_text_area = locate(text, (DISTRICT, PROVINCE), provinces)
    if (
        whole_text_area.is_certain
        and whole_text_area.level is not LocationLevel.LOCAL_GOVERNMENT
        and any(map(str.isalpha, text))
    ):
        return whole_text_area
    text = canonical(text)
    plain = plain_heading(text)
    group = max((name for name in _group_codes_by_name() if not name.isascii() and name in plain), key=len, default="")
    if "กลุ่มจังหวัด" in text:
        return locate_code(_group_codes_by_name()[group]) if group.startswith("กลุ่ม") else None
    lookup = _areas(provinces).in_text(text, may_be_bare=False)
    if not lookup.area and (other := _areas(provinces).other_province([text], may_be_bare=False)):
        lookup = _areas((other,)).in_text(text, may_be_bare=False)
    if lookup.area and (lookup.doubt is not Code.AREA_GUESSED or thai_area_name(lookup.area).split(".")[-1] in text):
        return locate_code(lookup.area)
    words = re.findall(r"[ก-๙]+|[a-z]+", AREA_PREFIX.sub(" ", text[: 2 * _MAX_TEXT_LENGTH]), re.IGNORECASE)
    phrases = {
        " ".join(words[start : start + 1 + extra_words])
        for start in range(len(words))
        for extra_words in range(_MAX_NAME_WORDS)
    }
    codes = {code for phrase in phrases if (code := province_code(phrase))}
    # A province mentioned with "excluding" or "and vicinity" is not the table's area.
    if len(codes) == 1 and not re.search("ไม่รวม|ยกเว้น|ปริมณฑล|exclud", text):
        return locate_code(codes.pop())
    regions = [
        phrase
        for phrase in phrases
        if phrase.lower().endswith(" region") and plain_heading(phrase) in _group_codes_by_name()
    ]
    if group := group or plain_heading(max(regions, key=len, default="")):
        return locate_code(_group_codes_by_name()[group])
    return locate_code(NATION) if _NATION_IN_TITLE.search(text) else None


@lru_cache(maxsize=4_096)
def province_in_office_name(text: str) -> Location:
    """Return the one province that the name of an office mentions, as in `สพป.ลำปาง เขต 1`."""
    codes = {code for code in members_of(NATION) if thai_area_name(code).removeprefix("จ.") in text}
    return locate_code(codes.pop()) if len(codes) == 1 else Location(place=text)


def combined_area(parts: Collection[Location]) -> Location | None:
    """Return the area that a total of these areas represents, if there is one."""
    provinces = {part.province for part in parts if part.province}
    regions = {part for part in parts if part.level is LocationLevel.REGION}
    if len(provinces) >= _MIN_PROVINCES_FOR_NATION or len(regions) >= _MIN_REGIONS_FOR_NATION:
        return locate_code(NATION)
    if len(provinces) == 1 and not regions:
        return locate_code(provinces.pop())
    return next(
        (locate_code(code) for code, (_level, members) in _province_groups().items() if members == provinces), None
    )


def subtotal_area(label: str, parts: Sequence[Location]) -> Location:
    """Return the area that some provinces make up. If there is none, the first and last of them name a place."""
    are_provinces = len(parts) > 1 and all(part.level is LocationLevel.PROVINCE for part in parts)
    if are_provinces and (area := combined_area(parts)):
        return area
    ends = dict.fromkeys(part.place or thai_area_name(part.area or "") for part in (*parts[:1], *parts[-1:]))
    return Location(level=LocationLevel.REGION, place=f"{label} {' – '.join(ends)}".strip())


def _locate_above_province(name: str) -> Location | None:
    """Return the nation, region or cluster with this name, or None."""
    plain = plain_heading(name)
    if _NATION_ALONE.fullmatch(plain):
        return locate_code(NATION)
    if code := _group_codes_by_name().get(plain):
        return locate_code(code)
    return Location(level=LocationLevel.REGION, place=name) if _OTHER_REGION.fullmatch(plain) else None


@lru_cache(maxsize=128)
def _areas(provinces: tuple[str, ...]) -> AreaLookup:
    return AreaLookup("", provinces)  # The unit is empty, so "all districts" matches no area.


@cache
def _province_groups() -> dict[str, tuple[LocationLevel, set[str]]]:
    """Return the level and the member provinces of the nation and of each region and cluster, by code."""
    groups: dict[str, tuple[LocationLevel, set[str]]] = {}
    for row in province_rows():
        codes = (NATION, region_code(row["region_en"]), row["cluster_code"])
        for code, level in zip(codes, ABOVE_PROVINCE, strict=True):
            groups.setdefault(code, (level, set()))[1].add(row["iso_code"])
    return groups


@cache
def _group_codes_by_name() -> dict[str, str]:
    """Map the Thai and English names of regions and clusters to their codes."""
    names = {"ภาคอีสาน": "NORTHEAST"}
    for row in province_rows():
        cluster = (row["cluster_th"], row["cluster_th"].removeprefix("กลุ่มจังหวัด"), row["cluster_en"])
        english = (row["region_en"] + ending for ending in ("", "ern", "region", "ernregion"))
        names |= dict.fromkeys(map(plain_heading, cluster), row["cluster_code"])
        names |= dict.fromkeys(map(plain_heading, (row["region_th"], *english)), region_code(row["region_en"]))
    return names

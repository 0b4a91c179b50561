"""Finds the official code of the province, district or tambon (subdistrict) that a text names.

The names and codes come from the geothai package.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from difflib import get_close_matches
from functools import lru_cache
from os.path import commonprefix
from typing import Final

from saanphaen.workflows.core.places.area_names import DISTRICT, PROVINCE, TAMBON
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.findings import Code
from saanphaen.workflows.imports.readers.tables import plain_heading

AREA_PREFIX: Final = re.compile(
    r"(ตำบล(?! ?(?:อำเภอ|อ\.))|(?<![ก-ฮ]\.)(?<![ก-๙])ต\.)"
    r"|((?:กิ่ง)?อำเภอ(?! ?(?:ใน|ของ)จังหวัด)|(?<![ก-ฮ]\.)(?<![ก-๙])อ\.)|(จังหวัด|(?<![ก-๙.])จ\.)"
)
"""Matches the word before a name: `ตำบล` (tambon, group 1), `อำเภอ` (district, 2) or `จ.` (province, 3)."""
_AREA_LEVELS: Final = (TAMBON, DISTRICT, PROVINCE)
# Phrases such as "the whole province" or "all districts".
_EVERYWHERE: Final = re.compile(
    r"(?:ทั้ง|ทั่ว|ทุก|ระดับ|ภาพรวม|\d ?)(?:จังหวัด|อำเภอ|พื้นที่)|^(?:ใน|พื้นที่)*(?:กลุ่ม)?จังหวัด$|^กลุ่มจังหวัด"
)
_SEPARATORS: Final = re.compile(r"[\s,;/()]+(?:และ)?|และ")
_NUMBERED: Final = re.compile(r"^(?:[-•]|\d[\d.]*\)?)\s*(?=\D)")
_TAMBON_GOVERNMENT: Final = re.compile(
    r"(?:เทศบาล|องค์การบริหารส่วน)ตำบล ?(?P<name>[ก-๙]+)(?P<address>(?: (?:อำเภอ|จังหวัด) ?[ก-๙]+)*)"
)
_MAX_TEXT_LENGTH: Final = 1_000
_MIN_SIMILARITY: Final = 0.84
_VARIANTS: Final = {
    "10": ("กรุงเทพ", "กรุงเทพฯ", "กทม", "Bangkok Metropolis", "Krung Thep Maha Nakhon", "BKK"),
    "11": ("Samut Prakarn",),
    "14": ("อยุธยา", "Ayutthaya", "Ayudhya", "Phra Nakhon Sri Ayuthaya", "Phra Nakhon Si Ayudhya"),
    "27": ("Sa Kaew", "Sra Kaew"),
    "30": ("โคราช", "Korat"),
    "33": ("ศรีษะเกษ", "ศรีสะเกศ", "Sri Saket"),
    "34": ("อุบลฯ",),
    "38": ("Bung Kan", "Bueng Karn"),
    "77": ("ประจวบฯ",),
    "80": ("นครศรีฯ", "Nakhon Sri Thammarat"),
    "84": ("สุราษฎร์ฯ", "สุราษฏร์ธานี"),
    "93": ("Phattalung",),
}
"""Common short names and spellings of provinces."""
_ENGLISH_LEVEL: Final = re.compile(r"^(?:amphoe|changwat|tambon)|(?:(?:sub)?district|province)$")

CodesByName = Mapping[str, Sequence[str]]


@dataclass(frozen=True, slots=True)
class AreaMatch:
    """The area that a text names, with the code of a finding if the match is doubtful."""

    area: str | None
    """`TH-52`, or the digits of a district or tambon. For several areas, the smallest area that contains them."""
    doubt: Code | None = None


class AreaLookup:
    """Looks up the areas within a province, or within the provinces of a cluster."""

    def __init__(self, unit_code: str, provinces: Collection[str] = ()) -> None:
        # The code of the province or cluster (a group of provinces) that the lookup covers.
        self.unit_code = unit_code
        self._provinces = tuple(sorted(code.removeprefix("TH-") for code in provinces or [unit_code]))
        self.in_text = lru_cache(4_096)(self._in_text)
        self.by_name = lru_cache(4_096)(self._by_name)

    @property
    def province_codes(self) -> list[str]:
        """The codes of the provinces that this lookup covers."""
        return [f"TH-{digits}" for digits in self._provinces]

    def covers_province(self, province: str) -> bool:
        """Return whether this lookup covers a province."""
        return province.removeprefix("TH-") in self._provinces

    def certain_area(self, text: str, *, may_be_bare: bool = True) -> str | None:
        """Return the area that a text names without doubt. If only its tambon is doubtful, that is its district."""
        area_match = self.in_text(text, may_be_bare=may_be_bare)
        if area_match.doubt is None:
            return area_match.area
        district = self.in_text(text, may_be_bare=False, smallest=DISTRICT)
        return district.area if district.doubt is None and (district.area or "").isdecimal() else None

    def district_of_local_government(self, office: str) -> str | None:
        """Return the district of a tambon's municipality or administration, if its full name fits only one."""
        match = _TAMBON_GOVERNMENT.fullmatch(canonical(office))
        if match is None:
            return None
        if match["address"]:
            area = self.certain_area(office) or ""
            return area[:DISTRICT] if area.isdecimal() else None
        name = plain_heading(match["name"])
        # A municipality can also be named after its district.
        codes = (code for level in (TAMBON, DISTRICT) for code in _codes_by_name(level, self._provinces).get(name, ()))
        districts = {code[:DISTRICT] for code in codes}
        return districts.pop() if len(districts) == 1 else None

    def other_province(self, texts: Sequence[str], *, may_be_bare: bool = True) -> str | None:
        """Return the outside province that most of the texts name, directly or through its districts."""
        mentions = Counter(code for text in texts for code in self._provinces_in(text, may_be_bare=may_be_bare))
        majority = [code for code, count in mentions.items() if 2 * count > len(texts)]
        return f"TH-{majority[0]}" if len(majority) == 1 and not self.covers_province(majority[0]) else None

    def _provinces_in(self, text: str, *, may_be_bare: bool) -> Collection[str]:
        area_match = self.in_text(text, may_be_bare=may_be_bare)
        if area_match.area == self.unit_code and area_match.doubt is None:
            return self._provinces
        if area_match.area is not None and (
            area_match.doubt is None or not self.covers_province(area_match.area.removeprefix("TH-")[:PROVINCE])
        ):
            return [area_match.area.removeprefix("TH-")[:PROVINCE]]
        text = canonical(text)[:_MAX_TEXT_LENGTH]
        prefixes = list(AREA_PREFIX.finditer(text))
        words = [_SEPARATORS.split(text[match.end() :].strip())[0] for match in prefixes if match[2]]
        words = _SEPARATORS.split(text) if may_be_bare and not prefixes else words
        all_districts = _codes_by_name(
            DISTRICT, tuple(sorted({code for codes in _codes_by_name(PROVINCE, ()).values() for code in codes}))
        )
        return {codes[0][:PROVINCE] for word in words if len(codes := all_districts.get(plain_heading(word), ())) == 1}

    def _in_text(self, text: str, *, may_be_bare: bool = True, smallest: int = TAMBON) -> AreaMatch:
        """Return the area of an address such as `หมู่ 4 ต.ปงแสนทอง อ.เมือง`.

        Names without a level prefix are accepted only if `may_be_bare` is true.
        """
        text = canonical(text)[:_MAX_TEXT_LENGTH]
        prefixes = list(AREA_PREFIX.finditer(text))
        if not prefixes and not may_be_bare:
            return AreaMatch(self._enclosing_area([]), Code.UNKNOWN_AREA)
        ends = [*(match.start() for match in prefixes[1:]), len(text)]
        segments = [
            (_AREA_LEVELS[(match.lastindex or 1) - 1], text[match.end() : end].strip())
            for match, end in zip(prefixes, ends, strict=False)
        ]
        codes: list[str] = []
        doubts: list[Code] = []
        within = self._provinces
        for level in reversed(_AREA_LEVELS):
            level_codes: list[str] = []
            for segment_level, segment in segments:
                if segment_level == level <= smallest and segment[:1].isalpha():
                    segment_codes, doubt = _parse_name_list(segment, _codes_by_name(level, within))
                    level_codes += segment_codes
                    if doubt:
                        doubts.append(doubt)
            codes += level_codes
            within = tuple(level_codes) or within
        if not codes and may_be_bare:
            if _EVERYWHERE.search(text):
                return AreaMatch(self.unit_code)
            codes = self._find_without_prefixes(text)
        return AreaMatch(self._enclosing_area(codes), max(doubts, default=None) if codes else Code.UNKNOWN_AREA)

    def _by_name(self, text: str, levels: Sequence[int], within: str | None = None) -> AreaMatch:
        """Return the area for a cell that holds only a name, trying `levels` in order.

        `within` limits the search for tambons to one area.
        """
        text = _NUMBERED.sub("", canonical(text)).rstrip("* ")
        if AREA_PREFIX.match(text) and (
            len(AREA_PREFIX.findall(text)) > 1 or within is None or not text.startswith("ต")
        ):
            return self.in_text(text)
        if prefix := AREA_PREFIX.match(text):
            text = text[prefix.end() :]
            levels = (TAMBON,)
        plain = _ENGLISH_LEVEL.sub("", plain_heading(text)[:_MAX_TEXT_LENGTH])
        names_by_level = [
            _codes_by_name(level, (within,) if within and level == TAMBON else self._provinces) for level in levels
        ]
        for names in names_by_level:
            if len(names.get(plain, ())) == 1:
                return AreaMatch(self._enclosing_area(names[plain]))
        for names in names_by_level:
            if not any(plain in level_names for level_names in names_by_level) and (
                code := _find_similar(plain, names)
            ):
                return AreaMatch(self._enclosing_area([code]), Code.AREA_GUESSED)
        return AreaMatch(None, Code.UNKNOWN_AREA)

    def _find_without_prefixes(self, text: str) -> list[str]:
        """Return the codes for names that have no level prefix, as in `ปงแสนทอง เมืองลำปาง`."""
        words = [plain_heading(word) for word in (text, *_SEPARATORS.split(text))]
        codes: list[str] = []
        within = self._provinces
        for level in reversed(_AREA_LEVELS):
            names = _codes_by_name(level, within)
            level_codes = [names[word][0] for word in words if len(names.get(word, ())) == 1]
            words = [word for word in words if word not in names]
            codes += level_codes
            within = tuple(level_codes) or within
        return codes

    def _enclosing_area(self, codes: Iterable[str]) -> str | None:
        """Return the smallest area that contains the most specific of the given areas."""
        distinct_codes = set(codes)
        smallest = list(
            distinct_codes - {code[:level] for code in distinct_codes for level in _AREA_LEVELS if level < len(code)}
        )
        if not smallest:
            return None
        common = commonprefix(smallest)  # noqa: RUF071 (codes, no paths)
        # Each level adds two digits to a code, so cut the common prefix to an even length.
        code = common[: len(common) // 2 * 2]
        return f"TH-{code}" if len(code) == PROVINCE else code or self.unit_code


def is_province(name: str) -> bool:
    """Return whether a text is the name of a province."""
    return province_code(name) is not None


def province_code(name: str) -> str | None:
    """Return the code of the province with exactly this name."""
    return next((f"TH-{code}" for code in _codes_by_name(PROVINCE, ()).get(plain_heading(name), ())), None)


def _parse_name_list(text: str, names: CodesByName) -> tuple[list[str], Code | None]:
    """Return the codes for a list of names such as `งาว เถิน และแม่ทะ`, and any doubt about the first."""
    first, *others = (plain_heading(word) for word in _SEPARATORS.split(text))
    other_codes = [names[word][0] for word in others if len(names.get(word, ())) == 1]
    # One tambon is named และ, which is also the separator "and".
    spellings = (first + "".join(others[:1]), plain_heading(text.split(maxsplit=1)[0]), first)
    name = next((name for name in spellings if name in names), None)
    if name is not None:
        return ([*names[name], *other_codes], None) if len(names[name]) == 1 else (other_codes, Code.UNKNOWN_AREA)
    if leading_name := max(
        (name for name in names if first.startswith(name) and name != "เมือง"), key=len, default=None
    ):
        code = names[leading_name][0] if len(names[leading_name]) == 1 else None
    else:
        code = _find_similar(first, names)
    return ([code, *other_codes], Code.AREA_GUESSED) if code else (other_codes, Code.UNKNOWN_AREA)


def _find_similar(name: str, names: CodesByName) -> str | None:
    """Return the code of the only area with a similarly spelled name, or None."""
    close = get_close_matches(name, [other for other in names if other[0] == name[:1]], 2, _MIN_SIMILARITY)
    codes = {code for other in close for code in names[other]}
    return codes.pop() if len(codes) == 1 and not name.isdecimal() else None


@lru_cache(maxsize=2_048)
def _codes_by_name(level: int, within: Sequence[str]) -> CodesByName:
    """Return the area codes of one level by normalised Thai and English name.

    `within` limits districts and tambons, but not provinces.
    """
    from geothai import districts, provinces, subdistricts

    areas: list[tuple[str, str, str]]
    if level == PROVINCE:
        areas = [(area.code, area.name_th, area.name_en) for area in provinces()]
    else:
        matching_districts = [
            area for code in within for area in districts(code[:PROVINCE]) if area.code.startswith(code)
        ]
        level_areas = (
            [tambon for area in matching_districts for tambon in subdistricts(area.code)]
            if level == TAMBON
            else matching_districts
        )
        areas = [(area.code, area.name_th, area.name_en) for area in level_areas]
    names: dict[str, list[str]] = {}
    for code, thai, english in dict.fromkeys(areas):
        # The capital district of each province is also called just เมือง (town).
        is_capital = level == DISTRICT and code.endswith("01")
        aliases = [code] if level > PROVINCE else _VARIANTS.get(code, ())
        for name in dict.fromkeys(map(plain_heading, (thai, english, *aliases, *(["เมือง"] if is_capital else [])))):
            names.setdefault(name, []).append(code)
    return names

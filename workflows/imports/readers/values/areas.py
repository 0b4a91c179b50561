"""The province, district or tambon that a text names, by its official code (the package geothai has them)."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from difflib import get_close_matches
from functools import lru_cache
from os.path import commonprefix
from typing import Final

from workflows.core.thai import canonical
from workflows.imports.readers.findings import Code
from workflows.imports.readers.tables import plain_heading

PROVINCE, DISTRICT, TAMBON = 2, 4, 6
"""Levels, by the digits of their codes."""
CALLED: Final = re.compile(
    r"(ตำบล(?! ?(?:อำเภอ|อ\.))|(?<![ก-ฮ]\.)(?<![ก-๙])ต\.)"
    r"|((?:กิ่ง)?อำเภอ(?! ?(?:ใน|ของ)จังหวัด)|(?<![ก-ฮ]\.)(?<![ก-๙])อ\.)|(จังหวัด|(?<![ก-๙.])จ\.)"
)
"""The words before the name of a tambon, a district, a province."""
_LEVELS: Final = (TAMBON, DISTRICT, PROVINCE)
_EVERYWHERE: Final = re.compile(
    r"(?:ทั้ง|ทั่ว|ทุก|ระดับ|ภาพรวม|\d ?)(?:จังหวัด|อำเภอ|พื้นที่)|^(?:ใน|พื้นที่)*(?:กลุ่ม)?จังหวัด$|^กลุ่มจังหวัด"
)
_BETWEEN: Final = re.compile(r"[\s,;/()]+(?:และ)?|และ")
_NUMBERED: Final = re.compile(r"^(?:[-•]|\d[\d.]*\)?)\s*(?=\D)")
_TAMBON_GOVERNMENT: Final = re.compile(
    r"(?:เทศบาล|องค์การบริหารส่วน)ตำบล ?(?P<name>[ก-๙]+)(?P<address>(?: (?:อำเภอ|จังหวัด) ?[ก-๙]+)*)"
)
_LONGEST: Final = 1_000
_ALIKE: Final = 0.84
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

Names = Mapping[str, Sequence[str]]


@dataclass(frozen=True, slots=True)
class Named:
    """What a text names."""

    area: str | None
    """`TH-52`, or the digits of a district or tambon; of several the smallest that holds them all."""
    doubt: Code | None = None


class Areas:
    """Knows the areas of a province, or of the provinces of a cluster."""

    def __init__(self, whole: str, provinces: Collection[str] = ()) -> None:
        self.whole = whole
        self._provinces = tuple(sorted(code.removeprefix("TH-") for code in provinces or [whole]))
        self.in_text = lru_cache(4_096)(self._in_text)
        self.by_name = lru_cache(4_096)(self._by_name)

    def is_own(self, province: str) -> bool:
        """Tell whether a province is one of these."""
        return province.removeprefix("TH-") in self._provinces

    def certain_area(self, text: str, *, may_be_bare: bool = True) -> str | None:
        """Return the area that a text names without doubt. If only its tambon is doubtful, that is its district."""
        named = self.in_text(text, may_be_bare=may_be_bare)
        if named.doubt is None:
            return named.area
        district = self.in_text(text, may_be_bare=False, smallest=DISTRICT)
        return district.area if district.doubt is None and (district.area or "").isdecimal() else None

    def district_of_local_government(self, office: str) -> str | None:
        """Return the district of a tambon's municipality or administration, if its full name fits only one."""
        found = _TAMBON_GOVERNMENT.fullmatch(canonical(office))
        if found is None:
            return None
        if found["address"]:
            area = self.certain_area(office) or ""
            return area[:DISTRICT] if area.isdecimal() else None
        name = plain_heading(found["name"])
        # A municipality can also be named after its district.
        codes = (code for level in (TAMBON, DISTRICT) for code in _names(level, self._provinces).get(name, ()))
        districts = {code[:DISTRICT] for code in codes}
        return districts.pop() if len(districts) == 1 else None

    def other_province(self, texts: Sequence[str], *, may_be_bare: bool = True) -> str | None:
        """Return the province that most of some texts name, itself or by its districts, if it is none of these."""
        named = Counter(code for text in texts for code in self._provinces_in(text, may_be_bare=may_be_bare))
        most = [code for code, count in named.items() if 2 * count > len(texts)]
        return f"TH-{most[0]}" if len(most) == 1 and not self.is_own(most[0]) else None

    def _provinces_in(self, text: str, *, may_be_bare: bool) -> Collection[str]:
        named = self.in_text(text, may_be_bare=may_be_bare)
        if named.area == self.whole and named.doubt is None:
            return self._provinces
        if named.area is not None and (
            named.doubt is None or not self.is_own(named.area.removeprefix("TH-")[:PROVINCE])
        ):
            return [named.area.removeprefix("TH-")[:PROVINCE]]
        text = canonical(text)[:_LONGEST]
        called = list(CALLED.finditer(text))
        words = [_BETWEEN.split(text[found.end() :].strip())[0] for found in called if found[2]]
        words = _BETWEEN.split(text) if may_be_bare and not called else words
        every = _names(DISTRICT, tuple(sorted({code for codes in _names(PROVINCE, ()).values() for code in codes})))
        return {codes[0][:PROVINCE] for word in words if len(codes := every.get(plain_heading(word), ())) == 1}

    def _in_text(self, text: str, *, may_be_bare: bool = True, smallest: int = TAMBON) -> Named:
        """Return the area of an address: `หมู่ 4 ต.ปงแสนทอง อ.เมือง`; names without their level only if they may be."""
        text = canonical(text)[:_LONGEST]
        called = list(CALLED.finditer(text))
        if not called and not may_be_bare:
            return Named(self._holding([]), Code.UNKNOWN_AREA)
        ends = [*(found.start() for found in called[1:]), len(text)]
        said = [
            (_LEVELS[(found.lastindex or 1) - 1], text[found.end() : end].strip())
            for found, end in zip(called, ends, strict=False)
        ]
        codes: list[str] = []
        doubts: list[Code] = []
        within = self._provinces
        for level in reversed(_LEVELS):
            here: list[str] = []
            for words in (words for of, words in said if of == level <= smallest and words[:1].isalpha()):
                found, doubt = _listed(words, _names(level, within))
                here += found
                doubts += [doubt] if doubt else []
            codes += here
            within = tuple(here) or within
        if not codes and may_be_bare:
            if _EVERYWHERE.search(text):
                return Named(self.whole)
            codes = self._bare(text)
        return Named(self._holding(codes), max(doubts, default=None) if codes else Code.UNKNOWN_AREA)

    def _by_name(self, text: str, levels: Sequence[int], within: str | None = None) -> Named:
        """Return the area that a cell names alone, of the first level that has it; tambons are sought `within`."""
        text = _NUMBERED.sub("", canonical(text)).rstrip("* ")
        if CALLED.match(text) and (len(CALLED.findall(text)) > 1 or within is None or not text.startswith("ต")):
            return self.in_text(text)
        if called := CALLED.match(text):
            text, levels = text[called.end() :], (TAMBON,)
        plain = _ENGLISH_LEVEL.sub("", plain_heading(text)[:_LONGEST])
        known = [_names(level, (within,) if within and level == TAMBON else self._provinces) for level in levels]
        for names in known:
            if len(names.get(plain, ())) == 1:
                return Named(self._holding(names[plain]))
        for names in known:
            if not any(plain in each for each in known) and (code := _nearly(plain, names)):
                return Named(self._holding([code]), Code.AREA_GUESSED)
        return Named(None, Code.UNKNOWN_AREA)

    def _bare(self, text: str) -> list[str]:
        """Return the areas of names without their level: `ปงแสนทอง เมืองลำปาง`."""
        words = [plain_heading(word) for word in (text, *_BETWEEN.split(text))]
        codes: list[str] = []
        within = self._provinces
        for level in reversed(_LEVELS):
            names = _names(level, within)
            here = [names[word][0] for word in words if len(names.get(word, ())) == 1]
            words = [word for word in words if word not in names]
            codes += here
            within = tuple(here) or within
        return codes

    def _holding(self, codes: Iterable[str]) -> str | None:
        named = set(codes)
        smallest = list(named - {code[:level] for code in named for level in _LEVELS if level < len(code)})
        if not smallest:
            return None
        common = commonprefix(smallest)  # noqa: RUF071 (codes, no paths)
        code = common[: len(common) // 2 * 2]
        return f"TH-{code}" if len(code) == PROVINCE else code or self.whole


def is_province(name: str) -> bool:
    """Tell whether a name is that of a province."""
    return province_code(name) is not None


def province_code(name: str) -> str | None:
    """Return the code of the province with exactly this name."""
    return next((f"TH-{code}" for code in _names(PROVINCE, ()).get(plain_heading(name), ())), None)


@lru_cache(maxsize=10_000)
def full_name(code: str) -> str:
    """Return a province, district or tambon in Thai, as an address has it; the code where it is none of them."""
    from geothai import districts, provinces, subdistricts

    digits = code.removeprefix("TH-")
    if not digits.isdecimal():
        return code
    if len(digits) == PROVINCE:
        return next((f"จ.{one.name_th}" for one in provinces() if one.code == digits), code)
    names = [f"อ.{one.name_th}" for one in districts(digits[:PROVINCE]) if one.code == digits[:DISTRICT]]
    tambons = [f"ต.{one.name_th}" for one in subdistricts(digits[:DISTRICT]) if one.code == digits] if names else []
    return " ".join([*tambons, *names]) or code


def names_within(provinces: Collection[str]) -> list[str]:
    """Return the districts of some provinces, each followed by its tambons, as an address has them."""
    from geothai import districts, subdistricts

    names = []
    for province in sorted(provinces):
        where = f" {full_name(province)}" if len(provinces) > 1 else ""
        for district in districts(province.removeprefix("TH-")):
            own = f"อ.{district.name_th}{where}"
            names += [own, *(f"ต.{one.name_th} {own}" for one in subdistricts(district.code))]
    return names


def _listed(words: str, names: Names) -> tuple[list[str], Code | None]:
    """Return the areas with which words begin, `งาว เถิน และแม่ทะ`, and the doubt about the first."""
    first, *others = (plain_heading(word) for word in _BETWEEN.split(words))
    more = [names[word][0] for word in others if len(names.get(word, ())) == 1]
    spellings = (first + "".join(others[:1]), plain_heading(words.split(maxsplit=1)[0]), first)  # one tambon is และ
    name = next((name for name in spellings if name in names), None)
    if name is not None:
        return ([*names[name], *more], None) if len(names[name]) == 1 else (more, Code.UNKNOWN_AREA)
    if begun := max((name for name in names if first.startswith(name) and name != "เมือง"), key=len, default=None):
        code = names[begun][0] if len(names[begun]) == 1 else None
    else:
        code = _nearly(first, names)
    return ([code, *more], Code.AREA_GUESSED) if code else (more, Code.UNKNOWN_AREA)


def _nearly(name: str, names: Names) -> str | None:
    """Return the one area whose name is spelt nearly so."""
    close = get_close_matches(name, [other for other in names if other[0] == name[:1]], 2, _ALIKE)
    codes = {code for other in close for code in names[other]}
    return codes.pop() if len(codes) == 1 and not name.isdecimal() else None


@lru_cache(maxsize=2_048)
def _names(level: int, within: Sequence[str]) -> Names:
    """Return the codes of the areas of a level by plain names, Thai and English; provinces are known everywhere."""
    from geothai import districts, provinces, subdistricts

    areas: list[tuple[str, str, str]]
    if level == PROVINCE:
        areas = [(area.code, area.name_th, area.name_en) for area in provinces()]
    else:
        found = [area for code in within for area in districts(code[:PROVINCE]) if area.code.startswith(code)]
        below = [each for area in found for each in subdistricts(area.code)] if level == TAMBON else found
        areas = [(area.code, area.name_th, area.name_en) for area in below]
    names: dict[str, list[str]] = {}
    for code, thai, english in dict.fromkeys(areas):
        is_capital = level == DISTRICT and code.endswith("01")
        others = [code] if level > PROVINCE else _VARIANTS.get(code, ())
        for name in dict.fromkeys(map(plain_heading, (thai, english, *others, *(["เมือง"] if is_capital else [])))):
            names.setdefault(name, []).append(code)
    return names

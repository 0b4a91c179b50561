"""Finds the offices that a name may mean. The result is only ever a suggestion for a person to confirm."""

from __future__ import annotations

import re
from collections.abc import Mapping
from functools import lru_cache
from typing import Final

from saanphaen.workflows.core.names.abbreviations import expand_abbreviations
from saanphaen.workflows.imports.pairing import name_likeness
from saanphaen.workflows.imports.readers.values.areas import AreaLookup
from saanphaen.workflows.organization.structure.office_names import office_name_key, tidy

_HEADS: Final = (
    ("^(?:นาย)?อำเภอ ?", "ที่ว่าการอำเภอ"),
    ("^นายกเทศมนตรี ?(?:เทศบาล)?", "เทศบาล"),
    ("^(?:นายก|ประธาน(?:กรรมการ)?|ผู้อำนวยการ|ผู้จัดการ|อธิการบดี|ผู้บังคับการ|ผู้แทน|หัวหน้า) ?(?=.{6})", ""),
    ("^พัฒนาการ(?=จังหวัด)", "สำนักงานพัฒนาชุมชน"),
    ("^ท้องถิ่น(?=จังหวัด)", "สำนักงานส่งเสริมการปกครองท้องถิ่น"),
    ("^ปลัด(?=จังหวัด)", "ที่ทำการปกครอง"),
    ("^(?:รอง)?ผู้ว่าราชการ|^นายแพทย์(?=สาธารณสุข)|^เจ้าพนักงาน(?=ที่ดิน)", "สำนักงาน"),
    (
        (
            "^(?=(?:เกษตร(?:และสหกรณ์)?|ประมง|ปศุสัตว์|สหกรณ์|พาณิชย์|อุตสาหกรรม|พลังงาน|แรงงาน|จัดหางาน|คลัง|ขนส่ง|สถิติ|วัฒนธรรม"
            "|ศึกษาธิการ|สาธารณสุข|ประชาสัมพันธ์|โยธาธิการและผังเมือง|พัฒนาสังคมและความมั่นคงของมนุษย์)จังหวัด)"
        ),
        "สำนักงาน",
    ),
)
"""Invitation lists often name the head of an office. These replacements give the office."""
_GENERAL_WORDS: Final = re.compile("^(?:สำนักงาน|ที่ทำการ|หน่วยงานด้าน)?(?:การ)?|ประจำ(?=จังหวัด)")
_KIND: Final = re.compile("^.*?(?:ตำบล|อำเภอ|บ้าน)|^(?:โรงพยาบาล|โรงเรียน|วิทยาลัย|มูลนิธิ|สมาคม|ชมรม)")
_MIN_SIMILARITY: Final = 0.85
_MAX_TYPOS: Final = 2
_MAX_SUGGESTIONS: Final = 3


def without_head_title(name: str) -> str:
    """Return the office that a well-known title of its head stands for, or else the name in full."""
    name = expand_abbreviations(name)
    for head, office in _HEADS:
        name = re.sub(head, office, name)
    return name


def similar_offices(name: str, offices: Mapping[str, str], province: str) -> list[str]:
    """Return the keys of the `offices` whose names differ only by a head's title, a general word or a typing error.

    Names with different numbers, or of different real places, are never similar.
    """
    return SimilarOffices(offices, province).of(name)


class SimilarOffices:
    """Answers `similar_offices` for many names and the same offices."""

    def __init__(self, offices: Mapping[str, str], province: str) -> None:
        self._offices = offices
        self._province = province
        self._keys = list(offices)
        self._cores = [distinctive_part(name, province) for name in offices.values()]

    def of(self, name: str) -> list[str]:
        """Return the keys of the offices that a name may mean, the likeliest first."""
        from rapidfuzz.distance import Indel
        from rapidfuzz.process import extract

        # A typing error removes a character and adds one. The library discards all other names in one call.
        core = distinctive_part(name, self._province)
        near = extract(core, self._cores, scorer=Indel.distance, score_cutoff=2 * _MAX_TYPOS, limit=None)
        keys = (self._keys[index] for index in sorted(index for _core, _distance, index in near))
        scores = {key: respelling_likeness(name, self._offices[key], self._province) for key in keys}
        return sorted(filter(scores.get, scores), key=lambda key: -scores[key])[:_MAX_SUGGESTIONS]


def respelling_likeness(name: str, other: str, province: str) -> float:
    """Return how alike two names are if `similar_offices` counts them as similar, and otherwise 0."""
    core, numbers = _features(name, province)
    other_core, other_numbers = _features(other, province)
    if not core or numbers != other_numbers or abs(len(core) - len(other_core)) > _MAX_TYPOS:
        return 0
    score = _similarity(core, other_core)
    return score if score >= _MIN_SIMILARITY and not _are_distinct(name, other, province) else 0


def distinctive_part(name: str, province: str) -> str:
    """Return an office's name without the words that many names share, normalised for comparison."""
    return _features(name, province)[0]


@lru_cache(maxsize=8_192)
def _features(name: str, province: str) -> tuple[str, tuple[str, ...]]:
    """Return the distinctive part of an office's name, and the numbers in it."""
    # The key of an office in another province ends in "@" and that province's code, which must match like a number.
    core = office_name_key(_GENERAL_WORDS.sub("", without_head_title(tidy(name))), province)
    return core, tuple(re.findall(r"\d+|@.*", core))


def _similarity(first: str, second: str) -> float:
    # A long shared beginning would make all short place names look alike.
    if (kind := _KIND.match(first)) and second.startswith(kind[0]):
        first = first[kind.end() :]
        second = second[kind.end() :]
    likeness = name_likeness(first, second)
    shared = round(likeness * (len(first) + len(second)) / 2)
    return likeness if max(len(first), len(second)) - shared <= _MAX_TYPOS else 0


def _are_distinct(first: str, second: str, province: str) -> bool:
    """Return whether two names are of different places, or are namesakes that importers distinguish by district."""
    areas = AreaLookup(province)
    places = {areas.certain_area(expand_abbreviations(name), may_be_bare=False) for name in (first, second)} - {
        None,
        province,
    }
    return len(places) > 1 or office_name_key(first, province) == office_name_key(second, province)

"""Finds projects that occur twice in a list, meaning the same works in the same place in any spelling."""

from __future__ import annotations

import re
from collections.abc import Callable, Hashable, Iterator, Mapping, Sequence
from functools import lru_cache
from itertools import chain
from os.path import commonprefix
from typing import Final, NamedTuple

from saanphaen.workflows.core.money import to_baht
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, quote_figures
from saanphaen.workflows.imports.readers.kinds.projects.records import ProjectLine
from saanphaen.workflows.imports.readers.tables import plain_heading
from saanphaen.workflows.imports.readers.values.areas import AREA_PREFIX, AreaLookup

_VILLAGE: Final = re.compile(r"(?:หมู่(?:ที่)?|(?<![ก-๙.])ม\.) ?(\d+(?: ?, ?\d+)*)")
_AREA: Final = re.compile(rf"(?:{AREA_PREFIX.pattern}) ?[ก-๙]+")
_NAME_PREFIX: Final = re.compile(r"^(?:\d[\d.]*[.)] ?|\d+\.\d+ )?(?:โครงการ)?(?:การ)?")
_SPELT_OUT: Final = {"คสล": "คอนกรีตเสริมเหล็ก", "รพสต": "โรงพยาบาลส่งเสริมสุขภาพตำบล", "และ": "", "ฯ": ""}
NUMBERED_PHASE: Final = re.compile(r"(?:ระยะ|ช่วง|ตอน|เฟส|แห่ง|จุด)(?:ที่)?\d+")
"""Matches a numbered phase or section in a project's name."""
_MAX_COMPARED: Final = 30  # the number of projects in one place that are checked for typos
_MIN_TYPO_LENGTH: Final = 15  # shorter names must match exactly
_INSTITUTIONS: Final = {
    "school": re.compile(r"(?:โรงเรียน|ร\.?ร\.|(?:มหา)?วิทยาลัย|ศูนย์พัฒนาเด็กเล็ก)(.+)"),
    "hospital": re.compile(r"(?:โรงพยาบาล(?:ส่งเสริมสุขภาพตำบล)?|รพ\.(?:สต\.)?)(.+)"),
    "local government": re.compile(r"(?:องค์การบริหารส่วนตำบล|เทศบาล(?:ตำบล|เมือง|นคร)?|อบต\.?|ท[ตมน]\.)(.+)"),
    "site": re.compile(r"(?:วัด|อุทยานแห่งชาติ|เขตรักษาพันธุ์สัตว์ป่า|เรือนจำ|สถานีตำรวจภูธร|สภ\.|(?:หมู่)?บ้าน|ชุมชน)(.+)"),
    "district": re.compile(r".*?อำเภอ(.+)"),
}
"""Bodies that work only on their own premises or in their own area. The group is the proper name."""
# The few letters after a word such as "village", "school" or "road".
_IN_PROPER_NAME: Final = re.compile(r"(?:(?<!หมู่)บ้าน|โรงเรียน|(?<!ห)วัด|สาย|ซอย|ห้วย|คลอง).{0,6}$")
_MoneyAt = Callable[[int], Mapping[int, int | None]]


class ProjectIdentity(NamedTuple):
    """The normalised attributes that distinguish a project from others."""

    location: tuple[Hashable, ...]  # area, villages, then the numbers in its works
    # what is to be done: the project's name without villages and areas
    works: str
    # the place, normally without village numbers and area names
    site: str
    institution: tuple[str, str] | None = None  # the kind and name of a school, village or the like that is in charge

    def is_at_other_institution(self, other: ProjectIdentity) -> bool:
        """Return whether two institutions of one kind each do the works for themselves, without a common site."""
        if self.institution is None or other.institution is None or (self.site and self.site == other.site):
            return False
        return self.institution[0] == other.institution[0] and self.institution != other.institution


def duplicate_findings(lines: Sequence[ProjectLine], areas: AreaLookup) -> Iterator[ReaderFinding]:
    """Yield a finding for each project that repeats an earlier one. The same works in another village do not count."""
    identities = [project_identity(line.name, line.place or "", line.area, areas, line.unit or "") for line in lines]
    for first, repeat in find_duplicates(identities, lambda index: lines[index].money):
        quote = quote_figures(lines[first].name, (to_baht(lines[index].satang) for index in (first, repeat)))
        yield ReaderFinding(
            code=Code.DUPLICATE, at=lines[first].at, other=lines[repeat].at, kind="project", quote=quote
        )


def project_identity(
    name: str, place: str, project_area: str | None, areas: AreaLookup, office: str = ""
) -> ProjectIdentity:
    """Return a project's identity, which does not depend on spelling."""
    name = _NAME_PREFIX.sub("", canonical(name))
    place = canonical(place)
    area_match = areas.in_text(name, may_be_bare=False)
    works = _normalise_text(name, keeps_areas=area_match.doubt is not None)
    site = _normalise_text(place, keeps_areas=False)
    if project_area is None or areas.in_text(place).doubt is Code.UNKNOWN_AREA:
        site = _normalise_text(place, keeps_areas=True)
    villages = frozenset(re.findall(r"\d+", " ".join(_VILLAGE.findall(f"{name} {place}"))))
    area = area_match.area if area_match.area and area_match.area.isdecimal() else project_area
    area_key = project_area if area and (project_area or "").startswith(area) else (area, project_area)
    return ProjectIdentity(
        (area_key if area else None, villages, *re.findall(r"\d+", works)), works, site, _institution(office)
    )


def find_duplicates(
    projects: Sequence[ProjectIdentity], money_at: _MoneyAt = lambda _index: {}
) -> Iterator[tuple[int, int]]:
    """Yield the zero-based indexes of the original and the repeat for each duplicate."""
    phase_duplicates = dict(_duplicates_except_for_phase(projects, money_at))
    exact_matches: dict[Hashable, list[int]] = {}
    by_location: dict[Hashable, list[tuple[str, str, int]]] = {}
    for position, project in enumerate(projects):
        location, works, site, _ = project
        if not works:
            continue
        neighbours = by_location.setdefault(location, [])
        typo_matches = (
            index
            for name, other_site, index in neighbours
            if (other_site == site or not (other_site and site)) and _is_typo(name, works)
        )
        earlier = chain(
            exact_matches.get((location, works, site), ()),
            [phase_duplicates[position]] if position in phase_duplicates else (),
            typo_matches,
        )
        first = next((index for index in earlier if not project.is_at_other_institution(projects[index])), None)
        if first is not None:
            yield first, position
            continue
        exact_matches.setdefault((location, works, site), []).append(position)
        if len(neighbours) < _MAX_COMPARED:
            neighbours.append((works, site, position))


def _duplicates_except_for_phase(projects: Sequence[ProjectIdentity], money_at: _MoneyAt) -> Iterator[tuple[int, int]]:
    """Yield the indexes of the repeat and the original where the sole difference is that one names a phase."""
    numbered = {
        index: base_name
        for index, project in enumerate(projects)
        if (base_name := NUMBERED_PHASE.sub("", project.works)) != project.works
    }
    base_names = set(numbered.values())
    seen: dict[tuple[Hashable, bool], int] = {}
    for index, (location, works, site, _) in enumerate(projects):
        base_name = numbered.get(index, works)
        if base_name in base_names and (money := comparable_yearly_amounts(money_at(index))):
            key = location[:2], base_name, site, money
            if (first := seen.get((key, index not in numbered))) is not None:
                yield index, first
            seen.setdefault((key, index in numbered), index)


def comparable_yearly_amounts(money: Mapping[int, object]) -> frozenset[tuple[int, object]]:
    """Return yearly amounts in a comparable form, in which a year with 0 equals a missing year."""
    return frozenset((year, amount) for year, amount in money.items() if amount)


def name_without_places(name: str) -> str:
    """Return a project's normalised name without its village and areas."""
    return _normalise_text(_NAME_PREFIX.sub("", canonical(name)), keeps_areas=False)


@lru_cache(maxsize=512)  # A long list names few offices.
def _institution(office: str) -> tuple[str, str] | None:
    office = canonical(office)
    for kind, pattern in _INSTITUTIONS.items():
        if match := pattern.match(office):
            return kind, _normalise_text(match[1], keeps_areas=False) or plain_heading(match[1])
    return None


@lru_cache(maxsize=512)  # Many projects share a place.
def _normalise_text(text: str, *, keeps_areas: bool) -> str:
    """Return a normalised text without village numbers and, unless `keeps_areas`, without area names."""
    text = _VILLAGE.sub(" ", text)
    plain = plain_heading(AREA_PREFIX.sub("", text) if keeps_areas else _AREA.sub(" ", text))
    for short, full in _SPELT_OUT.items():
        plain = plain.replace(short, full)
    return plain


def _is_typo(name: str, other: str) -> bool:
    """Return whether two names differ in at most one letter.

    A difference at the very end is not a typo, because it may identify another road or weir.
    """
    if name == other or min(len(name), len(other)) < _MIN_TYPO_LENGTH or abs(len(name) - len(other)) > 1:
        return name == other
    prefix_length = len(commonprefix([name, other]))  # noqa: RUF071 (names, no paths)
    suffix_length = max(len(name), len(other)) - prefix_length - 1
    if suffix_length <= 1 or name[-suffix_length:] != other[-suffix_length:]:
        return False
    # Another letter in the name of a village, school or road makes another name. A missing one does not.
    is_other_letter = len(name) == len(other) and name[prefix_length].isalpha()
    return not (is_other_letter and _IN_PROPER_NAME.search(name[:prefix_length]))

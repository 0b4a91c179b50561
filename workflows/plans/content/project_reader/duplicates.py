"""Projects that stand in a list twice: the same works in the same place, however the two are spelt."""

from __future__ import annotations

import re
from collections.abc import Callable, Hashable, Iterator, Mapping, Sequence
from functools import lru_cache
from itertools import chain
from os.path import commonprefix
from typing import Final, NamedTuple

from workflows.core.thai import canonical
from workflows.imports.readers.findings import Code, Finding
from workflows.imports.readers.tables import plain_heading
from workflows.imports.readers.values.areas import CALLED, Areas
from workflows.plans.content.project_reader.records import ProjectLine

_VILLAGE: Final = re.compile(r"(?:หมู่(?:ที่)?|(?<![ก-๙.])ม\.) ?(\d+(?: ?, ?\d+)*)")
_AREA: Final = re.compile(rf"(?:{CALLED.pattern}) ?[ก-๙]+")
_BEGINNING: Final = re.compile(r"^(?:\d[\d.]*[.)] ?|\d+\.\d+ )?(?:โครงการ)?(?:การ)?")
_SPELT_OUT: Final = {"คสล": "คอนกรีตเสริมเหล็ก", "รพสต": "โรงพยาบาลส่งเสริมสุขภาพตำบล", "และ": "", "ฯ": ""}
STRETCH: Final = re.compile(r"(?:ระยะ|ช่วง|ตอน|เฟส|แห่ง|จุด)(?:ที่)?\d+")
"""A phase or stretch with its number, in the works of a project."""
_MOST_COMPARED: Final = 30  # other works in one place
_SHORTEST: Final = 15  # letters of names that may differ by a slip
_INSTITUTIONS: Final = {
    "school": re.compile(r"(?:โรงเรียน|ร\.?ร\.|(?:มหา)?วิทยาลัย|ศูนย์พัฒนาเด็กเล็ก)(.+)"),
    "hospital": re.compile(r"(?:โรงพยาบาล(?:ส่งเสริมสุขภาพตำบล)?|รพ\.(?:สต\.)?)(.+)"),
    "local government": re.compile(r"(?:องค์การบริหารส่วนตำบล|เทศบาล(?:ตำบล|เมือง|นคร)?|อบต\.?|ท[ตมน]\.)(.+)"),
    "site": re.compile(r"(?:วัด|อุทยานแห่งชาติ|เขตรักษาพันธุ์สัตว์ป่า|เรือนจำ|สถานีตำรวจภูธร|สภ\.|(?:หมู่)?บ้าน|ชุมชน)(.+)"),
    "district": re.compile(r".*?อำเภอ(.+)"),
}
"""Bodies that work only on their own premises or in their own area. The group is the proper name."""
_IN_PROPER_NAME: Final = re.compile(r"(?:(?<!หมู่)บ้าน|โรงเรียน|(?<!ห)วัด|สาย|ซอย|ห้วย|คลอง).{0,6}$")
_MoneyAt = Callable[[int], Mapping[int, int | None]]


class Identity(NamedTuple):
    """What tells a project from others."""

    where: tuple[Hashable, ...]  # area, villages, then the numbers in its works
    works: str
    site: str
    institution: tuple[str, str] | None = None  # the kind and name of a school, village or the like that is in charge

    def is_at_other_institution(self, other: Identity) -> bool:
        """Tell whether two institutions of one kind each do the works for themselves, without a common site."""
        if self.institution is None or other.institution is None or (self.site and self.site == other.site):
            return False
        return self.institution[0] == other.institution[0] and self.institution != other.institution


def pairs(lines: Sequence[ProjectLine], areas: Areas) -> Iterator[Finding]:
    """Yield each project that repeats an earlier one; the same works in the next village are another."""
    identities = [identity_of(line.name, line.place or "", line.area, areas, line.unit or "") for line in lines]
    for first, again in repeats(identities, lambda at: lines[at].money):
        yield Finding(code=Code.DUPLICATE, at=lines[first].at, other=lines[again].at, kind="project")


def identity_of(name: str, place: str, its_area: str | None, areas: Areas, office: str = "") -> Identity:
    """Return what a project is known by, however it is spelt."""
    name, place = _BEGINNING.sub("", canonical(name)), canonical(place)
    named = areas.in_text(name, may_be_bare=False)
    works, site = _bare(name, keeps_areas=named.doubt is not None), _bare(place, keeps_areas=False)
    if its_area is None or areas.in_text(place).doubt is Code.UNKNOWN_AREA:
        site = _bare(place, keeps_areas=True)
    villages = frozenset(re.findall(r"\d+", " ".join(_VILLAGE.findall(f"{name} {place}"))))
    area = named.area if named.area and named.area.isdecimal() else its_area
    smaller = its_area if area and (its_area or "").startswith(area) else (area, its_area)
    return Identity(
        (smaller if area else None, villages, *re.findall(r"\d+", works)), works, site, _institution(office)
    )


def repeats(projects: Sequence[Identity], money_at: _MoneyAt = lambda _at: {}) -> Iterator[tuple[int, int]]:
    """Yield where a project stands first, and where again; from 0."""
    stretched = dict(_but_for_a_stretch(projects, money_at))
    same: dict[Hashable, list[int]] = {}
    near: dict[Hashable, list[tuple[str, str, int]]] = {}
    for at, project in enumerate(projects):
        where, works, site, _ = project
        if not works:
            continue
        known = near.setdefault(where, [])
        slips = (
            index for name, there, index in known if (there == site or not (there and site)) and _is_slip(name, works)
        )
        earlier = chain(same.get((where, works, site), ()), [stretched[at]] if at in stretched else (), slips)
        first = next((index for index in earlier if not project.is_at_other_institution(projects[index])), None)
        if first is not None:
            yield first, at
            continue
        same.setdefault((where, works, site), []).append(at)
        if len(known) < _MOST_COMPARED:
            known.append((works, site, at))


def _but_for_a_stretch(projects: Sequence[Identity], money_at: _MoneyAt) -> Iterator[tuple[int, int]]:
    """Yield where a project stands again, and where first, if only one names a stretch and all else is equal."""
    numbered = {at: bare for at, one in enumerate(projects) if (bare := STRETCH.sub("", one.works)) != one.works}
    wanted = set(numbered.values())
    seen: dict[tuple[Hashable, bool], int] = {}
    for at, (where, works, site, _) in enumerate(projects):
        bare = numbered.get(at, works)
        if bare in wanted and (money := asked_by_year(money_at(at))):
            key = where[:2], bare, site, money
            if (first := seen.get((key, at not in numbered))) is not None:
                yield at, first
            seen.setdefault((key, at in numbered), at)


def asked_by_year(money: Mapping[int, object]) -> frozenset[tuple[int, object]]:
    """Return money as it is compared: a year with 0 is one with none."""
    return frozenset((year, amount) for year, amount in money.items() if amount)


def works_of(name: str) -> str:
    """Return what a project is called beside its village and its areas, however that is spelt."""
    return _bare(_BEGINNING.sub("", canonical(name)), keeps_areas=False)


@lru_cache(maxsize=512)  # A long list names few offices.
def _institution(office: str) -> tuple[str, str] | None:
    office = canonical(office)
    for kind, pattern in _INSTITUTIONS.items():
        if found := pattern.match(office):
            return kind, _bare(found[1], keeps_areas=False) or plain_heading(found[1])
    return None


@lru_cache(maxsize=512)  # Many projects share a place.
def _bare(text: str, *, keeps_areas: bool) -> str:
    """Return what a text says beside the number of its village and the names of its areas."""
    text = _VILLAGE.sub(" ", text)
    plain = plain_heading(CALLED.sub("", text) if keeps_areas else _AREA.sub(" ", text))
    for short, full in _SPELT_OUT.items():
        plain = plain.replace(short, full)
    return plain


def _is_slip(one: str, other: str) -> bool:
    """Tell whether two names are the same but for one letter; at their end it may be that of another road or weir."""
    if one == other or min(len(one), len(other)) < _SHORTEST or abs(len(one) - len(other)) > 1:
        return one == other
    differs = len(commonprefix([one, other]))  # noqa: RUF071 (names, no paths)
    behind = max(len(one), len(other)) - differs - 1
    if behind <= 1 or one[-behind:] != other[-behind:]:
        return False
    # Another letter in the name of a village, school or road makes another name. A missing one does not.
    is_other_letter = len(one) == len(other) and one[differs].isalpha()
    return not (is_other_letter and _IN_PROPER_NAME.search(one[:differs]))

"""Projects whose names resemble one that is being typed: in a working copy, and in the sealed plans that one reads.

Names are compared by their triples of letters. A number with a bit for each triple finds the few that may be alike.
"""

from __future__ import annotations

import heapq
import re
import zlib
from collections import Counter
from collections.abc import Collection, Iterable, Sequence
from typing import Final, TypeVar

from sqlalchemy import select
from sqlalchemy.orm import Session

from engine import Cache
from workflows.plans.content.models import SealedProject
from workflows.plans.content.objects.kinds import Project
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.project_reader.duplicates import works_of

T = TypeVar("T")

MOST: Final = 5
_LOOKED_AT: Final = 15
_BITS: Final = 1024
_LONGEST: Final = 300
_FEWEST: Final = 4  # triples of what is typed
_ALIKE: Final = 0.6
"""The share of what is typed that a name has too."""
_MOST_FILES: Final = 200
_VILLAGE: Final = re.compile(r"(?<![ก-๙])(?:บ้าน|ตำบล|ต\.) ?([ก-๙]+)")

_sealed: Final = Cache[str, tuple[list[str], list[int]]](_MOST_FILES)


def in_plan(content: Content, typed: str, *, but: str = "") -> list[Item[Project]]:
    """Return the projects of a plan that are most alike, without the one whose name it is."""
    if len(wanted := triples_of(typed)) < _FEWEST:
        return []
    projects = content.every(Project)
    near = _nearest(wanted, list(content.of_projects(_bits_of_project).values()))
    return _best(wanted, ((projects[at].body.name, projects[at]) for at in near if projects[at].uid != but))


def in_sealed(session: Session, among: Collection[str], typed: str) -> list[SealedProject]:
    """Return the projects that are most alike in the sealed files of some hashes."""
    if len(wanted := triples_of(typed)) < _FEWEST:
        return []
    files: list[str] = []
    uids: list[str] = []
    bits: list[int] = []
    for sha256 in among:
        its_uids, its_bits = _of_file(session, sha256)
        files += [sha256] * len(its_uids)
        uids += its_uids
        bits += its_bits
    near = [(files[at], uids[at]) for at in _nearest(wanted, bits)]
    if not near:
        return []
    in_files, of_uids = ({pair[side] for pair in near} for side in (0, 1))
    rows = session.scalars(
        select(SealedProject).where(SealedProject.sha256.in_(in_files), SealedProject.uid.in_(of_uids))
    )
    found = {(one.sha256, one.uid): one for one in rows}
    return _best(wanted, ((found[key].name, found[key]) for key in near if key in found))


def may_be_renamed(old: str, new: str) -> bool:
    """Tell whether the longer of two names has most of the shorter; another number is another village or stretch."""
    one, other = (Counter(map(int, re.findall(r"\d+", name[:_LONGEST]))) for name in (old, new))
    short, long = sorted((triples_of(old), triples_of(new)), key=len)
    return (one <= other or other <= one) and bool(short) and len(short & long) >= _ALIKE * len(short)


def name_other_villages(old: str, new: str) -> bool:
    """Tell whether each of two names has a village or subdistrict that the other lacks."""
    one, other = (set(_VILLAGE.findall(name[:_LONGEST])) for name in (old, new))
    return bool(one - other and other - one)


def _of_file(session: Session, sha256: str) -> tuple[list[str], list[int]]:
    """Return the uids and bits of a file's projects, which never change; a file without rows is asked for again."""
    if (found := _sealed.get(sha256)) is None:
        wanted = select(SealedProject.uid, SealedProject.name).filter_by(sha256=sha256).order_by(SealedProject.position)
        rows = session.execute(wanted).all()
        found = [row.uid for row in rows], [bits_of(triples_of(row.name)) for row in rows]
        if rows:
            _sealed.put(sha256, found)
    return found


def _nearest(wanted: set[bytes], bits: Sequence[int]) -> list[int]:
    """Return the places of those that share most bits, of these the shortest names first."""
    own = bits_of(wanted)
    least = _ALIKE * own.bit_count()
    shared = enumerate(map(int.bit_count, map(own.__and__, bits)))
    near = [(-count, bits[at].bit_count(), at) for at, count in shared if count >= least]
    return [at for _count, _length, at in heapq.nsmallest(_LOOKED_AT, near)]


def _best(wanted: set[bytes], named: Iterable[tuple[str, T]]) -> list[T]:
    shares = [(len(wanted & triples_of(name)) / len(wanted), one) for name, one in named]
    return [one for share, one in sorted(shares, key=lambda pair: -pair[0]) if share >= _ALIKE][:MOST]


def _bits_of_project(_content: Content, project: Item[Project]) -> int:
    return bits_of(triples_of(project.body.name))


def triples_of(name: str) -> set[bytes]:
    """Return the triples of letters in the works that a name tells."""
    works = works_of(name[:_LONGEST]).encode("cp874", "replace")  # a byte a letter
    return {works[at : at + 3] for at in range(len(works) - 2)}


def bits_of(triples: set[bytes]) -> int:
    """Return a number with a bit for each triple."""
    return sum(1 << bit for bit in {zlib.crc32(one) % _BITS for one in triples})

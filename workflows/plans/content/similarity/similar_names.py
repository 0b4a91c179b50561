"""Finds projects whose names resemble a name being typed, in a working copy or in sealed plans.

Names are compared by their character trigrams. A bitmap of the hashed trigrams first narrows the search to a few
candidates.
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
_FEWEST: Final = 4  # A shorter typed name is not searched for.
_ALIKE: Final = 0.6
"""The share of the typed name's trigrams that a matching name must contain."""
_MOST_FILES: Final = 200
_VILLAGE: Final = re.compile(r"(?<![ก-๙])(?:บ้าน|ตำบล|ต\.) ?([ก-๙]+)")

_sealed: Final = Cache[str, tuple[list[str], list[int]]](_MOST_FILES)


def in_plan(content: Content, typed: str, *, but: str = "") -> list[Item[Project]]:
    """Return the plan's projects with the most similar names, except the project whose uid is `but`."""
    if len(trigrams := triples_of(typed)) < _FEWEST:
        return []
    projects = content.every(Project)
    candidates = _nearest(trigrams, list(content.of_projects(_bits_of_project).values()))
    return _best(
        trigrams, ((projects[index].body.name, projects[index]) for index in candidates if projects[index].uid != but)
    )


def in_sealed(session: Session, hashes: Collection[str], typed: str) -> list[SealedProject]:
    """Return the projects with the most similar names in the sealed files that have the given hashes."""
    if len(trigrams := triples_of(typed)) < _FEWEST:
        return []
    files: list[str] = []
    uids: list[str] = []
    bitmaps: list[int] = []
    for sha256 in hashes:
        file_uids, file_bitmaps = _of_file(session, sha256)
        files += [sha256] * len(file_uids)
        uids += file_uids
        bitmaps += file_bitmaps
    candidates = [(files[index], uids[index]) for index in _nearest(trigrams, bitmaps)]
    if not candidates:
        return []
    candidate_hashes = {file_hash for file_hash, _uid in candidates}
    candidate_uids = {uid for _file_hash, uid in candidates}
    rows = session.scalars(
        select(SealedProject).where(SealedProject.sha256.in_(candidate_hashes), SealedProject.uid.in_(candidate_uids))
    )
    projects = {(row.sha256, row.uid): row for row in rows}
    return _best(trigrams, ((projects[key].name, projects[key]) for key in candidates if key in projects))


def may_be_renamed(old: str, new: str) -> bool:
    """Return whether the longer name contains most of the shorter one, and their numbers agree.

    A different number indicates a different village or road section.
    """
    old_numbers, new_numbers = (Counter(map(int, re.findall(r"\d+", name[:_LONGEST]))) for name in (old, new))
    short, long = sorted((triples_of(old), triples_of(new)), key=len)
    return (
        (old_numbers <= new_numbers or new_numbers <= old_numbers)
        and bool(short)
        and len(short & long) >= _ALIKE * len(short)
    )


def name_other_villages(old: str, new: str) -> bool:
    """Return whether each of two names has a village or subdistrict that the other lacks."""
    old_villages, new_villages = (set(_VILLAGE.findall(name[:_LONGEST])) for name in (old, new))
    return bool(old_villages - new_villages and new_villages - old_villages)


def _of_file(session: Session, sha256: str) -> tuple[list[str], list[int]]:
    """Return the uids and name bitmaps of a sealed file's projects.

    They never change, so they are cached. A file without index rows is queried again next time.
    """
    if (entry := _sealed.get(sha256)) is None:
        query = select(SealedProject.uid, SealedProject.name).filter_by(sha256=sha256).order_by(SealedProject.position)
        rows = session.execute(query).all()
        entry = [row.uid for row in rows], [bits_of(triples_of(row.name)) for row in rows]
        if rows:
            _sealed.put(sha256, entry)
    return entry


def _nearest(trigrams: set[bytes], bitmaps: Sequence[int]) -> list[int]:
    """Return the indexes of the bitmaps that share the most bits with the trigrams. Shorter names win ties."""
    typed_bitmap = bits_of(trigrams)
    min_shared = _ALIKE * typed_bitmap.bit_count()
    shared = enumerate(map(int.bit_count, map(typed_bitmap.__and__, bitmaps)))
    candidates = [(-count, bitmaps[index].bit_count(), index) for index, count in shared if count >= min_shared]
    return [index for _count, _length, index in heapq.nsmallest(_LOOKED_AT, candidates)]


def _best(trigrams: set[bytes], candidates: Iterable[tuple[str, T]]) -> list[T]:
    """Return the candidates whose names contain enough of the trigrams, the most similar first."""
    shares = [(len(trigrams & triples_of(name)) / len(trigrams), project) for name, project in candidates]
    return [project for share, project in sorted(shares, key=lambda pair: -pair[0]) if share >= _ALIKE][:MOST]


def _bits_of_project(_content: Content, project: Item[Project]) -> int:
    return bits_of(triples_of(project.body.name))


def triples_of(name: str) -> set[bytes]:
    """Return the character trigrams of the part of a project name that describes the work."""
    works = works_of(name[:_LONGEST]).encode("cp874", "replace")  # This encoding has one byte per character.
    return {works[start : start + 3] for start in range(len(works) - 2)}


def bits_of(trigrams: set[bytes]) -> int:
    """Return a bitmap in which the hash of each trigram sets one bit."""
    return sum(1 << bit for bit in {zlib.crc32(trigram) % _BITS for trigram in trigrams})

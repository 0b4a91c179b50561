"""Finds projects whose names resemble a name being typed, in a draft or in submitted (sealed) plans.

Names are compared by their character trigrams. A bitmap of the hashed trigrams first narrows the search to a few
candidates.
"""

from __future__ import annotations

import heapq
import zlib
from collections.abc import Collection, Iterable, Sequence
from typing import Final, TypeVar

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import Cache
from saanphaen.workflows.imports.readers.kinds.projects.duplicates import name_without_places
from saanphaen.workflows.plans.content.models import SealedProject
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item

T = TypeVar("T")

MAX_MATCHES: Final = 5
_MAX_CANDIDATES: Final = 15
_BITMAP_SIZE: Final = 1024
_MAX_NAME_LENGTH: Final = 300
_MIN_TRIGRAMS: Final = 4  # A shorter typed name is not searched for.
_MIN_SIMILARITY: Final = 0.6
"""The share of the typed name's trigrams that a matching name must contain."""
_MAX_CACHED_FILES: Final = 200

_bitmap_cache: Final = Cache[str, tuple[list[str], list[int]]](_MAX_CACHED_FILES)


def find_similar_in_plan(content: Content, typed: str, *, excluded_uid: str = "") -> list[Item[Project]]:
    """Return the plan's projects with the most similar names, except the one with `excluded_uid`."""
    if len(trigrams := extract_trigrams(typed)) < _MIN_TRIGRAMS:
        return []
    projects = content.every(Project)
    candidates = _find_candidates(trigrams, list(content.map_projects(_project_bitmap).values()))
    return _best_matches(
        trigrams,
        ((projects[index].body.name, projects[index]) for index in candidates if projects[index].uid != excluded_uid),
    )


def find_similar_in_sealed(session: Session, hashes: Collection[str], typed: str) -> list[SealedProject]:
    """Return the projects with the most similar names in the sealed files that have the given hashes."""
    if len(trigrams := extract_trigrams(typed)) < _MIN_TRIGRAMS:
        return []
    files: list[str] = []
    uids: list[str] = []
    bitmaps: list[int] = []
    for sha256 in hashes:
        file_uids, file_bitmaps = _load_file_bitmaps(session, sha256)
        files += [sha256] * len(file_uids)
        uids += file_uids
        bitmaps += file_bitmaps
    candidates = [(files[index], uids[index]) for index in _find_candidates(trigrams, bitmaps)]
    if not candidates:
        return []
    candidate_hashes = {file_hash for file_hash, _uid in candidates}
    candidate_uids = {uid for _file_hash, uid in candidates}
    rows = session.scalars(
        select(SealedProject).where(SealedProject.sha256.in_(candidate_hashes), SealedProject.uid.in_(candidate_uids))
    )
    projects = {(row.sha256, row.uid): row for row in rows}
    return _best_matches(trigrams, ((projects[key].name, projects[key]) for key in candidates if key in projects))


def _load_file_bitmaps(session: Session, sha256: str) -> tuple[list[str], list[int]]:
    """Return the uids and name bitmaps of a sealed file's projects.

    They never change, so they are cached. A file without index rows is queried again next time.
    """
    if (entry := _bitmap_cache.get(sha256)) is None:
        query = select(SealedProject.uid, SealedProject.name).filter_by(sha256=sha256).order_by(SealedProject.position)
        rows = session.execute(query).all()
        entry = [row.uid for row in rows], [trigram_bitmap(extract_trigrams(row.name)) for row in rows]
        if rows:
            _bitmap_cache.put(sha256, entry)
    return entry


def _find_candidates(trigrams: set[bytes], bitmaps: Sequence[int]) -> list[int]:
    """Return the indexes of the bitmaps that share the most bits with the trigrams. Shorter names win ties."""
    typed_bitmap = trigram_bitmap(trigrams)
    min_shared = _MIN_SIMILARITY * typed_bitmap.bit_count()
    shared = enumerate(map(int.bit_count, map(typed_bitmap.__and__, bitmaps)))
    candidates = [(-count, bitmaps[index].bit_count(), index) for index, count in shared if count >= min_shared]
    return [index for _count, _length, index in heapq.nsmallest(_MAX_CANDIDATES, candidates)]


def _best_matches(trigrams: set[bytes], candidates: Iterable[tuple[str, T]]) -> list[T]:
    """Return the candidates whose names contain enough of the trigrams, the most similar first."""
    shares = [(len(trigrams & extract_trigrams(name)) / len(trigrams), project) for name, project in candidates]
    best_first = sorted(shares, key=lambda pair: -pair[0])
    return [project for share, project in best_first if share >= _MIN_SIMILARITY][:MAX_MATCHES]


def _project_bitmap(_content: Content, project: Item[Project]) -> int:
    return trigram_bitmap(extract_trigrams(project.body.name))


def extract_trigrams(name: str) -> set[bytes]:
    """Return the character trigrams of the part of a project name that describes the work."""
    works = name_without_places(name[:_MAX_NAME_LENGTH]).encode(
        "cp874", "replace"
    )  # This encoding has one byte per character.
    return {works[start : start + 3] for start in range(len(works) - 2)}


def trigram_bitmap(trigrams: set[bytes]) -> int:
    """Return a bitmap in which the hash of each trigram sets one bit."""
    return sum(1 << bit for bit in {zlib.crc32(trigram) % _BITMAP_SIZE for trigram in trigrams})

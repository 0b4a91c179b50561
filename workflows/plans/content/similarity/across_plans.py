"""Finds likely duplicates across plans: projects that describe similar work, the nearest first.

Names are compared by their character trigrams, after bitmaps of the hashed trigrams have selected a few candidates.
`DISTRICT` is the length of a district's code.
"""

from __future__ import annotations

import heapq
import re
from bisect import bisect_left
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass
from decimal import Decimal
from enum import IntEnum
from functools import cached_property, lru_cache
from typing import Final

from saanphaen.workflows.core.places.area_names import DISTRICT
from saanphaen.workflows.imports.readers.kinds.projects.duplicates import (
    ProjectIdentity,
    find_duplicates,
    project_identity,
)
from saanphaen.workflows.plans.content.models import SealedProject
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Place
from saanphaen.workflows.plans.content.projects.summaries import ProjectSummary
from saanphaen.workflows.plans.content.similarity.similar_names import extract_trigrams, trigram_bitmap
from saanphaen.workflows.plans.content.similarity.similar_pairs import areas_of, classify_by_location, work_description
from saanphaen.workflows.plans.states import PlanLevel

MAX_DUPLICATES: Final = 5
_MAX_CANDIDATES: Final = 12
_MAX_PLACES: Final = 6
_MIN_SIMILARITY: Final = 0.55
"""The share of character trigrams that two descriptions of work must have in common."""
_MIN_SUBJECT_SIMILARITY: Final = 0.5
"""The same share for their subjects, which are the descriptions without stock phrases."""
_MIN_SUBJECT_TRIGRAMS: Final = 2
# Finds phrases that suit any project, such as `แบบมีส่วนร่วม` (participatory), `ส่งเสริม` (promote), `เพิ่มศักยภาพ` (raise
# the capacity) or `ตามแนวรอยต่อ` (along the border).
_STOCK_PHRASES: Final = re.compile(
    "(?:โดย|แบบ|อย่าง)(?:การ)?(?:มีส่วนร่วม|บูรณาการ|ยั่งยืน|ครบวงจร)"
    "|(?:การ)?(?:แก้(?:ไข)?ปัญหา|ส่งเสริม|สนับสนุน|พัฒนา|ยกระดับ|ขับเคลื่อน|เสริมสร้าง|บูรณาการ|บริหารจัดการ)"
    "|(?:การ)?(?:เพิ่ม)?(?:ประสิทธิภาพ|ศักยภาพ|ขีดความสามารถ)"
    "|(?:ตาม)?(?:แนว)?(?:เขต)?รอยต่อ|(?:ใน)?พื้นที่|(?:กลุ่ม)?จังหวัด|กิจกรรม(?:หลัก)?|โครงการ"
)


class Proximity(IntEnum):
    """How close to each other two similar projects are."""

    SAME = 0  # The same work in the same place, by the duplicate rule for project lists.
    CLOSE = 1  # in one district, or within a kilometre
    ELSEWHERE = 2


@dataclass(frozen=True)
class LocatedProject:
    """The fields by which projects are compared. The area of `unit` contains all compared projects."""

    unit: str
    uid: str
    name: str
    places: str
    areas: Sequence[str]
    points: Sequence[Sequence[str]]

    @classmethod
    def of(cls, unit: str, project: ProjectSummary | SealedProject) -> LocatedProject:
        """Extract the compared fields from a project of a working copy or of a sealed file."""
        areas: Iterable[str]
        points: Sequence[Sequence[str]]
        if isinstance(project, ProjectSummary):
            areas = project.areas
            points = project.points
        else:
            areas = project.areas.split()
            points = [point.split(",") for point in project.points.split()]
        local_areas = sorted(area for area in areas if area.isdecimal() and len(area) >= DISTRICT)
        return cls(unit, project.uid, project.name, project.places, local_areas[:_MAX_PLACES], points[:_MAX_PLACES])

    @cached_property
    def trigrams(self) -> set[bytes]:
        """The trigrams of the project's name, without its village, road section and stock phrases."""
        return _subject_trigrams(self.name)

    @cached_property
    def identity(self) -> ProjectIdentity:
        """The features that distinguish this project from others."""
        return project_identity(self.name, self.places, next(iter(self.areas), None), areas_of(self.unit))

    @cached_property
    def sites(self) -> list[Place]:
        """The project's areas and coordinates as places."""
        points = (
            Place(latitude=Decimal(latitude), longitude=Decimal(longitude)) for latitude, longitude in self.points
        )
        return [*(Place(area=area) for area in self.areas), *points]


def likely_duplicates(
    projects: Sequence[LocatedProject], others: Sequence[LocatedProject]
) -> list[list[tuple[int, Proximity]]]:
    """Return each project's likely duplicates, as indexes into `others` with their proximity.

    A project is never its own duplicate.
    """
    bitmaps = [trigram_bitmap(other.trigrams) for other in others]
    sizes = [bitmap.bit_count() for bitmap in bitmaps]
    districts = [_districts(other) for other in others]
    duplicates_by_project = []
    for project in projects:
        project_bitmap = trigram_bitmap(project.trigrams)
        project_districts = _districts(project)
        size = project_bitmap.bit_count()
        shared_counts = map(int.bit_count, map(project_bitmap.__and__, bitmaps))
        # Candidates in the same district sort first, then the most similar ones.
        candidates = [
            (project_districts.isdisjoint(districts[index]), -count / (size + sizes[index]), index)
            for index, count in enumerate(shared_counts)
            if count
            and 2 * count >= _MIN_SUBJECT_SIMILARITY * (size + sizes[index])
            and others[index].uid != project.uid
        ]
        duplicates: list[tuple[int, Proximity]] = []
        for _is_far, _score, index in heapq.nsmallest(_MAX_CANDIDATES, candidates):
            proximity = _classify_proximity(project, others[index])
            if proximity is not None:
                duplicates.append((index, proximity))
        duplicates_by_project.append(sorted(duplicates, key=lambda duplicate: duplicate[1])[:MAX_DUPLICATES])
    return duplicates_by_project


def find_similar_offered_projects(
    content: Content, project_uids: Collection[str] | None
) -> Iterator[tuple[Item[Project], Item[Project]]]:
    """Pair a cluster's projects with the most similar earlier project, if either came from a province.

    Location is ignored, and projects of the same set are never paired. `project_uids` limits the projects for which a
    match is sought.
    """
    if content.frame.level != PlanLevel.CLUSTER:
        return
    projects = content.every(Project)
    if not any(project.derived_from for project in projects):
        return
    project_keys = tuple((project.body.name, project.parent, project.derived_from is not None) for project in projects)
    indexes = tuple(
        index for index, project in enumerate(projects) if project_uids is None or project.uid in project_uids
    )
    yield from ((projects[later], projects[earlier]) for later, earlier in _find_most_similar(project_keys, indexes))


@lru_cache(maxsize=8)
def _find_most_similar(
    project_keys: Sequence[tuple[str, str | None, bool]], indexes: Sequence[int]
) -> list[tuple[int, int]]:
    """Return pairs of indexes: a project, and the most similar earlier project.

    The result is cached until the name, set or origin of a project changes.
    """
    bitmaps = [_name_bitmap(name) for name, _parent, _is_offered in project_keys]
    sizes = [bitmap.bit_count() for bitmap in bitmaps]
    offered_indexes = [index for index, (_name, _parent, is_offered) in enumerate(project_keys) if is_offered]
    pairs = []
    for later in indexes:
        name, parent, is_offered = project_keys[later]
        bitmap = bitmaps[later]
        size = sizes[later]
        earlier_indexes = range(later) if is_offered else offered_indexes[: bisect_left(offered_indexes, later)]
        candidates = [
            (-count / (size + sizes[index]), index)
            for index in earlier_indexes
            if (count := (bitmap & bitmaps[index]).bit_count())
            and 2 * count >= _MIN_SIMILARITY * (size + sizes[index])
            and (parent is None or parent != project_keys[index][1])
        ]
        for _score, earlier in heapq.nsmallest(_MAX_CANDIDATES, candidates):
            if _are_alike(_name_trigrams(name), _name_trigrams(project_keys[earlier][0])):
                pairs.append((later, earlier))
                break
    return pairs


@lru_cache(maxsize=512)
def _name_trigrams(name: str) -> set[bytes]:
    return extract_trigrams(work_description(name))


@lru_cache(maxsize=512)
def _subject_trigrams(name: str) -> set[bytes]:
    trigrams = extract_trigrams(_STOCK_PHRASES.sub("", work_description(name)))
    return trigrams if len(trigrams) >= _MIN_SUBJECT_TRIGRAMS else _name_trigrams(name)


@lru_cache(maxsize=8192)
def _name_bitmap(name: str) -> int:
    return trigram_bitmap(_name_trigrams(name))


def _are_alike(trigrams: set[bytes], other_trigrams: set[bytes], share: float = _MIN_SIMILARITY) -> bool:
    return 2 * len(trigrams & other_trigrams) >= share * (len(trigrams) + len(other_trigrams))


def _districts(project: LocatedProject) -> set[str]:
    return {area[:DISTRICT] for area in project.areas}


def _classify_proximity(project: LocatedProject, other: LocatedProject) -> Proximity | None:
    """Return how close two projects are, or None if their bitmaps are similar but their trigrams are not."""
    if not _are_alike(project.trigrams, other.trigrams, _MIN_SUBJECT_SIMILARITY):
        return None
    if not any(classify_by_location(site, other_site) for site in project.sites for other_site in other.sites):
        return Proximity.ELSEWHERE
    return Proximity.SAME if any(find_duplicates((project.identity, other.identity))) else Proximity.CLOSE

"""Searches projects by name, place, office and amount.

For each province or cluster, the search covers the newest submitted (sealed) edition that the user may read in their
current position (`capacity`). `PROVINCE` and `DISTRICT` are the lengths of those areas' codes.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from typing import Final

from sqlalchemy import ColumnElement, and_, func, or_, select
from sqlalchemy.orm import Session, aliased

from engine import Cache, sought_words
from workflows.imports.readers.values.areas import DISTRICT, PROVINCE
from workflows.organization.geography import province_of, provinces_overlapping
from workflows.plans.access.edition_access import READERS_BY_STAGE, PlanMilestones, classify_reader
from workflows.plans.access.visibility import Sight
from workflows.plans.content.errors import SealBroken
from workflows.plans.content.models import ContentFile, SealedProject
from workflows.plans.content.objects.name_matching import OfficeAndAreaMatcher
from workflows.plans.content.projects.budget_totals import (
    OMITTED_AMOUNT_MARKERS,
    load_file_totals,
    omitted_amounts_in_file,
)
from workflows.plans.content.storage.sealing import sealed_bytes
from workflows.plans.models import Consultation, Cycle, CycleUnit, Document, Edition, PlanFile
from workflows.plans.rules.plan_types import DEVELOPMENT_CYCLE
from workflows.plans.states import VOID_STATES, EditionState, FileRole

MAX_POINTS: Final = 2_000
_MAX_WORDS: Final = 8
_MAX_EDITIONS: Final = 2_000
"""Enough for two editions of every plan in the country over ten cycles."""
_CYCLE_UNIT_JOIN: Final = and_(CycleUnit.cycle_id == Document.cycle_id, CycleUnit.unit == Document.unit)
_unreadable_cache: Final = Cache[str, Counter[str]](_MAX_EDITIONS)


@dataclass(frozen=True, slots=True)
class SearchSource:
    """An edition whose projects are searched."""

    document: Document
    edition: int
    file_id: int


@dataclass(frozen=True, slots=True, kw_only=True)
class ProjectFilter:
    """The criteria of a project search. An empty field does not restrict the results."""

    text: str = ""
    area: str = ""  # the digits of a province, district or tambon
    office: str = ""
    # The minimum requested amount, in satang.
    min_amount: int | None = None
    # The maximum requested amount, in satang.
    max_amount: int | None = None


@dataclass(frozen=True, slots=True)
class ProjectTally:
    """A number of projects and the total amount that they request."""

    projects: int
    satang: int
    unreadable_count: int = 0  # The number of unreadable amounts, which `satang` omits.


@dataclass(frozen=True, slots=True)
class SearchScope:
    """The editions and cycles that a user may search."""

    # One edition per unit, so that no project counts twice. The key is the content hash.
    sources: dict[str, SearchSource]
    # The code and name of each cycle with content that the user may read: the selected cycle first, then the newest.
    cycles: list[tuple[str, str]]


def get_search_scope(session: Session, visibility: Sight, capacity: str, *, cycle: str = "") -> SearchScope:
    """Return each unit's newest edition that the user may read.

    The editions come from `cycle`, or from all development plans if no cycle is given.
    """
    other_edition = aliased(Edition)
    other_file = aliased(PlanFile)
    newest = (
        select(func.max(other_edition.number))
        .join(other_file, other_file.edition_id == other_edition.id)
        .where(
            other_edition.document_id == Document.id,
            other_edition.state != EditionState.DRAFT,
            other_file.role == FileRole.CONTENT,
        )
    )
    submitted = newest.where(or_(other_edition.sealed_at.is_(None), other_edition.sealed_at <= Document.submitted_at))
    # A user who may not read a plan's newest edition may not read any edition after the submitted one.
    candidates = [number_query.correlate(Document).scalar_subquery() for number_query in (newest, submitted)]
    consulted = select(func.min(Consultation.edition_number)).where(Consultation.document_id == Document.id)
    query = (
        select(Document, Edition, PlanFile.id, PlanFile.sha256, consulted.scalar_subquery(), Cycle.code, Cycle.name)
        .add_columns(DEVELOPMENT_CYCLE.label("is_development"))
        .select_from(Document)
        .join(CycleUnit, _CYCLE_UNIT_JOIN)
        .join(Cycle, Cycle.id == Document.cycle_id)
        .join(Edition, Edition.document_id == Document.id)
        .join(PlanFile, PlanFile.edition_id == Edition.id)
        .where(PlanFile.role == FileRole.CONTENT, Edition.number.in_(candidates), visibility.of_units())
        .where(Document.state.not_in(VOID_STATES))
        .order_by(Cycle.code != cycle, Cycle.fiscal_year.desc(), Cycle.id.desc(), Edition.number.desc())
        .limit(_MAX_EDITIONS)
    )
    sources_by_unit: dict[str, tuple[str, SearchSource]] = {}
    cycles: dict[str, str] = {}
    for document, edition, file_id, sha256, first_consulted, code, name, is_development in session.execute(query):
        if (
            classify_reader(capacity, document)
            in READERS_BY_STAGE[PlanMilestones(first_consulted, document.submitted_at).stage_of(edition)]
        ):
            cycles[code] = name
            if cycle == code or (not cycle and is_development):
                sources_by_unit.setdefault(document.unit, (sha256, SearchSource(document, edition.number, file_id)))
    return SearchScope(dict(sources_by_unit.values()), list(cycles.items()))


def find_unindexed_editions(session: Session, sources: Mapping[str, SearchSource]) -> list[SearchSource]:
    """Return the editions whose projects are missing from the index until it is rebuilt."""
    indexed_hashes = set(
        session.scalars(select(SealedProject.sha256).where(SealedProject.sha256.in_(sources)).distinct())
    )
    totals = {
        sha256: load_file_totals(session, sources[sha256].file_id, sha256) for sha256 in sources.keys() - indexed_hashes
    }
    return [sources[sha256] for sha256, file_totals in totals.items() if file_totals is None or file_totals.projects]


class ProjectSearch:
    """The projects in the given editions that match a filter."""

    def __init__(self, session: Session, sources: Mapping[str, SearchSource], criteria: ProjectFilter) -> None:
        self._session = session
        self._sources = sources
        self._where_clauses = [SealedProject.sha256.in_(sources), *_filter_conditions(criteria)]
        if criteria.office:
            self._where_clauses.append(_office_condition(session, sources, criteria.office))
        group_query = select(SealedProject.sha256, SealedProject.areas, func.count(), func.sum(SealedProject.satang))
        self._groups = session.execute(
            group_query.where(*self._where_clauses).group_by(SealedProject.sha256, SealedProject.areas)
        ).all()
        self._unreadable_by_file = _count_unreadable_amounts(session, sources)
        self._unreadable_by_group: Counter[tuple[str, str]] = Counter()
        if affected_hashes := [sha256 for sha256, counts in self._unreadable_by_file.items() if counts]:
            project_query = select(SealedProject.sha256, SealedProject.areas, SealedProject.uid)
            for sha256, areas, uid in session.execute(
                project_query.where(*self._where_clauses, SealedProject.sha256.in_(affected_hashes))
            ):
                self._unreadable_by_group[sha256, areas] += self._unreadable_by_file[sha256][uid]

    def count_unreadable(self, project: SealedProject) -> int:
        """Count the amounts of a project that could not be parsed as numbers."""
        return self._unreadable_by_file[project.sha256][project.uid]

    def total(self) -> ProjectTally:
        """Return the number of matching projects and their total amount."""
        count = sum(group_count for _sha256, _areas, group_count, _satang in self._groups)
        satang = sum(int(group_satang) for _sha256, _areas, _count, group_satang in self._groups)
        return ProjectTally(count, satang, self._unreadable_by_group.total())

    def page(self, *, skip: int, limit: int) -> Sequence[SealedProject]:
        """Return one page of matching projects, with the largest requests first."""
        order = (SealedProject.satang.desc(), SealedProject.sha256, SealedProject.position)
        query = select(SealedProject).where(*self._where_clauses).order_by(*order)
        return self._session.scalars(query.offset(skip).limit(limit)).all()

    def by_area(self, province: str = "") -> dict[str, ProjectTally]:
        """Return the totals by province, or by district if a province is given.

        A project counts in each of its areas. Projects without such an area are under the key "".
        """
        digits = DISTRICT if province else PROVINCE
        counts: Counter[str] = Counter()
        sums: Counter[str] = Counter()
        unreadable_counts: Counter[str] = Counter()
        for sha256, areas, count, satang in self._groups:
            area_codes = areas.split() or [self._sources[sha256].document.unit.removeprefix("TH-")]
            within = (
                code for code in area_codes if code.isdecimal() and len(code) >= digits and code.startswith(province)
            )
            for area in {code[:digits] for code in within} or {""}:
                counts[area] += count
                sums[area] += int(satang)
                unreadable_counts[area] += self._unreadable_by_group[sha256, areas]
        return {area: ProjectTally(count, sums[area], unreadable_counts[area]) for area, count in counts.most_common()}

    def points(self) -> list[tuple[str, float, float]]:
        """Return the name, latitude and longitude for each place of the matching projects.

        If the result is truncated, it has more than `MAX_POINTS` entries.
        """
        query = select(SealedProject.name, SealedProject.points).where(*self._where_clauses, SealedProject.points != "")
        rows = self._session.execute(query.order_by(SealedProject.satang.desc()).limit(MAX_POINTS + 1))
        pairs = ((name, point.split(",")) for name, points in rows for point in points.split())
        return [(name, float(latitude), float(longitude)) for name, (latitude, longitude) in pairs]


def _count_unreadable_amounts(session: Session, hashes: Collection[str]) -> dict[str, Counter[str]]:
    """Count the unreadable amounts of sealed files, by file and project.

    The database selects the files that may contain any. Results are cached, so each file is scanned once.
    """
    cached = {
        sha256: cached_counts for sha256 in hashes if (cached_counts := _unreadable_cache.get(sha256)) is not None
    }
    if uncached := {sha256: Counter[str]() for sha256 in hashes if sha256 not in cached}:
        has_marker = or_(*(ContentFile.body.contains(marker) for marker in OMITTED_AMOUNT_MARKERS))
        for sha256 in session.scalars(
            select(ContentFile.sha256).where(ContentFile.sha256.in_(uncached), has_marker)
        ).all():
            with suppress(SealBroken):
                uncached[sha256] = omitted_amounts_in_file(sealed_bytes(session, sha256))
        for sha256, counts in uncached.items():
            _unreadable_cache.put(sha256, counts)
    return cached | uncached


def _office_condition(session: Session, sources: Mapping[str, SearchSource], office: str) -> ColumnElement[bool]:
    """Match an office's code, or its name in an edition that was sealed before the register had the office."""
    matches: list[ColumnElement[bool]] = [SealedProject.offices.contains(f" {office} ", autoescape=True)]
    for sha256, source in sources.items():
        if province_of(office) in provinces_overlapping(source.document.unit):
            code_of = cache(OfficeAndAreaMatcher.of(session, source.document.unit).office)
            texts = session.scalars(select(SealedProject.leads).filter_by(sha256=sha256).distinct())
            matching_texts = [text for text in texts if text and office in map(code_of, text.split(" · "))]
            matches.append((SealedProject.sha256 == sha256) & SealedProject.leads.in_(matching_texts))
    return or_(*matches)


def _filter_conditions(criteria: ProjectFilter) -> list[ColumnElement[bool]]:
    conditions = [
        SealedProject.words.contains(word, autoescape=True) for word in sought_words(criteria.text)[:_MAX_WORDS]
    ]
    if criteria.area:
        in_area = SealedProject.areas.contains(f" {criteria.area}", autoescape=True)
        province_files = select(PlanFile.sha256).join(Document, Document.id == PlanFile.document_id)
        province_files = province_files.where(Document.unit == f"TH-{criteria.area}", PlanFile.role == FileRole.CONTENT)
        # A project without areas counts as lying in the province whose plan contains it.
        conditions.append(in_area | ((func.trim(SealedProject.areas) == "") & SealedProject.sha256.in_(province_files)))
    if criteria.min_amount is not None:
        conditions.append(SealedProject.satang >= criteria.min_amount)
    if criteria.max_amount is not None:
        conditions.append(SealedProject.satang <= criteria.max_amount)
    return conditions

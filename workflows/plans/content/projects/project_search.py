"""Searches projects by name, place, office, goal and amount, and totals their money.

For each province or cluster, the search covers the newest submitted (sealed) edition that the user may read in their
current position (`capacity`). `PROVINCE` and `DISTRICT` are the lengths of those areas' codes.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cache, cached_property
from typing import Any, Final, NamedTuple

from sqlalchemy import ColumnElement, and_, func, or_, select
from sqlalchemy.orm import Session, aliased

from saanphaen.engine import Cache, sought_words
from saanphaen.workflows.core.places.area_names import DISTRICT, PROVINCE
from saanphaen.workflows.core.places.geography import province_of, provinces_overlapping
from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.plans.access.edition_access import READERS_BY_STAGE, PlanMilestones, classify_reader
from saanphaen.workflows.plans.access.visibility import Visibility
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.models import ContentFile, SealedAmount, SealedProject
from saanphaen.workflows.plans.content.objects.name_matching import OfficeAndAreaMatcher
from saanphaen.workflows.plans.content.projects.budget_totals import (
    OMITTED_AMOUNT_MARKERS,
    load_file_totals,
    omitted_amounts_in_file,
)
from saanphaen.workflows.plans.content.projects.national_totals import (
    CountedMoney,
    GoalTotals,
    omission_of_amount,
    totals_by_goal,
)
from saanphaen.workflows.plans.content.projects.project_goals import Goal, decode_goals, goal_marker
from saanphaen.workflows.plans.content.storage.sealing import sealed_bytes
from saanphaen.workflows.plans.handover.shown_edition import was_not_passed_over
from saanphaen.workflows.plans.models import Consultation, Cycle, CycleUnit, Document, Edition, PlanFile
from saanphaen.workflows.plans.rules.plan_types import DEVELOPMENT_CYCLE
from saanphaen.workflows.plans.states import VOID_STATES, EditionState, FileRole, PlanLevel

MAX_POINTS: Final = 2_000
_MAX_WORDS: Final = 8
_MAX_EDITIONS: Final = 2_000
"""Enough for two editions of every plan in the country over ten cycles."""
_CYCLE_UNIT_JOIN: Final = and_(CycleUnit.cycle_id == Document.cycle_id, CycleUnit.unit == Document.unit)
_AMOUNTS_JOIN: Final = and_(SealedAmount.sha256 == SealedProject.sha256, SealedAmount.uid == SealedProject.uid)
_MAX_CACHED_SUMS: Final = 64
_money_cache: Final = Cache[frozenset[str], dict[str, Counter[Funder]]](_MAX_CACHED_SUMS)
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
    unit: str = ""  # the province or cluster whose plan lists the project
    goal: tuple[str, str] | None = None  # the codes of a reference tree and its node
    # The minimum requested amount, in satang.
    min_amount: int | None = None
    # The maximum requested amount, in satang.
    max_amount: int | None = None


@dataclass(frozen=True, slots=True)
class ProjectTally:
    """A number of projects and their yearly amounts, with each request counted once."""

    projects: int
    satang: int
    unreadable_count: int = 0  # The number of unreadable amounts, which `satang` omits.


class ListedProject(NamedTuple):
    """The columns of a `SealedProject` that an export needs."""

    uid: str
    name: str
    leads: str
    issues: str
    goals: str


class AmountLine(NamedTuple):
    """What a project lists for one year and funder. A project without money has one line without a funder."""

    project: ListedProject
    year: int | None = None
    funder: str = ""
    sources: tuple[str, ...] = ()  # as typed
    listed: int = 0
    counted: int = 0
    omissions: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class SearchScope:
    """The editions and cycles that a user may search."""

    # One edition per unit, so that no project counts twice. The key is the content hash.
    sources: dict[str, SearchSource]
    # The code and name of each cycle with content that the user may read: the selected cycle first, then the newest.
    cycles: list[tuple[str, str]]


def get_search_scope(
    session: Session, visibility: Visibility, capacity: str, *, cycle: str = "", only_submitted: bool = False
) -> SearchScope:
    """Return each unit's newest edition that the user may read.

    The editions come from `cycle`, or from all development plans if no cycle is given, so development plans and action
    plans never mix. With `only_submitted`, editions that were sealed after the last submission are passed over.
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
            was_not_passed_over(other_edition),
        )
    )
    submitted = newest.where(or_(other_edition.sealed_at.is_(None), other_edition.sealed_at <= Document.submitted_at))
    # A user who may not read a plan's newest edition may not read any edition after the submitted one.
    number_queries = (submitted,) if only_submitted else (newest, submitted)
    candidates = [number_query.correlate(Document).scalar_subquery() for number_query in number_queries]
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


def money_by_unit(session: Session, sources: Mapping[str, SearchSource]) -> dict[str, Counter[Funder]]:
    """Return what each unit's edition requests from each funder, with each request counted once.

    Sealed editions never change, so the sums are cached unless the index lacks one of them.
    """
    editions = frozenset(sources)
    money = _money_cache.get(editions)
    if money is None:
        money = ProjectSearch(session, sources, ProjectFilter()).money_by_edition() if sources else {}
        if money and not find_unindexed_editions(session, {key: sources[key] for key in editions - money.keys()}):
            _money_cache.put(editions, money)
    return {source.document.unit: money[sha256] for sha256, source in sources.items() if sha256 in money}


class ProjectSearch:
    """The projects in the given editions that match a filter.

    All these editions decide which amounts count. The filter applies afterwards, so it never brings an amount back.
    """

    def __init__(self, session: Session, sources: Mapping[str, SearchSource], criteria: ProjectFilter) -> None:
        self._session = session
        self._omission = omission_of_amount(
            [sha256 for sha256, source in sources.items() if source.document.level == PlanLevel.CLUSTER]
        ).label("omission")
        self.sources = {key: source for key, source in sources.items() if criteria.unit in {"", source.document.unit}}
        """The editions that the filter leaves."""
        self._conditions = _filter_conditions(criteria)
        if criteria.office:
            self._conditions.append(_office_condition(session, self.sources, criteria.office))
        self._where_clauses = [SealedProject.sha256.in_(self.sources), *self._conditions]

    @cached_property
    def _unreadable_by_file(self) -> dict[str, Counter[str]]:
        return _count_unreadable_amounts(self._session, self.sources)

    @cached_property
    def _money_by_goals(self) -> dict[tuple[str], CountedMoney]:
        return self._money_by((SealedProject.goals,), *self._where_clauses)

    def _unreadable_by_areas(self) -> Counter[tuple[str, str]]:
        """Count the unreadable amounts of the matching projects by their edition and areas."""
        counts: Counter[tuple[str, str]] = Counter()
        if affected_hashes := [sha256 for sha256, unreadable in self._unreadable_by_file.items() if unreadable]:
            query = select(SealedProject.sha256, SealedProject.areas, SealedProject.uid)
            for sha256, areas, uid in self._session.execute(
                query.where(*self._conditions, SealedProject.sha256.in_(affected_hashes))
            ):
                counts[sha256, areas] += self._unreadable_by_file[sha256][uid]
        return counts

    def _money_by(self, columns: Sequence[Any], *conditions: ColumnElement[bool]) -> dict[Any, CountedMoney]:
        """Return the money of some projects by the values of some of their columns."""
        is_dated = SealedAmount.year.is_not(None).label("is_dated")
        grouping = (*columns, SealedAmount.funder, self._omission, is_dated)
        amounts = select(*grouping, SealedAmount.satang).join_from(SealedProject, SealedAmount, _AMOUNTS_JOIN)
        *keys, satang_column = amounts.where(*conditions).subquery().c
        money: defaultdict[Any, CountedMoney] = defaultdict(CountedMoney)
        for *key, funder, omission, has_year, satang in self._session.execute(
            select(*keys, func.sum(satang_column)).group_by(*keys)
        ):
            money[tuple(key)].add(funder, omission, int(satang), has_year=has_year)
        return money

    def count_unreadable(self, project: SealedProject) -> int:
        """Count the amounts of a project that could not be parsed as numbers."""
        return self._unreadable_by_file[project.sha256][project.uid]

    def count(self) -> int:
        """Return the number of matching projects."""
        return self._session.scalar(select(func.count()).where(*self._where_clauses)) or 0

    def total(self) -> ProjectTally:
        """Return the number of matching projects and their counted money."""
        return ProjectTally(self.count(), self.money().counted, self._unreadable_by_areas().total())

    def money(self) -> CountedMoney:
        """Return the money of the matching projects by funder, and what is omitted from it."""
        money = CountedMoney()
        for part in self._money_by_goals.values():
            money.by_funder.update(part.by_funder)
            money.omitted.update(part.omitted)
            money.without_year += part.without_year
        return money

    def money_by_edition(self) -> dict[str, Counter[Funder]]:
        """Return the counted money of the matching projects by their edition's hash and by funder."""
        by_edition = self._money_by((SealedProject.sha256,), *self._where_clauses)
        return {sha256: money.by_funder for (sha256,), money in by_edition.items()}

    def money_of(self, projects: Collection[SealedProject]) -> Mapping[tuple[str, str], CountedMoney]:
        """Return the money of a page of projects by their `sha256` and `uid`."""
        return self._money_by(
            (SealedProject.sha256, SealedProject.uid),
            SealedProject.sha256.in_({project.sha256 for project in projects}),
            SealedProject.uid.in_({project.uid for project in projects}),
        )

    def by_goal(self, tree: str) -> GoalTotals:
        """Return the counted money by the goals of one reference tree."""
        counted = ((decode_goals(goals), money.counted) for (goals,), money in self._money_by_goals.items())
        return totals_by_goal(counted, tree)

    def goals_by_unit(self) -> dict[str, set[Goal]]:
        """Return the goals that each edition's projects serve, whether or not they match the filter."""
        query = select(SealedProject.sha256, SealedProject.goals).where(SealedProject.sha256.in_(self.sources))
        goals: dict[str, set[Goal]] = {source.document.unit: set() for source in self.sources.values()}
        decode = cache(decode_goals)
        for sha256, stored in self._session.execute(query.distinct()):
            goals[self.sources[sha256].document.unit].update(decode(stored))
        return goals

    def lines(self, sha256: str) -> Iterator[AmountLine]:
        """Yield a line for each matching project, year and funder of one edition, in the order of the plan."""
        connection = self._session.connection()
        query = select(*(SealedProject.__table__.c[name] for name in ListedProject._fields))
        query = query.where(SealedProject.sha256 == sha256, *self._conditions).order_by(SealedProject.position)
        projects = {row[0]: ListedProject._make(row) for row in connection.execute(query).all()}
        columns = (SealedAmount.uid, SealedAmount.year, SealedAmount.funder, SealedAmount.source)
        amounts = select(*columns, SealedAmount.satang, self._omission).where(SealedAmount.sha256 == sha256)
        lines: dict[str, list[AmountLine]] = {uid: [] for uid in projects}
        for uid, year, funder, source, satang, omission in connection.execute(amounts.order_by(*columns)).all():
            if (own_lines := lines.get(uid)) is None:
                continue
            sources: tuple[str, ...] = (source,) if source else ()
            listed = satang
            omissions: tuple[str, ...] = (omission,) if omission else ()
            counted = 0 if omission else satang
            if own_lines and own_lines[-1].year == year and own_lines[-1].funder == funder:
                last = own_lines.pop()
                sources, omissions = _distinct(last.sources + sources), _distinct(last.omissions + omissions)
                listed, counted = last.listed + listed, last.counted + counted
            own_lines.append(AmountLine(projects[uid], year, funder, sources, listed, counted, omissions))
        for uid, project in projects.items():
            yield from lines[uid] or [AmountLine(project)]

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
        columns = (SealedProject.sha256, SealedProject.areas)
        money = self._money_by(columns, *self._where_clauses)
        unreadable = self._unreadable_by_areas()
        counts: Counter[str] = Counter()
        sums: Counter[str] = Counter()
        unreadable_counts: Counter[str] = Counter()
        query = select(*columns, func.count()).where(*self._where_clauses).group_by(*columns)
        for sha256, areas, count in self._session.execute(query):
            area_codes = areas.split() or [self.sources[sha256].document.unit.removeprefix("TH-")]
            within = (
                code for code in area_codes if code.isdecimal() and len(code) >= digits and code.startswith(province)
            )
            for area in {code[:digits] for code in within} or {""}:
                counts[area] += count
                sums[area] += money[sha256, areas].counted
                unreadable_counts[area] += unreadable[sha256, areas]
        return {area: ProjectTally(count, sums[area], unreadable_counts[area]) for area, count in counts.most_common()}

    def points(self) -> list[tuple[str, float, float]]:
        """Return the name, latitude and longitude for each place of the matching projects.

        If the result is truncated, it has more than `MAX_POINTS` entries.
        """
        query = select(SealedProject.name, SealedProject.points).where(*self._where_clauses, SealedProject.points != "")
        rows = self._session.execute(query.order_by(SealedProject.satang.desc()).limit(MAX_POINTS + 1))
        pairs = ((name, point.split(",")) for name, points in rows for point in points.split())
        return [(name, float(latitude), float(longitude)) for name, (latitude, longitude) in pairs]


def _distinct(texts: tuple[str, ...]) -> tuple[str, ...]:
    return tuple(dict.fromkeys(texts)) if len(texts) > 1 else texts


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
    if criteria.goal:
        conditions.append(SealedProject.goals.contains(goal_marker(*criteria.goal), autoescape=True))
    if criteria.min_amount is not None:
        conditions.append(SealedProject.satang >= criteria.min_amount)
    if criteria.max_amount is not None:
        conditions.append(SealedProject.satang <= criteria.max_amount)
    return conditions

"""Calculates what releasing a measure (a statistic) as open data would make public.

The preview page and the release command both use this result. Personal data in texts is masked, and values that may be
citizen numbers are hidden. Small counts of people can be hidden, together with the numbers from which they could be
calculated. The terms are the settings that the measure's owner chooses for the release.
"""

from __future__ import annotations

import hashlib
import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal
from functools import cache
from typing import Any, Final

import orjson
from sqlalchemy import Select, select, tuple_
from sqlalchemy.orm import Session

from saanphaen.workflows.core.names.name_titles import split_title
from saanphaen.workflows.core.personal_data.masking import NAME_PLACEHOLDER, PUBLIC_OUTPUT, Profile
from saanphaen.workflows.core.places.area_names import DISTRICT, PROVINCE, thai_area_name
from saanphaen.workflows.core.places.geography import CAPITAL, areas_or_nation, cluster_of, provinces
from saanphaen.workflows.core.typed_values.email_addresses import is_email_address
from saanphaen.workflows.data.models import Batch, Measure, Series, SeriesValue, is_current
from saanphaen.workflows.data.periods import first_day, last_day
from saanphaen.workflows.data.queries.series import dimensions_label, series_order
from saanphaen.workflows.data.releases.description import (
    MAX_TEXT_LENGTH,
    ReleaseDescription,
    ReleaseSource,
    ReleaseTerms,
)
from saanphaen.workflows.data.releases.errors import NothingToRelease, ReleaseTooLarge, RowsAreIndividuals
from saanphaen.workflows.data.releases.models import Release, ReleasedSeries
from saanphaen.workflows.data.releases.queries import PublicValue, find_release, released_values
from saanphaen.workflows.data.releases.suppression import (
    HIDDEN,
    MIN_PUBLIC_COUNT,
    SuppressionCell,
    are_individuals,
    cells_to_hide,
    citizen_numbers_among,
    revealing_rates,
)
from saanphaen.workflows.data.series_breaks import breaks_of
from saanphaen.workflows.data.states import AreaLevel, Status
from saanphaen.workflows.data.versions import text_key
from saanphaen.workflows.organization.models import Person, Unit

MAX_VALUES: Final = 200_000
_PEOPLE_UNIT: Final = re.compile(
    r"(?:คน|ราย|ครัวเรือน|ครอบครัว|people|persons?)(?:\s*(?:/|ต่อ)\s*(?:ปี|เดือน))?", re.IGNORECASE
)
_RATE: Final = re.compile(r"ร้อยละ|เปอร์เซ็นต์|%|อัตรา|สัดส่วน|ต่อ.*(?:พัน|หมื่น|แสน|00)|percent|\brate\b", re.IGNORECASE)
_PLAIN_URL: Final = re.compile(r"https?://[^\s@?#]+")  # a query or a user name may contain a key
_MAX_TAG_LENGTH: Final = 100  # CKAN's limit
_LEVELS: Final[list[str]] = list(AreaLevel)


@dataclass(frozen=True, slots=True)
class ReleasePreview:
    """The exact description and values that a release would make public."""

    description: ReleaseDescription
    values: Sequence[PublicValue]
    excluded_count: int  # the number of preliminary values and estimates that are excluded
    sha256: str
    # the titles of public measures of the same table that reveal hidden numbers
    revealed_by: Sequence[str] = ()


def default_terms(session: Session, measure: Measure) -> ReleaseTerms:
    """Return the terms of the measure's last release, or else derive them. The office's last contact is reused.

    A contact that is not a valid address is left empty, so that the forms ask for one.
    """
    terms = _last_or_derived_terms(session, measure)
    return terms if is_email_address(terms.contact_email) else replace(terms, contact_email="")


def _last_or_derived_terms(session: Session, measure: Measure) -> ReleaseTerms:
    newest = select(Release).filter_by(catalogue=measure.catalogue).order_by(Release.id.desc()).limit(1)
    if last := session.scalar(newest.filter_by(measure_id=measure.id)):
        return last.description.terms
    office_release = session.scalar(newest.join(Measure).where(Measure.owner == measure.owner))
    return ReleaseTerms(
        notes=(measure.meaning or measure.name)[:MAX_TEXT_LENGTH],
        keywords=f"{keyword_of(measure.name)}, {_area_name(session, measure.catalogue)}",
        contact_email=office_release.description.terms.contact_email if office_release else "",
        hide_small=counts_people(measure.unit),
    )


def keyword_of(name: str) -> str:
    """Return a measure's name as a keyword."""
    return " ".join(re.findall(r"[\wก-๎.-]+", name))[:_MAX_TAG_LENGTH]


def counts_people(unit: str) -> bool:
    """Return whether small numbers in this unit could identify somebody."""
    return bool(_PEOPLE_UNIT.fullmatch(unit))


def was_released(session: Session, measure: Measure) -> bool:
    """Return whether a measure has ever been public."""
    return session.scalar(select(Release.id).filter_by(measure_id=measure.id).limit(1)) is not None


def preview_release(
    session: Session, measure: Measure, terms: ReleaseTerms, *, name: str = "", unit: str = ""
) -> ReleasePreview:
    """Return the public form of a measure's current values. The caller checks who may see it.

    `name` and `unit` are those that the measure will get with the release.

    Raises:
        InvalidField: The terms are incomplete.
        NothingToRelease: No number would become public.
        ReleaseTooLarge: The measure has more than `MAX_VALUES` values.
        RowsAreIndividuals: The labels name single people, or the only numbers are citizen numbers.
    """
    terms.check()
    rows = session.execute(
        _current_values_query(measure).order_by(SeriesValue.series_id, SeriesValue.period).limit(MAX_VALUES + 1)
    ).all()
    if len(rows) > MAX_VALUES:
        raise ReleaseTooLarge(most=MAX_VALUES)
    series_by_id = {series.id: series for series in session.scalars(select(Series).filter_by(measure_id=measure.id))}
    _refuse_individuals(name or measure.name, [series_by_id[key] for key in {row.series_id for row in rows}])
    # Excluded preliminary values are protected too, because a released total may include them.
    hidden_by_measure = _values_to_hide(session, measure, hide_small=terms.hide_small)
    hidden = hidden_by_measure.pop(measure.id, set())
    citizen_numbers = citizen_numbers_among((row.number for row in rows if row.number), unit or measure.unit)
    hidden |= {(row.series_id, row.period) for row in rows if row.number in citizen_numbers}
    texts = [name or measure.name, measure.method, terms.notes, terms.keywords, terms.default_source]
    texts += {row.source for row in rows} | {
        label for series in series_by_id.values() for label in (series.place, *series.dimensions.values())
    }
    names = _staff_names(session, texts)
    label_profile = replace(PUBLIC_OUTPUT, known_names=names)
    prose_profile = replace(label_profile, mistyped=True)
    copies = _public_copies(session, measure, series_by_id.values(), label_profile)

    @cache
    def source(name: str, url: str) -> ReleaseSource:
        stated = prose_profile.mask(name or terms.default_source)
        # "ไม่ระบุ" means "not specified".
        return ReleaseSource(stated or "ไม่ระบุ", url if _PLAIN_URL.fullmatch(url) else "")

    values = []
    for row in rows:
        if terms.provisional or row.number is None or row.status == Status.FINAL:
            status = row.missing if row.number is None else row.status
            number, status = (None, HIDDEN) if (row.series_id, row.period) in hidden else (row.number, status)
            values.append(PublicValue(copies[row.series_id], row.period, number, status, source(row.source, row.url)))
    if measure.archived_at or all(value.number is None for value in values):
        raise RowsAreIndividuals if citizen_numbers else NothingToRelease
    values.sort(key=lambda value: value.series.position)
    periods = {(value.period, value.series.period_kind) for value in values}
    released_series = {value.series for value in values}
    levels = {series_by_id[series.series_id].level for series in released_series} - {AreaLevel.PLACE}
    office = _area_name(session, measure.owner)
    description = ReleaseDescription(
        terms=replace(terms, notes=prose_profile.mask(terms.notes), keywords=label_profile.mask(terms.keywords)),
        name=label_profile.mask(name or measure.name),
        unit=label_profile.mask(unit or measure.unit),
        method=prose_profile.mask(measure.method),
        invented=measure.invented,
        publisher=_area_name(session, measure.catalogue),
        maintainer=f"สำนักงาน{office}" if measure.owner in provinces() else office,
        frequency="never" if measure.discontinued else measure.period_kind.removeprefix("fiscal_"),
        level=max(levels, key=_LEVELS.index, default=AreaLevel.PLACE.value),
        first_day=min(first_day(*period) for period in periods).isoformat(),
        last_day=max(last_day(*period) for period in periods).isoformat(),
        sources=tuple(dict.fromkeys(value.source for value in values)),
        values=len(values),
        hidden=sum(value.status == HIDDEN for value in values),
    )
    revealed_by = _revealing_releases(session, hidden_by_measure) if hidden else []
    return ReleasePreview(description, values, len(rows) - len(values), _hash(description, values), revealed_by)


def _current_values_query(measure: Measure) -> Select[*tuple[Any, ...]]:
    query = select(
        SeriesValue.series_id,
        SeriesValue.period,
        SeriesValue.number,
        SeriesValue.missing,
        SeriesValue.status,
        Batch.source,
        Batch.url,
    )
    query = query.join(Series, Series.id == SeriesValue.series_id).join(Batch, Batch.id == SeriesValue.batch_id)
    return query.where(Series.measure_id == measure.id, is_current())


def _refuse_individuals(name: str, all_series: Iterable[Series]) -> None:
    """Raise `RowsAreIndividuals` if the measure's name or its labels identify single people."""
    labels = defaultdict(set)
    for series in all_series:
        labels[""].add(series.place)
        for heading, label in series.dimensions.items():
            labels[heading].add(label)
    if PUBLIC_OUTPUT.mask(name) == NAME_PLACEHOLDER or any(are_individuals(*column) for column in labels.items()):
        raise RowsAreIndividuals


def _sibling_measures(session: Session, measure: Measure) -> Sequence[Measure]:
    """Return the other measures that came from the same file or answer, which are the other columns of its table."""
    batch_ids = (
        select(SeriesValue.batch_id)
        .join(Series, Series.id == SeriesValue.series_id)
        .where(Series.measure_id == measure.id)
    )
    origins = select(Batch.channel, Batch.reference).where(Batch.id.in_(batch_ids), Batch.reference != "")
    same_origin = Batch.id.in_(batch_ids) | tuple_(Batch.channel, Batch.reference).in_(origins)
    batches = select(Batch.id).where(Batch.catalogue == measure.catalogue, same_origin)
    measures = (
        select(Series.measure_id)
        .join(SeriesValue, Series.id == SeriesValue.series_id)
        .where(SeriesValue.batch_id.in_(batches))
    )
    return session.scalars(select(Measure).where(Measure.id.in_(measures), Measure.id != measure.id)).all()


def _values_to_hide(session: Session, measure: Measure, *, hide_small: bool) -> dict[int, set[tuple[int, str]]]:
    """Return the series and periods to hide, for a measure and for the other columns of its table."""
    siblings = _sibling_measures(session, measure)
    is_rate = not hide_small and not counts_people(measure.unit) and _RATE.search(f"{measure.name} {measure.unit}")
    # Small counts are hidden in the protected measures. The other counts matter because they could reveal them.
    protected_measure_ids = {measure.id} if hide_small else set()
    count_measure_ids = set() if is_rate else {measure.id}
    for sibling in siblings:
        is_count = counts_people(sibling.unit) or (sibling.unit == measure.unit and not is_rate)
        release = find_release(session, sibling.id)
        if (is_count and (hide_small or is_rate)) or (release and release.description.terms.hide_small):
            protected_measure_ids.add(sibling.id)
        if is_count or sibling.id in protected_measure_ids:
            count_measure_ids.add(sibling.id)
    if not hide_small and not _has_small_count(session, protected_measure_ids):
        return {}
    keys, cells = _load_cells(
        session, count_measure_ids if _has_small_count(session, protected_measure_ids) else {measure.id}
    )
    hidden_indexes = cells_to_hide(cells, protected_measure_ids)
    hidden = defaultdict(set)
    for index in hidden_indexes:
        hidden[cells[index].column].add(keys[index])
    if is_rate:
        keys, rates = _load_cells(session, {measure.id})
        hidden[measure.id] = {keys[index] for index in revealing_rates(rates, cells, hidden_indexes)}
    return hidden


def _has_small_count(session: Session, measure_ids: Collection[int]) -> bool:
    small = SeriesValue.number.in_([Decimal(count) for count in range(1, MIN_PUBLIC_COUNT)])
    query = (
        select(Series.id)
        .join(SeriesValue, Series.id == SeriesValue.series_id)
        .where(Series.measure_id.in_(measure_ids))
    )
    return bool(measure_ids) and session.scalar(query.where(small, is_current()).limit(1)) is not None


def _load_cells(session: Session, measure_ids: Collection[int]) -> tuple[list[tuple[int, str]], list[SuppressionCell]]:
    """Return the series and period of each current number of some measures, and its cell."""
    of_measures = Series.measure_id.in_(measure_ids)
    cell_fields_by_series = {
        series.id: (
            series.period_kind,
            series.area + text_key(series.place),
            _parent_areas(series),
            series.level,
            _dimension_pairs(series),
            series.is_total,
        )
        for series in session.scalars(select(Series).where(of_measures))
    }
    query = select(SeriesValue.series_id, SeriesValue.period, SeriesValue.number, Series.measure_id)
    query = query.join(Series, Series.id == SeriesValue.series_id).where(of_measures, is_current())
    rows = session.execute(
        query.where(SeriesValue.number.is_not(None)).order_by(SeriesValue.series_id, SeriesValue.period)
    ).all()
    cells = [
        SuppressionCell(row.number, row.period, *cell_fields_by_series[row.series_id], row.measure_id) for row in rows
    ]
    return [(row.series_id, row.period) for row in rows], cells


def _revealing_releases(session: Session, hidden: Mapping[int, Collection[tuple[int, str]]]) -> list[str]:
    """Return the titles of the public releases that show a number which should be hidden."""
    titles = []
    for measure_id, keys in sorted(hidden.items()):
        if release := find_release(session, measure_id):
            public_values = (value for value in released_values(session, release) if value.number is not None)
            if {(value.series.series_id, value.period) for value in public_values}.intersection(keys):
                titles.append(release.title)
    return titles


def _dimension_pairs(series: Series) -> frozenset[tuple[str, str]]:
    return frozenset((text_key(name), text_key(value)) for name, value in series.dimensions.items() if value.strip())


def _parent_areas(series: Series) -> tuple[str, ...]:
    """Return the codes of the areas that contain the area of a series."""
    code = series.area or series.within
    local = [code, code[:DISTRICT]] if code.isdecimal() else []
    unit = f"TH-{code[:PROVINCE]}" if local else code
    around = [*local, unit, cluster_of(unit), *reversed(areas_or_nation(unit))]
    return tuple(area for area in dict.fromkeys(around) if area and area != series.area)


def _public_copies(
    session: Session, measure: Measure, all_series: Iterable[Series], label_profile: Profile
) -> dict[int, ReleasedSeries]:
    """Return an unsaved public copy of each series by id, with personal data masked."""
    order = series_order(measure.catalogue, measure.period_kind)
    copies = {}
    mask = cache(label_profile.mask)
    name_of = cache(lambda code: _area_name(session, code))
    for position, series in enumerate(sorted(all_series, key=order)):
        area = mask(series.place) or name_of(series.area)
        dimensions = {mask(name): mask(value) for name, value in series.dimensions.items()}
        copies[series.id] = ReleasedSeries(
            series_id=series.id,
            position=position,
            area=series.area,
            area_name=area,
            dimensions=dimensions,
            label=" · ".join(filter(None, (area, dimensions_label(dimensions)))),
            period_kind=series.period_kind,
            is_total=series.is_total,
            breaks={
                series_break.on.isoformat(): str(series_break.cause) for series_break in breaks_of(measure, series)
            },
        )
    return copies


def _area_name(session: Session, code: str) -> str:
    if code.isdecimal():
        return thai_area_name(code)
    unit = session.get(Unit, code)
    return unit.name_th if unit else {CAPITAL: "กรุงเทพมหานคร"}.get(code, code)


def _staff_names(session: Session, texts: Iterable[str]) -> re.Pattern[str] | None:
    """Return a pattern for the full names of the staff whom these texts mention, with or without a title."""
    text = "".join("|".join(texts).split())
    names = (split_title(name.partition("(")[0])[1].split() for name in session.scalars(select(Person.name)))
    patterns = [r"\s*".join(map(re.escape, words)) for words in names if len(words) > 1 and "".join(words) in text]
    return re.compile("|".join(sorted(patterns, reverse=True))) if patterns else None


def _hash(description: ReleaseDescription, values: Iterable[PublicValue]) -> str:
    digest = hashlib.sha256(orjson.dumps(description))
    for series, *value in values:
        digest.update(orjson.dumps([series.series_id, series.label, series.breaks, value], default=str))
    return digest.hexdigest()

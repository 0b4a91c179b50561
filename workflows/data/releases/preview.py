"""Calculates what a release would make public. The preview page and the command both use this result."""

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

from workflows.core.personal_data.masking import NO_NAME, PUBLIC_OUTPUT, Profile
from workflows.data.models import Batch, Measure, Series, Value, is_current
from workflows.data.periods import first_day, last_day
from workflows.data.queries.series import dimensions_label, series_order
from workflows.data.releases.description import LONGEST_TEXT, Description, Source, Terms
from workflows.data.releases.errors import NothingToRelease, ReleaseTooLarge, RowsAreIndividuals
from workflows.data.releases.models import Release, ReleasedSeries
from workflows.data.releases.queries import PublicValue, find_release, released_values
from workflows.data.releases.suppression import HIDDEN, THRESHOLD, Cell, are_individuals, cells_to_hide, revealing_rates
from workflows.data.series_breaks import breaks_of
from workflows.data.states import Level, Status
from workflows.data.versions import text_key
from workflows.imports.readers.values.areas import DISTRICT, PROVINCE, full_name
from workflows.imports.readers.values.name_titles import split_title
from workflows.organization.geography import CAPITAL, areas_or_nation, cluster_of, provinces
from workflows.organization.models import Person, Unit

MOST_VALUES: Final = 200_000
_PEOPLE: Final = re.compile(r"(?:คน|ราย|ครัวเรือน|ครอบครัว|people|persons?)(?:\s*(?:/|ต่อ)\s*(?:ปี|เดือน))?", re.IGNORECASE)
_RATE: Final = re.compile(r"ร้อยละ|เปอร์เซ็นต์|%|อัตรา|สัดส่วน|ต่อ.*(?:พัน|หมื่น|แสน|00)|percent|\brate\b", re.IGNORECASE)
_PLAIN_URL: Final = re.compile(r"https?://[^\s@?#]+")  # a query or a user name may contain a key
_LONGEST_TAG: Final = 100  # in CKAN
_LEVELS: Final[list[str]] = list(Level)


@dataclass(frozen=True, slots=True)
class Preview:
    """Exactly what becomes public."""

    description: Description
    values: Sequence[PublicValue]
    left_out: int  # provisional values and estimates
    sha256: str
    revealed_by: Sequence[str] = ()  # the titles of public measures of the same table that show too much


def default_terms(session: Session, measure: Measure) -> Terms:
    """Return the terms of the measure's last release, or else derive them. The office's last contact is reused."""
    newest = select(Release).filter_by(catalogue=measure.catalogue).order_by(Release.id.desc()).limit(1)
    if last := session.scalar(newest.filter_by(measure_id=measure.id)):
        return last.description.terms
    of_office = session.scalar(newest.join(Measure).where(Measure.owner == measure.owner))
    return Terms(
        notes=(measure.meaning or measure.name)[:LONGEST_TEXT],
        keywords=f"{keyword_of(measure.name)}, {_area_name(session, measure.catalogue)}",
        contact_email=of_office.description.terms.contact_email if of_office else "",
        hide_small=counts_people(measure.unit),
    )


def keyword_of(name: str) -> str:
    """Return a measure's name as a keyword."""
    return " ".join(re.findall(r"[\wก-๎.-]+", name))[:_LONGEST_TAG]


def counts_people(unit: str) -> bool:
    """Tell whether small numbers in this unit could identify somebody."""
    return bool(_PEOPLE.fullmatch(unit))


def was_released(session: Session, measure: Measure) -> bool:
    """Tell whether a measure has ever been public."""
    return session.scalar(select(Release.id).filter_by(measure_id=measure.id).limit(1)) is not None


def preview_release(session: Session, measure: Measure, terms: Terms, *, name: str = "", unit: str = "") -> Preview:
    """Return the public form of a measure's current values. The caller checks who may see it.

    `name` and `unit` are those that the measure will get with the release.

    Raises:
        InvalidField: The terms are incomplete.
        NothingToRelease: No number would become public.
        ReleaseTooLarge: The measure has more than `MOST_VALUES` values.
        RowsAreIndividuals: The labels name single people.
    """
    terms.check()
    rows = session.execute(_current(measure).order_by(Value.series_id, Value.period).limit(MOST_VALUES + 1)).all()
    if len(rows) > MOST_VALUES:
        raise ReleaseTooLarge(most=MOST_VALUES)
    series = {one.id: one for one in session.scalars(select(Series).filter_by(measure_id=measure.id))}
    _refuse_individuals(name or measure.name, [series[key] for key in {row.series_id for row in rows}])
    # Values that are left out are protected too, because a released total may include them.
    hidden_by_measure = _hidden(session, measure, hide_small=terms.hide_small)
    hidden = hidden_by_measure.pop(measure.id, set())
    texts = [name or measure.name, measure.method, terms.notes, terms.keywords, terms.default_source]
    texts += {row.source for row in rows} | {
        it for one in series.values() for it in (one.place, *one.dimensions.values())
    }
    names = _staff_names(session, texts)
    labels = replace(PUBLIC_OUTPUT, known_names=names)
    prose = replace(labels, mistyped=True)
    copies = _copies(session, measure, series.values(), labels)

    @cache
    def source(name: str, url: str) -> Source:
        stated = prose.mask(name or terms.default_source)
        return Source(stated or "ไม่ระบุ", url if _PLAIN_URL.fullmatch(url) else "")

    values = []
    for row in rows:
        if terms.provisional or row.number is None or row.status == Status.FINAL:
            status = row.missing if row.number is None else row.status
            number, status = (None, HIDDEN) if (row.series_id, row.period) in hidden else (row.number, status)
            values.append(PublicValue(copies[row.series_id], row.period, number, status, source(row.source, row.url)))
    if measure.archived_at or all(one.number is None for one in values):
        raise NothingToRelease
    values.sort(key=lambda one: one.series.position)
    periods = {(one.period, one.series.period_kind) for one in values}
    levels = {series[one.series_id].level for one in {one.series for one in values}} - {Level.PLACE}
    office = _area_name(session, measure.owner)
    description = Description(
        terms=replace(terms, notes=prose.mask(terms.notes), keywords=labels.mask(terms.keywords)),
        name=labels.mask(name or measure.name),
        unit=labels.mask(unit or measure.unit),
        method=prose.mask(measure.method),
        invented=measure.invented,
        publisher=_area_name(session, measure.catalogue),
        maintainer=f"สำนักงาน{office}" if measure.owner in provinces() else office,
        frequency="never" if measure.discontinued else measure.period_kind.removeprefix("fiscal_"),
        level=max(levels, key=_LEVELS.index, default=Level.PLACE.value),
        first_day=min(first_day(*one) for one in periods).isoformat(),
        last_day=max(last_day(*one) for one in periods).isoformat(),
        sources=tuple(dict.fromkeys(one.source for one in values)),
        values=len(values),
        hidden=sum(one.status == HIDDEN for one in values),
    )
    revealed_by = _revealing_releases(session, hidden_by_measure) if hidden else []
    return Preview(description, values, len(rows) - len(values), _hash(description, values), revealed_by)


def _current(measure: Measure) -> Select[*tuple[Any, ...]]:
    wanted = select(Value.series_id, Value.period, Value.number, Value.missing, Value.status, Batch.source, Batch.url)
    wanted = wanted.join(Series, Series.id == Value.series_id).join(Batch, Batch.id == Value.batch_id)
    return wanted.where(Series.measure_id == measure.id, is_current())


def _refuse_individuals(name: str, series: Iterable[Series]) -> None:
    labels = defaultdict(set)
    for one in series:
        labels[""].add(one.place)
        for heading, label in one.dimensions.items():
            labels[heading].add(label)
    if PUBLIC_OUTPUT.mask(name) == NO_NAME or any(are_individuals(*one) for one in labels.items()):
        raise RowsAreIndividuals


def _siblings(session: Session, measure: Measure) -> Sequence[Measure]:
    """Return the other measures that came from the same file or answer, which are the other columns of its table."""
    own = select(Value.batch_id).join(Series, Series.id == Value.series_id).where(Series.measure_id == measure.id)
    origins = select(Batch.channel, Batch.reference).where(Batch.id.in_(own), Batch.reference != "")
    same_origin = Batch.id.in_(own) | tuple_(Batch.channel, Batch.reference).in_(origins)
    batches = select(Batch.id).where(Batch.catalogue == measure.catalogue, same_origin)
    measures = select(Series.measure_id).join(Value, Series.id == Value.series_id).where(Value.batch_id.in_(batches))
    return session.scalars(select(Measure).where(Measure.id.in_(measures), Measure.id != measure.id)).all()


def _hidden(session: Session, measure: Measure, *, hide_small: bool) -> dict[int, set[tuple[int, str]]]:
    """Return the series and periods to hide, for a measure and for the other columns of its table."""
    siblings = _siblings(session, measure)
    is_rate = not hide_small and not counts_people(measure.unit) and _RATE.search(f"{measure.name} {measure.unit}")
    protected = {measure.id} if hide_small else set()
    counts = set() if is_rate else {measure.id}
    for one in siblings:
        is_count = counts_people(one.unit) or (one.unit == measure.unit and not is_rate)
        release = find_release(session, one.id)
        if (is_count and (hide_small or is_rate)) or (release and release.description.terms.hide_small):
            protected.add(one.id)
        if is_count or one.id in protected:
            counts.add(one.id)
    if not hide_small and not _has_small_count(session, protected):
        return {}
    keys, cells = _cells(session, counts if _has_small_count(session, protected) else {measure.id})
    indexes = cells_to_hide(cells, protected)
    hidden = defaultdict(set)
    for index in indexes:
        hidden[cells[index].column].add(keys[index])
    if is_rate:
        keys, rates = _cells(session, {measure.id})
        hidden[measure.id] = {keys[index] for index in revealing_rates(rates, cells, indexes)}
    return hidden


def _has_small_count(session: Session, measure_ids: Collection[int]) -> bool:
    small = Value.number.in_([Decimal(count) for count in range(1, THRESHOLD)])
    wanted = select(Series.id).join(Value, Series.id == Value.series_id).where(Series.measure_id.in_(measure_ids))
    return bool(measure_ids) and session.scalar(wanted.where(small, is_current()).limit(1)) is not None


def _cells(session: Session, measure_ids: Collection[int]) -> tuple[list[tuple[int, str]], list[Cell]]:
    """Return the series and period of each current number of some measures, and its cell."""
    of_measures = Series.measure_id.in_(measure_ids)
    places = {
        one.id: (one.period_kind, one.area + text_key(one.place), _parents(one), one.level, _pairs(one), one.is_total)
        for one in session.scalars(select(Series).where(of_measures))
    }
    wanted = select(Value.series_id, Value.period, Value.number, Series.measure_id)
    wanted = wanted.join(Series, Series.id == Value.series_id).where(of_measures, is_current())
    rows = session.execute(wanted.where(Value.number.is_not(None)).order_by(Value.series_id, Value.period)).all()
    cells = [Cell(row.number, row.period, *places[row.series_id], row.measure_id) for row in rows]
    return [(row.series_id, row.period) for row in rows], cells


def _revealing_releases(session: Session, hidden: Mapping[int, Collection[tuple[int, str]]]) -> list[str]:
    """Return the titles of the public releases that show a number which should be hidden."""
    titles = []
    for measure_id, keys in sorted(hidden.items()):
        if release := find_release(session, measure_id):
            shown = (one for one in released_values(session, release) if one.number is not None)
            if {(one.series.series_id, one.period) for one in shown}.intersection(keys):
                titles.append(release.title)
    return titles


def _pairs(series: Series) -> frozenset[tuple[str, str]]:
    return frozenset((text_key(name), text_key(value)) for name, value in series.dimensions.items() if value.strip())


def _parents(series: Series) -> tuple[str, ...]:
    code = series.area or series.within
    local = [code, code[:DISTRICT]] if code.isdecimal() else []
    unit = f"TH-{code[:PROVINCE]}" if local else code
    around = [*local, unit, cluster_of(unit), *reversed(areas_or_nation(unit))]
    return tuple(one for one in dict.fromkeys(around) if one and one != series.area)


def _copies(session: Session, measure: Measure, series: Iterable[Series], labels: Profile) -> dict[int, ReleasedSeries]:
    order = series_order(measure.catalogue, measure.period_kind)
    copies, mask, name_of = {}, cache(labels.mask), cache(lambda code: _area_name(session, code))
    for position, one in enumerate(sorted(series, key=order)):
        area = mask(one.place) or name_of(one.area)
        dimensions = {mask(name): mask(value) for name, value in one.dimensions.items()}
        copies[one.id] = ReleasedSeries(
            series_id=one.id,
            position=position,
            area=one.area,
            area_name=area,
            dimensions=dimensions,
            label=" · ".join(filter(None, (area, dimensions_label(dimensions)))),
            period_kind=one.period_kind,
            is_total=one.is_total,
            breaks={its.on.isoformat(): str(its.cause) for its in breaks_of(measure, one)},
        )
    return copies


def _area_name(session: Session, code: str) -> str:
    if code.isdecimal():
        return full_name(code)
    unit = session.get(Unit, code)
    return unit.name_th if unit else {CAPITAL: "กรุงเทพมหานคร"}.get(code, code)


def _staff_names(session: Session, texts: Iterable[str]) -> re.Pattern[str] | None:
    """Return a pattern for the full names of the staff whom these texts mention, with or without a title."""
    text = "".join("|".join(texts).split())
    names = (split_title(name.partition("(")[0])[1].split() for name in session.scalars(select(Person.name)))
    found = [r"\s*".join(map(re.escape, words)) for words in names if len(words) > 1 and "".join(words) in text]
    return re.compile("|".join(sorted(found, reverse=True))) if found else None


def _hash(description: Description, values: Iterable[PublicValue]) -> str:
    digest = hashlib.sha256(orjson.dumps(description))
    for series, *value in values:
        digest.update(orjson.dumps([series.series_id, series.label, series.breaks, value], default=str))
    return digest.hexdigest()

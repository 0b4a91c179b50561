"""Finds the indicators that use a measure, which is a statistic in a province's or cluster's catalogue.

Drafts are read from the database, and submitted (sealed) editions from their read-only content file. Callers check who
may read the plans.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from decimal import Decimal
from functools import cache
from typing import Final, cast

from sqlalchemy import Select, select
from sqlalchemy.orm import Session

from saanphaen.engine import Cache
from saanphaen.workflows.core.places.geography import provinces_overlapping
from saanphaen.workflows.data.calculations.queries import calculate_figures
from saanphaen.workflows.data.measures import name_key
from saanphaen.workflows.data.models import Measure, MeasureName
from saanphaen.workflows.plans.content.baselines.catalogue import formula_of
from saanphaen.workflows.plans.content.models import ContentObject
from saanphaen.workflows.plans.content.objects.kinds import Indicator
from saanphaen.workflows.plans.content.objects.rows import (
    STORED_ROWS_QUERY,
    StoredRow,
    item_from_entry,
    item_from_row,
    split_entries,
)
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Citation, Kind
from saanphaen.workflows.plans.content.storage.sealing import sealed_bytes
from saanphaen.workflows.plans.models import Cycle, Document, Edition, PlanFile
from saanphaen.workflows.plans.rules.plan_types import DEVELOPMENT_CYCLE
from saanphaen.workflows.plans.states import VOID_STATES, DocumentState, EditionState, FileRole

_MAX_PLANS_PER_UNIT: Final = 6
_Index = Mapping[int | str, Sequence[Item[Indicator]]]
"""Indicators by the id of their measure, or by the key of their name and unit if they have no link."""
_INDEXES: Final = Cache[tuple[str, bool], _Index](20_000, weigh=lambda index: 1 + sum(map(len, index.values())))


def recent_plans(session: Session, catalogue: str) -> dict[Document, list[tuple[Edition, PlanFile]]]:
    """Return the latest plans that can use a catalogue, newest first, with their editions' content, oldest first."""
    plans: dict[Document, list[tuple[Edition, PlanFile]]] = {}
    for document, edition, file in session.execute(_recent_contents(catalogue)):
        plans.setdefault(document, []).append((edition, file))
    return plans


@cache
def _recent_contents(catalogue: str) -> Select[Document, Edition, PlanFile]:
    units = {catalogue, *provinces_overlapping(catalogue)}
    recent = (
        select(Document.id, Cycle.fiscal_year)
        .join(Cycle, Cycle.id == Document.cycle_id)
        .where(Document.unit.in_(units), Document.state.not_in((*VOID_STATES, DocumentState.REJECTED)))
        .where(DEVELOPMENT_CYCLE)
        .order_by(Cycle.fiscal_year.desc(), Document.id.desc())
        .limit(_MAX_PLANS_PER_UNIT * len(units))
        .subquery()
    )
    return (
        select(Document, Edition, PlanFile)
        .join_from(recent, Document, Document.id == recent.c.id)
        .join(Edition, Edition.document_id == Document.id)
        .join(PlanFile, (PlanFile.edition_id == Edition.id) & (PlanFile.role == FileRole.CONTENT))
        .order_by(recent.c.fiscal_year.desc(), Document.id.desc(), Edition.number)
    )


def name_keys(session: Session, measure: Measure) -> Sequence[str]:
    """Return the keys of a measure's present and former names."""
    return session.scalars(select(MeasureName.key).filter_by(catalogue=measure.catalogue, measure_id=measure.id)).all()


def indicators_using(
    session: Session, edition: Edition, file: PlanFile, measure_id: int, names: Collection[str] = ()
) -> list[Item[Indicator]]:
    """Return an edition's indicators that link to a measure, then the unlinked ones with one of its names.

    The index is cached under the hash of the content. Raises `SealBroken` if the sealed file is damaged.
    """
    is_draft = edition.state == EditionState.DRAFT
    index = _INDEXES.get_or_load((file.sha256, is_draft), lambda: _build_index(session, file, is_draft=is_draft))
    return [*index.get(measure_id, ()), *(item for name in names for item in index.get(name, ()))]


def is_based_on(session: Session, citation: Citation, values: Collection[tuple[int, str, Decimal | None]]) -> bool:
    """Return whether a cited number is, or was calculated from, one of the (series, period, number) tuples."""
    formula = formula_of(citation)
    if formula is None:
        return (citation.series, citation.period, citation.value) in values
    figures = (figure for figure in calculate_figures(session, [formula])[formula] if figure.year == citation.period)
    return any((citation.series, value.period, value.number) in values for figure in figures for value in figure.inputs)


def _build_index(session: Session, file: PlanFile, *, is_draft: bool) -> _Index:
    if is_draft:
        rows = session.execute(
            STORED_ROWS_QUERY.where(ContentObject.kind == Kind.INDICATOR), {"plan": file.document_id}
        )
        items = [item_from_row(StoredRow._make(row)) for row in rows]
    else:
        segments = split_entries(sealed_bytes(session, file.sha256))[1].values()
        items = [item_from_entry(segment.entry()) for segment in segments if segment.kind == Kind.INDICATOR]
    index: defaultdict[int | str, list[Item[Indicator]]] = defaultdict(list)
    for item in cast("list[Item[Indicator]]", items):
        body = item.body
        index[body.measure.id if body.measure else name_key(body.name, body.unit)].append(item)
    return dict(index)

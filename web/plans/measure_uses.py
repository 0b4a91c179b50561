"""Lists where plans use a measure, as far as the signed-in person may read those plans."""

from __future__ import annotations

from dataclasses import dataclass
from decimal import Decimal

from flask import url_for
from flask_login import current_user

from web.core.composition import Reading
from web.plans.content_words import name_of
from web.plans.page import visible
from web.plans.readable import readable_contents
from web.plans.workspace import place_of
from web.text.names import translated
from workflows.content.baselines.choices import ranked_series
from workflows.content.baselines.uses import indicators_using, name_keys, recent_plans
from workflows.content.errors import SealBroken
from workflows.content.kinds import Indicator
from workflows.content.tree import Item
from workflows.data.models import Measure, Series
from workflows.plans.errors import PlanNotFound
from workflows.plans.models import Document, Edition, PlanFile
from workflows.plans.states import EditionState


@dataclass(frozen=True, slots=True)
class MeasureUse:
    """An indicator in the newest readable edition of a plan."""

    plan_title: str
    indicator: str
    url: str
    is_draft: bool
    edition: int
    series_id: int | None
    targets: dict[int, Decimal]  # by fiscal year
    baseline: Decimal | None
    baseline_year: int | None


def measure_uses(read: Reading, measure: Measure) -> list[MeasureUse]:
    """Return the indicators that link to a measure or have its name and unit, the newest plan first."""
    uses, names = [], name_keys(read.session, measure)
    for document in recent_plans(read.session, measure.catalogue):
        own_names = names if document.unit == measure.catalogue else ()
        try:
            for edition, file in readable_contents(read, visible(read, current_user, document))[-1:]:
                for item in indicators_using(read.session, edition, file, measure.id, own_names):
                    series_id = _series_id(read, measure, item.body)
                    uses.append(_use(document, edition, file, item, series_id))
        except (PlanNotFound, SealBroken):  # the plan's own page reports a damaged file
            continue
    return uses


def _series_id(read: Reading, measure: Measure, body: Indicator) -> int | None:
    if body.measure:
        return body.measure.series
    area = body.area or measure.catalogue
    found = (read.session.get_one(Series, one) for one in ranked_series(read.session, measure.id, area, limit=1))
    return next((one.id for one in found if one.area == area and (one.is_total or not one.dimension_key)), None)


def _use(
    document: Document, edition: Edition, file: PlanFile, item: Item[Indicator], series_id: int | None
) -> MeasureUse:
    is_draft, base = edition.state == EditionState.DRAFT, item.body.baseline
    place = place_of(document.plan_key)
    return MeasureUse(
        plan_title=translated(document.title),
        indicator=name_of(item),
        url=url_for("writing.part", uid=item.uid, **place)
        if is_draft
        else url_for("plans.content.show", file_id=file.id, to=item.uid, **place),
        is_draft=is_draft,
        edition=edition.number,
        series_id=series_id,
        targets={one.year: one.target for one in item.body.values if one.target is not None},
        baseline=base.value if base else None,
        baseline_year=base.year if base else None,
    )

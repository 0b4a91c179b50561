"""Lists where plans use a measure, as far as the signed-in person may read those plans.

A measure is a statistic in a data catalogue. A plan's indicator can take its baseline from one of the measure's series.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from decimal import Decimal

from flask import url_for
from flask_login import current_user

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.data.uses import MeasureUse
from saanphaen.web.plans.attachments.read_permissions import filter_readable_editions
from saanphaen.web.plans.editions.baselines import baseline_period
from saanphaen.web.plans.editions.object_descriptions import name_of
from saanphaen.web.plans.plan_page.page import require_visible_plan
from saanphaen.web.plans.working_copy import plan_url_arguments
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.data.periods import PeriodKind
from saanphaen.workflows.data.queries.series import count_partial_dimensions, leading_series
from saanphaen.workflows.plans.content.baselines.uses import indicators_using, is_based_on, name_keys, recent_plans
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.objects.kinds import Indicator
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import Document, Edition, PlanFile
from saanphaen.workflows.plans.states import EditionState


def measure_uses(read: Reading, measure: Measure) -> list[MeasureUse]:
    """Return the indicators that link to a measure or have its name and unit, the newest plan first."""
    indicators = _indicators(read, measure.catalogue, {measure.id: name_keys(read.session, measure)})
    return [
        _build_measure_use(plan, edition, file, indicator, _series_id(read, measure, indicator.body))
        for plan, edition, file, indicator in indicators
    ]


def citing_uses(
    read: Reading, catalogue: str, measure_ids: Collection[int], values: Collection[tuple[int, str, Decimal | None]]
) -> list[MeasureUse]:
    """Return the indicators whose baseline cites one of these values, each given as series, period and number."""
    return [
        _build_measure_use(plan, edition, file, indicator, cited.series)
        for plan, edition, file, indicator in _indicators(read, catalogue, dict.fromkeys(measure_ids, ()))
        if (cited := indicator.body.citation) and is_based_on(read.session, cited, values)
    ]


def _indicators(
    read: Reading, catalogue: str, names_by_measure: Mapping[int, Collection[str]]
) -> Iterator[tuple[Document, Edition, PlanFile, Item[Indicator]]]:
    """Yield the indicators that use these measures, from the newest readable edition of each recent plan."""
    for document, contents in recent_plans(read.session, catalogue).items():
        try:
            visible_plan = require_visible_plan(read, current_user, document)
            for edition, file in filter_readable_editions(read, visible_plan, contents)[-1:]:
                for measure_id, names in names_by_measure.items():
                    own_names = names if document.unit == catalogue else ()
                    for indicator in indicators_using(read.session, edition, file, measure_id, own_names):
                        yield document, edition, file, indicator
        except (PlanNotFound, SealBroken):  # the plan's own page reports a damaged file
            continue


def _series_id(read: Reading, measure: Measure, body: Indicator) -> int | None:
    """Return the series that an indicator links to or, without a link, the yearly total for its area."""
    if body.measure:
        return None if body.measure.calculation else body.measure.series
    area = body.area or measure.catalogue
    candidates = leading_series(read.session, [measure], area=area, kind=PeriodKind.YEAR).get(measure.id, ())
    return next(
        (series.id for series in candidates if series.area == area and not count_partial_dimensions(series.dimensions)),
        None,
    )


def _build_measure_use(
    document: Document, edition: Edition, file: PlanFile, indicator: Item[Indicator], series_id: int | None
) -> MeasureUse:
    is_draft = edition.state == EditionState.DRAFT
    base = indicator.body.baseline
    url_values = plan_url_arguments(document.plan_key)
    return MeasureUse(
        plan_title=translated(document.title),
        indicator=name_of(indicator),
        url=url_for("writing.part", uid=indicator.uid, **url_values)
        if is_draft
        else url_for("plans.content.show", file_id=file.id, to=indicator.uid, **url_values),
        is_draft=is_draft,
        edition=edition.number,
        series_id=series_id,
        targets={yearly.year: yearly.target for yearly in indicator.body.values if yearly.target is not None},
        baseline=base.value if base else None,
        baseline_period=baseline_period(base) if base else "",
    )

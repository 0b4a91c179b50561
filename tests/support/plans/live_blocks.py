"""Builds live blocks and the data behind them."""

from dataclasses import replace

from saanphaen.workflows.core.richtext.blocks import Block, BlockKind
from saanphaen.workflows.core.richtext.walk import cell_text
from saanphaen.workflows.data.models import Measure, SeriesValue
from saanphaen.workflows.data.releases.commands import release
from saanphaen.workflows.data.releases.preview import default_terms
from saanphaen.workflows.plans.content.baselines.catalogue import current_values
from saanphaen.workflows.plans.content.live.building import build_live_query
from saanphaen.workflows.plans.content.objects.citations import baseline_from
from saanphaen.workflows.plans.content.objects.kinds import Indicator
from saanphaen.workflows.plans.content.objects.values import MeasureLink
from tests.support.data.catalogue import record_values


def live(query="trend", view="table", **parameters):
    """Return a live block."""
    return Block(id=f"{query}-{view}", kind=BlockKind.LIVE, live=build_live_query(query, view, **parameters))


def recorded(engine, values, *, released=True, **fields):
    """Record {period: number}, and return the measure's id."""
    with engine.unit_of_work() as uow:
        measure = uow.session.get(Measure, record_values(uow.session, values, now=uow.now, **fields).measure_id)
        if released:
            release(uow, measure.id, replace(default_terms(uow.session, measure), contact_email="data@example.org"))
        return measure.id


def rows_of(block):
    """Return the texts of a table below its header."""
    return [[cell_text(cell) for cell in row.cells] for row in block.table.rows[block.table.header_rows :]]


def cited_indicator(engine, values, period, *, name="ผู้ป่วย", released=False):
    """Record {period: number} for Lampang, and return an indicator whose baseline cites one period."""
    measure = recorded(engine, values, released=released, name=name, catalogue="TH-52")
    with engine.reading() as read:
        (value,) = current_values(read.session, Measure.id == measure, SeriesValue.period == period)
        link = MeasureLink(catalogue="TH-52", id=measure, series=value.series.id, name=name)
        return Indicator(name=name, baseline=baseline_from(value.citation), measure=link)

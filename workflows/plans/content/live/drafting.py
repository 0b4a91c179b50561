"""Drafts chapters from the data catalogue and from task answers. It only appends what the plan lacks.

A measure is a statistic in the catalogue, and is released once it has been published. A live block is a chart or table
that is drawn from it. Each standard chapter has a purpose, such as "profile" or "comparison".
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Final, NamedTuple

from sqlalchemy import ColumnElement, func, select

from saanphaen.workflows.core.places.area_names import PROVINCE
from saanphaen.workflows.core.places.geography import provinces_overlapping
from saanphaen.workflows.core.richtext.blocks import Block, BlockKind
from saanphaen.workflows.data.models import Measure, Series, SeriesValue, is_current
from saanphaen.workflows.plans.content.live.building import View, build_live_query
from saanphaen.workflows.plans.content.live.datasets import Dataset, cited_measures, current_dataset, list_measures
from saanphaen.workflows.plans.content.live.resolving import queried_measure_id
from saanphaen.workflows.plans.content.live.series import available_queries, main_series
from saanphaen.workflows.plans.content.live.task_answers import unused_answer_blocks
from saanphaen.workflows.plans.content.new_plan.dated_tables import read_applicable_rows
from saanphaen.workflows.plans.content.objects.kinds import Section
from saanphaen.workflows.plans.content.objects.tree import Content, Item, PlanFrame
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy, derive_uid, edit_working_copy

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

MAX_MEASURES: Final = 40
_MIN_TREND_POINTS: Final = 3


class DraftedChapters(NamedTuple):
    """The chapters that a draft changed, with their titles by id, and whether further measures remain."""

    chapters: dict[str, str]
    has_more: bool


def draft_data_chapter(uow: UnitOfWork, plan_key: str) -> DraftedChapters:
    """Add live blocks for up to `MAX_MEASURES` measures that the plan does not show yet, released ones first."""
    with edit_working_copy(uow, plan_key) as copy:
        session = uow.session
        unit = copy.frame.unit
        measures = list_measures(session, unused_measure_condition(copy.content()), limit=MAX_MEASURES + 1)
        cited = cited_measures(session, unit, [measure.id for measure in measures])
        blocks: dict[str, list[Block]] = {"profile": [], "comparison": []}
        for measure in measures[:MAX_MEASURES]:
            if dataset := current_dataset(session, cited[measure.id]):
                for purpose, block in _blocks_for_measure(measure.id, dataset, unit):
                    blocks[purpose].append(block)
        return DraftedChapters(_append_blocks(copy, blocks), len(measures) > MAX_MEASURES)


def add_task_answers(uow: UnitOfWork, plan_key: str) -> dict[str, str]:
    """Copy the analysis and the survey into their chapters as ordinary text. Return the changed chapters."""
    with edit_working_copy(uow, plan_key) as copy:
        return _append_blocks(copy, unused_answer_blocks(uow, copy.document, copy.content()))


def unused_measure_condition(content: Content) -> ColumnElement[bool]:
    """Return the condition that a measure of the unit describes its area, has several numbers and is in no block."""
    shown_measure_ids = {
        queried_measure_id(block.live) for chapter in content.every(Section) for block in chapter.body.blocks
    }
    unit = content.frame.unit
    areas = [unit, *provinces_overlapping(unit)]
    # The first `PROVINCE` digits of a district's code identify its province.
    in_district = func.substr(Series.within, 1, PROVINCE).in_([area.removeprefix("TH-") for area in areas])
    series = select(Series.id).where(Series.measure_id == Measure.id, Series.latest_period.is_not(None))
    local_series = series.where(Series.area.in_(areas) | Series.within.in_(areas) | in_district)
    numbers = series.join(SeriesValue, SeriesValue.series_id == Series.id).where(
        SeriesValue.number.is_not(None), is_current()
    )
    second_number = numbers.offset(1).limit(1).scalar_subquery()
    return (
        (Measure.catalogue == unit)
        & Measure.id.not_in(shown_measure_ids)
        & local_series.exists()
        & second_number.is_not(None)
    )


def chapter_purpose(frame: PlanFrame, chapter: Section) -> str:
    """Return the purpose of a standard chapter (the `holds` column of `chapters.csv`), or an empty string."""
    rows = read_applicable_rows("chapters.csv", frame, level=frame.level)
    return next((row["holds"] for row in rows if row["holds"] and row["title"] in chapter.name), "")


def _blocks_for_measure(measure_id: int, dataset: Dataset, unit: str) -> Iterator[tuple[str, Block]]:
    """Yield the live blocks that suit a measure, each with the purpose of the chapter in which it belongs."""
    main = main_series(dataset, unit)
    assert main is not None
    views = {query: views[0] for query, views in available_queries(dataset, unit, main).items() if query != "provinces"}
    if (points := sum(value.number is not None for value in dataset.values([main]))) < _MIN_TREND_POINTS:
        views["trend"] = View.TABLE
    if main.area != unit and views.keys() & {"districts", "nearby"}:
        views = {query: view for query, view in views.items() if query in {"districts", "nearby"}}
    elif "groups" in views or (points <= 1 and len(views) > 1):
        del views["trend"]
    for query, view in views.items():
        live = build_live_query(query, view, measure=measure_id, series=main.series_id)
        yield "comparison" if query == "nearby" else "profile", Block(kind=BlockKind.LIVE, live=live)


def _append_blocks(copy: WorkingCopy, blocks: Mapping[str, Sequence[Block]]) -> dict[str, str]:
    """Append blocks to the standard chapter for each purpose. Return the changed chapters' titles by uid."""
    changed = {}
    for purpose in filter(blocks.get, blocks):
        number = read_applicable_rows("chapters.csv", copy.frame, level=copy.frame.level, holds=purpose)[0]["number"]
        chapter = _find_or_add_chapter(copy, copy.content(), number)
        key = derive_uid(chapter.uid, *(block.id for block in chapter.body.blocks))
        added = (replace(block, id=block.id or derive_uid(key, index)) for index, block in enumerate(blocks[purpose]))
        copy.change(chapter.uid, replace(chapter.body, blocks=(*chapter.body.blocks, *added)))
        changed[chapter.uid] = chapter.body.name
    return changed


def _find_or_add_chapter(copy: WorkingCopy, content: Content, number: str) -> Item[Section]:
    """Find a standard chapter by its title or its original id, or else add it."""
    title = read_applicable_rows("chapters.csv", copy.frame, level=copy.frame.level, number=number)[0]["title"]
    uid = derive_uid(copy.frame.plan, number)
    parent_number = number.rpartition(".")[0]
    if matches := [chapter for chapter in content.every(Section) if title in chapter.body.name or chapter.uid == uid]:
        return min(matches, key=lambda chapter: (title not in chapter.body.name, len(chapter.body.name)))
    new_chapter = Item(
        uid=uid,
        body=Section(name=title),
        parent=_find_or_add_chapter(copy, content, parent_number).uid if parent_number else None,
    )
    copy.add(new_chapter)
    return new_chapter

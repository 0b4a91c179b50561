"""The routes and template helpers with which a writer picks and previews live blocks.

A live block is a chart, map or table in a chapter that follows its data until the edition is submitted. `Live` is its
query, on either the plan's projects or a measure (a statistic) in the data catalogue. Released data has been published.

A choice in the picker that does not fit the selected data falls back to the first one that does. Writers who may read
the catalogue see its current data, which is marked if it is not released.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final, NamedTuple

from flask import flash, jsonify, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy.orm import Session
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import current_access, current_or_new_reading, reading, transact
from saanphaen.web.core.inputs import Action, Button, Code, Parameter, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.periods import period_label
from saanphaen.web.core.text.plan_content import GAPS
from saanphaen.web.data.labels import formula_label
from saanphaen.web.plans.checks.unreleased_data import NEEDS_RELEASE
from saanphaen.web.plans.editions.baselines import usable_catalogues
from saanphaen.web.plans.editions.block_labels import LIVE_QUERIES, LIVE_VIEWS
from saanphaen.web.plans.working_copy import Workspace, load_workspace
from saanphaen.web.plans.writing.views import blueprint, visible_plan_key
from saanphaen.workflows.core.richtext.blocks import Block, BlockKind, Live
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.data.permissions import DataAccess
from saanphaen.workflows.plans.content.checks.finding_types import Gap
from saanphaen.workflows.plans.content.checks.live_findings import live_gap
from saanphaen.workflows.plans.content.live import drafting
from saanphaen.workflows.plans.content.live.building import View, build_live_query, id_parameter
from saanphaen.workflows.plans.content.live.datasets import CitedMeasure, cited_measures, current_dataset, list_measures
from saanphaen.workflows.plans.content.live.plan_blocks import PLAN_QUERIES, plan_views
from saanphaen.workflows.plans.content.live.resolving import fill_block, queried_measure_id, resolve_live_blocks
from saanphaen.workflows.plans.content.live.series import available_queries, series_by_relevance, series_to_compare
from saanphaen.workflows.plans.content.live.task_answers import unused_answer_blocks
from saanphaen.workflows.plans.content.live.yearly_figures import calculated_dataset, yearly_formulas
from saanphaen.workflows.plans.content.objects.codec import to_plain
from saanphaen.workflows.plans.content.objects.issue_numbers import item_label
from saanphaen.workflows.plans.content.objects.kinds import Issue, Section
from saanphaen.workflows.plans.content.queries import load_sealed_edition

_MAX_OPTIONS: Final = 300
_SEARCH_BOX_THRESHOLD: Final = 20
_FIRST_PREVIEWS: Final = 3
_MAX_WORDS: Final = 8
_PLAN: Final = "plan"
_PARAMETERS: Final = ("measure", "series", "calculation", "period", "issue")


class LiveQuery(Query):
    """The query of a live block, and the state of the picker."""

    with_picker = Button(name="pick")
    text = Parameter(str, name="q")
    query = Parameter(str)
    view = Parameter(str)
    measure = Parameter(str)
    series = Parameter(str)
    calculation = Parameter(str)
    period = Parameter(str)
    issue = Parameter(str)

    def arguments(self) -> dict[str, str]:
        """Return the arguments that were sent, by name."""
        values = {
            "q": self.text,
            "query": self.query,
            "view": self.view,
            "measure": self.measure,
            "series": self.series,
            "calculation": self.calculation,
            "period": self.period,
            "issue": self.issue,
        }
        return {name: value for name, value in values.items() if value is not None}


class DraftAction(Action):
    """The source from which chapters are drafted."""

    source = Code(name="from")


@dataclass(frozen=True, slots=True)
class LiveBlockPreview:
    """A filled block, with the reason why an edition would show something else."""

    block: Block | None  # None if the person may not see it
    # the problem that the plan's checks would report, if any
    gap: Gap | None = None
    cited: CitedMeasure | None = None


def may_see(space: Workspace, live: Live | None) -> bool:
    """Return whether the user may see a query's result.

    An office that writes one part may not see the plan's other projects.
    """
    return live is None or live.query not in PLAN_QUERIES or space.content is space.whole


def preview_of(session: Session, space: Workspace, live: Live) -> LiveBlockPreview:
    """Run a query for the signed-in person."""
    from saanphaen.workflows.plans.content.live.data_blocks import data_result

    if not may_see(space, live):
        return LiveBlockPreview(None)
    unit = space.document.unit
    block = Block(kind=BlockKind.LIVE, live=live)
    cited = cited_measures(session, unit, [queried_measure_id(live)]).get(queried_measure_id(live))
    gap = live_gap(session, space.whole, live, cited)
    if cited and cited.measure.catalogue not in usable_catalogues(unit):
        cited = None
    if cited and not cited.is_current and (dataset := current_dataset(session, cited)):
        return LiveBlockPreview(fill_block(block, data_result(dataset, unit, live)), gap, cited)
    return LiveBlockPreview(resolve_live_blocks(session, space.whole, [block])[0], gap, cited)


class PickerField(NamedTuple):
    """One select box."""

    label: str
    options: Mapping[str, str]
    value: str


class Picker:
    """The select boxes for a request, and the query that they describe."""

    def __init__(self, session: Session, space: Workspace, arguments: Mapping[str, str]) -> None:
        self._session = session
        self._space = space
        self._arguments = arguments
        self._unit = space.document.unit
        self.choices: dict[str, PickerField] = {}
        self.search = arguments.get("q", "")
        self.live: Live | None = None
        sources = self._sources()
        self.has_search = bool(self.search) or len(sources) > _SEARCH_BOX_THRESHOLD
        if sources:
            source = self._choose("measure", _("Data"), sources)
            self.live = self._build_plan_query() if source == _PLAN else self._build_measure_query(int(source))

    def _sources(self) -> dict[str, str]:
        readable = Measure.catalogue.in_(usable_catalogues(self._unit))
        word_conditions = [Measure.name.icontains(word, autoescape=True) for word in self.search.split()[:_MAX_WORDS]]
        is_selected = Measure.id == id_parameter(
            build_live_query("", "", measure=self._arguments.get("measure")), "measure"
        )
        measures = [
            *list_measures(self._session, readable, *word_conditions, limit=_MAX_OPTIONS),
            *list_measures(self._session, readable, *word_conditions, is_selected, limit=1),
        ]
        has_plan = self._space.content is self._space.whole and not word_conditions
        sources = {_PLAN: _("Projects and budget of this plan")} if has_plan else {}
        return sources | {
            str(measure.id): f"{measure.name} ({measure.unit})" if measure.unit else measure.name
            for measure in measures
        }

    def _build_plan_query(self) -> Live:
        query, view = self._query_and_view({query: plan_views(query, self._unit) for query in PLAN_QUERIES})
        issues = {"": _("All")} | {
            issue.uid: item_label(self._space.whole, issue) for issue in self._space.content.every(Issue)
        }
        return build_live_query(query, view, issue=self._choose("issue", _("Development issue"), issues))

    def _build_measure_query(self, measure_id: int) -> Live | None:
        cited = cited_measures(self._session, self._unit, [measure_id])[measure_id]
        dataset = current_dataset(self._session, cited)
        if dataset is None:
            return None
        series_by_id = {str(series.series_id): series for series in series_by_relevance(dataset, self._unit)}
        listed_ids = [*list(series_by_id)[:_MAX_OPTIONS], *series_by_id.keys() & {self._arguments.get("series", "")}]
        main = series_by_id[
            self._choose("series", _("Area and category"), {key: series_by_id[key].label for key in listed_ids})
        ]
        formulas = {formula.code: formula_label(formula) for formula in yearly_formulas(dataset, cited.measure, main)}
        calculation = self._choose("calculation", _("Calculation"), {"": _("None (the recorded values)"), **formulas})
        if calculation:
            dataset = calculated_dataset(dataset, main, calculation)
            main = next(series for series in dataset.series if series.series_id == main.series_id)
        query, view = self._query_and_view(available_queries(dataset, self._unit, main))
        values = dataset.values(series_to_compare(dataset, self._unit, main, query)[:_MAX_OPTIONS])
        periods = sorted({data_value.period for data_value in values}, reverse=True)[:_MAX_OPTIONS]
        options = {"": _("Always the latest")} | {
            period_code: period_label(period_code, main.period_kind) for period_code in periods
        }
        period = self._choose("period", _("Last period shown"), options)
        return build_live_query(
            query, view, measure=measure_id, series=main.series_id, calculation=calculation, period=period
        )

    def _query_and_view(self, views: Mapping[str, Sequence[View]]) -> tuple[str, str]:
        query = self._choose("query", _("What to show"), {code: str(LIVE_QUERIES[code]) for code in views})
        return query, self._choose("view", _("Show as"), {view.value: str(LIVE_VIEWS[view]) for view in views[query]})

    def _choose(self, name: str, label: str, options: Mapping[str, str]) -> str:
        """Add a select box and return its value: the requested option if it is valid, or else the first."""
        value = self._arguments.get(name, "")
        self.choices[name] = PickerField(label, options, value if value in options else next(iter(options)))
        return self.choices[name].value


@blueprint.get("/live")
@signed_in
@describe_route(_l("Chart, map or table from data"), expect.PLAN_STAFF)
def live_block(cycle: str, unit: str) -> Response:
    """Return the preview of a query for the editor. With `pick`, return the picker's choices too."""
    query = LiveQuery()
    arguments = query.arguments()
    with reading() as read:
        space = load_workspace(read, cycle, unit, allow_assigned_parts=True)
        picker = Picker(read.session, space, arguments) if query.with_picker else None
        parameters = {name: arguments.get(name) for name in _PARAMETERS}
        live = (
            picker.live
            if picker
            else build_live_query(arguments.get("query", ""), arguments.get("view", ""), **parameters)
        )
        return jsonify(_render_preview(read.session, space, live, picker))


@blueprint.app_template_global()
def first_previews(space: Workspace, chapter: Section) -> list[dict[str, object]]:
    """Return the previews that come with a chapter's page, so that it opens with its charts drawn."""
    queries = [block.live for block in chapter.blocks if block.live][:_FIRST_PREVIEWS]
    if not queries or "X-Refresh" in request.headers:  # the refresh after a save does not redraw the text
        return []
    with current_or_new_reading() as read:
        return [_render_preview(read.session, space, live) for live in queries]


def _render_preview(
    session: Session, space: Workspace, live: Live | None, picker: Picker | None = None
) -> dict[str, object]:
    preview = preview_of(session, space, live) if live else LiveBlockPreview(None)
    block = preview.block or Block()
    is_in_margin = picker is None and preview.cited and preview.gap in NEEDS_RELEASE and (block.chart or block.table)
    html = render_template(
        "writing/live/preview.html",
        picker=picker,
        preview=preview,
        drawn=replace(block, caption=""),
        problem=GAPS[preview.gap] if preview.gap and not is_in_margin else None,
        plan_key=space.key,
    )
    return {"html": html, "live": to_plain(live), "caption": block.caption, "source": block.source}


@blueprint.post("/draft")
@signed_in
@describe_route(_l("Draft the data chapter from the catalogue"), expect.DRAFT_EDITORS)
def draft_chapters(cycle: str, unit: str) -> Response:
    """Append the catalogue's measures, or the answers to tasks, to their chapters."""
    key = visible_plan_key(cycle, unit)
    if DraftAction().source == "tasks":
        chapters = transact(lambda uow: drafting.add_task_answers(uow, key))
    else:
        chapters, has_more = transact(lambda uow: drafting.draft_data_chapter(uow, key))
        if has_more:
            # "due" is the warning style.
            flash(_("The catalogue has more measures. Repeat the action to add them."), "due")
    if not chapters:
        flash(_("There is nothing new to add to the chapters."), "done")
        return redirect(url_for(".index", cycle=cycle, unit=unit), code=303)
    names = ", ".join(chapters.values())
    flash(_("Added at the end of: %(chapters)s. You can undo this under “Changes”.", chapters=names), "done")
    return redirect(url_for(".part", cycle=cycle, unit=unit, uid=next(iter(chapters))), code=303)


@blueprint.app_template_global()
def resolved_blocks(space: Workspace, uid: str, blocks: Sequence[Block]) -> Sequence[Block]:
    """Return a chapter's blocks as its edition has or would have them, without those that the person may not see."""
    if not any(block.live for block in blocks):
        return blocks
    with current_or_new_reading() as read:
        sealed = (
            load_sealed_edition(read.session, space.document, space.sealed).items.get(uid) if space.sealed else None
        )
        if sealed is not None and isinstance(sealed.body, Section):
            return [block for block in sealed.body.blocks if may_see(space, block.live)]
        return resolve_live_blocks(read.session, space.whole, (block for block in blocks if may_see(space, block.live)))


@blueprint.app_template_global()
def drafts_on_offer(space: Workspace, chapter: Section | None) -> list[str]:
    """Return which of `data` and `tasks` have something new for a chapter, or for the whole plan."""
    purpose = drafting.chapter_purpose(space.whole.frame, chapter) if chapter else None
    offers = []
    with current_or_new_reading() as read:
        takes_data = purpose in {None, "data", "profile", "comparison"}
        if takes_data and list_measures(read.session, drafting.unused_measure_condition(space.whole), limit=1):
            offers.append("data")
        if purpose in {None, "analysis", "survey"} and unused_answer_blocks(read, space.document, space.whole):
            offers.append("tasks")
    return offers


@blueprint.app_template_global()
def measures_to_release(unit: str, chapter: Section) -> list[Measure]:
    """Return the measures of a chapter's live blocks whose current data is not released."""
    with current_or_new_reading() as read:
        cited = cited_measures(read.session, unit, {queried_measure_id(block.live) for block in chapter.blocks})
    unreleased = (citation.measure for _id, citation in sorted(cited.items()) if not citation.is_current)
    return [measure for measure in unreleased if measure.catalogue in usable_catalogues(unit)]


@blueprint.app_template_global()
def release_url(measure: Measure) -> str:
    """Return the page that releases a measure, or for other people the page that names its owner."""
    may_release = current_access(DataAccess).may_edit(measure)
    return url_for("data_releases.show" if may_release else "data.measure", measure_id=measure.id)

"""The routes and template helpers of live blocks."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from flask import flash, jsonify, redirect, render_template, request, url_for
from flask_babel import gettext as _
from werkzeug.wrappers import Response

from web.core.composition import current_access, reading, reading_at_hand, transact
from web.core.route_guards import signed_in
from web.plans.baselines import usable_catalogues
from web.plans.workspace import Workspace, place_of, workspace
from web.text.content import GAPS
from web.writing.live.picker import Picker
from web.writing.live.previews import Preview, may_see, preview_of
from web.writing.views import blueprint, plan_of
from workflows.content.codec import plain
from workflows.content.kinds import Section
from workflows.content.live import drafting
from workflows.content.live.building import live_of
from workflows.content.live.datasets import cited_measures, list_measures
from workflows.content.live.resolving import measure_of, resolve
from workflows.content.live.task_answers import waiting_answers
from workflows.data.models import Measure
from workflows.data.permissions import DataAccess
from workflows.richtext.blocks import Block

_PARAMETERS: Final = ("measure", "series", "period", "issue")


@blueprint.get("/live")
@signed_in
def live_block(cycle: str, unit: str) -> Response:
    """Return the preview of a query for the editor. With `pick`, return the picker's choices too."""
    asked = request.args
    with reading() as read:
        space = workspace(read, cycle, unit, or_parts=True)
        picker = Picker(read.session, space, asked) if "pick" in asked else None
        parameters = {name: asked.get(name) for name in _PARAMETERS}
        live = picker.live if picker else live_of(asked.get("query", ""), asked.get("view", ""), **parameters)
        preview = preview_of(read.session, space, live) if live else Preview(None)
        block = preview.block or Block()
        html = render_template(
            "writing/live/preview.html", picker=picker, preview=preview, drawn=replace(block, caption=""),
            problem=preview.gap and GAPS[preview.gap], plan_key=space.key,
        )  # fmt: skip
        return jsonify(html=html, live=plain(live), caption=block.caption, source=block.source)


@blueprint.post("/draft")
@signed_in
def draft_chapters(cycle: str, unit: str) -> Response:
    """Append the catalogue's measures, or the answers to tasks, to their chapters."""
    key = plan_of(cycle, unit)
    if request.form.get("from") == "tasks":
        chapters = transact(lambda uow: drafting.add_task_answers(uow, key))
    else:
        chapters, has_more = transact(lambda uow: drafting.draft_data_chapter(uow, key))
        if has_more:
            flash(_("The catalogue has more measures. Repeat the action to add them."), "due")
    if not chapters:
        flash(_("There is nothing new to add to the chapters."), "done")
        return redirect(url_for(".index", cycle=cycle, unit=unit), code=303)
    names = ", ".join(chapters.values())
    flash(_("Added at the end of: %(chapters)s. “Undo my changes” removes it again.", chapters=names), "done")
    return redirect(url_for(".part", cycle=cycle, unit=unit, uid=next(iter(chapters))), code=303)


@blueprint.app_template_global()
def resolved_blocks(plan_key: str, blocks: Sequence[Block]) -> Sequence[Block]:
    """Return blocks of a working copy as an edition would show them, without those that the person may not see."""
    if not any(one.live for one in blocks):
        return blocks
    with reading_at_hand() as read:
        space = workspace(read, **place_of(plan_key), or_parts=True)
        return resolve(read.session, space.whole, (one for one in blocks if may_see(space, one.live)))


@blueprint.app_template_global()
def drafts_on_offer(space: Workspace, chapter: Section | None) -> list[str]:
    """Return which of `data` and `tasks` have something new for a chapter, or for the whole plan."""
    purpose, offers = drafting.purpose_of(space.whole.frame, chapter) if chapter else None, []
    with reading_at_hand() as read:
        of_data = purpose in {None, "data", "profile", "comparison"}
        if of_data and list_measures(read.session, drafting.not_shown(space.whole), limit=1):
            offers.append("data")
        if purpose in {None, "analysis", "survey"} and waiting_answers(read, space.document, space.whole):
            offers.append("tasks")
    return offers


@blueprint.app_template_global()
def measures_to_release(unit: str, chapter: Section) -> list[Measure]:
    """Return the measures of a chapter's live blocks whose current data is not released."""
    with reading_at_hand() as read:
        cited = cited_measures(read.session, unit, {measure_of(one.live) for one in chapter.blocks})
    waiting = (one.measure for _id, one in sorted(cited.items()) if not one.is_current)
    return [one for one in waiting if one.catalogue in usable_catalogues(unit)]


@blueprint.app_template_global()
def release_url(measure: Measure) -> str:
    """Return the page that releases a measure, or for other people the page that names its owner."""
    may_release = current_access(DataAccess).may_edit(measure)
    return url_for("data_releases.show" if may_release else "data.measure", measure_id=measure.id)

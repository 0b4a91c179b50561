"""Serves the poster, the one-page summary and the preview image for LINE.

All three are called notices. They are cached by their content, and only a limited number are rendered each minute.
"""

from __future__ import annotations

import datetime as dt
import threading
from collections import deque
from typing import Final

import structlog
from flask import Response, abort, current_app, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.engine import Cache
from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.display.provenance import public_provenance
from saanphaen.web.core.inputs import Parameter, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import public
from saanphaen.web.core.runtime.cpu_slots import heavy_computation
from saanphaen.web.plans.documents.printed_downloads import REPORT, keep_hash
from saanphaen.web.public import labels
from saanphaen.web.public.blueprint import blueprint, cacheable_response, full_address
from saanphaen.web.public.outline import outline_of
from saanphaen.web.public.output_masking import masked
from saanphaen.workflows.core.calendar import BANGKOK
from saanphaen.workflows.core.thai import shortened
from saanphaen.workflows.participation.opinions import public_queries
from saanphaen.workflows.participation.opinions.public_stages import StageProgress
from saanphaen.workflows.plans.content.publication.editions import find_public_content
from saanphaen.workflows.plans.documents.errors import NotPrinted
from saanphaen.workflows.plans.documents.posters import Notice, NoticeKind, NoticeSection, render_notice
from saanphaen.workflows.plans.process.correction_notes.related import corrections_of_public_plan

log = structlog.get_logger(__name__)
MAX_RENDERS_PER_MINUTE: Final = 20
_CACHE_SIZE: Final = 300  # three for each province and cluster
_MAX_TOPICS: Final = 8


class NoticeQuery(Query):
    """The cycle of the plan, if it is not the current one."""

    year = Parameter(str)


class _NoticeCache:
    """One process's cache of rendered notices. Rendering is rate-limited, because anybody can request it."""

    def __init__(self) -> None:
        self._cache: Cache[Notice, bytes] = Cache(_CACHE_SIZE)
        self._render_times: deque[dt.datetime] = deque(maxlen=MAX_RENDERS_PER_MINUTE)
        self._lock = threading.Lock()

    def get(self, notice: Notice, now: dt.datetime) -> bytes:
        if rendered := self._cache.get(notice):
            return rendered
        with heavy_computation(), self._lock:
            return self._cache.get_or_load(notice, lambda: self._render(notice, now))

    def _render(self, notice: Notice, now: dt.datetime) -> bytes:
        if len(self._render_times) == MAX_RENDERS_PER_MINUTE and now - self._render_times[0] < dt.timedelta(minutes=1):
            abort(503)
        self._render_times.append(now)
        return render_notice(notice, now.astimezone(BANGKOK).date())


@blueprint.get("/<unit>/share/<any('poster.pdf', 'summary.pdf', 'preview.png'):sheet>")
@public
@describe_route(_l("Link and poster"), expect.PUBLIC_PLAN)
def notice(unit: str, sheet: str) -> Response:
    """Serve the poster, summary or preview of the current plan, or of the plan that `?year=` selects."""
    kind = NoticeKind(sheet)
    with reading() as read:
        content = masked(_build_notice(read, unit, kind))
        now = read.now
    try:
        rendered = current_app.extensions.setdefault(__name__, _NoticeCache()).get(content, now)
    except NotPrinted:
        log.exception("notice_not_printed")
        abort(503)
    if kind is NoticeKind.PREVIEW:
        return cacheable_response(Response(rendered, mimetype="image/png"))
    keep_hash(rendered, REPORT)
    return cacheable_response(Response(rendered, mimetype="application/pdf"))


def _build_notice(read: Reading, code: str, kind: NoticeKind) -> Notice:
    unit = public_queries.public_unit(read.session, code)
    year = NoticeQuery().year
    plan = public_queries.find_plan(read.session, unit, year, now=read.now)
    is_open = plan and plan.open_round
    call_to_action = (
        _("No account, no name. Every opinion is answered.") if is_open else _("Follow the plan on your telephone.")
    )
    head = (plan.document.title if plan else unit.name_th, labels.headline(plan), call_to_action)
    if kind is NoticeKind.PREVIEW:
        return Notice(kind, *head)
    path = url_for("public.year", unit=unit.code, cycle=year) if year else url_for("public.status", unit=unit.code)
    parts = _parts(read, plan, in_full=kind is NoticeKind.SUMMARY) if plan else []
    return Notice(kind, *head, full_address(path), _("Scan with LINE or the camera of your telephone"), tuple(parts))


def _parts(read: Reading, plan: public_queries.PublicPlan, *, in_full: bool) -> list[NoticeSection]:
    parts = []
    round_ = plan.current_round
    if in_full:
        approved = find_public_content(read.session, plan.document, plan.approved_edition_number)
        content = (
            approved
            if plan.approved_edition_number or round_ is None
            else public_queries.find_draft(read.session, round_)
        )
        topics = [topic for topic in outline_of(read.session, content).topics if topic.hint] if content else []
        rows = [(shortened(masked(topic.name), 120), topic.hint) for topic in topics[:_MAX_TOPICS]]
        if topics[_MAX_TOPICS:]:
            rows.append((_("Read the other topics on the site"), ""))
        if corrections_of_public_plan(read.session, plan.document):
            rows.append((_("A correction is on the website."), ""))
        stages = (
            (f"{progress.stage}. {labels.STAGES[progress.stage]}", _day_with_source(plan, progress))
            for progress in plan.stages
        )
        parts += [
            NoticeSection(_("What the plan is about"), tuple(rows)),
            NoticeSection(_("How far the plan has come"), tuple(stages)),
        ]
    if round_ and (forum := public_queries.find_forum(read, round_)) and not forum.is_over:
        facts = labels.forum_facts(forum)
        if labels.forum_corrections(forum):
            facts.insert(0, (_("Note"), _("A correction is on the website.")))
        parts.append(NoticeSection(_("The forum"), tuple(facts), is_labelled=True))
    return [part for part in parts if part.rows]


def _day_with_source(plan: public_queries.PublicPlan, progress: StageProgress) -> str:
    day = labels.describe_stage_date(plan, progress)
    if progress.paper_record is None:
        return day
    return f"{day}\n{public_provenance(progress.paper_record, is_brief=True)}"

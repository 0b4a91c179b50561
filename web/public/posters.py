"""Serves the poster, the one-page summary and the preview image for LINE.

They are cached by their content, and only a limited number are rendered each minute.
"""

from __future__ import annotations

import datetime as dt
import threading
from collections import deque
from typing import Final

import structlog
from flask import Response, abort, current_app, request, url_for
from flask_babel import gettext as _

from engine import Cache
from web.core.composition import Reading, reading
from web.core.display.provenance import public_provenance
from web.core.permissions.route_guards import public
from web.core.runtime.cpu_slots import computing
from web.public import labels
from web.public.blueprint import blueprint, full_address, shared
from web.public.gate import masked
from web.public.outline import outline_of
from workflows.core.calendar import BANGKOK
from workflows.core.thai import shortened
from workflows.participation.opinions import public_queries
from workflows.participation.opinions.public_stages import Station
from workflows.plans.content.public_editions import find_sealed
from workflows.plans.documents.errors import NotPrinted
from workflows.plans.documents.posters import Notice, NoticeKind, Part, printed_notice

log = structlog.get_logger("web")
MOST_A_MINUTE: Final = 20
_MOST_KEPT: Final = 300  # three for each province and cluster
_MOST_TOPICS: Final = 8


class _Shelf:
    """One process's cache of rendered notices. Rendering is rate-limited, because anybody can request it."""

    def __init__(self) -> None:
        self._kept: Cache[Notice, bytes] = Cache(_MOST_KEPT)
        self._begun: deque[dt.datetime] = deque(maxlen=MOST_A_MINUTE)
        self._turn = threading.Lock()

    def get(self, notice: Notice, now: dt.datetime) -> bytes:
        if rendered := self._kept.get(notice):
            return rendered
        with computing(), self._turn:
            return self._kept.get_or_load(notice, lambda: self._render(notice, now))

    def _render(self, notice: Notice, now: dt.datetime) -> bytes:
        if len(self._begun) == MOST_A_MINUTE and now - self._begun[0] < dt.timedelta(minutes=1):
            abort(503)
        self._begun.append(now)
        return printed_notice(notice, now.astimezone(BANGKOK).date())


@blueprint.get("/<unit>/share/<any('poster.pdf', 'summary.pdf', 'preview.png'):sheet>")
@public
def notice(unit: str, sheet: str) -> Response:
    """Serve the poster, summary or preview of the current plan, or of the plan that `?year=` selects."""
    kind = NoticeKind(sheet)
    with reading() as read:
        content = masked(_notice(read, unit, kind))
        now = read.now
    try:
        rendered = current_app.extensions.setdefault(__name__, _Shelf()).get(content, now)
    except NotPrinted:
        log.exception("notice_not_printed")
        abort(503)
    return shared(Response(rendered, mimetype="image/png" if kind is NoticeKind.PREVIEW else "application/pdf"))


def _notice(read: Reading, code: str, kind: NoticeKind) -> Notice:
    unit = public_queries.public_unit(read.session, code)
    year = request.args.get("year")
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


def _parts(read: Reading, plan: public_queries.PublicPlan, *, in_full: bool) -> list[Part]:
    parts = []
    round_ = plan.current_round
    if in_full:
        approved = find_sealed(read.session, plan.document, plan.approved)
        content = approved if plan.approved or round_ is None else public_queries.find_draft(read.session, round_)
        topics = [topic for topic in outline_of(read.session, content).topics if topic.hint] if content else []
        rows = [(shortened(masked(topic.name), 120), topic.hint) for topic in topics[:_MOST_TOPICS]]
        if topics[_MOST_TOPICS:]:
            rows.append((_("Read the other topics on the site"), ""))
        stages = (
            (f"{progress.stage}. {labels.STAGES[progress.stage]}", _day_with_source(plan, progress))
            for progress in plan.stations
        )
        parts += [Part(_("What the plan is about"), tuple(rows)), Part(_("How far the plan has come"), tuple(stages))]
    if round_ and (forum := public_queries.find_forum(read, round_)) and not forum.is_over:
        parts.append(Part(_("The forum"), tuple(labels.forum_facts(forum)), is_labelled=True))
    return [part for part in parts if part.rows]


def _day_with_source(plan: public_queries.PublicPlan, progress: Station) -> str:
    day = labels.day_words(plan, progress)
    return f"{day}\n{public_provenance(progress.paper)}" if progress.paper else day

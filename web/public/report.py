"""What you said, what we did: all answers of a round, each at an address of its own, and as files."""

from __future__ import annotations

from collections import Counter

from flask import Response, abort, make_response, render_template, request

from web.core.composition import Reading, reading
from web.core.permissions.route_guards import public
from web.participation.opinions.report_files import FILE, file_of, forms_of
from web.public.blueprint import ROUND, blueprint, shared
from web.public.gate import masked
from web.public.paging import paged
from workflows.budget.monitoring.releases.queries import released_promises
from workflows.participation.opinions import public_queries as seen
from workflows.participation.opinions.answers.groups import get_group
from workflows.participation.opinions.answers.lost_effects import losses_in
from workflows.participation.opinions.answers.report import index_of, released_in, rows_of
from workflows.participation.opinions.process.unanswered_check import tally
from workflows.plans.models import OpinionGroup


@blueprint.get(f"{ROUND}/report")
@public
def report(unit: str, cycle: str, number: int) -> Response:
    """Show the answers, or those of one disposition; before the publication, that they are still to come."""
    with reading() as read:
        session, heard = read.session, seen.public_round(read.session, unit, cycle, number, now=read.now)
        skips = [one for one in seen.skips_of(session, heard.document) if one.round == number]
        if not heard.consultation.published_at:
            return shared(render_template("public/report_coming.html", heard=heard, skips=skips))
        index = index_of(session, heard)
        topics = Counter(one[1] for one in index)
        chosen = asked if (asked := request.args.get("result")) in topics else None
        page = paged([one for one in index if chosen in {None, one[1]}], lambda one: one[2])
        rows = rows_of(session, heard, OpinionGroup.id.in_([one[0] for one in page.rows]))
        shown = {"rows": rows, "page": page, "topics": topics, "chosen": chosen, "figures": tally(session, heard)}
        lost = len({one.effect.group_id for one in losses_in(session, heard)})
        return shared(render_template("public/report.html", heard=heard, skips=skips, lost=lost, **shown))


@blueprint.get(f"{ROUND}/report/<int:group_id>")
@public
def answer(unit: str, cycle: str, number: int, group_id: int) -> Response:
    """Show one answer with the lines that it has changed, and the released words of those whom it answers."""
    with reading() as read:
        heard = _published(read, unit, cycle, number)
        if not (rows := rows_of(read.session, heard, OpinionGroup.id == get_group(read.session, heard, group_id).id)):
            abort(404)
        lengths = released_in(read.session, group_id)
        page = paged(list(lengths), lengths.__getitem__)
        texts = seen.released(read.session, page.rows)
        shown = {"row": rows[0], "page": page, "texts": texts, "promises": released_promises(read.session, group_id)}
        return shared(render_template("public/answer.html", heard=heard, **shown))


@blueprint.get(f"{ROUND}/{FILE}")
@public
def report_file(unit: str, cycle: str, number: int, suffix: str) -> Response:
    """Answer with the table as a file, or with a page that waits for it."""
    with reading() as read:
        heard = _published(read, unit, cycle, number)
        forms, waiting = masked(forms_of(read, heard)), render_template("public/report_coming.html", heard=heard)
    made = file_of(forms, suffix)
    return shared(made) if made else make_response(waiting, 202, {"Refresh": "3"})


def _published(read: Reading, unit: str, cycle: str, number: int) -> seen.PublicRound:
    heard = seen.public_round(read.session, unit, cycle, number, now=read.now)
    if not heard.consultation.published_at:
        abort(404)
    return heard

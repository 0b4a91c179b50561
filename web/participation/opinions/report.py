"""The report of a round for those who work in it or review it: before its publication as it would be."""

from __future__ import annotations

from flask import flash, make_response, redirect
from flask_babel import gettext as _
from sqlalchemy import select
from werkzeug import Response

from web.core.composition import reading, transact
from web.core.pagination import offset_page
from web.core.permissions.route_guards import signed_in
from web.participation.opinions import effect_texts
from web.participation.opinions.blueprint import ROUND, blueprint
from web.participation.opinions.current_round import open_round, open_to_work
from web.participation.opinions.report_files import FILE, file_of, forms_of
from workflows.core.personal_data.masking import SCREENING
from workflows.participation.opinions.answers.report import index_of, rows_of
from workflows.participation.opinions.process.closing import publish_later
from workflows.participation.opinions.process.unanswered_check import tally
from workflows.participation.opinions.public_queries import as_public
from workflows.plans.content.diff.word_diff import in_one
from workflows.plans.models import OpinionGroup

blueprint.add_app_template_global(in_one, "redline_of")
blueprint.add_app_template_global(lambda: effect_texts, "report_words")


@blueprint.get(f"{ROUND}/report")
@signed_in
def report(cycle: str, unit: str, number: int) -> str:
    """Show the answers as the public reads them, with a word on each that may name somebody."""
    with reading() as read:
        opened = open_round(read, cycle, unit, number)
        index = index_of(read.session, opened.round)
        part = offset_page("page", len(index))
        shown = OpinionGroup.id.in_([one[0] for one in part.slice(index)])
        rows = rows_of(read.session, opened.round, shown)
        typed = select(OpinionGroup).where(shown)
        doubtful = {
            one.id
            for one in read.session.scalars(typed)
            if opened.may_work and SCREENING.kinds_in(f"{one.topic}\n{one.reason}")
        }
        return opened.render(
            "report.html",
            heard=as_public(read.session, opened.round, now=read.now),
            rows=rows,
            part=part,
            doubtful=doubtful,
            counted=tally(read.session, opened.round),
            now=read.now,
        )


@blueprint.get(f"{ROUND}/{FILE}")
@signed_in
def report_file(cycle: str, unit: str, number: int, suffix: str) -> Response:
    """Answer with the table as a file, or with a page that waits for it."""
    with reading() as read:
        opened = open_round(read, cycle, unit, number)
        forms, waiting = forms_of(read, opened.round), opened.render("report_coming.html")
    return file_of(forms, suffix) or make_response(waiting, 202, {"Refresh": "3"})


@blueprint.post(f"{ROUND}/report")
@signed_in
def publish(cycle: str, unit: str, number: int) -> Response:
    """Publish a round that has ended without that."""
    with reading() as read:
        opened = open_to_work(read, cycle, unit, number, or_ended=True)
    transact(lambda uow: publish_later(uow, opened.within(uow)))
    flash(_("The answers are published."), "done")
    return redirect(opened.url("report"), 303)

"""The report of a round for its drafters and reviewers. Before publication, it is a preview."""

from __future__ import annotations

from flask import make_response, redirect
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select
from werkzeug import Response

from saanphaen.web.core.composition import reading, transact
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.participation.opinions import effect_texts
from saanphaen.web.participation.opinions.blueprint import ROUND, blueprint
from saanphaen.web.participation.opinions.current_round import load_round_for_editing, load_round_page
from saanphaen.web.participation.opinions.report_files import REPORT_FILE_RULE, load_report_content, report_download
from saanphaen.workflows.core.personal_data.masking import SCREENING
from saanphaen.workflows.core.richtext.word_diff import inline_diff
from saanphaen.workflows.participation.opinions.answers.report import answer_row_index, answer_rows
from saanphaen.workflows.participation.opinions.process.closing import publish_later
from saanphaen.workflows.participation.opinions.process.unanswered_check import tally_opinions
from saanphaen.workflows.participation.opinions.public_queries import as_public
from saanphaen.workflows.plans.models import OpinionGroup

blueprint.add_app_template_global(inline_diff, "redline_of")
blueprint.add_app_template_global(lambda: effect_texts, "report_words")


@blueprint.get(f"{ROUND}/report")
@signed_in
@describe_route(_l("Round report"), expect.PLAN_STAFF_AND_REVIEWERS)
def report(cycle: str, unit: str, number: int) -> str:
    """Show the answers as the public sees them, with a warning on each that may contain personal data."""
    with reading() as read:
        round_page = load_round_page(read, cycle, unit, number)
        index = answer_row_index(read.session, round_page.round)
        page = offset_page("page", len(index))
        is_on_page = OpinionGroup.id.in_([entry[0] for entry in page.slice(index)])
        rows = answer_rows(read.session, round_page.round, is_on_page)
        groups = select(OpinionGroup).where(is_on_page)
        flagged_ids = {
            group.id
            for group in read.session.scalars(groups)
            if round_page.may_edit_round and SCREENING.kinds_in(f"{group.topic}\n{group.reason}")
        }
        return round_page.render(
            "report.html",
            heard=as_public(read.session, round_page.round, now=read.now),
            rows=rows,
            part=page,
            doubtful=flagged_ids,
            counted=tally_opinions(read.session, round_page.round),
            now=read.now,
        )


@blueprint.get(f"{ROUND}/{REPORT_FILE_RULE}")
@signed_in
@describe_route(_l("Export a round's report"), expect.PLAN_STAFF_AND_REVIEWERS)
def report_file(cycle: str, unit: str, number: int, suffix: str) -> Response:
    """Download the table as a file, or show a waiting page while the file is being generated."""
    with reading() as read:
        round_page = load_round_page(read, cycle, unit, number)
        forms = load_report_content(read, round_page.round)
        waiting_page = round_page.render("report_coming.html")
    return report_download(forms, suffix) or make_response(waiting_page, 202, {"Refresh": "3"})


@blueprint.post(f"{ROUND}/report")
@signed_in
@describe_route(_l("Publish this ended round"), expect.PLAN_DRAFTERS.checked)
def publish(cycle: str, unit: str, number: int) -> Response:
    """Publish a round that ended without being published."""
    with reading() as read:
        round_page = load_round_for_editing(read, cycle, unit, number, allow_ended=True)
    is_published = transact(lambda uow: publish_later(uow, round_page.round_in(uow)))
    confirm_outcome(is_published, _("The answers are published."))
    return redirect(round_page.url("report"), 303)

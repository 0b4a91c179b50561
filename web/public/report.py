"""The public report of a consultation round: its answers, a page for each, and the downloads.

Each answer covers a topic, which is a group of opinions, and has a disposition such as accepted. Templates get the
round as `heard`.
"""

from __future__ import annotations

from collections import Counter

from flask import Response, abort, make_response, render_template
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import public
from saanphaen.web.participation.opinions.report_files import REPORT_FILE_RULE, load_report_content, report_download
from saanphaen.web.public.blueprint import ROUND_PATH, blueprint, cacheable_response
from saanphaen.web.public.output_masking import masked, public_on_purpose
from saanphaen.web.public.paging import ListQuery, paginate_by_length
from saanphaen.workflows.budget.monitoring.releases.queries import released_promises
from saanphaen.workflows.participation.opinions import public_queries
from saanphaen.workflows.participation.opinions.answers.groups import get_group
from saanphaen.workflows.participation.opinions.answers.lost_effects import list_lost_effects
from saanphaen.workflows.participation.opinions.answers.office_phones import office_phones_of_round
from saanphaen.workflows.participation.opinions.answers.report import (
    answer_row_index,
    answer_rows,
    released_text_lengths,
)
from saanphaen.workflows.participation.opinions.process.unanswered_check import tally_opinions
from saanphaen.workflows.plans.models import OpinionGroup


@blueprint.get(f"{ROUND_PATH}/report")
@public
@describe_route(_l("What you said, what we did"), expect.PUBLIC_PLAN)
def report(unit: str, cycle: str, number: int) -> Response:
    """Show all answers, or the answers with one disposition. Before publication, say that they are to come."""
    with reading() as read:
        session = read.session
        round_ = public_queries.public_round(read.session, unit, cycle, number, now=read.now)
        skips = [
            skip for skip in public_queries.skipped_consultation_steps(session, round_.document) if skip.round == number
        ]
        if not round_.consultation.published_at:
            return cacheable_response(render_template("public/report_coming.html", heard=round_, skips=skips))
        # Each entry is a topic's ID, disposition and text length.
        index = answer_row_index(session, round_)
        topics = Counter(entry[1] for entry in index)
        chosen = requested if (requested := ListQuery().result) in topics else None
        page = paginate_by_length([entry for entry in index if chosen in {None, entry[1]}], lambda entry: entry[2])
        rows = answer_rows(session, round_, OpinionGroup.id.in_([entry[0] for entry in page.rows]))
        context = {
            "rows": rows,
            "page": page,
            "topics": topics,
            "chosen": chosen,
            "figures": tally_opinions(session, round_),
        }
        # The topics whose promised change is no longer in the plan.
        lost_topic_count = len({loss.effect.group_id for loss in list_lost_effects(session, round_)})
        return cacheable_response(
            render_template("public/report.html", heard=round_, skips=skips, lost=lost_topic_count, **context)
        )


@blueprint.get(f"{ROUND_PATH}/report/<int:group_id>")
@public
@describe_route(_l("One answer, once it is published"), expect.PUBLIC_PLAN.not_found)
def answer(unit: str, cycle: str, number: int, group_id: int) -> Response:
    """Show one answer, with the changes that it caused and the released texts of its opinions."""
    with reading() as read:
        round_ = _published_round(read, unit, cycle, number)
        if not (
            rows := answer_rows(read.session, round_, OpinionGroup.id == get_group(read.session, round_, group_id).id)
        ):
            abort(404)
        lengths = released_text_lengths(read.session, group_id)
        page = paginate_by_length(list(lengths), lengths.__getitem__)
        texts = public_queries.released_opinions(read.session, page.rows)
        context = {"row": rows[0], "page": page, "texts": texts, "promises": released_promises(read.session, group_id)}
        return cacheable_response(render_template("public/answer.html", heard=round_, **context))


@blueprint.get(f"{ROUND_PATH}/{REPORT_FILE_RULE}")
@public
@describe_route(_l("The report as a file, once it is published"), expect.PUBLIC_PLAN.not_found)
def report_file(unit: str, cycle: str, number: int, suffix: str) -> Response:
    """Download the table as a file, or show a waiting page while the file is being generated."""
    with reading() as read:
        round_ = _published_round(read, unit, cycle, number)
        for phone in office_phones_of_round(read.session, round_):
            public_on_purpose(phone, "office_phone")
        forms = masked(load_report_content(read, round_))
        waiting_page = render_template("public/report_coming.html", heard=round_)
    response = report_download(forms, suffix)
    return cacheable_response(response) if response else make_response(waiting_page, 202, {"Refresh": "3"})


def _published_round(read: Reading, unit: str, cycle: str, number: int) -> public_queries.PublicRound:
    round_ = public_queries.public_round(read.session, unit, cycle, number, now=read.now)
    if not round_.consultation.published_at:
        abort(404)
    return round_

"""The page on which moderators read opinions and release a whole page of texts to the public at once.

For each opinion, the form sends the decision (`do-<id>`), the public text (`text-<id>`), the version of the opinion
that was read (`seen-<id>`) and a hash of the text that was proposed (`was-<id>`).
"""

from __future__ import annotations

from typing import Final

from flask import flash, redirect, request
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import and_, select
from werkzeug.wrappers import Response

from web.core.composition import Reading, reading, transact
from web.core.http.request_limits import takes_long_form
from web.core.pagination import offset_page
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.route_guards import signed_in
from web.participation.opinions.blueprint import ROUND, blueprint
from web.participation.opinions.current_round import RoundPage, load_round_for_editing
from web.participation.opinions.moderation import MODERATION_PAGE_SIZE, moderation_helpers
from web.participation.opinions.queue import redirect_to_next_step
from web.participation.opinions.register import requested_filter
from web.participation.opinions.topics.forms import submitted_number, submitted_text
from workflows.imports.readers.values.opinion_hashes import digest_of
from workflows.participation.opinions import listing
from workflows.participation.opinions.intake import public_text
from workflows.participation.opinions.intake.public_text import UNREAD, TextRelease
from workflows.plans.models import Opinion

_VIEWS: Final = {"unread": UNREAD, "shown": Opinion.public_text != "", "hidden": Opinion.public_text == ""}


@blueprint.get(f"{ROUND}/release")
@signed_in
@describe_route(_l("Publish texts"), expect.PLAN_DRAFTERS)
def release(cycle: str, unit: str, number: int) -> str:
    """Show a page of texts, with sensitive parts highlighted and with the proposed public texts."""
    with reading() as read:
        return _render_texts(read, load_round_for_editing(read, cycle, unit, number, allow_ended=True), {})


@blueprint.post(f"{ROUND}/release")
@signed_in
@takes_long_form
@describe_route(_l("Publish texts"), expect.PLAN_DRAFTERS)
def release_texts(cycle: str, unit: str, number: int) -> Response | tuple[str, int]:
    """Apply the decisions. Texts that cannot be released are shown again as they were typed."""
    with reading() as read:
        round_page = load_round_for_editing(read, cycle, unit, number, allow_ended=True)
        return_url = round_page.url(
            "release", view=_requested_view(), q=requested_filter().q or None, page=request.args.get("page")
        )
    decisions = []
    problems = {}
    for opinion_id in filter(None, map(listing.as_id, request.form.getlist("opinion")[:MODERATION_PAGE_SIZE])):
        choice = submitted_text(f"do-{opinion_id}")
        text = submitted_text(f"text-{opinion_id}")
        if choice == "hide" or (choice == "show" and text):
            decisions.append(
                TextRelease(opinion_id, submitted_text(f"seen-{opinion_id}"), text if choice == "show" else "")
            )
        elif choice == "show" or (not choice and digest_of(text) != submitted_text(f"was-{opinion_id}")):
            problems[opinion_id] = "empty" if choice else "undecided"
    result = transact(
        lambda uow: public_text.release_texts(
            uow, round_page.round_in(uow), decisions, Opinion.id <= submitted_number("newest")
        )
    )
    message = _(
        "Published: %(shown)s. Reviewed and hidden: %(hidden)s.", shown=f"{result.shown:,}", hidden=f"{result.hidden:,}"
    )
    if result.shown or result.hidden or not (problems or result.refused):
        flash(message, "done")
    problems |= result.refused
    if problems:
        with reading() as read:
            return _render_texts(
                read, load_round_for_editing(read, cycle, unit, number, allow_ended=True), problems
            ), 422
    with reading() as read:
        is_done = _requested_view() == "unread" and not public_text.count_texts(read.session, round_page.round, UNREAD)
        return redirect_to_next_step(read, round_page) if is_done else redirect(return_url, 303)


def _requested_view() -> str:
    return view if (view := request.args.get("view", "")) in _VIEWS else "unread"


def _render_texts(read: Reading, round_page: RoundPage, problems: dict[int, str]) -> str:
    session = read.session
    round_ = round_page.round
    criteria = listing.OpinionFilter(q=requested_filter().q)
    conditions = [*criteria.conditions(session, round_), _VIEWS[_requested_view()]]
    if problems:
        conditions = [Opinion.digest.in_(select(Opinion.digest).where(Opinion.id.in_(problems)).correlate(None))]
    newest = listing.count_opinions(session, round_)[1]
    page = offset_page("page", public_text.count_texts(session, round_, *conditions), size=MODERATION_PAGE_SIZE)
    return round_page.render(
        "release.html",
        view=_requested_view(),
        q=criteria.q,
        views=listing.count_each(
            session,
            round_,
            {name: and_(condition, *criteria.conditions(session, round_)) for name, condition in _VIEWS.items()},
        ),
        part=page,
        newest=newest,
        lines=public_text.list_texts(
            session, round_, *conditions, Opinion.id <= newest, skip=page.offset, limit=MODERATION_PAGE_SIZE
        ),
        wrong=problems,
        typed=submitted_text,
        stamp_of=public_text.text_version_of,
        digest_of=digest_of,
        **moderation_helpers(read, round_),
    )

"""The page on which moderators read opinions and release a whole page of texts to the public at once."""

from __future__ import annotations

from typing import Final

from flask import flash, redirect
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import and_, select
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, reading, transact
from saanphaen.web.core.http.request_limits import takes_long_form
from saanphaen.web.core.inputs import Action, ByKey, Many, OneOf, Parameter
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.typed_text import clean_text
from saanphaen.web.participation.opinions.blueprint import ROUND, blueprint
from saanphaen.web.participation.opinions.current_round import RoundPage, load_round_for_editing
from saanphaen.web.participation.opinions.inputs import RegisterQuery, number_or_zero
from saanphaen.web.participation.opinions.moderation import MODERATION_PAGE_SIZE, moderation_helpers
from saanphaen.web.participation.opinions.queue import redirect_to_next_step
from saanphaen.workflows.imports.readers.values.opinion_hashes import digest_of
from saanphaen.workflows.participation.opinions import listing
from saanphaen.workflows.participation.opinions.intake import public_text
from saanphaen.workflows.participation.opinions.intake.public_text import UNREAD, TextRelease
from saanphaen.workflows.plans.models import Opinion

_VIEWS: Final = {"unread": UNREAD, "shown": Opinion.public_text != "", "hidden": Opinion.public_text == ""}


class ReleaseQuery(RegisterQuery):
    """The page, the search and the kind of texts to show."""

    view = OneOf(_VIEWS, default="unread")


class ReleaseDecisions(Action):
    """The rows of the page, by the ID of their opinion."""

    opinion_ids = Many(number_or_zero, name="opinion")
    choices = ByKey("do-")
    texts = ByKey("text-")
    versions = ByKey("seen-")  # of the opinions that were read
    proposed = ByKey("was-")  # the hashes of the proposed texts
    newest = Parameter(number_or_zero, default=0)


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
            "release", view=ReleaseQuery().view, q=ReleaseQuery().q or None, page=ReleaseQuery().page
        )
    sent = ReleaseDecisions()
    decisions = []
    problems = {}
    for opinion_id in filter(None, sent.opinion_ids[:MODERATION_PAGE_SIZE]):
        key = str(opinion_id)
        choice = sent.choices.get(key, "")
        text = clean_text(sent.texts.get(key, ""))
        if choice == "hide" or (choice == "show" and text):
            decisions.append(TextRelease(opinion_id, sent.versions.get(key, ""), text if choice == "show" else ""))
        elif choice == "show" or (not choice and digest_of(text) != sent.proposed.get(key, "")):
            problems[opinion_id] = "empty" if choice else "undecided"
    result = transact(
        lambda uow: public_text.release_texts(uow, round_page.round_in(uow), decisions, Opinion.id <= sent.newest)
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
        is_done = ReleaseQuery().view == "unread" and not public_text.count_texts(
            read.session, round_page.round, UNREAD
        )
        return redirect_to_next_step(read, round_page) if is_done else redirect(return_url, 303)


def _render_texts(read: Reading, round_page: RoundPage, problems: dict[int, str]) -> str:
    session = read.session
    round_ = round_page.round
    criteria = listing.OpinionFilter(q=ReleaseQuery().q)
    conditions = [*criteria.conditions(session, round_), _VIEWS[ReleaseQuery().view]]
    if problems:
        conditions = [Opinion.digest.in_(select(Opinion.digest).where(Opinion.id.in_(problems)).correlate(None))]
    newest = listing.count_opinions(session, round_)[1]
    page = offset_page("page", public_text.count_texts(session, round_, *conditions), size=MODERATION_PAGE_SIZE)
    return round_page.render(
        "release.html",
        view=ReleaseQuery().view,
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
        decisions=ReleaseDecisions(),
        stamp_of=public_text.text_version_of,
        digest_of=digest_of,
        **moderation_helpers(read, round_),
    )

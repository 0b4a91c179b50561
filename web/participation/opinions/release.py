"""The page on which a person reads texts and releases them for the public, a page in one act."""

from __future__ import annotations

from typing import Final

from flask import flash, redirect, request
from flask_babel import gettext as _
from sqlalchemy import and_, select
from werkzeug.wrappers import Response

from web.core.composition import Reading, reading, transact
from web.core.http.request_limits import takes_long_form
from web.core.pagination import offset_page
from web.core.permissions.route_guards import signed_in
from web.participation.opinions.blueprint import ROUND, blueprint
from web.participation.opinions.current_round import Opened, open_to_work
from web.participation.opinions.moderation import AT_ONCE, for_reading
from web.participation.opinions.queue import open_next
from web.participation.opinions.register import asked_for
from web.participation.opinions.topics.forms import sent_number, sent_text
from workflows.imports.readers.values.opinion_hashes import digest_of
from workflows.participation.opinions import listing
from workflows.participation.opinions.intake import public_text
from workflows.participation.opinions.intake.public_text import UNREAD, Release
from workflows.plans.models import Opinion

_VIEWS: Final = {"unread": UNREAD, "shown": Opinion.public_text != "", "hidden": Opinion.public_text == ""}


@blueprint.get(f"{ROUND}/release")
@signed_in
def release(cycle: str, unit: str, number: int) -> str:
    """Show a page of texts with their marks, and the words that the public would read."""
    with reading() as read:
        return _page(read, open_to_work(read, cycle, unit, number, or_ended=True), {})


@blueprint.post(f"{ROUND}/release")
@signed_in
@takes_long_form
def release_texts(cycle: str, unit: str, number: int) -> Response | tuple[str, int]:
    """Release what was read; what cannot be comes back as it was typed."""
    with reading() as read:
        opened = open_to_work(read, cycle, unit, number, or_ended=True)
        back = opened.url("release", view=_view(), q=asked_for().q or None, page=request.args.get("page"))
    said, wrong = [], {}
    for one in filter(None, map(listing.as_id, request.form.getlist("opinion")[:AT_ONCE])):
        choice, text = sent_text(f"do-{one}"), sent_text(f"text-{one}")
        if choice == "hide" or (choice == "show" and text):
            said.append(Release(one, sent_text(f"seen-{one}"), text if choice == "show" else ""))
        elif choice == "show" or (not choice and digest_of(text) != sent_text(f"was-{one}")):
            wrong[one] = "empty" if choice else "undecided"
    done = transact(lambda uow: public_text.release(uow, opened.within(uow), said, Opinion.id <= sent_number("newest")))
    told = _(
        "Published: %(shown)s. Reviewed and hidden: %(hidden)s.", shown=f"{done.shown:,}", hidden=f"{done.hidden:,}"
    )
    if done.shown or done.hidden or not (wrong or done.refused):
        flash(told, "done")
    if wrong := wrong | done.refused:
        with reading() as read:
            return _page(read, open_to_work(read, cycle, unit, number, or_ended=True), wrong), 422
    with reading() as read:
        is_done = _view() == "unread" and not public_text.count_texts(read.session, opened.round, UNREAD)
        return open_next(read, opened) if is_done else redirect(back, 303)


def _view() -> str:
    return asked if (asked := request.args.get("view", "")) in _VIEWS else "unread"


def _page(read: Reading, opened: Opened, wrong: dict[int, str]) -> str:
    session, round_, sought = read.session, opened.round, listing.Sought(q=asked_for().q)
    which = [*sought.conditions(session, round_), _VIEWS[_view()]]
    if wrong:
        which = [Opinion.digest.in_(select(Opinion.digest).where(Opinion.id.in_(wrong)).correlate(None))]
    newest = listing.count(session, round_)[1]
    part = offset_page("page", public_text.count_texts(session, round_, *which), size=AT_ONCE)
    return opened.render(
        "release.html",
        view=_view(),
        q=sought.q,
        views=listing.count_each(
            session, round_, {name: and_(its, *sought.conditions(session, round_)) for name, its in _VIEWS.items()}
        ),
        part=part,
        newest=newest,
        lines=public_text.texts(session, round_, *which, Opinion.id <= newest, skip=part.offset, limit=AT_ONCE),
        wrong=wrong,
        typed=sent_text,
        stamp_of=public_text.stamp_of,
        digest_of=digest_of,
        **for_reading(read, round_),
    )

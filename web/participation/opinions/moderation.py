"""The page on which a person lets in or withholds what is held, withholds what is in, and takes that back."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Final

from flask import flash, redirect, request
from flask_babel import gettext as _
from sqlalchemy import ColumnElement, and_, true
from sqlalchemy.orm import Session
from werkzeug.wrappers import Response

from engine import NotAuthorized, UnitOfWork
from web.core.composition import Reading, composition, directory, reading, transact
from web.core.pagination import offset_page
from web.core.permissions.route_guards import signed_in
from web.participation.opinions import labels
from web.participation.opinions.blueprint import ROUND, blueprint
from web.participation.opinions.current_round import Opened, open_round, open_to_work
from web.participation.opinions.queue import open_next
from web.participation.opinions.register import asked_for
from web.participation.opinions.topics.forms import sent_number, sent_text
from workflows.core.calendar import day_of
from workflows.core.personal_data.masking import SCREENING
from workflows.core.personal_data.patterns import THREAT
from workflows.participation.opinions import listing
from workflows.participation.opinions.errors import NothingChosen, OpinionChanged, RoundNotOpen, WithholdingRefused
from workflows.participation.opinions.intake import moderation, public_text
from workflows.participation.opinions.intake.moderation_queue import (
    THREATS,
    UNREAD_THREAT,
    Queue,
    due_on,
    held_for,
    was_read,
)
from workflows.participation.opinions.models import OpinionAct
from workflows.participation.opinions.rounds import Round, lock
from workflows.plans.models import Opinion
from workflows.plans.states import OpinionState

AT_ONCE: Final = 25
_VIEWS: Final = {
    **{one.value: Opinion.state == one for one in (OpinionState.HELD, OpinionState.WITHHELD, OpinionState.IN)},
    "threats": THREATS,
}


@blueprint.get(f"{ROUND}/held")
@signed_in
def held(cycle: str, unit: str, number: int) -> str:
    """Show a page of lines, each with why it is held and by when it is due."""
    with reading() as read:
        opened = open_round(read, cycle, unit, number)
        if not opened.reads_held:
            raise NotAuthorized
        return _page(read, opened)


@blueprint.post(f"{ROUND}/held")
@signed_in
def judge(cycle: str, unit: str, number: int) -> Response | tuple[str, int]:
    """Let in or withhold the ticked lines, or all that match, as they were shown."""
    with reading() as read:
        opened = open_to_work(read, cycle, unit, number, or_ended=True)
        back = opened.url("held", page=request.args.get("page"), **_query())
    try:
        flash(transact(lambda uow: _judge(uow, opened.within(uow))), "done")
    except NothingChosen:
        wrong, status = _("Select at least one row."), 422
    except WithholdingRefused:
        wrong, status = _("To withhold, choose a ground and write a reason of at most 1,000 characters."), 422
    except OpinionChanged:
        wrong, status = _("Some of these opinions have changed in the meantime, so nothing was done. Look again."), 409
    except RoundNotOpen:
        wrong, status = _("The answers are closed: nothing can be admitted, and withholding cannot be undone."), 409
    else:
        with reading() as read:
            query = _query()
            is_done = (
                query["state"] == OpinionState.HELD
                and not listing.count(read.session, opened.round, *_which(read.session, opened.round, query))[0]
            )
            return open_next(read, opened) if is_done else redirect(back, 303)
    with reading() as read:
        return _page(read, open_round(read, cycle, unit, number), wrong), status


def for_reading(read: Reading, round_: Round) -> dict[str, Callable[..., object]]:
    """Return what a page needs to show texts with their marks, public words and due days."""
    return {
        "pieces": SCREENING.pieces,
        "proposed": public_text.proposer(read.session, round_),
        "due_on": partial(due_on, read.session, round_, days=composition().settings.release_days),
        "is_over": day_of(read.now).__gt__,
    }


def _query() -> dict[str, str]:
    asked = {name: request.args.get(name, "").replace("\0", "") for name in ("state", "why", "burst", "same")}
    asked |= {"q": asked_for().q, "state": asked["state"] if asked["state"] in _VIEWS else OpinionState.HELD.value}
    return {name: value for name, value in asked.items() if value}


def _which(session: Session, round_: Round, query: dict[str, str]) -> list[ColumnElement[bool]]:
    _state, *by_words = listing.Sought(q=query.get("q", ""), same=query.get("same", "")).conditions(session, round_)
    why = [held_for(query["why"])] if "why" in query else []
    return [_VIEWS[query["state"]], *by_words, *why, *([Opinion.burst == query["burst"]] if "burst" in query else [])]


def _swept(query: dict[str, str]) -> ColumnElement[bool]:
    """Of opinions: "all" means it too. Threats go only with those who have asked for them."""
    return true() if query.get("why") == THREAT else ~UNREAD_THREAT


def _page(read: Reading, opened: Opened, wrong: str = "") -> str:
    session, round_, query = read.session, opened.round, _query()
    which = _which(session, round_, query)
    count, newest = listing.count(session, round_, *which)
    which.append(Opinion.id <= newest)
    queue = Queue(session, round_, *which, apart="burst" in query)
    part = offset_page("page", queue.count_lines(), size=AT_ONCE)
    acts = listing.acts(session, round_, OpinionAct.act.in_(labels.READING_ACTS), limit=AT_ONCE)
    counted = listing.count_each(session, round_, {**_VIEWS, "swept": and_(*which, _swept(query))})
    return opened.render(
        "held.html",
        query=query,
        count=count,
        newest=newest,
        swept=counted.pop("swept"),
        views=counted,
        part=part,
        lines=queue.lines(skip=part.offset, limit=AT_ONCE),
        was_read=was_read,
        wrong=wrong,
        reason=sent_text("reason"),
        acts=acts,
        names=directory().names_of(session, {one.actor for one in acts}),
        **for_reading(read, round_),
    )


def _judge(uow: UnitOfWork, round_: Round) -> str:
    lock(uow.session, round_)
    query, act, shown = _query(), request.form.get("act"), Opinion.id <= sent_number("newest")
    queue = Queue(uow.session, round_, *_which(uow.session, round_, query), shown, apart="burst" in query)
    ticks, whole = {one.replace("\0", "") for one in request.form.getlist("line")}, sent_number("all")
    if act not in {"in", "release", "withhold"} or len(ticks) > AT_ONCE or not (ticks or whole):
        raise NothingChosen
    lines, rest = queue.ticked(ticks), queue.ids(_swept(query)) if whole else []
    if len(lines) != len(ticks) or len(rest) != whole:
        raise OpinionChanged
    ids = sorted(set(rest).union(*lines.values()))
    if act == "withhold":
        singly = [its[0] for its in lines.values() if len(its) == 1]
        count = moderation.withhold(uow, round_, ids, sent_text("ground"), sent_text("reason"), singly=singly)
        return str(_("Opinions withheld: %(count)s.", count=f"{count:,}"))
    count = moderation.let_in(uow, round_, ids)
    read = {its[0]: len(its) for tick, its in lines.items() if act == "release" and was_read(tick)}
    done = public_text.release_as_proposed(uow, round_, list(read), shown)
    told = [_("Opinions admitted: %(count)s. Published: %(public)s.", count=f"{count:,}", public=f"{done.shown:,}")]
    has_unread = act == "release" and sum(read.values()) < len(ids)
    if has_unread:
        told.append(_("Only texts that you tick one by one are published, and never bulk submissions or threats."))
    if done.refused:
        told.append(_("Some texts need editing before they can be published."))
    if has_unread or done.refused:
        told.append(_("To read and publish the rest, open “%(page)s” in the register.", page=_("Publish texts")))
    return " ".join(told)

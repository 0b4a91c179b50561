"""All opinions of a round as a list with filters, from which many are put into a group at once."""

from __future__ import annotations

from dataclasses import asdict, fields
from typing import Final

from flask import flash, redirect, request
from flask_babel import gettext as _
from sqlalchemy import ColumnElement, func, tuple_
from werkzeug.wrappers import Response

from engine import NotAuthorized, UnitOfWork
from web.core.composition import reading, transact
from web.core.pagination import PAGE_SIZE, offset_page
from web.core.permissions.route_guards import signed_in
from web.core.task_forms.values import clean_text
from web.core.text.typed_text import whole
from web.participation.opinions.blueprint import ROUND, blueprint
from web.participation.opinions.current_round import open_round, open_to_work
from web.participation.opinions.queue import open_next
from web.participation.opinions.topics.forms import MOST_CHOICES, chosen_group, sent_number, tell_joined, topic_choices
from workflows.participation.opinions import listing
from workflows.participation.opinions.answers.group_commands import group_by_object
from workflows.participation.opinions.answers.groups import sort_into
from workflows.participation.opinions.errors import GroupChanged, NothingChosen
from workflows.participation.opinions.listing import NONE, Sought, as_id
from workflows.participation.opinions.rounds import Round, begin_work
from workflows.plans.models import Opinion
from workflows.plans.states import OpinionState

_LONGEST_SEARCH: Final = 100


@blueprint.get(f"{ROUND}/register")
@signed_in
def register(cycle: str, unit: str, number: int) -> str:
    """Show a page of the opinions that match."""
    with reading() as read:
        opened, sought = open_round(read, cycle, unit, number), asked_for()
        if sought.state != OpinionState.IN and not opened.reads_held:
            raise NotAuthorized
        session, round_, which = read.session, opened.round, sought.conditions(read.session, opened.round)
        count, newest = listing.count(session, round_, *which)
        part = offset_page("page", count)
        return opened.render(
            "register.html",
            sought=sought,
            query=_query(sought),
            part=part,
            newest=newest,
            lines=listing.opinions(session, round_, *which, skip=part.offset, limit=PAGE_SIZE) if count else [],
            subjects=listing.subjects(session, round_, sought.state, limit=MOST_CHOICES),
            choices=topic_choices(read, opened),
        )


@blueprint.post(f"{ROUND}/register")
@signed_in
def put(cycle: str, unit: str, number: int) -> Response:
    """Put the ticked opinions, or all that match, into a group or into none."""
    with reading() as read:
        opened, sought = open_to_work(read, cycle, unit, number), asked_for()
        back = opened.url("register", page=request.args.get("page"), **_query(sought))

    def act(uow: UnitOfWork) -> tuple[int, str | None, bool, int]:
        begin_work(uow, round_ := opened.within(uow))
        which = _as_shown(uow, round_, sought)
        elsewhere = Opinion.disposition.is_not(None) & (Opinion.group_id != sent_number("into"))
        lost = listing.count(uow.session, round_, elsewhere, *which)[0]
        if request.form.get("into") == NONE and not request.form.get("topic", "").strip():
            return sort_into(uow, round_, None, *which), None, False, 0
        group = chosen_group(uow, round_)
        return sort_into(uow, round_, group.id, *which), group.topic, group.disposition is not None, lost

    moved, topic, is_answered, lost = transact(act)
    if lost and moved:
        flash(
            _(
                "%(count)s of these had an answer already. Check that they are in the right topic now.",
                count=f"{lost:,}",
            ),
            "due",
        )
    tell_joined(moved, topic, is_answered=is_answered)
    return redirect(back, 303)


@blueprint.post(f"{ROUND}/by-object")
@signed_in
def by_object(cycle: str, unit: str, number: int) -> Response:
    """Group all unsorted opinions by what they are about."""
    with reading() as read:
        opened = open_to_work(read, cycle, unit, number)
    moved, made = transact(lambda uow: group_by_object(uow, opened.within(uow)))
    flash(_("Opinions sorted: %(count)s. Their topics: %(topics)s.", count=f"{moved:,}", topics=f"{made:,}"), "done")
    with reading() as read:
        return open_next(read, opened)


def asked_for() -> Sought:
    """Return the filters that the address has."""
    asked = {one.name: request.args.get(one.name, "").replace("\0", "") for one in fields(Sought)}
    asked["q"] = whole(clean_text(asked["q"]), _LONGEST_SEARCH)
    return Sought(**{name: value for name, value in asked.items() if value})


def _query(sought: Sought) -> dict[str, str]:
    return {name: value for name, value in asdict(sought).items() if value != getattr(Sought(), name)}


def _as_shown(uow: UnitOfWork, round_: Round, sought: Sought) -> list[ColumnElement[bool]]:
    """Return which opinions are meant: none that came after the page was shown. A tick names opinion and group.

    Raises:
        NothingChosen: None is ticked.
        GroupChanged: A colleague has moved some of them.
    """
    if request.form.get("all"):
        which, shown = (
            [*sought.conditions(uow.session, round_), Opinion.id <= sent_number("newest")],
            sent_number("all"),
        )
    else:
        ticks = {tuple(as_id(part) or 0 for part in one.partition(":")[::2]) for one in request.form.getlist("opinion")}
        if not 0 < len(ticks) <= PAGE_SIZE:
            raise NothingChosen
        which, shown = [tuple_(Opinion.id, func.coalesce(Opinion.group_id, 0)).in_(ticks)], len(ticks)
    if listing.count(uow.session, round_, *which)[0] != shown:
        raise GroupChanged
    return which

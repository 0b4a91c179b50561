"""The filterable list of a round's opinions, from which drafters move many into a group at once."""

from __future__ import annotations

from dataclasses import asdict

from flask import flash, redirect
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import ColumnElement, func, tuple_
from werkzeug.wrappers import Response

from saanphaen.engine import NotAuthorized, UnitOfWork
from saanphaen.web.core.composition import reading, transact
from saanphaen.web.core.inputs import Code, Many, Parameter
from saanphaen.web.core.pagination import PAGE_SIZE, offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.participation.opinions.blueprint import ROUND, blueprint
from saanphaen.web.participation.opinions.current_round import load_round_for_editing, load_round_page
from saanphaen.web.participation.opinions.inputs import RegisterQuery, number_or_zero
from saanphaen.web.participation.opinions.queue import redirect_to_next_step
from saanphaen.web.participation.opinions.topics.forms import (
    MAX_CHOICES,
    TargetTopicForm,
    flash_moved_opinions,
    topic_choices,
)
from saanphaen.workflows.participation.opinions import listing
from saanphaen.workflows.participation.opinions.answers.group_commands import group_by_object
from saanphaen.workflows.participation.opinions.answers.groups import move_to_group
from saanphaen.workflows.participation.opinions.errors import GroupChanged, NothingChosen
from saanphaen.workflows.participation.opinions.listing import NONE, OpinionFilter, as_id
from saanphaen.workflows.participation.opinions.rounds import Round, lock_round_for_editing
from saanphaen.workflows.plans.models import Opinion
from saanphaen.workflows.plans.states import OpinionState


class SelectionForm(TargetTopicForm):
    """The ticked opinions, or the number of all that match, and their new topic."""

    ticks = Many(str, name="opinion")
    select_all = Code(name="all")
    newest = Parameter(number_or_zero, default=0)


@blueprint.get(f"{ROUND}/register")
@signed_in
@describe_route(_l("Register of opinions"), expect.PLAN_STAFF_AND_REVIEWERS)
def register(cycle: str, unit: str, number: int) -> str:
    """Show a page of the opinions that match."""
    return _register_page(cycle, unit, number, SelectionForm())


def _register_page(cycle: str, unit: str, number: int, form: SelectionForm) -> str:
    with reading() as read:
        round_page = load_round_page(read, cycle, unit, number)
        criteria = RegisterQuery().criteria()
        if criteria.state != OpinionState.IN and not round_page.reads_held:
            raise NotAuthorized
        session = read.session
        round_ = round_page.round
        conditions = criteria.conditions(read.session, round_page.round)
        count, newest = listing.count_opinions(session, round_, *conditions)
        page = offset_page("page", count)
        return round_page.render(
            "register.html",
            form=form,
            sought=criteria,
            query=_url_arguments(criteria),
            part=page,
            newest=newest,
            lines=listing.list_opinions(session, round_, *conditions, skip=page.offset, limit=PAGE_SIZE)
            if count
            else [],
            subjects=listing.list_subjects(session, round_, criteria.state, limit=MAX_CHOICES),
            choices=topic_choices(read, round_page),
        )


@blueprint.post(f"{ROUND}/register")
@signed_in
@describe_route(_l("Sort selected"), expect.DRAFT_EDITORS.checked)
def put(cycle: str, unit: str, number: int) -> Response | tuple[str, int]:
    """Move the ticked opinions, or all that match, into a group or out of their groups."""
    with reading() as read:
        round_page = load_round_for_editing(read, cycle, unit, number)
        criteria = RegisterQuery().criteria()
        return_url = round_page.url("register", page=RegisterQuery().page, **_url_arguments(criteria))
    form = SelectionForm()

    def move_opinions(uow: UnitOfWork) -> tuple[int, str | None, bool, int]:
        """Return the number moved, the topic, whether it has an answer, and how many had another answer."""
        round_ = round_page.round_in(uow)
        lock_round_for_editing(uow, round_)
        conditions = _selection_conditions(uow, round_, criteria, form)
        is_answered_elsewhere = Opinion.disposition.is_not(None) & (Opinion.group_id != number_or_zero(form.into))
        already_answered = listing.count_opinions(uow.session, round_, is_answered_elsewhere, *conditions)[0]
        if form.into == NONE and not form.topic:
            return move_to_group(uow, round_, None, *conditions), None, False, 0
        group = form.group_in(uow, round_)
        return (
            move_to_group(uow, round_, group.id, *conditions),
            group.topic,
            group.disposition is not None,
            already_answered,
        )

    if not (saved := form.submit(move_opinions)):
        return _register_page(cycle, unit, number, form), form.status
    moved, topic, is_answered, already_answered = saved.result
    if already_answered and moved:
        flash(
            _(
                "%(count)s of these had an answer already. Check that they are in the right topic now.",
                count=f"{already_answered:,}",
            ),
            # the warning style
            "due",
        )
    flash_moved_opinions(moved, topic, is_answered=is_answered)
    return redirect(return_url, 303)


@blueprint.post(f"{ROUND}/by-object")
@signed_in
@describe_route(_l("Make one topic for each part"), expect.DRAFT_EDITORS)
def by_object(cycle: str, unit: str, number: int) -> Response:
    """Group all unsorted opinions by their subject."""
    with reading() as read:
        round_page = load_round_for_editing(read, cycle, unit, number)
    moved, topic_count = transact(lambda uow: group_by_object(uow, round_page.round_in(uow)))
    flash(
        _("Opinions sorted: %(count)s. Their topics: %(topics)s.", count=f"{moved:,}", topics=f"{topic_count:,}"),
        "done",
    )
    with reading() as read:
        return redirect_to_next_step(read, round_page)


def _url_arguments(criteria: OpinionFilter) -> dict[str, str]:
    return {name: value for name, value in asdict(criteria).items() if value != getattr(OpinionFilter(), name)}


def _selection_conditions(
    uow: UnitOfWork, round_: Round, criteria: OpinionFilter, form: SelectionForm
) -> list[ColumnElement[bool]]:
    """Return the conditions for the selected opinions, without any that arrived after the page was shown.

    The value of each checkbox consists of an opinion's ID and its group's ID.

    Raises:
        NothingChosen: No opinion is ticked.
        GroupChanged: A colleague has moved some of the opinions.
    """
    if form.select_all:
        conditions = [*criteria.conditions(uow.session, round_), Opinion.id <= form.newest]
        expected_count = number_or_zero(form.select_all)
    else:
        ticks = {tuple(as_id(part_text) or 0 for part_text in tick.partition(":")[::2]) for tick in form.ticks}
        if not 0 < len(ticks) <= PAGE_SIZE:
            raise NothingChosen
        conditions = [tuple_(Opinion.id, func.coalesce(Opinion.group_id, 0)).in_(ticks)]
        expected_count = len(ticks)
    if listing.count_opinions(uow.session, round_, *conditions)[0] != expected_count:
        raise GroupChanged
    return conditions

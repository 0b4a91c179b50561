"""The page on which moderators admit or withhold opinions, and reverse those decisions.

A held opinion awaits moderation, and a withheld one has been rejected. The form sends the ID of the `newest` opinion
that the page showed, so that a decision never covers opinions that arrived later.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Final

from flask import flash, redirect
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import ColumnElement, and_, true
from sqlalchemy.orm import Session
from werkzeug.wrappers import Response

from saanphaen.engine import NotAuthorized, UnitOfWork
from saanphaen.web.core.composition import Reading, composition, directory, reading, transact
from saanphaen.web.core.inputs import Code, Many, Parameter
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Choice, Form, LongText
from saanphaen.web.core.text.labels import GROUNDS
from saanphaen.web.participation.opinions import labels
from saanphaen.web.participation.opinions.blueprint import ROUND, blueprint
from saanphaen.web.participation.opinions.current_round import RoundPage, load_round_for_editing, load_round_page
from saanphaen.web.participation.opinions.inputs import RegisterQuery, number_or_zero, without_nul
from saanphaen.web.participation.opinions.queue import redirect_to_next_step
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.core.personal_data.masking import SCREENING
from saanphaen.workflows.core.personal_data.patterns import THREAT
from saanphaen.workflows.participation.opinions import listing
from saanphaen.workflows.participation.opinions.errors import (
    NothingChosen,
    OpinionChanged,
    RoundNotOpen,
    WithholdingRefused,
)
from saanphaen.workflows.participation.opinions.intake import moderation, public_text
from saanphaen.workflows.participation.opinions.intake.moderation_queue import (
    THREATS,
    UNREAD_THREAT,
    ModerationQueue,
    held_for,
    is_fully_shown,
    moderation_due_date,
)
from saanphaen.workflows.participation.opinions.models import OpinionHistoryEntry
from saanphaen.workflows.participation.opinions.rounds import Round, lock_round
from saanphaen.workflows.plans.models import Opinion
from saanphaen.workflows.plans.states import OpinionState

MODERATION_PAGE_SIZE: Final = 25
_VIEWS: Final = {
    **{state.value: Opinion.state == state for state in (OpinionState.HELD, OpinionState.WITHHELD, OpinionState.IN)},
    "threats": THREATS,
}


class QueueQuery(RegisterQuery):
    """The page and the filters of the moderation queue."""

    why = Parameter(without_nul, default="")  # a reason for holding
    burst = Parameter(without_nul, default="")  # the label of a flood of submissions

    def filters(self) -> dict[str, str]:
        """Return the filters that are set."""
        state = self.state if self.state in _VIEWS else OpinionState.HELD.value
        filters = {"state": state, "why": self.why, "burst": self.burst, "same": self.same, "q": self.q}
        return {name: value for name, value in filters.items() if value}


class DecisionForm(Form):
    """The selected rows and the decision about them. Only withholding needs a ground and a reason."""

    ground = Choice[str](_l("Grounds (shown to the sender)"), GROUNDS, required=False, one_of=True, empty="")
    reason = LongText(_l("Reason, for the record"), limit=MAX_REASON_LENGTH, required=False, one_of=True, height=2)
    act = Code()
    ticks = Many(without_nul, name="line")
    select_all_count = Parameter(number_or_zero, default=0, name="all")
    newest = Parameter(number_or_zero, default=0)


@blueprint.get(f"{ROUND}/held")
@signed_in
@describe_route(_l("Held for review"), expect.PLAN_STAFF_AND_AUDITORS)
def held(cycle: str, unit: str, number: int) -> str:
    """Show a page of the moderation queue, with each row's reason for being held and its due date."""
    with reading() as read:
        round_page = load_round_page(read, cycle, unit, number)
        if not round_page.reads_held:
            raise NotAuthorized
        return _render_queue(read, round_page, DecisionForm())


@blueprint.post(f"{ROUND}/held")
@signed_in
@describe_route(_l("Review selected"), expect.PLAN_DRAFTERS.checked)
def judge(cycle: str, unit: str, number: int) -> Response | tuple[str, int]:
    """Admit or withhold the ticked rows, or all matching opinions, unless they have changed."""
    with reading() as read:
        round_page = load_round_for_editing(read, cycle, unit, number, allow_ended=True)
        return_url = round_page.url("held", page=QueueQuery().page, **QueueQuery().filters())
        form = DecisionForm()
        if not form.validate():
            return _render_queue(read, round_page, form), form.status
    error_message = ""
    try:
        flash(transact(lambda uow: _apply_decision(uow, round_page.round_in(uow), form)), "done")
    except NothingChosen:
        error_message = _("Select at least one row.")
        status = 422
    except WithholdingRefused:
        message = _("To withhold, choose a ground and write a reason of at most 5,000 characters.")
        form.add_error("reason" if form.ground else "ground", message)
        status = 422
    except OpinionChanged:
        error_message = _("Some of these opinions have changed in the meantime, so nothing was done. Look again.")
        status = 409
    except RoundNotOpen:
        error_message = _("The answers are closed: nothing can be admitted, and withholding is final.")
        status = 409
    else:
        with reading() as read:
            query = QueueQuery().filters()
            is_done = (
                query["state"] == OpinionState.HELD
                and not listing.count_opinions(
                    read.session, round_page.round, *_filter_conditions(read.session, round_page.round, query)
                )[0]
            )
            return redirect_to_next_step(read, round_page) if is_done else redirect(return_url, 303)
    with reading() as read:
        return _render_queue(read, load_round_page(read, cycle, unit, number), form, error_message), status


def moderation_helpers(read: Reading, round_: Round) -> dict[str, Callable[..., object]]:
    """Return the template helpers that highlight sensitive text, propose public texts and calculate due dates."""
    return {
        "pieces": SCREENING.split_by_data_kind,
        "proposed": public_text.public_text_masker(read.session, round_),
        "due_on": partial(moderation_due_date, read.session, round_, days=composition().settings.release_days),
        "is_over": day_of(read.now).__gt__,
    }


def _filter_conditions(session: Session, round_: Round, query: dict[str, str]) -> list[ColumnElement[bool]]:
    _state, *text_conditions = listing.OpinionFilter(q=query.get("q", ""), same=query.get("same", "")).conditions(
        session, round_
    )
    conditions: list[ColumnElement[bool]] = [_VIEWS[query["state"]], *text_conditions]
    if "why" in query:
        conditions.append(held_for(query["why"]))
    if "burst" in query:
        conditions.append(Opinion.burst == query["burst"])
    return conditions


def _select_all_condition(query: dict[str, str]) -> ColumnElement[bool]:
    """Return the condition for "select all". It includes unread threats only if the user has filtered for them."""
    return true() if query.get("why") == THREAT else ~UNREAD_THREAT


def _render_queue(read: Reading, round_page: RoundPage, form: DecisionForm, error_message: str = "") -> str:
    session = read.session
    round_ = round_page.round
    query = QueueQuery().filters()
    conditions = _filter_conditions(session, round_, query)
    count, newest = listing.count_opinions(session, round_, *conditions)
    conditions.append(Opinion.id <= newest)
    queue = ModerationQueue(session, round_, *conditions, split_floods="burst" in query)
    page = offset_page("page", queue.count_lines(), size=MODERATION_PAGE_SIZE)
    actions = listing.list_actions(
        session, round_, OpinionHistoryEntry.act.in_(labels.MODERATION_ACTIONS), limit=MODERATION_PAGE_SIZE
    )
    counts = listing.count_each(session, round_, {**_VIEWS, "swept": and_(*conditions, _select_all_condition(query))})
    return round_page.render(
        "held.html",
        query=query,
        count=count,
        newest=newest,
        swept=counts.pop("swept"),
        views=counts,
        part=page,
        lines=queue.lines(skip=page.offset, limit=MODERATION_PAGE_SIZE),
        was_read=is_fully_shown,
        wrong=error_message,
        form=form,
        history_entries=actions,
        names=directory().names_of(session, {action.actor for action in actions}),
        **moderation_helpers(read, round_),
    )


def _apply_decision(uow: UnitOfWork, round_: Round, form: DecisionForm) -> str:
    """Apply the submitted decision to the selected opinions, and return the message for the user."""
    lock_round(uow.session, round_)
    query = QueueQuery().filters()
    action = form.act
    was_shown = Opinion.id <= form.newest
    queue = ModerationQueue(
        uow.session, round_, *_filter_conditions(uow.session, round_, query), was_shown, split_floods="burst" in query
    )
    ticks = set(form.ticks)
    select_all_count = form.select_all_count
    if (
        action not in {"in", "release", "withhold"}
        or len(ticks) > MODERATION_PAGE_SIZE
        or not (ticks or select_all_count)
    ):
        raise NothingChosen
    ids_by_tick = queue.selected_opinion_ids(ticks)
    select_all_ids = queue.ids(_select_all_condition(query)) if select_all_count else []
    if len(ids_by_tick) != len(ticks) or len(select_all_ids) != select_all_count:
        raise OpinionChanged
    ids = sorted(set(select_all_ids).union(*ids_by_tick.values()))
    if action == "withhold":
        read_individually = [row_ids[0] for row_ids in ids_by_tick.values() if len(row_ids) == 1]
        count = moderation.withhold(uow, round_, ids, form.ground, form.reason, read_individually=read_individually)
        return str(_("Opinions withheld: %(count)s.", count=f"{count:,}"))
    count = moderation.admit_opinions(uow, round_, ids)
    read_counts = {
        row_ids[0]: len(row_ids)
        for tick, row_ids in ids_by_tick.items()
        if action == "release" and is_fully_shown(tick)
    }
    result = public_text.release_as_proposed(uow, round_, list(read_counts), was_shown)
    messages = [
        _("Opinions admitted: %(count)s. Published: %(public)s.", count=f"{count:,}", public=f"{result.shown:,}")
    ]
    has_unread = action == "release" and sum(read_counts.values()) < len(ids)
    if has_unread:
        messages.append(_("Only texts that you tick one by one are published, and never bulk submissions or threats."))
    if result.refused:
        messages.append(_("Some texts need editing before they can be published."))
    if has_unread or result.refused:
        messages.append(_("To read and publish the rest, open “%(page)s” in the register.", page=_("Publish texts")))
    return " ".join(messages)

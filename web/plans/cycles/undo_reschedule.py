"""Undoes a rescheduling in a planning cycle's calendar, on the page that withdraws entries.

Restoring a date can move many tasks and close an intake, so the user also confirms the list of these effects.
"""

from __future__ import annotations

from functools import partial
from typing import Final

from flask import abort, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, directory, reading
from saanphaen.web.core.forms.confirm_effects import Question, transact_with_what_follows
from saanphaen.web.core.inputs import Code, QueryOrAction
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.formatting import date_time, short_date
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.withdrawals.kinds import Entry, Withdrawable
from saanphaen.web.core.withdrawals.views import withdrawal_page
from saanphaen.web.plans.cycles.rescheduling import load_reschedulable_cycle
from saanphaen.web.plans.cycles.views import blueprint, calendar
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.plans.models import Cycle, CycleDue, CycleRescheduling
from saanphaen.workflows.plans.process.action_preview import rescheduling_effects
from saanphaen.workflows.plans.process.undo_reschedule import (
    ConsequenceKind,
    DateFollowed,
    latest_reschedulings,
    undo_rescheduling,
)
from saanphaen.workflows.processes.calendar_steps import CALENDAR_NAMES


class SelectedRescheduling(QueryOrAction):
    """The rescheduling that a link selects."""

    linked = Code(name="reissue")


@blueprint.get("/<code>/calendar/withdraw")
@signed_in
@describe_route(_l("Form for withdrawing a schedule change"), expect.CYCLE_MANAGERS)
def withdraw(code: str) -> str | tuple[str, int]:
    """Show what undoing a rescheduling will change, or the calendar if none is selected."""
    rescheduling_id = _find_latest_id(code, SelectedRescheduling().linked)
    return withdrawal_page(RESCHEDULING.name, rescheduling_id) if rescheduling_id else calendar(code)


def _find_latest_id(code: str, selected: str) -> int | None:
    with reading() as read:
        cycle, _page = load_reschedulable_cycle(read, code)
        changes = latest_reschedulings(read.session, cycle)
        return next((change.id for change, _date in changes if str(change.id) == selected), None)


def _load(read: Reading, rescheduling_id: int) -> Entry:
    rescheduling = read.session.get(CycleRescheduling, rescheduling_id)
    if rescheduling is None or rescheduling.withdraws is not None:
        abort(404)
    date = read.session.get_one(CycleDue, rescheduling.due_id)
    code = read.session.get_one(Cycle, date.cycle_id).code
    _cycle, page = load_reschedulable_cycle(read, code)
    titles = {unit.unit: translated(unit.title) for unit in page.units}
    url = url_for("cycles.calendar", code=code)

    def undo(uow: UnitOfWork, reason: str) -> None:
        undo_rescheduling(uow, code, rescheduling_id, reason=reason)

    def submit(reason: str) -> None:
        transact_with_what_follows(
            partial(undo, reason=reason),
            further=partial(rescheduling_effects, code),
            question=Question(_("Withdraw a schedule change"), _("Withdraw the schedule change"), back=url),
            always=True,
        )

    return Entry(
        action=_("Withdraw the schedule change"),
        name=_describe_change(rescheduling, date, titles.get(date.unit, "")),
        url=url,
        done=_("The schedule change is withdrawn, and the previous date applies again."),
        withdraw=undo,
        submit=submit,
        consequences=[
            _(
                "The previous date is restored, provided nobody has acted on the new one. "
                "Both stay in the schedule history."
            ),
            _("You will see the affected tasks before anything changes."),
        ],
        describe_error=_describe_error,
    )


def _describe_change(rescheduling: CycleRescheduling, date: CycleDue, unit: str) -> str:
    """Describe a rescheduling by its step, its unit, and its old and new date."""
    days = _("from %(old)s to %(new)s", old=short_date(rescheduling.old_due), new=short_date(rescheduling.new_due))
    return " · ".join(filter(None, (translated(CALENDAR_NAMES.get(date.step, date.step)), unit, str(days))))


def _describe_error(error: DomainError) -> str:
    if not isinstance(error, DateFollowed):
        return ""
    consequence = error.followed
    with reading() as read:
        actor_name = directory().names_of(read.session, [consequence.by or ""]).get(consequence.by or "", "")
    facts = {"name": translated(consequence.name), "who": actor_name, "when": date_time(consequence.at)}
    if consequence.event_kind is ConsequenceKind.ANOTHER_DATE:
        return str(
            _("The change can no longer be withdrawn: the date was rescheduled on %(when)s. %(who)s", **facts).strip()
        )
    if consequence.event_kind is ConsequenceKind.DONE:
        return str(
            _("The change can no longer be withdrawn: “%(name)s” was finished on %(when)s. %(who)s", **facts).strip()
        )
    return str(_("The change can no longer be withdrawn: the inputs of “%(name)s” were closed on %(when)s.", **facts))


RESCHEDULING: Final = Withdrawable("rescheduling", _load)

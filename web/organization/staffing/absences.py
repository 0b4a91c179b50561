"""The page on which users record an absence with a substitute, or return early.

If the substitute leaves their own position, the absence is cut short, and its remaining days are a "gap". The URL
argument `gap` names an absence whose gap is to be covered, and `instead` one that is to get another substitute. Flash
messages use the style "done" for success and "due" for a warning.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from typing import Final

from flask import abort, flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from typing_extensions import override
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, directory, reading, transact
from saanphaen.web.core.display.acting_orders import cover_gap_message_for_absentee
from saanphaen.web.core.forms.date_ranges import RECENT_DATE_LIMITS, limit_years_from_today
from saanphaen.web.core.forms.people_picker import People, holders_of
from saanphaen.web.core.inputs import Parameter, QueryOrAction
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import (
    Form,
    LongText,
    PastDay,
    PlannedDay,
    Search,
    Text,
)
from saanphaen.web.core.task_forms.date_limits import DAYS_PER_YEAR
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.web.organization.staffing.absence_command import RecordAbsence, end_and_notify
from saanphaen.web.organization.staffing.absence_notices import (
    absent_substitute_warnings,
    covered_work_warnings,
    recent_absences,
)
from saanphaen.web.organization.staffing.barred_signers import (
    warnings_about_eligible_substitutes,
)
from saanphaen.web.organization.staffing.confirmations import confirm_applied
from saanphaen.web.organization.staffing.forms import (
    EndTermForm,
    conflicting_order_message,
    eligibility_end_message,
)
from saanphaen.web.organization.staffing.permissions import may_staff
from saanphaen.web.organization.staffing.substitutes import describe_acting_order
from saanphaen.web.organization.staffing.views import blueprint
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.organization.delegation.absences import (
    absences_ended_by_return,
    absences_of,
    coverable_positions,
    first_uncovered_period,
    orders_without_absence,
    period_cut_from_absence,
    positions_held_by,
    uncovered_positions,
)
from saanphaen.workflows.organization.delegation.moved_tasks import move_tasks_of
from saanphaen.workflows.organization.delegation.pending_moves import are_tasks_moving
from saanphaen.workflows.organization.errors import AbsenceRefused, OrderRefused, PeriodRefused, UnknownRecord
from saanphaen.workflows.organization.models import Absence
from saanphaen.workflows.organization.positions.dates import end_of_day, last_day, start_of_day
from saanphaen.workflows.organization.positions.substitutes import eligible_now_or_later
from saanphaen.workflows.organization.roles import role_of, split_group

# The form field at which to show each `why` code of a refused absence.
_FIELD_BY_REASON: Final = {
    "period": "end",
    "beyond": "end",
    "twice": "start",
    "taken": "start",
    "substitute": "substitute",
    "both_away": "substitute",
    "number": "number",
}


class AbsenceQuery(QueryOrAction):
    """The absence whose gap is to be covered, or that is to get another substitute."""

    gap = Parameter(int)
    instead = Parameter(int)


class AbsenceForm(Form):
    """Hands the user's work to a substitute. The head of an office needs an order for that."""

    # Inputs are named `v:<field>`, like those of task forms.
    name_prefix = "v:"
    html_id = "go"

    # A limit with `ask` only makes the user confirm an unusual date. "=start" refers to the field `start`.
    start = PlannedDay(
        _l("First day"),
        within={
            "earliest": [limit_years_from_today(-60), limit_years_from_today(-1, ask=True)],
            "latest": [limit_years_from_today(10), limit_years_from_today(1, ask=True)],
        },
    )
    end = PlannedDay(
        _l("Last day"),
        within={
            "earliest": "=start",
            "latest": [limit_years_from_today(10), {"day": "=start", "days": DAYS_PER_YEAR, "ask": True}],
        },
    )
    substitute = Search(
        _l("Substitute"),
        hint=_l(
            "Listed by rank. You can choose the next rank if nobody in the first is available, or all of them "
            "have worked on a plan."
        ),
    )
    reason = LongText(
        _l("Reason"),
        limit=MAX_REASON_LENGTH,
        hint=_l("Colleagues may read it; for example: leave, training, field work."),
    )
    number = Text(_l("Number of the order"), limit=100, required=False, folded=True)
    dated = PastDay(_l("Date of the order"), required=False, within=RECENT_DATE_LIMITS, folded=True)

    def __init__(self, read: Reading, initial: Mapping[str, object] | None = None) -> None:
        super().__init__(initial)
        self.held = positions_held_by(read.session, current_user.person_id, read.now)
        if _heads_office(self.held):
            self.change("substitute", label=_("Who acts in your place"))
            self.change("number", required=True, folded=False)
            self.change("dated", folded=False)

    @override
    def people(self, read: Reading, /) -> People:
        person_id = current_user.person_id
        return holders_of(
            read,
            eligible_now_or_later(read.session, self.held, read.now, unavailable_people=[person_id]),
            without=[person_id],
        )

    @override
    def questions(self, read: Reading, /) -> list[str]:
        """Say before saving which work stays uncovered. The command refuses a substitute who can cover nothing."""
        start = max(start_of_day(self.start), read.now)
        person_id = current_user.person_id
        coverable = coverable_positions(read.session, person_id, self.substitute, start)
        if not coverable:
            return super().questions(read)
        uncovered = uncovered_positions(read.session, person_id, self.substitute, start, about_to_cover=coverable)
        questions = [*super().questions(read), *([_uncovered_message(read, uncovered)] if uncovered else [])]
        return [*questions, *covered_work_warnings(read, person_id, start, end_of_day(self.end))]

    @override
    def show_refusal(self, error: DomainError) -> None:
        if not isinstance(error, AbsenceRefused | OrderRefused | PeriodRefused):
            super().show_refusal(error)
            return
        reason = str(error.facts.get("why", "period" if isinstance(error, PeriodRefused) else "substitute"))
        describe = {"beyond": eligibility_end_message, "taken": conflicting_order_message}.get(reason)
        self.add_error(
            _FIELD_BY_REASON.get(reason, "substitute"), describe(error) if describe else _refusal_message(reason)
        )


@blueprint.get("/away")
@signed_in
@describe_route(_l("Your absences and substitutes"), expect.ANY_USER, heading="account")
def away() -> str:
    """Show the user's absences and substitutes, with the form for a new absence."""
    with reading() as read:
        previous = _absence_to_replace(read) or _own_absence(read, AbsenceQuery().gap)
        if previous is None:
            return _page(read, AbsenceForm(read))
        gap = first_uncovered_period(read.session, previous, read.now) if AbsenceQuery().gap else None
        start, end = gap or (previous.valid_from, previous.valid_to)
        if end is None or end <= read.now:
            return _page(read, AbsenceForm(read))
        days = {"start": bangkok_date(max(start, read.now)), "end": last_day(end)}
        return _page(read, AbsenceForm(read, {**days, "reason": previous.reason}))


@blueprint.post("/away")
@signed_in
@describe_route(_l("Name a substitute for an absence"), expect.ANY_USER.checked, heading="account")
def go() -> str | tuple[str, int] | Response:
    """Record an absence, and hand the user's work to the substitute for its period."""
    with reading() as read:
        form = AbsenceForm(read)
        replaced = _absence_to_replace(read)

    def command() -> RecordAbsence:
        return RecordAbsence(
            current_user.person_id,
            form.substitute,
            form.start,
            form.end,
            form.reason,
            form.number,
            form.dated,
            instead=replaced.id if replaced else None,
            end_reason=str(_("another substitute was named")) if replaced else "",
        )

    saved = form.submit_change(command, back=url_for("staffing.away"))
    if not saved:
        with reading() as read:
            return _page(read, form), form.status
    confirm_applied(command(), saved.result)
    return redirect(url_for("staffing.away"), code=303)


@blueprint.post("/away/<int:absence_id>/end")
@signed_in
@describe_route(_l("Come back earlier"), expect.NO_FOREIGN_RECORD, heading="account")
def back(absence_id: int) -> Response:
    """End an absence early, or cancel it."""

    def record_return(uow: UnitOfWork) -> tuple[bool, bool, bool]:
        """Return whether the absence had begun, other orders let somebody act for the user, and tasks are to come."""
        session = uow.session
        now = uow.now
        person_id = current_user.person_id
        absences = absences_ended_by_return(session, person_id, absence_id, now)
        had_begun = absences[0].valid_from <= now
        for absence in absences:
            end_and_notify(uow, absence, now, str(_("came back") if had_begun else _("cancelled")))
        for absence in absences:
            move_tasks_of(uow, absence)
        other_orders = orders_without_absence(session, positions_held_by(session, person_id, now), now)
        return had_begun, bool(other_orders), are_tasks_moving(session, person_id)

    try:
        had_begun, has_other_orders, has_tasks_to_come = transact(record_return)
    except UnknownRecord:
        abort(404)
    except PeriodRefused:
        abort(409)
    if not had_begun:
        flash(_("The planned absence is cancelled."), "done")
    elif has_other_orders:
        flash(_("Your absence is over, but orders still let others act for you: see below, and end them there."), "due")
    elif has_tasks_to_come:
        flash(_("Welcome back: your absence is over."), "done")
    else:
        flash(_("Welcome back: your work is yours again."), "done")
    return redirect(url_for("staffing.away"), code=303)


def _own_absence(read: Reading, absence_id: int | None) -> Absence | None:
    absences = absences_of(read.session, current_user.person_id) if absence_id else ()
    return next((absence for absence in absences if absence.id == absence_id), None)


def _absence_to_replace(read: Reading) -> Absence | None:
    """Return the user's unexpired absence for which the request names another substitute."""
    absence = _own_absence(read, AbsenceQuery().instead)
    return (
        absence
        if absence and absence.valid_to is not None and absence.valid_to > max(read.now, absence.valid_from)
        else None
    )


def _planned_ends(read: Reading, absences: Sequence[Absence]) -> dict[int, dt.datetime]:
    """Return the planned end of each absence whose planned period is not over, even if its substitute has left."""
    planned = {
        absence.id: (period_cut_from_absence(read.session, absence) or (absence.valid_from, absence.valid_to))
        for absence in absences
    }
    return {key: end for key, (start, end) in planned.items() if end is not None and end > max(start, read.now)}


def _current_absence(read: Reading, absences_not_ended: Sequence[Absence]) -> Absence | None:
    """Return the absence from which the user would return now: the one with an active substitute, or the newest."""
    begun = [absence for absence in absences_not_ended if absence.valid_from <= read.now]
    running = [absence for absence in begun if absence.valid_to is not None and absence.valid_to > read.now]
    return next(iter(running or begun), None)


def _page(read: Reading, form: AbsenceForm) -> str:
    from saanphaen.web.organization.staffing.absence_activity import substitute_activities

    person_id = current_user.person_id
    absences = absences_of(read.session, person_id)
    positions = positions_held_by(read.session, person_id, read.now)
    orders = orders_without_absence(read.session, positions, read.now)
    names = directory().names_of(read.session, {absence.substitute_id for absence in absences}) if absences else {}
    gaps = {
        absence.id: (*days, cover_gap_message_for_absentee(names.get(absence.substitute_id, "–"), days[0]))
        for absence in absences
        if (days := first_uncovered_period(read.session, absence, read.now))
    }
    planned = _planned_ends(read, absences)
    activities = substitute_activities(read, person_id, absences, orders)
    return render_template(
        "staffing/away.html",
        absences=absences,
        names=names,
        now=read.now,
        form=form,
        are_tasks_moving=are_tasks_moving(read.session, person_id),
        activities=activities,
        has_news=bool(recent_absences(absences, read.now)) and any(activity.steps for activity in activities),
        order_numbers={absence.id: canonical(absence.number) for absence in absences if absence.number},
        heads_office=_heads_office(positions),
        gaps=gaps,
        uncovered=_uncovered_messages(read, absences),
        planned_ends=planned,
        current=_current_absence(read, [absence for absence in absences if absence.id in planned]),
        orders=[
            (order, describe_acting_order(read, order), may_staff(read, order.position, delegating=True))
            for order in orders
        ],
        barred_signer_warnings=warnings_about_eligible_substitutes(read, positions, unavailable_people=[person_id]),
        replaced=_absence_to_replace(read),
        covers_gap=bool(AbsenceQuery().gap),
        end_forms={order.id: EndTermForm("order", order.id, _("came back")) for order in orders},
    )


def _uncovered_messages(read: Reading, absences: Sequence[Absence]) -> dict[int, str]:
    """Return the warning for each present or future absence that leaves a position or some days uncovered."""
    messages = {}
    for absence in absences:
        start = max(absence.valid_from, read.now)
        if absence.valid_to is not None and absence.valid_to <= start:
            continue
        warnings = absent_substitute_warnings(read, absence)
        if positions := uncovered_positions(read.session, absence.person_id, absence.substitute_id, start):
            warnings.append(_uncovered_message(read, positions))
        if warnings:
            messages[absence.id] = " ".join(warnings)
    return messages


def _uncovered_message(read: Reading, positions: Sequence[str]) -> str:
    message = _(
        "Nobody covers your work as %(positions)s, because this colleague may not act in that position. Its tasks "
        "wait for your return, unless you name somebody else.",
        positions=", ".join(directory().group_titles(read.session, positions).values()),
    )
    return str(message)


def _heads_office(positions: Sequence[str]) -> bool:
    """Return whether these positions include the head of an office, whose substitute needs an acting order."""
    return any(role_of(split_group(position)[0]).has_single_holder for position in positions)


def _refusal_message(reason: str) -> str:
    texts = {
        "period": _("The last day must not be before the first, nor in the past."),
        "twice": _(
            "You already have an absence on these dates. For another colleague choose “Name somebody else” above."
        ),
        "both_away": _("This colleague is away then, too. Choose another."),
        "number": _("You head an office: enter the number of the order."),
    }
    return str(texts.get(reason, _("On these days the rule of who may act for whom does not allow this colleague.")))

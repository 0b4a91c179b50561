"""The forms that appoint, let act by order and end a term, and at which field a refusal is told."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from functools import cache

from flask import request
from flask_babel import gettext as _

from web.core.composition import Reading, directory, reading
from web.core.forms.confirm_questions import read_answers
from web.core.forms.page_forms import (
    ON_A_PAPER,
    choice_field,
    choices,
    date_field,
    last_administrator_words,
    page_form,
    person_field,
    reason_field,
    schema,
    text_field,
)
from web.core.forms.people_picker import anybody, holders_of
from web.core.http.preferences import select_locale
from web.core.task_forms import TaskForm
from web.core.task_forms.schema import FormSchema, set_apart
from web.core.task_forms.values import Raw
from web.core.text.formatting import bangkok_date, long_date, period
from web.organization.staffing.periods import period_fields
from web.organization.staffing.substitutes import who_acts
from workflows.core.errors import DomainError
from workflows.organization.approvals.lifecycle import RequestOutdated
from workflows.organization.errors import (
    AdministratorNeeded,
    OfficeRefused,
    OrderRefused,
    PeriodRefused,
    PositionTaken,
    StaffingRefused,
)
from workflows.organization.models import ActingOrder
from workflows.organization.positions.acting_orders import ActingKind
from workflows.organization.positions.dates import last_day
from workflows.organization.positions.substitutes import able_from_now_on, holders_at
from workflows.organization.roles import role_of, split_group


def position_forms(read: Reading, position: str) -> dict[str, TaskForm]:
    """Return the forms for changing who is in a position, by what they do."""
    locale, near = select_locale(), [split_group(position)[1]]
    there = holders_at(read.session, position, read.now)
    able = able_from_now_on(read.session, [position], read.now, without=there)
    return {
        "appoint": page_form(read, _appointment(locale), people=anybody(read, near=near, left=True)),
        "order": page_form(read, set_apart(_order(locale)), people=holders_of(read, able, without=there)),
        "end": page_form(read, _end(locale)),
    }


@cache
def _appointment(_locale: str) -> FormSchema:
    return schema("appointment", person_field("person", _("Person")), title_field(), *period_fields())


def title_field() -> dict[str, object]:
    """Return the field `title`, of the job."""
    hint = _("For example: นักวิเคราะห์นโยบายและแผนชำนาญการ")
    return text_field("title", _("Job title"), hint=hint, required=False, longest=200)


@cache
def _order(_locale: str) -> FormSchema:
    kinds = [
        (
            ActingKind.IN_PLACE.value,
            str(_("in place of the holder, when the position is vacant or the holder is unavailable")),
        ),
        (ActingKind.ON_BEHALF.value, str(_("on behalf of the holder, who delegates"))),
    ]
    return schema(
        "acting-order",
        person_field("person", _("Person")),
        {**choice_field("kind", _("How the person acts"), values=choices(kinds)), "type": "radio"},
        text_field("number", _("Number of the order"), hint=_("For example: 2145/2567"), longest=100),
        date_field("dated", _("Date of the order"), within=ON_A_PAPER),
        *period_fields(),
    )


@cache
def _end(_locale: str) -> FormSchema:
    return schema("end-of-term", reason_field(_("Reason")))


def stored_values(form: TaskForm, variables: Mapping[str, object], typed: Raw) -> Mapping[str, object]:
    """Read a form that an earlier release stored as a request. Its plausibility questions are not asked again.

    Raises:
        RequestOutdated: The form is no longer valid.
    """
    bound, _questions = read_answers(form, variables, typed)
    if bound.errors:
        raise RequestOutdated
    return bound.values


def refusal(refused: DomainError) -> tuple[str, str]:
    """Return beside which field, and in which words, a refusal is told."""
    if isinstance(refused, AdministratorNeeded):
        return "reason", last_administrator_words()
    if isinstance(refused, PositionTaken):
        return "person", taken_words(refused)
    if isinstance(refused, PeriodRefused):
        return ("reason", str(_("This has ended already."))) if request.form.get("act") == "end" else (
            "end", str(_("The last day must not come before the first.")),
        )  # fmt: skip
    if isinstance(refused, OrderRefused):
        return ("end", beyond_words(refused)) if refused.facts.get("why") == "beyond" else _refusal_of_order(refused)
    words = {
        StaffingRefused: _(
            "This transferred the person to another office. Only someone in charge of both offices can undo it."
        ),
        OfficeRefused: _("The office is closed. Open it again first."),
    }
    return "person", str(words.get(type(refused)) or _("This person cannot be chosen."))


def _refusal_of_order(refused: OrderRefused) -> tuple[str, str]:
    if refused.facts.get("why") == "date":
        since = dt.datetime.fromisoformat(str(refused.facts["since"]))
        day = long_date(bangkok_date(since - dt.timedelta.resolution) + dt.timedelta(days=1))  # the first whole one
        return "start", str(_("This person may act here from %(date)s on. Choose that day or a later one.", date=day))
    if refused.facts.get("why") == "office":
        return "person", str(_("Only people of the same office act in this position. Choose another."))
    if refused.facts.get("why") == "vacant":
        return "kind", str(
            _(
                "Nobody holds this position in that time who could delegate. "
                "For a vacant position choose acting in the place of the holder."
            )
        )
    if refused.facts.get("why") == "taken":
        return "start", in_place_words(refused)
    if refused.facts.get("why") == "there":
        return "person", str(
            _("This person holds this position or acts in it in that time already. Choose another, or other days.")
        )
    return "number", str(_("An order needs its number."))


def in_place_words(refused: DomainError) -> str:
    """Return who is in the place of the holder on the days that were typed, and what to do."""
    with reading() as read:
        who = who_acts(read, read.session.get_one(ActingOrder, refused.facts["order"]))
    said = _("Another person acts in the place of the holder in that time. End that order, or choose other days.")
    return f"{said} ({who})"


def beyond_words(refused: DomainError) -> str:
    """Return on which day the position ends of somebody who was to act for longer."""
    until = dt.datetime.fromisoformat(str(refused.facts["until"]))
    words = _(
        "The position by which this person may act here ends on %(date)s. "
        "Choose a last day up to then, or another person.",
        date=long_date(last_day(until) or until),
    )
    return str(words)


def taken_words(refused: PositionTaken) -> str:
    """Return who holds a position in the time that was typed, and from when to when."""
    by, since, until = (refused.facts.get(fact) for fact in ("by", "since", "until"))
    with reading() as read:
        name = directory().names_of(read.session, [str(by)]).get(str(by), "–")
    role = split_group(str(refused.facts.get("position")))[0]
    if until is None and request.form.get("act") in {"appoint", "move"} and role_of(role).sole:
        return str(
            _(
                "%(who)s holds this position. To replace them, choose “Name a successor” on the position page.",
                who=name,
            )
        )
    when = period(since, until if isinstance(until, dt.datetime) else None) if isinstance(since, dt.datetime) else ""
    return str(
        _(
            "%(who)s holds this position in that time (%(when)s). Choose other days, or correct the dates there first.",
            who=name,
            when=when,
        )
    )

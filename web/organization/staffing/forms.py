"""The forms for appointments, acting orders and ending a term, and the field messages for their errors.

An acting order lets somebody do the work of a position that they do not hold. Several forms share one page, so
`instance` keeps their HTML ids unique, and the request's `act` field says which form was sent.
"""

from __future__ import annotations

import datetime as dt
from abc import ABC, abstractmethod
from typing import Any

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.web.core.composition import Reading, directory, reading
from saanphaen.web.core.error_pages.user_messages import user_message
from saanphaen.web.core.forms.date_ranges import RECENT_DATE_LIMITS
from saanphaen.web.core.forms.people_picker import People, anybody, holders_of
from saanphaen.web.core.record_forms import (
    Choice,
    Form,
    LongText,
    PastDay,
    Search,
    Text,
)
from saanphaen.web.core.text.formatting import bangkok_date, long_date, period
from saanphaen.web.organization.staffing.confirmations import confirm_applied
from saanphaen.web.organization.staffing.inputs import StaffingAction
from saanphaen.web.organization.staffing.periods import FirstDay, date_check_variables, open_end_field
from saanphaen.web.organization.staffing.substitutes import describe_acting_order
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.organization.errors import (
    AddressDiffers,
    AdministratorNeeded,
    OfficeRefused,
    OrderRefused,
    PeriodRefused,
    PositionTaken,
    StaffingRefused,
)
from saanphaen.workflows.organization.models import ActingOrder
from saanphaen.workflows.organization.positions.acting_orders import ActingKind
from saanphaen.workflows.organization.positions.dates import last_day
from saanphaen.workflows.organization.positions.substitutes import eligible_now_or_later, holders_at
from saanphaen.workflows.organization.roles import role_of, split_group
from saanphaen.workflows.organization.staffing.appointments import AppointPerson, IssueActingOrder
from saanphaen.workflows.organization.staffing.preview import StaffingCommand
from saanphaen.workflows.organization.staffing.term_commands import EndTerm


class StaffingForm(Form, ABC):
    """A form that submits a staffing command."""

    # Inputs are named `v:<field>`, like those of task forms.
    name_prefix = "v:"

    @abstractmethod
    def command(self) -> StaffingCommand[Any]:
        """Return the command for a valid form."""

    def save(self, *, back: str = "") -> bool:
        """Submit the command as `submit_change` does, and flash its confirmation if it is applied at once."""
        saved = self.submit_change(self.command, back=back)
        if saved:
            confirm_applied(self.command(), saved.result)
        return saved is not None

    @override
    def show_refusal(self, error: DomainError) -> None:
        self.add_error(*staffing_field_error(error))


def title_field() -> Text:
    """Return the field for a job title."""
    hint = _l("For example: นักวิเคราะห์นโยบายและแผนชำนาญการ")
    return Text(_l("Job title"), limit=200, required=False, hint=hint)


def reason_field(*, required: bool = True) -> LongText:
    """Return the field for the reason of a change."""
    return LongText(_l("Reason"), limit=MAX_REASON_LENGTH, required=required, stored=False)


class AppointmentForm(StaffingForm):
    """Appoints somebody to a position. A link can suggest the `person`."""

    person = Search(_l("Person"))
    title = title_field()
    start = FirstDay(_l("From"))
    end = open_end_field()

    def __init__(self, read: Reading, position: str, person: str | None = None) -> None:
        super().__init__({**date_check_variables(read), "start": bangkok_date(read.now), "person": person})
        self.position = position

    @override
    def people(self, read: Reading, /) -> People:
        # People of the position's own unit come first, and people who have left can be chosen too.
        return anybody(read, near=[split_group(self.position)[1]], left=True)

    @override
    def command(self) -> AppointPerson:
        return AppointPerson(
            position=self.position, person=self.person, start=self.start, end=self.end, title=self.title
        )


class ActingOrderForm(StaffingForm):
    """Records an order by which somebody acts in a position."""

    person = Search(_l("Person"))
    kind = Choice(
        _l("How the person acts"),
        {
            ActingKind.IN_PLACE.value: _l(
                "in place of the holder, when the position is vacant or the holder is unavailable"
            ),
            ActingKind.ON_BEHALF.value: _l("on behalf of the holder, who delegates"),
        },
        radio=True,
    )
    number = Text(_l("Number of the order"), limit=100, hint=_l("For example: 2145/2567"))
    dated = PastDay(_l("Date of the order"), within=RECENT_DATE_LIMITS)
    start = FirstDay(_l("From"))
    end = open_end_field()

    def __init__(self, read: Reading, position: str) -> None:
        self.position = position
        self.holders = holders_at(read.session, position, read.now)
        kind = None if self.holders else ActingKind.IN_PLACE.value  # the only kind for a vacant position
        super().__init__(
            {**date_check_variables(read), "start": bangkok_date(read.now), "kind": kind}, instance="order"
        )

    @override
    def people(self, read: Reading, /) -> People:
        eligible = eligible_now_or_later(read.session, [self.position], read.now, unavailable_people=self.holders)
        return holders_of(read, eligible, without=self.holders)

    @override
    def command(self) -> IssueActingOrder:
        kind = ActingKind(self.kind)
        return IssueActingOrder(
            position=self.position,
            person=self.person,
            acting=kind,
            number=self.number,
            dated=self.dated,
            start=self.start,
            end=self.end,
        )


class EndTermForm(StaffingForm):
    """Ends an appointment or an acting order now."""

    reason = Text(_l("Reason"), limit=MAX_REASON_LENGTH, attributes={"required": ""})

    def __init__(self, term_kind: str, term_id: int, reason: str = "") -> None:
        super().__init__({"reason": reason}, instance=f"end-{term_kind}-{term_id}")
        self.term_id = term_id
        self.is_order = term_kind != "holding"

    @override
    def show_refusal(self, error: DomainError) -> None:
        self.add_error("reason", staffing_field_error(error)[1])

    @override
    def command(self) -> EndTerm:
        return EndTerm(self.term_id, self.reason, is_order=self.is_order)


def staffing_field_error(error: DomainError) -> tuple[str, str]:
    """Return the field at which to show an error, and the message for it."""
    if isinstance(error, AdministratorNeeded | AddressDiffers):
        return "email" if isinstance(error, AddressDiffers) else "reason", user_message(error)
    if isinstance(error, PositionTaken):
        return "person", position_taken_message(error)
    if isinstance(error, PeriodRefused):
        if StaffingAction().act == "end":
            return "reason", str(_("This has ended already."))
        return "end", str(_("The last day must not come before the first."))
    if isinstance(error, OrderRefused):
        return (
            ("end", eligibility_end_message(error)) if error.facts.get("why") == "beyond" else _refusal_of_order(error)
        )
    messages = {
        StaffingRefused: _(
            "This transferred the person to another office. Only someone in charge of both offices can withdraw it."
        ),
        OfficeRefused: _("The office is closed. Open it again first."),
    }
    return "person", str(messages.get(type(error)) or _("This person cannot be chosen."))


def _refusal_of_order(error: OrderRefused) -> tuple[str, str]:
    if error.facts.get("why") == "date":
        since = dt.datetime.fromisoformat(str(error.facts["since"]))
        # the first full day
        day = long_date(bangkok_date(since - dt.timedelta.resolution) + dt.timedelta(days=1))
        return "start", str(_("This person may act here from %(date)s on. Choose that day or a later one.", date=day))
    if error.facts.get("why") == "office":
        return "person", str(_("Only people of the same office act in this position. Choose another."))
    if error.facts.get("why") == "vacant":
        return "kind", str(
            _(
                "Nobody holds this position in that time who could delegate. "
                "For a vacant position choose acting in the place of the holder."
            )
        )
    if error.facts.get("why") == "taken":
        return "start", conflicting_order_message(error)
    if error.facts.get("why") == "there":
        return "person", str(
            _("This person holds this position or acts in it in that time already. Choose another, or other days.")
        )
    return "number", str(_("An order needs its number."))


def conflicting_order_message(error: DomainError) -> str:
    """Return the message that somebody else already acts in the holder's place on the chosen days."""
    with reading() as read:
        order_description = describe_acting_order(read, read.session.get_one(ActingOrder, error.facts["order"]))
    message = _("Another person acts in the place of the holder in that time. End that order, or choose other days.")
    return f"{message} ({order_description})"


def eligibility_end_message(error: DomainError) -> str:
    """Return the message that the substitute's own position ends before the chosen last day."""
    until = dt.datetime.fromisoformat(str(error.facts["until"]))
    message = _(
        "The position by which this person may act here ends on %(date)s. "
        "Choose a last day up to then, or another person.",
        date=long_date(last_day(until) or until),
    )
    return str(message)


def position_taken_message(error: PositionTaken) -> str:
    """Return the message that says who holds a position in the chosen period, and for how long."""
    holder_id, since, until = (error.facts.get(fact) for fact in ("by", "since", "until"))
    with reading() as read:
        name = directory().names_of(read.session, [str(holder_id)]).get(str(holder_id), "–")
    role = split_group(str(error.facts.get("position")))[0]
    if until is None and StaffingAction().act in {"appoint", "move"} and role_of(role).has_single_holder:
        return str(
            _(
                "%(who)s holds this position. To replace them, choose “Name a successor” on the position page.",
                who=name,
            )
        )
    when = ""
    if isinstance(since, dt.datetime):
        when = period(since, until if isinstance(until, dt.datetime) else None)
    return str(
        _(
            "%(who)s holds this position in that time (%(when)s). Choose other days, or correct the dates there first.",
            who=name,
            when=when,
        )
    )

"""The form for an official order that shortens the public comment period of a consultation round.

The signer gives the order online, or a secretary records it from paper. A second person confirms a paper record, and
sees the description that this module registers.
"""

from __future__ import annotations

from flask import render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.forms.confirm_effects import FINGERPRINT, sent_again
from saanphaen.web.core.forms.date_ranges import limit_years_from_today
from saanphaen.web.core.inputs import Code
from saanphaen.web.core.record_forms import LongText, PastDay, PlannedDay, Text
from saanphaen.web.core.task_forms import told
from saanphaen.web.core.task_forms.date_limits import TODAY
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.organization.approvals.descriptions import CommandDescription, describes
from saanphaen.web.organization.approvals.forms import ApprovalForm, earlier_command
from saanphaen.web.plans.paper_records.letter_fields import (
    RECENT_PAST,
    letter_facts,
    letter_from_form,
    letter_values,
    scan_field,
)
from saanphaen.web.plans.working_copy import plan_url_arguments
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.participation.opinions.closing_orders import RecordClosingOrder
from saanphaen.workflows.participation.opinions.early_closing import (
    MAX_NUMBER_LENGTH,
    ClosingOrder,
    check_order,
    shortenings_of,
)
from saanphaen.workflows.participation.opinions.rounds import Round, get_round
from saanphaen.workflows.plans.paper_records.recording import LETTER_DATE_FIELD


class ClosingOrderForm(ApprovalForm):
    """The form for an order that shortens a comment period. An order on paper also has a date and a scan."""

    last_day = PlannedDay(
        _l("New last day for opinions"), within={"earliest": TODAY, "latest": limit_years_from_today(1)}
    )
    reason = LongText(_l("Reason"), limit=MAX_REASON_LENGTH)
    document_number = Text(_l("Number of the order"), limit=MAX_NUMBER_LENGTH)
    document_date = PastDay(_l("Date of the letter"), within=RECENT_PAST)
    scan = scan_field()
    confirmed_closing = Code(name=FINGERPRINT)

    def __init__(self, read: Reading, *, on_paper: bool) -> None:
        super().__init__()
        if earlier := earlier_command(read, RecordClosingOrder):
            self.initial = {"last_day": earlier.last_day, "reason": earlier.reason, **letter_values(earlier.letter)}
        if not on_paper:
            self.omit(LETTER_DATE_FIELD, "scan")

    def order(self) -> ClosingOrder:
        """Return the order of a valid form."""
        return ClosingOrder(self.last_day, self.document_number, self.reason)

    def command(self, round_key: str) -> RecordClosingOrder:
        """Return the command that records the order from paper."""
        return RecordClosingOrder(round_key, letter_from_form(self), self.last_day, self.reason)


def confirmation_page(form: ClosingOrderForm, round_key: str) -> str | None:
    """Return the page on which the signer confirms the order, or None once confirmed. Raises as `check_order` does."""
    with reading() as read:
        round_ = get_round(read.session, round_key)
        closes = check_order(round_, form.order(), read.now)
        # The confirmation page sends back, in this field, the closing time that it showed.
        if form.confirmed_closing == closes.isoformat():
            return None
        return render_template(
            "paper_records/confirm_closing_order.html",
            document=round_.document,
            closes_at=closes,
            lines=told(form.bound),
            sent=sent_again({FINGERPRINT: closes.isoformat()}),
        )


def round_url(endpoint: str, round_: Round) -> str:
    """Return the URL of a page of a round."""
    url_values = plan_url_arguments(round_.document.plan_key)
    return url_for(endpoint, cycle=url_values["cycle"], unit=url_values["unit"], number=round_.consultation.round)


def _describe(read: Reading, command: RecordClosingOrder) -> CommandDescription:
    round_ = get_round(read.session, command.round_key)
    advertised_days = (
        shortening.advertised_day
        for shortening in shortenings_of(read.session, round_)
        if shortening.last_day == command.last_day
    )
    facts = [
        (_("Advertised last day"), long_date(next(advertised_days, round_.consultation.window_closes_at))),
        (_("New last day for opinions"), long_date(command.last_day)),
        (_("Reason"), command.reason),
        *letter_facts(command.letter),
    ]
    return CommandDescription(
        facts,
        _("When you confirm, the comment period is shortened, the order is published and the signer is notified."),
        result_url=round_url("opinions.announce", round_),
        form_url=round_url("paper_records.closing_order", round_),
    )


describes(RecordClosingOrder, _l("Shorten the comment period"), _describe)

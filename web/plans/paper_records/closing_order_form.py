"""The form for an order that shortens a comment period, online or from paper, and its description."""

from __future__ import annotations

from flask import render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from web.core.composition import Reading, evaluate, reading
from web.core.forms.confirm_effects import MARK, sent_again
from web.core.forms.confirm_questions import PageForm
from web.core.forms.page_forms import date_field, reason_field, schema, text_field, years_away
from web.core.task_forms import TaskForm, told
from web.core.task_forms.date_limits import TODAY
from web.core.text.formatting import bangkok_date, long_date
from web.organization.approvals.descriptions import Description, describes
from web.organization.approvals.forms import CommandForm, bind, earlier_command
from web.plans.paper_records.letter_fields import letter_facts, letter_in, past_date, scan_field
from web.plans.working_copy import place_of
from workflows.core.form_values import as_day, text
from workflows.participation.opinions.closing_orders import RecordClosingOrder
from workflows.participation.opinions.early_closing import LONGEST_NUMBER, Order, check_order, shortenings_of
from workflows.participation.opinions.rounds import Round, get_round
from workflows.plans.paper_records.recording import DATE, NUMBER


def form_of(read: Reading, *, on_paper: bool) -> CommandForm:
    """Return the form. An order on paper also has a date and a scan."""
    fields = [
        date_field("last_day", _("New last day for opinions"), within={"earliest": TODAY, "latest": years_away(1)}),
        reason_field(_("Reason")),
        text_field(NUMBER, _("Number of the order"), longest=LONGEST_NUMBER),
        *([past_date(DATE, _("Date of the letter"))] if on_paper else []),
    ]
    values: dict[str, object] = {}
    if earlier := earlier_command(read, RecordClosingOrder):
        values = {"last_day": earlier.last_day, "reason": earlier.reason}
        values |= {NUMBER: earlier.letter.number, DATE: earlier.letter.dated}
    kind = TaskForm if on_paper else PageForm
    form = kind(schema("order", *fields), evaluate=evaluate, today=bangkok_date(read.now))
    return CommandForm(bind(form, values), [scan_field(earlier.letter if earlier else None)] if on_paper else [])


def order_in(form: CommandForm) -> Order:
    """Return the order of a form without errors."""
    values = form.bound.values
    return Order(as_day(values["last_day"]), text(values, NUMBER), text(values, "reason"))


def confirmation_page(form: CommandForm, round_key: str) -> str | None:
    """Return the page on which the signer confirms the order, or None once confirmed. Raises as `check_order` does."""
    with reading() as read:
        round_ = get_round(read.session, round_key)
        closes = check_order(round_, order_in(form), read.now)
        if request.form.get(MARK) == closes.isoformat():
            return None
        return render_template(
            "paper_records/confirm_closing_order.html",
            document=round_.document,
            closes=closes,
            lines=told(form.bound),
            sent=sent_again({MARK: closes.isoformat()}),
        )


def command_in(form: CommandForm, round_key: str) -> RecordClosingOrder:
    """Return the command that records the order from paper."""
    order = order_in(form)
    return RecordClosingOrder(round_key, letter_in(form), order.last_day, order.reason)


def round_url(endpoint: str, round_: Round) -> str:
    """Return the URL of a page of a round."""
    place = place_of(round_.document.plan_key)
    return url_for(endpoint, cycle=place["cycle"], unit=place["unit"], number=round_.consultation.round)


def _describe(read: Reading, command: RecordClosingOrder) -> Description:
    round_ = get_round(read.session, command.round_key)
    replaced = (one.advertised_day for one in shortenings_of(read.session, round_) if one.last_day == command.last_day)
    facts = [
        (_("Advertised last day"), long_date(next(replaced, round_.consultation.window_closes_at))),
        (_("New last day for opinions"), long_date(command.last_day)),
        (_("Reason"), command.reason),
        *letter_facts(command.letter),
    ]
    return Description(
        facts,
        _("When you confirm, the comment period is shortened, the order is published and the signer is notified."),
        result_url=round_url("opinions.announce", round_),
        form_url=round_url("paper_records.closing_order", round_),
    )


describes(RecordClosingOrder, _l("Shorten the comment period"), _describe)

"""Reads and checks the payments and totals in the progress report form.

The amounts are those to date. The form prefills the payments, but never the optional total, so an untouched report
confirms no total. A problem blocks the report, whereas a question only asks the user to confirm the amount.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from saanphaen.workflows.budget.monitoring.reports.queries import FundedActivity
from saanphaen.workflows.budget.monitoring.reports.recording import Spending
from saanphaen.workflows.budget.monitoring.reports.states import BEFORE_CONTRACT
from saanphaen.workflows.core.money import format_baht, is_implausible
from saanphaen.workflows.core.typed_values.numbers import parse_baht

_TINY_SHARE: Final = 10_000  # An amount this many times below the budget was probably typed in millions.


@dataclass(slots=True)
class MoneyReply:
    """The amounts by activity id, and the codes of their problems and questions by input."""

    spending: dict[int, Spending] = field(default_factory=dict)
    problems: dict[str, str] = field(default_factory=dict)
    questions: dict[str, str] = field(default_factory=dict)


def input_name(activity: FundedActivity, amount_name: str) -> str:
    """Return the name of the input for one field of `Spending`."""
    return f"{amount_name}-{activity.id}"


def money_inputs(activities: Sequence[FundedActivity]) -> dict[str, tuple[FundedActivity, str]]:
    """Return each input with its activity and its field of `Spending`."""
    return {input_name(activity, name): (activity, name) for activity in activities for name in Spending._fields}


def known_amount(activity: FundedActivity, amount_name: str) -> int:
    """Return the payments or the total that count now, or zero if they are unknown."""
    figure = activity.figure
    if figure is None:
        return 0
    return max(0, (figure.paid or 0) if amount_name == "paid" else figure.used)


def prefilled_payments(activity: FundedActivity) -> int | None:
    """Return the payments that the form suggests. If they are disputed or undivided, the office must type them."""
    paid = activity.money.paid
    return None if activity.money.disputes or activity.has_unknown_payments or (paid or 0) < 0 else paid


def total_with_contracts(activity: FundedActivity, typed: str) -> str:
    """Turn the input `contracted` of version 1.0.0, which leaves out the recorded contracts, into a total."""
    satang = parse_baht(typed) if activity.contracted else None
    return typed if satang is None else format_baht(satang + activity.contracted)


def spending_limit(activity: FundedActivity) -> int:
    """Return the most that an activity can contract or pay.

    Lapsed money is not subtracted, because the year end may have lapsed money that had in fact been spent.
    """
    money = activity.money
    return (money.budget or 0) - money.reserved - money.returned


def _limit_after_lapse(activity: FundedActivity, amount_name: str) -> int:
    """Return the highest amount that is consistent with the recorded year end.

    A contract keeps its value when its money lapses.
    """
    money = activity.lapsed_with or activity.money
    usable = (money.budget or 0) - money.reserved - money.returned - money.lapsed
    return usable + money.lapsed_contract if amount_name == "total" else usable


def repeated_spending(activities: Sequence[FundedActivity]) -> dict[int, Spending]:
    """Return what "Same as before" confirms: the office's own payments, unless a newer sheet has replaced them."""
    return {
        activity.id: _untouched(activity)
        for activity in activities
        if activity.figure and activity.figure.report_id and not activity.has_unknown_payments
    }


def read_money(
    activities: Sequence[FundedActivity], values: Mapping[str, str], *, is_expired: bool = False
) -> MoneyReply:
    """Read amounts in baht. Empty payments keep the known amount.

    If all are empty, no money is reported, unless the milestone says that there is no contract yet.
    `is_expired` says that the amounts are dated after the last day on which carried money can be paid.
    """
    reply = MoneyReply()
    values = _with_totals(activities, values)
    for key, (activity, name) in money_inputs(activities).items():
        if not values.get(key):
            continue
        satang = parse_baht(values[key])
        if satang is None:
            reply.problems[key] = "no_amount"
            continue
        reply.spending[activity.id] = reply.spending.get(activity.id, _untouched(activity))._replace(**{name: satang})
        total = reply.spending[activity.id].total
        if satang > max(spending_limit(activity), known_amount(activity, name)):
            reply.problems[key] = "needs_contract" if name == "total" else "over_budget"
        elif question := _confirmation_question(name, satang, total, activity, is_expired=is_expired):
            reply.questions[key] = question
    for activity in activities:
        paid_input = input_name(activity, "paid")
        if activity.has_unknown_payments and activity.id in reply.spending and not values.get(paid_input):
            reply.problems[paid_input] = "undivided_payments"
        if _repeats_sheet(activity, reply.spending.get(activity.id), values):
            del reply.spending[activity.id]
    _add_unbegun_activities(reply, activities, values)
    return reply


def _add_unbegun_activities(reply: MoneyReply, activities: Sequence[FundedActivity], values: Mapping[str, str]) -> None:
    """An office leaves empty the activities that have not begun, unless the project's row may hold their money."""
    has_no_contract = values.get("milestone") in BEFORE_CONTRACT
    for activity in activities if reply.spending or has_no_contract else ():
        is_blank = activity.figure is None and input_name(activity, "paid") in values
        if is_blank and not (activity.has_unknown_payments or (has_no_contract and activity.money.undivided)):
            reply.spending.setdefault(activity.id, Spending(0 if has_no_contract else None, 0))


def _with_totals(activities: Sequence[FundedActivity], values: Mapping[str, str]) -> dict[str, str]:
    totals = {
        input_name(activity, "total"): total_with_contracts(activity, typed)
        for activity in activities
        if (typed := values.get(input_name(activity, "contracted"))) and not values.get(input_name(activity, "total"))
    }
    return {**values, **totals}


def _untouched(activity: FundedActivity) -> Spending:
    return Spending(None, known_amount(activity, "paid"))


def _repeats_sheet(activity: FundedActivity, spending: Spending | None, values: Mapping[str, str]) -> bool:
    """Return whether the form only repeats a sheet's payments, which then keep their own date and source."""
    is_prefilled = activity.is_imported and prefilled_payments(activity) is not None
    return is_prefilled and spending == _untouched(activity) and not values.get("paid_on")


def _confirmation_question(
    name: str, satang: int, total: int | None, activity: FundedActivity, *, is_expired: bool
) -> str:
    """Return the code of the question to ask about an unlikely amount, or an empty string."""
    budget = activity.money.budget or 0
    before = known_amount(activity, name)
    if satang < before:
        return "below_contracts" if name == "total" and satang < activity.contracted else "went_down"
    if total is None:
        total = known_amount(activity, "total") if activity.money.committed else 0
    if name == "paid" and 0 < total < satang:
        return "over_total"
    if satang == before:
        return ""
    doubts = (
        ("lapsed", satang > _limit_after_lapse(activity, name)),
        ("very_small", satang * _TINY_SHARE < budget or (name == "total" and is_implausible(budget, satang))),
        ("jumped", bool(before) and is_implausible(satang, before)),
        ("lapsed", is_expired),  # A likely typing error is asked about first.
    )
    return next((code for code, applies in doubts if applies), "")

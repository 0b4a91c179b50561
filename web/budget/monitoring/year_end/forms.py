"""The forms that extend a year end, and that release a project's leftover money.

At the year end, unpaid money is carried over for a limited time, or expires. Releasing gives money that a project no
longer needs to the year's free funds. The prefix "v:" gives the inputs the same names as in task forms, and a field
that is not `stored` is no attribute of the edited record.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.record_forms import EditForm, LongText, Money, PlannedDay
from saanphaen.workflows.budget.ledger.balances import YearPosition, load_year_position
from saanphaen.workflows.budget.ledger.command_support import lock_year
from saanphaen.workflows.budget.ledger.follow_up import carry_over_limits
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearActivity
from saanphaen.workflows.budget.monitoring.year_end.settlement import Settlement
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.core.money import format_baht


class ExtensionForm(EditForm[Settlement]):
    """The Finance Ministry's agreement to a longer carry-over. It suggests the latest possible day."""

    name_prefix = "v:"
    merges = False  # The letter justifies the date, so concurrent edits are not merged.

    until = PlannedDay(_l("Last day of the carry-over"))
    reason = LongText(_l("The Finance Ministry's letter"), limit=MAX_REASON_LENGTH, stored=False)

    def __init__(self, read: Reading, year: BudgetYear) -> None:
        first, last = carry_over_limits(year)
        super().__init__(Settlement(read.session, year, day_of(read.now)), {"until": last})
        self._year_id = year.id
        self.change("until", within={"earliest": f'=date("{first}")', "latest": f'=date("{last}")'})

    @override
    def lock(self, uow: UnitOfWork) -> Settlement:
        return Settlement(uow.session, lock_year(uow, self._year_id), day_of(uow.now))


class LeftoverForm(EditForm[YearPosition]):
    """The form for the total that each activity releases. It suggests lower totals that cover a shortfall.

    Concurrent edits can be merged, because a total that keeps a colleague's value moves no money.
    """

    name_prefix = "v:"

    def __init__(
        self, year_id: int, position: YearPosition, activities: Sequence[YearActivity], recoverable: Mapping[int, int]
    ) -> None:
        self._year_id = year_id
        self._activity_ids = {f"released_{activity.id}": activity.id for activity in activities}
        suggested = {
            f"released_{key}": position.activities[key].released - amount for key, amount in recoverable.items()
        }
        super().__init__(position, suggested)
        for number, (key, activity) in enumerate(zip(self._activity_ids, activities, strict=True), 1):
            money = position.activity_or_pool(activity.id)
            maximum = format_baht(money.released + max(0, money.available or 0))
            hint = _("The total to release, at most %(amount)s baht.", amount=maximum)
            if key in suggested:
                hint = _(
                    "The amount that stays released. Lowering it from %(old)s to %(new)s recovers %(baht)s baht.",
                    old=format_baht(money.released),
                    new=format_baht(suggested[key]),
                    baht=format_baht(recoverable[activity.id]),
                )
            self.add(key, Money(f"{number}. {activity.name}", required=False, hint=hint, unit=_("baht")))
            # Do not ask to confirm a large amount, because the command refuses more than is left.
            self.change(key, asks=False)
        self.add("reason", LongText(_("Reason"), limit=MAX_REASON_LENGTH, stored=False))

    @override
    def values_of(self, position: YearPosition, /) -> Mapping[str, object]:
        return {
            key: position.activity_or_pool(activity_id).released or None
            for key, activity_id in self._activity_ids.items()
        }

    @override
    def lock(self, uow: UnitOfWork) -> YearPosition:
        lock_year(uow, self._year_id)
        return load_year_position(uow.session, self._year_id)

    @override
    def show_refusal(self, error: DomainError) -> None:
        key = f"released_{error.facts.get('activity_id')}"
        if key in self._activity_ids:
            error.facts["field"] = key
        super().show_refusal(error)

    def totals(self) -> dict[int, int]:
        """Return the totals that are filled in, by the ids of their activities."""
        totals = {activity_id: self.values[key] for key, activity_id in self._activity_ids.items()}
        return {activity_id: total for activity_id, total in totals.items() if total is not None}

"""The forms that record, amend and cancel a contract."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from typing import Final, cast

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.budget.labels import continuation_question
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.date_ranges import limit_years_from_today
from saanphaen.web.core.record_forms import (
    Checkbox,
    Choice,
    EditForm,
    Form,
    Group,
    LongText,
    Money,
    PastDay,
    PlannedDay,
    Text,
)
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.text.years import format_year
from saanphaen.workflows.budget.contracts.commands import latest_contract_event, lock_contracts
from saanphaen.workflows.budget.contracts.errors import ContinuationUnknown
from saanphaen.workflows.budget.contracts.shares import ProjectContracts
from saanphaen.workflows.budget.ledger.contracts.values import Contract, ShareKey, Terms
from saanphaen.workflows.core.calendar.recorded_dates import start_of_fiscal_year
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.core.money import format_baht

_ANSWERS: Final = {"yes": True, "no": False}


class _TermsForm(Form):
    """The terms of a contract. Its shares are optional, because they can be proposed."""

    value = Money(_l("Contract value (baht)"), hint=_l("The whole contract, for all its years."))
    signed_on = PastDay(_l("Date of signature"))
    activity = Choice[str](_l("Activity"), required=False, empty="", one_of=True)
    number = Text(_l("Contract number"), limit=100, required=False)
    contractor = Text(_l("Contractor"), limit=300, required=False)
    is_company = Checkbox(_l("The contractor is a juristic person, whose name may be published"))
    ends_on = PlannedDay(
        _l("End of the contract"),
        required=False,
        within={"earliest": limit_years_from_today(-60), "latest": limit_years_from_today(10)},
    )

    def add_shares(self, current: ProjectContracts, contract: Contract | None) -> None:
        """Add an input for each year and activity, and for each stored share that has no activity yet."""
        names = {key: name for year in current.fiscal_years for key, name in current.choices(year).items()}
        for key in contract.terms.shares if contract else ():
            names.setdefault(current.resolve(key), _("No activity chosen"))
        own = current.choices(current.fiscal_years[0])
        if len(own) > 1:
            self.change("activity", choices={key.activity_uid: name for key, name in own.items()})
        else:
            self.omit("activity")
        self.change("signed_on", hint=_including_totals(current), after=[current.start_of_work])
        self.change("signed_on", usually_after=[start_of_fiscal_year(current.fiscal_years[0])])
        if contract is None:
            self.change("value", reference=current.ledger.projects[current.project.id].budget)
        group = Group(_("Yearly shares"))
        answers = {"yes": _("Yes, next year pays the rest"), "no": _("No, this year must pay all of it")}
        question = _("Does this contract continue next year?")
        self.add("continues", Choice(question, answers, required=False, radio=True, group=group, stored=False))
        self.share_keys = sorted(names, key=lambda key: key.fiscal_year)
        counts = Counter(key.fiscal_year for key in names)
        for key in self.share_keys:
            label = _("Share of fiscal year %(year)s", year=format_year(key.fiscal_year))
            if counts[key.fiscal_year] > 1:
                label = f"{label}: {names[key]}"
            self.add(share_input(key), Money(label, required=False, unit=_("baht"), group=group))
            self.change(share_input(key), asks=False)

    def terms(self, current: ProjectContracts, replaces: Contract | None = None) -> Terms:
        """Return the entered terms, with proposed shares unless the user has typed some."""
        shares = self._typed_shares() or current.propose(
            self.value,
            self.values.get("changed_on") or (replaces and replaces.versions[-1].changed_on) or self.signed_on,
            self.activity,
            continues=_ANSWERS.get(self.values["continues"]),
            replaces=replaces,
        )
        return Terms(self.value, self.signed_on, self.ends_on, self.number, self.contractor, self.is_company, shares)

    @override
    def check(self, read: Reading, /) -> None:
        if "activity" in self.fields and not (self.activity or self._typed_shares()):
            self.add_error("activity", _("Choose the activity, or enter the yearly shares."))

    @override
    def show_refusal(self, error: DomainError) -> None:
        if isinstance(error, ContinuationUnknown):
            self.add_error("continues", continuation_question(self.value, cast("int", error.facts["available"])))
        else:
            super().show_refusal(error)

    def _typed_shares(self) -> dict[ShareKey, int]:
        return {key: amount for key in self.share_keys if (amount := self.values[share_input(key)])}


class NewContractForm(_TermsForm):
    """A new contract. Its date decides whether it itemises the latest total or adds to it."""

    def __init__(self, current: ProjectContracts, value: int | None) -> None:
        super().__init__({"value": value})
        self.add_shares(current, None)


class AmendContractForm(_TermsForm, EditForm[Contract]):
    """An amendment, or a correction of the latest terms."""

    merges = False  # The shares must add up to the value.

    changed_on = PastDay(
        _l("Date of the amendment"),
        required=False,
        hint=_l("Leave this empty to correct a typing mistake."),
        stored=False,
    )
    reason = LongText(_l("Reason"), limit=MAX_REASON_LENGTH, height=2, stored=False)

    def __init__(self, current: ProjectContracts, contract: Contract) -> None:
        self._current = current
        super().__init__(contract)
        self.add_shares(current, contract)
        self.change("ends_on", hint=_("An extension counts once a planner records it under “Years and planned end”."))

    @override
    def values_of(self, contract: Contract, /) -> Mapping[str, object]:
        """Return the terms. A contract's only share is left empty in its own year, so that it follows the value."""
        terms = contract.terms
        names = ("value", "signed_on", "ends_on", "number", "contractor", "is_company")
        own_uids = [key.activity_uid for key in terms.shares if key.fiscal_year == contract.fiscal_year]
        shares: Counter[str] = Counter()
        if len(terms.shares) > 1 or not own_uids:
            for key, amount in terms.shares.items():
                shares[share_input(self._current.resolve(key))] += amount
        empty = {share_input(key): None for year in self._current.fiscal_years for key in self._current.choices(year)}
        activity = own_uids[0] if len(own_uids) == 1 else ""
        return {**{name: getattr(terms, name) for name in names}, "activity": activity, **empty, **shares}

    @override
    def lock(self, uow: UnitOfWork) -> Contract:
        return lock_contracts(uow, self.record.project_id).contract(self.record.id)


class CancelContractForm(Form):
    """The cancellation of a contract. It suggests the amount that is known to be paid."""

    changed_on = PastDay(_l("Date of the cancellation"))
    owed = Money(
        _l("Paid or still owed under this contract (baht)"),
        hint=_l("This amount stays in the project's total. The rest becomes free for a new contract."),
    )
    reason = LongText(_l("Reason"), limit=MAX_REASON_LENGTH, height=2)

    def __init__(self, current: ProjectContracts, contract: Contract) -> None:
        self._current = current
        self._contract = contract
        self._paid = current.paid_shares(contract).total()
        super().__init__({"owed": self._paid or None})
        self.change("changed_on", after=[latest_contract_event(contract)])

    @override
    def questions(self, _read: Reading, /) -> list[str]:
        """Ask about payments that were reported after the cancellation, which may belong to a new contract."""
        if not self._current.paid_shares(self._contract, self.changed_on).total() <= self.owed < self._paid:
            return []
        paid = format_baht(self._paid)
        return [_("This is less than the %(baht)s baht already recorded. Is it the total to date?", baht=paid)]


def _including_totals(current: ProjectContracts) -> str:
    """Say which totals of the contract's own year are taken to include it."""
    payers = [current.payers[key] for key in current.choices(current.fiscal_years[0])]
    totals = [
        _("%(baht)s baht on %(date)s", baht=format_baht(total.satang), date=long_date(total.day))
        + (f" ({payer.name})" if payers[1:] else "")
        for payer in payers
        if (total := payer.latest_total)
    ]
    if not totals:
        return ""
    hint: str = _(
        "The latest total is %(totals)s. It is taken to include every contract and change up to that day. "
        "Later ones are applied to it.",
        totals="; ".join(totals),
    )
    return hint


def share_input(key: ShareKey) -> str:
    """Return the name of a share's input. A uid may contain characters that a name may not."""
    return f"share_{key.fiscal_year}_{key.activity_uid.encode().hex()}"

"""A contract with its terms and yearly shares over time. Amounts are in satang."""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import NamedTuple

from saanphaen.workflows.core.letter_numbers import letter_number_key


class ShareKey(NamedTuple):
    """The fiscal year (B.E.) and the activity that pay a share."""

    fiscal_year: int
    activity_uid: str


@dataclass(frozen=True, slots=True)
class Terms:
    """What a contract states. The shares add up to the value, or to the amount owed after a cancellation."""

    value: int
    signed_on: dt.date
    ends_on: dt.date | None = None
    number: str = ""
    contractor: str = ""
    is_company: bool = False
    shares: Mapping[ShareKey, int] = field(default_factory=dict)

    @property
    def identity(self) -> object:
        """What makes two entries one contract: the number, or else the value, the date and the contractor."""
        return letter_number_key(self.number) or (self.value, self.signed_on, self.contractor.strip())


class Version(NamedTuple):
    """The terms from a day on. `changed_on` is None for those that were signed."""

    id: int
    terms: Terms
    changed_on: dt.date | None
    is_cancelled: bool
    reason: str


class MovedShare(NamedTuple):
    """The part of a lapsed share that a later year compensates."""

    source: ShareKey
    target: ShareKey
    amount: int
    day: dt.date


@dataclass(slots=True)
class Contract:
    """A contract, with the year and project under which it was recorded."""

    id: int
    year_id: int
    fiscal_year: int
    project_id: int
    owner: str
    entries: dict[int, Version] = field(default_factory=dict)  # All versions by id, including withdrawn ones.
    withdrawals: dict[int, str] = field(default_factory=dict)  # The reasons, by the id of the withdrawn version.
    moves: list[MovedShare] = field(default_factory=list)

    @property
    def is_withdrawn(self) -> bool:
        """Whether the whole contract was recorded in error."""
        return self.id in self.withdrawals

    @property
    def versions(self) -> list[Version]:
        """The signed terms and their changes by date, each as last corrected."""
        by_day = {
            version.changed_on or dt.date.min: version
            for version in self.entries.values()
            if version.id == self.id or version.id not in self.withdrawals
        }
        return [by_day[day] for day in sorted(by_day)]

    @property
    def terms(self) -> Terms:
        """The terms in force."""
        return self.versions[-1].terms

    @property
    def cancelled_on(self) -> dt.date | None:
        """The day of the cancellation, if there is one."""
        last = self.versions[-1]
        return last.changed_on if last.is_cancelled else None

    @property
    def days(self) -> set[dt.date]:
        """The days on which the shares may have changed."""
        changes = {version.changed_on or self.terms.signed_on for version in self.versions}
        return changes | {move.day for move in self.moves}

    @property
    def keys(self) -> set[ShareKey]:
        """The shares that the contract has or had."""
        return {key for version in self.versions for key in version.terms.shares} | {move.target for move in self.moves}

    @property
    def shares(self) -> Counter[ShareKey]:
        """The shares in force. Compensated money belongs only to the year that pays it."""
        shares = self.commitments(dt.date.max)
        for move, amount in self.moved():
            shares[move.source] -= amount
        return +shares

    @property
    def yearly_shares(self) -> dict[int, int]:
        """The shares in force by fiscal year, the earliest first."""
        years: Counter[int] = Counter()
        for key, amount in sorted(self.shares.items()):
            years[key.fiscal_year] += amount
        return years

    def commitments(self, day: dt.date) -> Counter[ShareKey]:
        """Return what each year had taken on by a day. Compensated money also stays in the year where it lapsed."""
        shares = self._agreed(day)
        for move, amount in self.moved(day) if self.moves else ():
            shares[move.target] += amount
        return shares

    def _agreed(self, day: dt.date) -> Counter[ShareKey]:
        signed_on = self.terms.signed_on
        past = [version for version in self.versions if (version.changed_on or signed_on) <= day]
        return Counter(past[-1].terms.shares if past else {})

    def moved(self, day: dt.date = dt.date.max) -> list[tuple[MovedShare, int]]:
        """Return the compensations up to a day, each reduced by later cuts of the share that it pays."""
        agreed = self._agreed(day)
        cuts: Counter[ShareKey] = Counter()
        moved = []
        for move in self.moves:
            if move.day <= day:
                before = self._agreed(move.day - dt.timedelta(days=1))[move.source]
                cut = min(move.amount, cuts[move.source] + max(0, before - agreed[move.source]))
                cuts[move.target] += cut
                moved.append((move, move.amount - cut))
        return moved


class PlacedShare(NamedTuple):
    """One share of a contract in a year's ledger."""

    contract: Contract
    key: ShareKey

    def amount(self, day: dt.date = dt.date.max) -> int:
        """Return the share in force on a day."""
        return 0 if self.contract.is_withdrawn else self.contract.commitments(day)[self.key]


@dataclass(slots=True)
class YearContracts:
    """The contracts that concern one budget year. The lists include withdrawn ones."""

    by_project: dict[int, list[Contract]] = field(default_factory=dict)
    by_activity: dict[int, list[PlacedShare]] = field(default_factory=dict)
    # The shares of earlier years' contracts for which this year has no funded activity, or several.
    uncovered: list[PlacedShare] = field(default_factory=list)

    @property
    def from_earlier_years(self) -> int:
        """The sum of the shares that this year's activities pay for contracts of earlier years."""
        shares = (share for placed in self.by_activity.values() for share in placed)
        return sum(share.amount() for share in shares if share.contract.fiscal_year < share.key.fiscal_year)

    def in_force(self, project_id: int) -> list[Contract]:
        """Return a project's contracts, including cancelled ones, without those recorded in error."""
        return [contract for contract in self.by_project.get(project_id, ()) if not contract.is_withdrawn]

    def due_later(self, project_id: int, fiscal_year: int, linked: Iterable[YearContracts]) -> int:
        """Return the sum of a project's shares after a year that no activity of its linked years pays yet."""
        placed = {
            (share.contract.id, share.key)
            for year in linked
            for shares in year.by_activity.values()
            for share in shares
        }
        return sum(
            amount
            for contract in self.in_force(project_id)
            for key, amount in contract.terms.shares.items()
            if key.fiscal_year > fiscal_year and (contract.id, key) not in placed
        )

    def shares_of(self, activity_ids: Iterable[int]) -> list[PlacedShare]:
        """Return the shares of some activities, without those of withdrawn contracts."""
        shares = (share for key in activity_ids for share in self.by_activity.get(key, ()))
        return [share for share in shares if not share.contract.is_withdrawn]

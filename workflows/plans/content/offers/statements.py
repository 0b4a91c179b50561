"""What a province and its cluster each state about a shared project's money, and the comparison of the two.

The comparison reads nothing but the two statements and the answers, so two installations that hold the same ones show
the same position. Amounts are in satang.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any, Final, NamedTuple

from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.plans.content.objects.funders import FundedAmount
from saanphaen.workflows.plans.content.offers.events import Disagreement, Requested, Share

Yearly = Mapping[int, int]
"""Satang by year, without zeros."""
NO_YEAR: Final = 0
"""The key of a project's total while it has no yearly amounts."""


@dataclass(frozen=True, slots=True)
class Statement:
    """What one side's plan says about one shared project."""

    requested: Requested
    own: Yearly | None = None  # what it requests from its own budget; None if an earlier release told no amounts
    listed: Yearly = field(default_factory=dict)  # what a province lists as the cluster's
    agreed: Yearly = field(default_factory=dict)  # the amount that a province has agreed to instead of its offer
    basis: str = ""  # identifies the acceptance whose amount `agreed` replaces
    edition: int = 0  # the submitted edition that says so, or 0 for a draft
    share: str = ""  # the `Share` that an earlier release told instead of amounts

    def to_json(self) -> dict[str, Any]:
        """Return the statement as plain values."""
        amounts = {"own": self.own, "listed": self.listed, "agreed": self.agreed}
        return {
            "requested": str(self.requested),
            **{
                name: None if yearly is None else {str(year): yearly[year] for year in sorted(yearly)}
                for name, yearly in amounts.items()
            },
            "basis": self.basis,
            "edition": self.edition,
            **({"share": self.share} if self.share else {}),
        }

    @classmethod
    def from_json(cls, values: Mapping[str, Any]) -> Statement:
        """Reverse `to_json`."""
        own, listed, agreed = (
            {int(year): satang for year, satang in (values[name] or {}).items()} for name in ("own", "listed", "agreed")
        )
        return cls(
            Requested(values["requested"]),
            None if values["own"] is None else own,
            listed,
            agreed,
            values["basis"],
            values["edition"],
            values.get("share", ""),
        )


class Stated(NamedTuple):
    """A statement as this installation holds it."""

    statement: Statement
    is_confirmed: bool = True  # false while the latest file of a partner on another installation does not confirm it
    changed_at: dt.datetime | None = None  # None if it only adds the amounts to a report of an earlier release


class Terms(NamedTuple):
    """What the offer and its answers say about the money."""

    offered: Yearly  # the revision that was accepted last, or nothing if none was accepted or the offer is withdrawn
    basis: str = ""  # identifies the acceptance in force, if the cluster took the money on with it
    is_declined: bool = False  # the cluster has taken an acceptance back
    is_pending: bool = False  # the cluster has yet to answer what the province now proposes


@dataclass(frozen=True, slots=True)
class Comparison:
    """The figures that both sides see. A side's figure is None if it has not told its amounts."""

    agreed: Yearly
    cluster: Yearly | None
    province: Yearly | None
    listed: Yearly  # what the province lists as the cluster's
    disagreements: tuple[Disagreement, ...]
    is_suspended: bool = False  # the amounts do not add up, but the answer that is still to come may settle them

    @property
    def is_known(self) -> bool:
        """Whether both sides have told their amounts."""
        return self.cluster is not None and self.province is not None

    @property
    def years(self) -> list[int]:
        """The years in which any figure has money."""
        return sorted({*self.agreed, *(self.cluster or ()), *(self.province or ()), *self.listed})

    @property
    def years_hidden_by_totals(self) -> list[int]:
        """The years that do not add up although the totals do, as after a move between years."""
        requested = added(self.cluster or {}, self.province or {})
        if not self.is_known or sum(requested.values()) != sum(self.agreed.values()):
            return []
        return [year for year in self.years if requested.get(year) != self.agreed.get(year)]


def by_year(amounts: Iterable[FundedAmount], *funders: Funder) -> Yearly:
    """Sum what these funders pay in each year."""
    return added(*({amount.year or NO_YEAR: amount.satang} for amount in amounts if amount.funder in funders))


def added(*amounts: Yearly) -> Yearly:
    """Add amounts year by year."""
    sums: Counter[int] = Counter()
    for yearly in amounts:
        sums.update(yearly)
    return {year: satang for year, satang in sorted(sums.items()) if satang}


def excess(amounts: Yearly, limit: Yearly) -> Yearly:
    """Return by how much amounts exceed a limit, in the years in which they do."""
    return dict(Counter(amounts) - Counter(limit))


def compare(terms: Terms, province: Statement | None, cluster: Statement | None) -> Comparison:
    """Compare the two requests with the agreed amount, year by year. A side that has told nothing has no statement."""
    of_cluster = _own_amounts(cluster)
    if province is None or cluster is None or province.own is None or of_cluster is None:
        kinds = _evident_disagreements(terms, province, cluster) if province and cluster else ()
        of_province, listed = (province.own, province.listed) if province else (None, {})
        return Comparison(terms.offered, of_cluster, of_province, listed, kinds)
    agreed = _agreed_amount(terms, province, cluster)
    counted = {} if terms.is_declined else of_cluster
    is_lacking = bool(excess(agreed, added(counted, province.own)) or excess(province.listed, counted))
    is_exceeded = bool(excess(added(of_cluster, province.own), agreed))
    applies = {
        Disagreement.REQUESTED_TWICE: is_exceeded and bool(province.own and of_cluster),
        Disagreement.NOT_FUNDED: is_lacking and not terms.is_pending,
        Disagreement.ABOVE_AGREED: is_exceeded
        and not (is_lacking or terms.is_pending or (province.own and of_cluster)),
    }
    kinds = tuple(kind for kind, is_found in applies.items() if is_found)
    is_suspended = (is_lacking or is_exceeded) and not kinds
    return Comparison(agreed, of_cluster, province.own, province.listed, kinds, is_suspended)


def _own_amounts(cluster: Statement | None) -> Yearly | None:
    """Return what a cluster requests. A report that it requests nothing needs no amounts."""
    if cluster is None:
        return None
    return cluster.own if cluster.requested is Requested.OWN else {}


def _agreed_amount(terms: Terms, province: Statement, cluster: Statement) -> Yearly:
    """Return the accepted offer, or what has replaced it. Money that the cluster never took on is the province's."""
    own = province.own or {}
    of_cluster = _own_amounts(cluster) or {}
    planned = added(own, province.listed)
    if not (planned or of_cluster) and Requested.OTHER in (province.requested, cluster.requested):
        return {}  # A third party pays.
    if not terms.basis:
        return planned or terms.offered
    # The province may keep what the cluster has cut. More than that could be the cluster's money a second time.
    is_within_offer = not (own and of_cluster) or sum(planned.values()) <= sum(terms.offered.values())
    if planned and province.listed == of_cluster and is_within_offer:
        return planned
    return province.agreed if province.basis == terms.basis else terms.offered


def _evident_disagreements(terms: Terms, province: Statement, cluster: Statement) -> tuple[Disagreement, ...]:
    """Return what shows even without one side's amounts."""
    relies_on_cluster = bool(province.listed or province.share)
    if cluster.requested is not Requested.OWN:
        has_given_up = bool(terms.offered) and province.requested is Requested.NOTHING
        is_lacking = relies_on_cluster or has_given_up
    elif province.requested is Requested.OWN and not relies_on_cluster:
        return (Disagreement.REQUESTED_TWICE,)
    else:
        is_cut = cluster.share == Share.LESS or bool(cluster.own and excess(terms.offered, cluster.own))
        relies_on_all = province.share in (Share.SAME, Share.MORE) or not excess(terms.offered, province.listed)
        is_lacking = relies_on_cluster and is_cut and relies_on_all
    return (Disagreement.NOT_FUNDED,) if is_lacking and not terms.is_pending else ()

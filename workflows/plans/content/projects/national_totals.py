"""Counts each request once in a sum of several plans, and totals the result by funder and by goal.

A plan *lists* an amount, and the sum either *counts* or *omits* it. Amounts are in satang.

The cluster's figure and funder replace a province's copied amount, even if the cluster has changed them, moved them to
a new year or carried the copy into a later cycle. The province's amount counts again if the cluster drops that year
from its copy, if it is the province's part of a shared project, and for a reader who may not read the cluster's
edition. Filters apply after the counting, so a filter for one province still leaves out what its cluster has
copied. In action plans, the copy is the cluster's pick of the same planned activity.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Any, Final

from sqlalchemy import ColumnElement, Text, case, cast, func, null, select, tuple_
from sqlalchemy.orm import Mapped, aliased

from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.plans.content.models import Offer, SealedAmount, SealedPick
from saanphaen.workflows.plans.content.projects.project_goals import Goal

_YEAR_OFFSETS: Final = (-4, -3, -2, -1, 1, 2, 3, 4)  # the other years of a five-year plan
_YEAR_DIGITS: Final = 4  # the end of an amount's key


class Omission(StrEnum):
    """Why a listed amount is not counted."""

    COPIED = "copied"  # The cluster's edition has copied the activity and has an amount for that year.
    OTHER_PLAN = "other_plan"  # A province lists it as the cluster's money, or the reverse.


def omission_of_amount(cluster_hashes: Collection[str]) -> ColumnElement[str | None]:
    """Return the `Omission` of a `SealedAmount` in SQL, or null if the amount counts.

    `cluster_hashes` are the clusters' editions in the sum. No other edition affects it, so a hidden one cannot leak.
    """
    copy = aliased(SealedAmount)
    copies = select(copy.uid).where(copy.copied_key == SealedAmount.key, _is_in(copy.sha256, cluster_hashes))
    own_pick = aliased(SealedPick)
    cluster_pick = aliased(SealedPick)
    shared_picks = (
        select(cluster_pick.sha256, cluster_pick.key)
        .join(own_pick, own_pick.planned_key == cluster_pick.planned_key)
        .where(own_pick.sha256 == SealedAmount.sha256, own_pick.key == SealedAmount.key)
        .where(_is_in(cluster_pick.sha256, cluster_hashes))
        .correlate(SealedAmount)
    )
    picked = select(copy.uid).where(tuple_(copy.sha256, copy.key).in_(shared_picks))
    marked = aliased(SealedAmount)
    marked_sum = select(func.sum(marked.satang)).where(
        *(getattr(marked, name) == getattr(SealedAmount, name) for name in ("sha256", "uid", "key")),
        marked.funder == Funder.CLUSTER,
    )
    picked_sum = picked.with_only_columns(func.sum(copy.satang)).where(copy.funder == Funder.CLUSTER)
    is_top_up = (SealedAmount.funder == Funder.PROVINCE) & (
        marked_sum.correlate(SealedAmount).scalar_subquery() >= picked_sum.correlate(SealedAmount).scalar_subquery()
    )
    is_of_cluster = SealedAmount.sha256.in_(cluster_hashes)
    is_province_money = SealedAmount.funder == Funder.PROVINCE
    other_funder = case((is_of_cluster, str(Funder.PROVINCE)), else_=str(Funder.CLUSTER))
    omission = case((is_province_money & _is_province_part(cluster_hashes), null()), else_=str(Omission.COPIED))
    is_offered = SealedAmount.uid.in_(select(Offer.uid))
    return case(
        (~is_of_cluster & copies.correlate(SealedAmount).exists(), omission),
        (
            ~is_of_cluster & shared_picks.exists() & picked.correlate(SealedAmount).exists(),
            case((is_top_up, null()), else_=str(Omission.COPIED)),
        ),
        (SealedAmount.funder == other_funder, str(Omission.OTHER_PLAN)),
        (~is_of_cluster & is_province_money & is_offered & _is_moved(cluster_hashes), str(Omission.COPIED)),
    )


def _is_in(sha256: Mapped[str], hashes: Collection[str]) -> ColumnElement[bool]:
    """Return `sha256 IN hashes` in a form that no index serves, so that the database looks the row up by its key.

    Without statistics, SQLite would prefer the primary key, and read a cluster's whole edition for every amount.
    """
    return sha256.concat("").in_(hashes)


def _is_province_part(cluster_hashes: Collection[str]) -> ColumnElement[bool]:
    """Return whether a province's own money for a project and year is apart from what its cluster requests.

    It is if the province lists all of that as the cluster's, or if the two add up to an accepted offer.
    """
    offer = aliased(Offer)

    def listed(sha256: Any, *funders: Funder) -> ColumnElement[int]:
        amount = aliased(SealedAmount)
        query = select(func.coalesce(func.sum(amount.satang), 0)).where(amount.funder.in_(funders))
        return query.where(*_in_same_year(amount, sha256)).correlate(SealedAmount, offer).scalar_subquery()

    def copied(sha256: Any) -> ColumnElement[int]:
        amount, copy = aliased(SealedAmount), aliased(SealedAmount)
        keys = select(amount.key).where(*_in_same_year(amount, sha256)).correlate(SealedAmount, offer)
        query = select(func.sum(copy.satang)).where(_is_in(copy.sha256, cluster_hashes), copy.funder == Funder.CLUSTER)
        return query.where(copy.copied_key.in_(keys)).correlate(SealedAmount, offer).scalar_subquery()

    requested = listed(SealedAmount.sha256, Funder.PROVINCE) + copied(offer.sha256)
    matching_offers = select(offer.id).where(
        offer.uid == SealedAmount.uid,
        offer.into != "",
        requested == listed(offer.sha256, Funder.PROVINCE, Funder.CLUSTER),
    )
    is_marked = listed(SealedAmount.sha256, Funder.CLUSTER) >= copied(SealedAmount.sha256)
    return is_marked | matching_offers.correlate(SealedAmount).exists()


def _in_same_year(amount: type[SealedAmount], sha256: Any) -> tuple[ColumnElement[bool], ...]:
    return amount.sha256 == sha256, amount.uid == SealedAmount.uid, amount.year.is_not_distinct_from(SealedAmount.year)


def _is_moved(cluster_hashes: Collection[str]) -> ColumnElement[bool]:
    """Return whether the cluster requests an activity in a year for which the province neither offered nor lists it."""
    copy, original, marked = (aliased(SealedAmount) for _alias in range(3))
    activity = func.substr(SealedAmount.key, 1, func.length(SealedAmount.key) - _YEAR_DIGITS, type_=Text)
    other_years = [activity + cast(SealedAmount.year + offset, Text) for offset in _YEAR_OFFSETS]
    offers = select(Offer.sha256).where(Offer.uid == SealedAmount.uid).correlate(SealedAmount)
    originals = select(original.uid).where(
        original.sha256.in_(offers), original.uid == SealedAmount.uid, original.key == copy.copied_key
    )
    moved = select(copy.uid).where(
        copy.copied_key.in_(other_years),
        _is_in(copy.sha256, cluster_hashes),
        ~originals.correlate(SealedAmount, copy).exists(),
    )
    marks = select(marked.uid).where(
        marked.sha256 == SealedAmount.sha256, marked.uid == SealedAmount.uid, marked.funder == Funder.CLUSTER
    )
    return moved.correlate(SealedAmount).exists() & ~marks.correlate(SealedAmount).exists()


@dataclass(slots=True)
class CountedMoney:
    """Listed amounts, divided into those that count and those that are omitted."""

    by_funder: Counter[Funder] = field(default_factory=Counter)  # the yearly amounts that count
    omitted: Counter[Omission] = field(default_factory=Counter)  # the other yearly amounts
    without_year: int = 0  # counted once too, but part of no other sum

    @property
    def counted(self) -> int:
        """The yearly amounts, with each request once."""
        return self.by_funder.total()

    @property
    def listed(self) -> int:
        """The yearly amounts as the plans list them."""
        return self.counted + self.omitted.total()

    def add(self, funder: str, omission: str | None, satang: int, *, has_year: bool) -> None:
        """Add an amount."""
        if not has_year:
            self.without_year += 0 if omission else satang
        elif omission:
            self.omitted[Omission(omission)] += satang
        else:
            self.by_funder[Funder(funder)] += satang


@dataclass(slots=True)
class GoalTotals:
    """The counted money by the nodes of one tree. `alone`, `several` and `without_goal` add up to the total."""

    alone: Counter[str] = field(default_factory=Counter)  # by node: the projects that serve only this goal
    shared: Counter[str] = field(default_factory=Counter)  # by node: its projects within `several`
    several: int = 0
    without_goal: int = 0


def totals_by_goal(counted: Iterable[tuple[Collection[Goal], int]], tree: str) -> GoalTotals:
    """Total the counted money of projects by their goals in a tree. A project with several goals is added once."""
    totals = GoalTotals()
    for goals, satang in counted:
        match [goal.node for goal in goals if goal.tree == tree]:
            case []:
                totals.without_goal += satang
            case [node]:
                totals.alone[node] += satang
            case nodes:
                totals.several += satang
                totals.shared.update(dict.fromkeys(nodes, satang))
    return totals

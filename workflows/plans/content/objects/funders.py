"""Decides who pays each amount of a plan, and sums the amounts by funder.

A plan requests only its own money, and lists the rest under its funder. Amounts are in satang (1/100 baht).

The writer chooses the funder, but an amount stores it only where `funder_of` reads its source as another one. The rule
that proposes a funder to the writer is in `funder_proposals`.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final, NamedTuple

from saanphaen.workflows.core.typed_values.funding_sources import Funder, funder_of, is_area_money
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item, ObjectOrigin, PlanFrame
from saanphaen.workflows.plans.content.objects.values import Money, Stage

CLUSTER_SOURCE: Final = "งบกลุ่มจังหวัด"
PROVINCE_SOURCE: Final = "งบจังหวัด"


BUDGET_NAMES: Final = {
    Funder.PROVINCE: PROVINCE_SOURCE,
    Funder.CLUSTER: CLUSTER_SOURCE,
    Funder.MINISTRY: "งบกระทรวง",
    Funder.OTHER: "แหล่งอื่น",
}
"""What official documents call each funder's budget."""


class FundedAmount(NamedTuple):
    """An amount that a plan lists for a project."""

    uid: str  # of the activity, or of the project if the amount is its total without years
    year: int | None
    satang: int
    source: str  # as typed
    funder: Funder
    origin: ObjectOrigin | None  # from where the activity or project was copied


@dataclass(frozen=True, slots=True)
class FunderTotals:
    """What a plan lists under each funder."""

    by_funder: Mapping[Funder, int]  # the yearly amounts, with the plan's own budget first
    without_year: int  # the totals of projects that have no yearly amounts

    @classmethod
    def of(cls, frame: PlanFrame, sums: Counter[Funder], without_year: int = 0) -> FunderTotals:
        """Put the plan's own budget first. Other funders appear only if they have money."""
        own = Funder(frame.level)
        return cls({own: sums[own]} | {funder: sums[funder] for funder in Funder if sums[funder]}, without_year)

    @property
    def total(self) -> int:
        """The yearly amounts of all funders."""
        return sum(self.by_funder.values())


def funded_amounts(content: Content, project: Item[Project]) -> list[FundedAmount]:
    """Return what a project lists, without zeros. `content.map_projects(funded_amounts)` caches it for all projects."""
    level = content.frame.level
    asks_ministry = bool(project.body.request and project.body.request.ministry)
    listed: list[tuple[Item[Body], int | None, int, str, Funder | None]] = [
        (activity, amount.year, amount.satang, amount.source, amount.funder)
        for activity in content.parts(project.uid, Activity)
        for amount in activity.body.money
        if amount.satang and amount.stage is Stage.ASKED
    ]
    if not listed and project.body.stated_total:
        listed = [(project, None, project.body.stated_total, source_of_total(project.body), project.body.funder)]
    return [
        FundedAmount(
            item.uid,
            year,
            satang,
            source,
            funder_of(
                source, level, stored=stored, asks_ministry=asks_ministry, is_copied=item.derived_from is not None
            ),
            item.derived_from,
        )
        for item, year, satang, source, stored in listed
    ]


def satang_of(amounts: Iterable[FundedAmount], *funders: Funder) -> int:
    """Return the sum of the amounts that these funders pay."""
    return sum(amount.satang for amount in amounts if amount.funder in funders)


def totals_by_funder(content: Content, uids: Collection[str] | None = None) -> FunderTotals:
    """Sum the amounts of some projects, or of all."""
    sums: Counter[Funder] = Counter()
    without_year = 0
    for uid, amounts in content.map_projects(funded_amounts).items():
        for amount in amounts if uids is None or uid in uids else ():
            if amount.year is None:
                without_year += amount.satang
            else:
                sums[amount.funder] += amount.satang
    return FunderTotals.of(content.frame, sums, without_year)


def source_of_total(body: Body) -> str:
    """Return the funding source that a project keeps as text while it has no yearly amounts."""
    return next((entry.text for entry in body.typed if entry.field == "source"), "")


def paid_by(items: Sequence[Item[Body]], funder: Funder) -> list[Item[Body]]:
    """List the money that a project and its parts expect from the province or the cluster under one of the two."""
    wording = CLUSTER_SOURCE if funder is Funder.CLUSTER else PROVINCE_SOURCE
    has_years = any(amount.satang for item in items if isinstance(item.body, Activity) for amount in item.body.money)
    marked = []
    for item in items:
        body = item.body
        if isinstance(body, Activity):
            money = (
                replace(amount, source=wording, funder=None)
                if amount.stage is Stage.ASKED and is_area_money(amount.source, amount.funder)
                else amount
                for amount in body.money
            )
            body = replace(body, money=tuple(money))
        elif (
            isinstance(body, Project)
            and body.stated_total
            and not has_years
            and is_area_money(source_of_total(body), body.funder)
        ):
            body = replace(body.with_typed_text("source", wording), funder=None)
        marked.append(replace(item, body=body))
    return marked


def stated_source(frame: PlanFrame, activity: Item[Body], amount: Money) -> str:
    """Return an amount's source in words that name its funder wherever they are read.

    They differ from the typed source only for a cluster's copy that still names the province's budget.
    """
    funder = funder_of(amount.source, frame.level, is_copied=activity.derived_from is not None)
    return amount.source if amount.funder or funder is funder_of(amount.source, frame.level) else CLUSTER_SOURCE

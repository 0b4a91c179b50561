"""Decides who pays each amount of a plan, and sums the amounts by funder.

A plan requests only its own money, and lists the rest under its funder. Amounts are in satang (1/100 baht).

The writer chooses the funder, but an amount stores it only where the patterns of this module read its source as another
one. These patterns are therefore part of the file format: changing one would change what sealed editions mean. The rule
that proposes a funder to the writer is in `funder_proposals`.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import lru_cache
from typing import Final, NamedTuple

from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item, ObjectOrigin, PlanFrame
from saanphaen.workflows.plans.content.objects.values import Funder as Funder  # noqa: PLC0414 - re-exported
from saanphaen.workflows.plans.content.objects.values import Money, Stage

ASKED_OF: Final = "ขอประสาน"
"""Begins a source that names the body which a local government asks to pay."""
CLUSTER_SOURCE: Final = "งบกลุ่มจังหวัด"
PROVINCE_SOURCE: Final = "งบจังหวัด"
# Local governments, businesses, communities, state enterprises, funds and loans.
_OUTSIDE_FUNDER: Final = re.compile(
    r"อปท|อบจ|อบต|เทศบาล|องค์การบริหารส่วน|ท้องถิ่น|เอกชน|ชุมชน|รัฐวิสาหกิจ|กองทุน|เงินกู้|อื่น|local|private"
)
_MINISTRY: Final = re.compile("กระทรวง|กรม|ส่วนราชการ|งบปกติ|ฟังก์ชั|function|ministry")
_CLUSTER: Final = re.compile("กลุ่มจังหวัด|กลุ่มจว|cluster")
_PROVINCE: Final = re.compile("(?<!กลุ่ม)(?<!ส่วน)(?:จังหวัด|จว)|provinc")


_FUNDER_BY_PATTERN: Final = (
    (_MINISTRY, Funder.MINISTRY),
    (_CLUSTER, Funder.CLUSTER),
    (_PROVINCE, Funder.PROVINCE),
    (_OUTSIDE_FUNDER, Funder.OTHER),
)
"""Unless a source names the plan's own budget, the first pattern that it matches decides."""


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


@lru_cache(maxsize=1024)
def funder_of(
    source: str, level: str, *, stored: Funder | None = None, asks_ministry: bool = False, is_copied: bool = False
) -> Funder:
    """Return who pays an amount with this source in a plan of this level.

    The amount's `stored` funder decides. Without one, a source that names the plan's own budget, or no known funder,
    means its own budget, and so does the province's budget if a cluster's amount `is_copied` from a province. If an
    action plan's request `asks_ministry`, its own amounts are the ministry's.
    """
    own = Funder(level)
    text = re.sub(r"[\s.\u200b]", "", source).lower()
    named = own if is_copied and _named_funder(text, Funder.PROVINCE) is Funder.PROVINCE else _named_funder(text, own)
    funder = stored or named
    return Funder.MINISTRY if asks_ministry and funder is own else funder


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


def is_area_money(source: str, stored: Funder | None = None) -> bool:
    """Return whether an amount with this source and stored funder is a province's or a cluster's."""
    return funder_of(source, Funder.PROVINCE, stored=stored) in {Funder.PROVINCE, Funder.CLUSTER}


def _named_funder(text: str, own: Funder) -> Funder:
    if text.startswith(ASKED_OF):  # Many offices have their province in their name.
        body = text.removeprefix(ASKED_OF).removeprefix("สำนักงาน")
        if _OUTSIDE_FUNDER.search(body) and not _MINISTRY.match(body):
            return Funder.OTHER
        if not (_PROVINCE.match(body) or _CLUSTER.match(body)):
            return Funder.MINISTRY
    if (_CLUSTER if own is Funder.CLUSTER else _PROVINCE).search(text):
        return own
    return next((funder for pattern, funder in _FUNDER_BY_PATTERN if pattern.search(text)), own)

"""Proposes a funder from the text of a funding source, and stores funders in the objects that a writer saves.

Only a source that is blank or plainly names the unit's own budget needs no answer. Until a writer has confirmed any
other, its money counts under the proposed funder, which is never the unit's own. This rule may be improved at any time,
because it never reads a sealed edition. `Confirmed` returns the funder that writers confirmed for a source, if any.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import replace
from functools import lru_cache
from typing import Final

from saanphaen.workflows.core.places.geography import clusters, provinces
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.core.typed_values.funding_sources import Funder, funder_of
from saanphaen.workflows.plans.content.objects.funders import source_of_total
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Project
from saanphaen.workflows.plans.content.objects.tree import Item, PlanFrame
from saanphaen.workflows.plans.content.objects.values import Money, Stage

Confirmed = Callable[[str], Funder | None]

# Matches a province's or a cluster's budget without spaces, such as `งบจังหวัด` (provincial budget) or
# `งบประมาณของกลุ่มจังหวัดภาคเหนือปี2571` (budget of the northern cluster, year 2571).
_AREA_BUDGET: Final = re.compile(
    r"(?:งบ|ประมาณ|งปม|รายจ่าย|ของ|พัฒนา|ยุทธศาสตร์)*(?P<cluster>กลุ่ม)?(?:จังหวัด|จว)"
    r"(?P<name>.*?)(?:(?:ประจำ)?ปี(?:งบประมาณ)?(?:พศ)?\d{4})?"
)
_FUNDER_BY_WORDS: Final = (
    (re.compile("กระทรวง|กรม|ส่วนราชการ|งบปกติ|ฟังก์ชั|function|ministry"), Funder.MINISTRY),
    (
        re.compile("อปท|อบ[จต]|เทศบาล|องค์การ|ท้องถิ่น|เอกชน|ชุมชน|รัฐวิสาหกิจ|กองทุน|เงินกู้|บริจาค|การไฟฟ้า|การประปา|สสส|หอการค้า"),
        Funder.OTHER,
    ),
    (re.compile("สำนัก(?!งานจังหวัด)|งบกลาง"), Funder.MINISTRY),
)
"""The first pattern that a source matches decides."""


@lru_cache(maxsize=1024)
def source_key(source: str) -> str:
    """Return a source without the spacing, dots and case in which its spellings differ. A dash counts as blank."""
    return re.sub(r"[\s.\u200b]", "", canonical(source)).lower().strip("-–—")


def needs_answer(source: str, frame: PlanFrame, *, is_copied: bool = False) -> bool:
    """Return whether a writer must say who pays. In a cluster's copy, a member's budget means the cluster's."""
    key = source_key(source)
    if not (budget := _AREA_BUDGET.fullmatch(key)):
        return bool(key)
    if budget["cluster"]:
        names = [clusters()[frame.unit].name_th] if frame.unit in clusters() else []
        may_be_own = frame.level == Funder.CLUSTER
    else:
        names = [province.name_th for code, province in provinces().items() if frame.unit in {code, province.cluster}]
        may_be_own = frame.level == Funder.PROVINCE or is_copied
    own_names = {"", *(source_key(name).removeprefix("กลุ่มจังหวัด") for name in names)}
    return not (may_be_own and budget["name"] in own_names)


def proposed_funder(source: str, level: str) -> Funder | None:
    """Return the funder that a source which needs an answer suggests, or None if it suggests none but the own."""
    read_as = funder_of(source, level)
    key = source_key(source)
    if read_as in {Funder.MINISTRY, Funder.OTHER}:
        return read_as
    if not _AREA_BUDGET.fullmatch(key):
        for words, funder in _FUNDER_BY_WORDS:
            if words.search(key):
                return funder
    return None if read_as == level else read_as


def with_funders(frame: PlanFrame, item: Item[Body], earlier: Body | None, confirmed: Confirmed) -> Body:
    """Return an object's body with the funder of each source, given the body that it replaces."""
    is_copied = item.derived_from is not None
    listed = _requests(earlier) if earlier else []

    def funder_for(amount: Money) -> Funder | None:
        earlier_sources = {old.source for old in listed if (old.year, old.funder) == (amount.year, amount.funder)}
        is_listed = amount.source in earlier_sources
        is_retyped = bool(earlier_sources) and not is_listed
        stored = None if is_retyped else amount.funder
        read_as = funder_of(amount.source, frame.level, is_copied=is_copied)
        proposal = proposed_funder(amount.source, frame.level) or Funder.OTHER
        # An edit or an undo keeps what the amount has, unless that is the own budget without an answer.
        is_settled = (stored or read_as != frame.level) if is_listed else stored not in {None, proposal}
        return stored if is_settled else confirmed(amount.source) or proposal

    return _with_stored_funders(frame, item, funder_for)


def with_chosen_funders(frame: PlanFrame, item: Item[Body], chosen: Confirmed) -> Body:
    """Return an object's body with the chosen funders of some sources."""
    return _with_stored_funders(frame, item, lambda amount: chosen(amount.source) or amount.funder)


def differs_only_in_funders(first: Body, second: Body) -> bool:
    """Return whether two bodies are the same apart from who pays."""
    first, second = (_with_funders_of_requests(body, lambda _amount: None) for body in (first, second))
    return first == second


def _requests(body: Body) -> list[Money]:
    """Return an activity's requests, or a project's stated total as an amount of the year 0."""
    if isinstance(body, Project) and body.stated_total:
        return [Money(year=0, satang=body.stated_total, source=source_of_total(body), funder=body.funder)]
    return [amount for amount in body.money if amount.stage is Stage.ASKED] if isinstance(body, Activity) else []


def _with_stored_funders(frame: PlanFrame, item: Item[Body], funder_for: Callable[[Money], Funder | None]) -> Body:
    is_copied = item.derived_from is not None

    def stored(amount: Money) -> Funder | None:
        funder = funder_for(amount) if needs_answer(amount.source, frame, is_copied=is_copied) else None
        is_implied = funder is funder_of(amount.source, frame.level, is_copied=is_copied)
        return None if is_implied else funder

    return _with_funders_of_requests(item.body, stored)


def _with_funders_of_requests(body: Body, stored: Callable[[Money], Funder | None]) -> Body:
    if isinstance(body, Project):
        return replace(body, funder=next(map(stored, _requests(body)), None))
    if isinstance(body, Activity):
        money = (
            replace(amount, funder=stored(amount)) if amount.stage is Stage.ASKED else amount for amount in body.money
        )
        return replace(body, money=tuple(money))
    return body

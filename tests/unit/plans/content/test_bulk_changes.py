"""The arithmetic of bulk changes, checked against decimal arithmetic."""

from __future__ import annotations

import random
from decimal import ROUND_HALF_UP, Decimal

import pytest

from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Money, Stage, Typed
from saanphaen.workflows.plans.content.projects.bulk_changes import ScaleAmounts, Shift, preview
from tests.unit.plans.content.plans import FRAME


def plan(project, *money):
    parts = (Item(uid=str(at), parent="p", body=Activity(money=(one,))) for at, one in enumerate(money))
    return Content(FRAME, [Item(uid="p", body=project), *parts])


@pytest.mark.parametrize("step", [1, 100, 10_000])
def test_scaled_activities_add_up_to_the_rounded_total(step):
    dice = random.Random(step)
    for _ in range(200):
        amounts = [dice.randrange(10 ** dice.randrange(14)) for _ in range(dice.randint(1, 6))]
        percent = Decimal(dice.choice(["-100", "-50", "-10", "-33.33", "2.5"]))
        before = plan(Project(stated_total=sum(amounts)), *(Money(year=2028, satang=one) for one in amounts))
        after, factor = preview(before, None, ["p"], ScaleAmounts(percent, step)).after, 1 + percent / 100
        expected = (sum(amounts) * factor / step).quantize(1, ROUND_HALF_UP) * step
        assert after.money("p")[2028] == after.items["p"].body.stated_total == expected
        assert all(abs(after.money(str(at))[2028] - one * factor) < 1.5 * step for at, one in enumerate(amounts))


def test_only_requested_money_changes():
    project = Project(first_year=2028, typed=(Typed(field="money.2030", text="รอ"),))
    money = (Money(year=2028, satang=100), Money(year=2029, satang=100), Money(year=2028, satang=70, stage=Stage.SPENT))
    cut, shifted = (
        preview(plan(project, *money), None, ["p"], one).after
        for one in (ScaleAmounts(Decimal(-10), year=2028), Shift(-1))
    )
    assert (cut.money("p"), shifted.money("p")) == ({2028: 90, 2029: 100}, {2027: 100, 2028: 100})
    assert cut.money("p", Stage.SPENT) == shifted.money("p", Stage.SPENT) == {2028: 70}
    assert shifted.items["p"].body == Project(first_year=2027, typed=(Typed(field="money.2029", text="รอ"),))

"""Undoing a content change reverts only its own parts and keeps other people's changes."""

from __future__ import annotations

from saanphaen.workflows.plans.content.history.change_units import (
    body_from_change_units,
    revert_pieces,
    split_into_change_units,
)
from saanphaen.workflows.plans.content.objects.codec import to_plain
from saanphaen.workflows.plans.content.objects.kinds import Activity
from saanphaen.workflows.plans.content.objects.values import Kind, Money
from tests.unit.plans.content.plans import plan


def asking(**years: int) -> Activity:
    return Activity(money=tuple(Money(year=int(year[1:]), satang=satang) for year, satang in years.items()))


def test_every_object_is_made_of_its_pieces() -> None:
    for item in plan().items.values():
        assert body_from_change_units(item.body.kind, split_into_change_units(to_plain(item.body))) == item.body


def test_the_money_of_a_year_goes_back_beside_that_of_another() -> None:
    bodies = asking(y2028=1, y2029=2), asking(y2029=3), asking(y2029=4, y2030=5)

    spared, over, clashes = revert_pieces(*(split_into_change_units(to_plain(one)) for one in bodies))

    assert body_from_change_units(Kind.ACTIVITY, spared) == asking(y2028=1, y2029=4, y2030=5)
    assert body_from_change_units(Kind.ACTIVITY, over) == asking(y2028=1, y2029=2, y2030=5)
    assert [(one.yours["satang"], one.theirs["satang"]) for one in clashes] == [(2, 4)]

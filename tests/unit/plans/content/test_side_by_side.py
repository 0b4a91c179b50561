"""Reading only the differing parts of two content files gives the same changes and sums as reading them fully."""

from __future__ import annotations

import random
from dataclasses import fields, is_dataclass, replace

import pytest

from saanphaen.workflows.plans.content.diff.comparison import changes_between, requested_satang
from saanphaen.workflows.plans.content.diff.file_comparison import compare_content_files
from saanphaen.workflows.plans.content.objects import kinds, values
from saanphaen.workflows.plans.content.objects.kinds import Activity, Indicator, Project
from saanphaen.workflows.plans.content.objects.rows import content_from_file, item_from_entry, split_entries
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.projects.budget_totals import unread_amounts
from tests.benchmarks.workloads import content_plans as plans
from tests.support.plans.content_files import as_file


def test_a_file_is_cut_only_where_an_object_begins() -> None:
    odd = '{"body":,"kind":"],"objects":\\'
    items = [Item(uid=odd, body=Project(name=odd)), Item(uid="a", parent=odd, body=Activity())]
    frame, cuts = split_entries(as_file(items))

    assert (frame, [item_from_entry(one.entry()) for one in cuts.values()]) == (plans.FRAME, items)
    assert [one[:3] for one in cuts.values()] == [(odd, "project", None), ("a", "activity", odd)]
    assert split_entries(as_file([])) == (plans.FRAME, {})
    records = [one for one in (*vars(kinds).values(), *vars(values).values()) if is_dataclass(one)]
    assert "body" not in {field.name for one in records for field in fields(one)}


def told(old: Content, new: Content) -> list[tuple[object, ...]]:
    def said(content: Content, uid: str) -> object:
        parts = content.subtree(uid) if uid in content.items else []
        return requested_satang(content, uid), parts, [content.linked(link) for one in parts for link in one.body.links]

    return [(one, said(old, one.item.uid), said(new, one.item.uid)) for one in changes_between(old, new)]


@pytest.mark.parametrize("seed", range(8))
def test_leaving_out_what_is_the_same_changes_nothing(seed: int) -> None:
    dice, items = random.Random(seed), list(plans.objects(20, chapters=3))
    items += [Item(uid=f"i{at}", parent=plans.uid(Kind.ACTIVITY, at), body=Indicator()) for at in range(0, 60, 4)]
    unreadable = Activity(typed=(values.Typed(field="money.2028", text="ราว ๆ"),))
    items += [Item(uid=f"u{at}", parent=plans.uid(Kind.PROJECT, at), body=unreadable) for at in range(0, 20, 3)]
    sides = [
        [
            replace(one, body=replace(one.body, name="อื่น")) if dice.random() < 0.03 else one
            for one in items
            if dice.random() > 0.02
        ]
        for _side in range(2)
    ]
    sides[1].sort(key=lambda one: one.uid == plans.uid(Kind.ACTIVITY, 3 * seed))  # it is the last of its project now
    sides[1].sort(key=lambda one: one.uid == plans.uid(Kind.SECTION, 0))
    elsewhere = {plans.uid(Kind.GUIDELINE, seed): plans.uid(Kind.ISSUE, (seed + 1) % 5)}
    sides[1] = [replace(one, parent=elsewhere.get(one.uid, one.parent)) for one in sides[1]]
    files = [as_file(one) for one in sides]
    whole = [content_from_file(one) for one in files]

    found = compare_content_files(*files, new_content=whole[1] if seed % 2 else None)

    assert told(found.old, found.new) == told(*whole) != []
    assert list(found.years) == [one.money() for one in whole]
    assert [unread_amounts(found.old), unread_amounts(found.new)] == [unread_amounts(one) for one in whole]
    assert len(found.new.items) < len(whole[1].items)

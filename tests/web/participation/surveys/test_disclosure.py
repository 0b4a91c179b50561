"""No sum or difference of the rows that are shown isolates a small group."""

import random
from itertools import product

from saanphaen.workflows.participation.surveys.results import visible_groups


def test_a_small_group_is_joined_by_the_next_smallest():
    assert visible_groups({("a", ""): 20, ("b", ""): 6, ("c", ""): 2}, 5) == (["a"], [])
    assert visible_groups({("a", "x"): 20, ("b", "y"): 5}, 5) == (["a", "b"], ["x", "y"])


def test_no_combination_of_rows_leaves_a_small_group():
    dice = random.Random(3)
    for _case in range(40):
        sizes = {cell: size for cell in product("abc", "xyz") if (size := dice.choice((0, 0, 1, 2, 9)))} | {
            ("a", "x"): 6
        }
        districts, sectors = visible_groups(sizes, 5)
        rows = ["total", *districts, *sectors]
        for signs in product((-1, 0, 1), repeat=len(rows)):
            weight = dict(zip(rows, signs, strict=True))
            people = sum(size for cell, size in sizes.items() if sum(weight.get(one, 0) for one in ("total", *cell)))
            assert not 0 < people < 5, (sizes, weight)

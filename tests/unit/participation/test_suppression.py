"""Small counts are hidden together with the numbers from which they follow."""

import random
from decimal import Decimal
from itertools import product

import pytest

from saanphaen.workflows.data.releases.suppression import SuppressionCell, cells_to_hide


def cell(number, *, period="2022", kind="year", is_total=False, **dimensions):
    return SuppressionCell(
        Decimal(number), period, kind, "TH-52", dimensions=frozenset(dimensions.items()), is_total=is_total
    )


def visible(cells):
    hidden = cells_to_hide(cells)
    return [one.number for index, one in enumerate(cells) if index not in hidden]


@pytest.mark.parametrize(
    ("parts", "expected"),
    [
        ([0, 5, 9], [0, 5, 9, 14]),
        ([0, 3, 9, 20], [0, 20, 32]),
        ([2, 4, 9], [9, 15]),
        ([1, 1, 9, 20], [20, 31]),  # a remainder of 2 would reveal both
        ([4, 4, 9, 20], [20, 37]),
        ([3, 0, 0], [0, 0]),
    ],
)
def test_the_smallest_other_part_protects_a_small_count(parts, expected):
    assert visible([*(cell(one, age=str(at)) for at, one in enumerate(parts)), cell(sum(parts))]) == expected


def test_months_protect_each_other_only_within_a_longer_period_of_the_table():
    months = [cell(n, period=at, kind="month") for at, n in {"2021-09": 6, "2021-10": 2, "2022-01": 30}.items()]
    assert visible(months) == [6, 30]
    assert visible([*months, cell(32, kind="fiscal_year")]) == [6, 32]


def test_subtotals_in_one_list_are_hidden():
    parts = [cell(number, job=str(number)) for number in (2, 50, 6, 70)]
    totals = [cell(number, job=str(number), is_total=True) for number in (52, 76, 128)]
    assert visible(parts + totals) == [50, 70, 128]


def test_no_row_or_column_of_a_table_with_margins_has_a_single_hidden_number():
    chance = random.Random(1)
    for _table in range(200):
        rows = [chance.choices([0, 1, 4, 7, 20, 90, 300], k=3) for _row in range(4)]
        rows = [[*row, sum(row)] for row in [*rows, list(map(sum, zip(*rows, strict=True)))]]
        places = list(product(range(5), range(4)))
        cells = [cell(rows[y][x], age=str(y), job=str(x), is_total=y == 4 or x == 3) for y, x in places]
        hidden = [places[index] for index in cells_to_hide(cells)]
        assert not {1, 2, 3, 4} & set(visible(cells))
        assert all(sum(other[axis] == one[axis] for other in hidden) > 1 for one in hidden for axis in (0, 1))


def hidden_in(rows):
    """Return the row and column of each hidden cell of a table whose columns are measures."""
    places = list(product(range(len(rows)), range(len(rows[0]))))
    cells = [cell(rows[y][x], group=str(y))._replace(column=x) for y, x in places]
    return {places[index] for index in cells_to_hide(cells, range(len(rows[0])))}


def test_rows_of_zeros_do_not_make_columns_add_up():
    assert hidden_in([[3, 40, 90], [50, 70, 11], [60, 80, 12], *[[0, 0, 0]] * 3]) == {(0, 0), (1, 0)}


@pytest.mark.parametrize("empty_rows", [0, 3, 200])
def test_a_total_is_recognised_among_rows_of_zeros(empty_rows):
    rows = [[0, 0, 0, 900], [43, 40, 3, 900], *[[0, 0, 0, 900]] * empty_rows]
    assert hidden_in(rows) >= {(1, 1), (1, 2)}


@pytest.mark.parametrize("share", [0.05, 0.2])
def test_unrelated_sparse_columns_do_not_affect_each_other(share):
    chance = random.Random(1)
    rows = [[chance.randint(1, 60) if chance.random() < share else 0 for _column in range(60)] for _row in range(25)]
    separately = {(y, x) for x in range(60) for y, _x in hidden_in([[row[x]] for row in rows])}
    assert hidden_in(rows) == separately

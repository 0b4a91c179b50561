"""Two versions of a chapter are compared by cell, caption, link, footnote, image and frozen value."""

from __future__ import annotations

from dataclasses import replace

import pytest

from saanphaen.web.plans.editions.block_labels import titled_differences
from saanphaen.workflows.core.richtext.blocks import Block, BlockKind, Run
from saanphaen.workflows.core.richtext.grid import build_cell, build_table
from saanphaen.workflows.plans.content.diff.block_text import block_lines
from saanphaen.workflows.plans.content.diff.blocks import block_changes
from tests.support.plans.rich_chapter import MAP, frozen_blocks, paragraph, rich_blocks

HEAD, RICE, CORN = ["crop", "2571", "2572"], ["rice", "1", "2"], ["corn", "3", ""]


def table(*rows):
    return Block(id="t", kind=BlockKind.TABLE, table=build_table(rows, header_rows=1))


def differences(old, new):
    found = (one for change in block_changes(old, new) for one in change.differences)
    return [(one.aspect, *(axis.name for axis in (one.row, one.column) if axis), one.old, one.new) for one in found]


@pytest.mark.parametrize(
    ("rows", "expected"),
    [
        ([HEAD, CORN, RICE], []),
        ([HEAD, CORN], [("text", "rice", "rice | 1 | 2", "")]),
        (
            [HEAD, ["tea", "", "9"], ["rice", "1", "5"], CORN],
            [("text", "tea", "", "tea |  | 9"), ("text", "rice", "2572", "2", "5")],
        ),
        ([HEAD, RICE, ["maize", "3", ""]], [("text", "maize", "crop", "corn", "maize")]),
        ([HEAD, RICE, ["corn", build_cell("3", colspan=2)]], [("span", "corn", "2571", "1 × 1", "1 × 2")]),
        ([HEAD[::2], RICE[::2], CORN[::2]], [("text", row[0], "2571", row[1], "") for row in (HEAD, RICE, CORN)]),
    ],
)
def test_only_changed_cells_are_listed_even_if_ids_follow_positions(rows, expected):
    assert differences([table(HEAD, RICE, CORN)], [table(*rows)]) == expected


@pytest.mark.parametrize(
    ("change", "aspect"),
    [
        ({"caption": "x"}, "caption"),
        ({"source": "x"}, "source"),
        ({"image": replace(MAP, alt="x")}, "alt"),
        ({"image": replace(MAP, sha256="cd" * 32)}, "image"),
        ({"runs": (Run(text="a"), Run(footnote="x"))}, "footnote"),
        ({"runs": (Run(text="a", link="https://example.org"),)}, "link"),
    ],
)
def test_everything_that_a_block_says_is_compared_in_cells_too(change, aspect):
    old = paragraph("a", "b") if "runs" in change else Block(id="b", kind=BlockKind.IMAGE, image=MAP)
    new = replace(old, **change)

    for was, now in ((old, new), (table([build_cell([old])]), table([build_cell([new])]))):
        assert [one[0] for one in differences([was], [now])] == [aspect]
        assert block_lines(was) != block_lines(now)


def test_a_frozen_chart_is_compared_by_value():
    old = frozen_blocks()[0]

    (found,) = differences([old], [replace(old, chart=old.chart.replace("58000", "59000"))])

    assert (found[1], *found[3:]) == ("เถิน", "58,000", "59,000")


def test_new_ids_and_moved_figures_are_no_difference():
    new = sorted((replace(one, id=f"new-{one.id}") for one in rich_blocks()), key=lambda one: not one.caption)

    assert differences(rich_blocks(), new) == []


def test_another_kind_of_chart_with_the_same_values_is_a_difference():
    chart = frozen_blocks()[0]
    old, new = ([replace(chart, live=replace(chart.live, view=view))] for view in ("bars", "map"))

    assert [(one.old, one.new) for _title, one in titled_differences(old, new)] == [("Bar chart", "Map")]

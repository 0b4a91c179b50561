"""Two people change one table at the same time."""

from __future__ import annotations

import random
from collections import Counter
from dataclasses import replace

import pytest

from saanphaen.workflows.core.richtext.blocks import Block, BlockKind, Cell, Column
from saanphaen.workflows.core.richtext.grid import build_table, fit_table, grid
from saanphaen.workflows.core.richtext.validation import validate
from saanphaen.workflows.core.richtext.walk import cell_text, full_text
from saanphaen.workflows.plans.content.objects.text_merge import merge_text
from tests.support.plans.rich_chapter import MAP, paragraph

BASE = Block(id="t", kind=BlockKind.TABLE, table=build_table(["abc", "def", "ghi"], header_rows=1))
ROW, COLUMN = 0, 1


class Editor:
    """Edits a table as the browser does. The positions of a merged cell share one list of words."""

    def __init__(self, block=BASE):
        self.ids = [[one.id for one in axis] for axis in (block.table.rows, block.table.columns)]
        shared = {}
        self.cells = [
            [shared.setdefault(one[:2], cell_text(one.cell).split()) for one in row] for row in grid(block.table)
        ]

    def write(self, row, column, text):
        self.cells[row][column][:] = text.split()
        return self

    def insert(self, axis, at, name):
        self._turn(axis)
        inside = 0 < at < len(self.cells)
        above = enumerate(self.cells[at - 1])
        self.cells.insert(at, [cell if inside and cell is self.cells[at][n] else [] for n, cell in above])
        self.ids[axis].insert(at, name)
        return self._turn(axis)

    def delete(self, axis, at):
        self._turn(axis)
        if len(self.cells) > 1:
            del self.cells[at], self.ids[axis][at]
        return self._turn(axis)

    def join(self, top, left, height, width):
        area = {at for at, _cell in self._all() if top <= at[0] < top + height and left <= at[1] < left + width}
        inside = {id(cell): cell for at, cell in self._all() if at in area}
        if all(at in area for at, cell in self._all() if id(cell) in inside):
            joined = [word for cell in inside.values() for word in cell]
            for row, column in area:
                self.cells[row][column] = joined
        return self

    def split(self, row, column):
        for down, across in self._positions(self.cells[row][column])[1:]:
            self.cells[down][across] = []
        return self

    def at_random(self, dice, name):
        for step in range(dice.randint(1, 4)):
            at, axis = [dice.randrange(len(ids)) for ids in self.ids], dice.randrange(2)
            action, *arguments = dice.choice(
                [
                    *[(self.write, *at, f"{name}{step}")] * 3,
                    (self.write, *at, ""),
                    (self.insert, axis, at[axis], f"{name}{step}"),
                    (self.delete, axis, at[axis]),
                    *[(self.join, *at, dice.randint(1, 3), dice.randint(1, 2))] * 2,
                    (self.split, *at),
                ]
            )
            action(*arguments)
        return self

    @property
    def text(self):
        cells = {}
        for _at, cell in self._all():
            positions = self._positions(cell)
            height, width = (positions[-1][axis] - positions[0][axis] + 1 for axis in (ROW, COLUMN))
            cells[positions[0]] = Cell(column="", blocks=tuple(map(paragraph, cell)), rowspan=height, colspan=width)
        return (replace(BASE, table=fit_table(self.ids[0], [Column(id=one) for one in self.ids[1]], cells, 1)),)

    def _all(self):
        return [((row, column), cell) for row, cells in enumerate(self.cells) for column, cell in enumerate(cells)]

    def _positions(self, wanted):
        return [at for at, cell in self._all() if cell is wanted]

    def _turn(self, axis):
        if axis == COLUMN:
            self.cells = [list(column) for column in zip(*self.cells, strict=True)]
        return self


def drawn(text):
    rows = text[0].table.rows
    return " ".join("|".join(cell_text(cell).replace("\n", "") for cell in row.cells) for row in rows)


def words(text):
    return Counter(full_text(text[0]).split())


def choosing(side, merged):
    """Answer every conflict as the editor does, from the state that the last save returned."""
    return merge_text(merged.base, merged.to_show, merged.kept, [one.choice(side) for one in merged.clashes])


@pytest.mark.parametrize(
    ("yours", "theirs", "expected"),
    [
        (Editor().write(1, 0, "Y"), Editor().write(2, 1, "T"), "a|b|c Y|e|f g|T|i"),
        (Editor().write(1, 0, "Y"), Editor().write(1, 1, "T"), "a|b|c Y|T|f g|h|i"),
        (
            Editor().insert(ROW, 1, "y").write(1, 0, "Y"),
            Editor().insert(COLUMN, 1, "t").write(0, 1, "T"),
            "a|T|b|c Y||| d||e|f g||h|i",
        ),
        (Editor().delete(ROW, 1), Editor().delete(COLUMN, 0).write(2, 0, "T"), "b|c T|i"),
        (Editor().join(1, 0, 2, 1), Editor().insert(ROW, 2, "t").write(2, 1, "T"), "a|b|c dg|e|f T| h|i"),
        (Editor().join(1, 0, 2, 1), Editor().insert(ROW, 2, "t").write(2, 0, "T"), "a|b|c dg|e|f T|| |h|i"),
    ],
)
def test_independent_changes_merge(yours, theirs, expected):
    for one, other in ((yours, theirs), (theirs, yours)):
        merged = merge_text([BASE], one.text, other.text)
        assert (drawn(merged.kept), merged.clashes) == (expected, [])


@pytest.mark.parametrize(
    ("yours", "theirs", "if_yours", "if_theirs"),
    [
        (Editor().write(1, 1, "Y"), Editor().write(1, 1, "T"), "d|Y|f g|h|i", "d|T|f g|h|i"),
        (Editor().write(1, 1, "Y"), Editor().delete(ROW, 1), "d|Y|f g|h|i", "g|h|i"),
        (Editor().write(1, 1, "Y"), Editor().join(1, 0, 1, 3), "d|Y|f g|h|i", "def g|h|i"),
        (Editor().join(1, 0, 1, 2), Editor().join(1, 1, 1, 2), "de|f g|h|i", "d|ef g|h|i"),
    ],
)
def test_either_choice_keeps_the_other_changes_of_both(yours, theirs, if_yours, if_theirs):
    merged = merge_text([BASE], yours.write(0, 0, "1").text, theirs.write(0, 2, "2").text)

    assert len(merged.clashes) == 1
    assert drawn(choosing("yours", merged).kept) == f"1|b|2 {if_yours}"
    assert drawn(choosing("theirs", merged).kept) == f"1|b|2 {if_theirs}"


def test_figures_merge_by_field_and_a_deleted_table_conflicts_with_an_edit():
    figure = Block(id="f", kind=BlockKind.IMAGE, image=MAP)
    yours = [replace(figure, caption="map"), *Editor().write(0, 0, "Y").text]

    merged = merge_text([figure, BASE], yours, [replace(figure, source="survey")])

    assert merged.kept == (replace(figure, caption="map", source="survey"),)
    assert choosing("yours", merged).kept[1] == yours[1]


def test_random_changes_give_a_valid_table_and_lose_no_text_without_a_conflict():
    outcomes = Counter()
    for seed in range(400):
        dice = random.Random(seed)
        start = replace(BASE, table=build_table(["abcd", "efgh", "ijkl", "mnop"]))
        base = Editor(start).at_random(dice, "B").text
        yours, theirs = (Editor(base[0]).at_random(dice, name).text for name in "YT")
        was, mine, other = (set(words(text)) for text in (base, yours, theirs))

        merged = merge_text(base, yours, theirs)

        outcomes[bool(merged.clashes)] += 1
        for text in merged[:4]:
            validate(text)
        assert other - was <= set(words(merged.kept)), seed
        assert mine - was <= set(words(merged.to_show)), seed
        assert words(merge_text(base, yours, merged.kept).kept) == words(merged.kept), f"{seed}: sent twice"
        for began, typed in ((merged.base, merged.to_show), (merged.base_if_not_refreshed, yours)):
            again = merge_text(began, typed, merged.kept)
            assert (again.kept, bool(again.clashes)) == (merged.kept, bool(merged.clashes)), seed
        for side, own in (("yours", mine), ("theirs", other)):
            decided = choosing(side, merged)
            validate(decided.kept)
            assert not decided.clashes, seed
            assert (own - was) | (mine & other) <= set(words(decided.kept)), seed
            assert set(words(decided.kept).values()) <= {1}, f"{seed}: text was duplicated"
    assert min(outcomes[True], outcomes[False]) > 50

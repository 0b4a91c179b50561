"""Each row of the board has one whole phrase."""

from __future__ import annotations

import pytest
from flask_babel import force_locale

from saanphaen.web.plans.cycles.board_status import describe_group, describe_unit
from saanphaen.workflows.plans.queries import BoardCell, BoardRow, CellState, UnitBoardStatus
from saanphaen.workflows.plans.queries.stage_board import unit_position


@pytest.fixture(autouse=True)
def english(product):
    with product.app.test_request_context(), force_locale("en"):
        yield


def unit(status, step="done", days=0, plan="drafting"):
    cell = BoardCell("draft", CellState(step), None, days, None, "", arrived_overdue=status == "came_late")
    row = BoardRow("TH-55", "Nan", "province", "NORTH", "NU2", "key", plan, (cell,), days, UnitBoardStatus(status))
    return unit_position(row)


def test_a_plan_says_its_delay_or_else_its_setback_or_else_how_it_stands():
    expected = [
        (unit("late", "late", 24), "24 working days late"),
        (unit("late", "late", 0), "Late"),
        (unit("late", "late", 1, "returned"), "1 working day late"),
        (unit("came_late", "late", 2), "Arrived overdue, 2 working days ago"),
        (unit("due_soon", "due_soon", 0), "Due today"),
        (unit("due_soon", "due_soon", 2), "Due in 2 working days"),
        (unit("on_time", "on_time", 9, "returned"), "Returned for changes"),
        (unit("on_time", "on_time", 9, "submitted"), "On time"),
        (unit("waiting", "upcoming", plan="planned"), "Not started"),
        (unit("waiting"), "Nothing open"),
        (unit("done", plan="unchanged"), "Kept unchanged"),
        (unit("rejected", "rejected", plan="rejected"), "Not approved"),
        (unit("cancelled", "skipped", plan="cancelled"), "Cancelled"),
    ]

    assert [describe_unit(position).text for position, _ in expected] == [text for _, text in expected]


def test_a_group_counts_its_worst_trouble():
    expected = {
        ("late", "due_soon"): "Nan is late",
        ("late", "late", "came_late"): "2 plans are late",
        ("due_soon", "came_late"): "1 arrived overdue",
        ("on_time", "due_soon", "due_soon"): "2 plans due soon",
        ("done", "rejected"): "1 not approved",
        ("done", "on_time"): "On time",
        ("done", "cancelled"): "In force",
    }

    assert {group: describe_group(list(map(unit, group))).text for group in expected} == expected


def test_a_group_names_a_skipped_review_as_its_rows_do():
    units = [unit("on_time", "on_time", 9, "skipped_to_publish"), unit("review_skipped", plan="skipped_published")]

    assert describe_group(units).text == "2 skipped a review"

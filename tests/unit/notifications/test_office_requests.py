"""An office's task is awaited by the planners who asked for it."""

from __future__ import annotations

import pytest

from saanphaen.workflows.notifications.new_tasks.office_requests import answers_call, waiting_planner


@pytest.mark.parametrize(
    ("process", "key", "position", "planner"),
    [
        ("action-plan", "FY2571-ACT/TH-52", "agency@TH-52-AGRI", "province_strategy@TH-52"),
        ("action-plan", "FY2571-ACT/NU1", "agency@TH-52-AGRI", "cluster_office@NU1"),
        ("action-plan", "FY2571-ACT/TH-52", "governor@TH-52", None),
        ("leave-request", None, "agency@TH-52-AGRI", None),
    ],
)
def test_only_an_offices_task_in_a_call_concerns_its_planner(process, key, position, planner):
    assert waiting_planner(process, key, [position]) == planner
    assert answers_call(process, [position]) is bool(planner)

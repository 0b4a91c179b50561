"""Forecasts learn only from stages that were completed or are still running."""

from __future__ import annotations

import datetime as dt
from unittest.mock import Mock

import pytest

from saanphaen.workflows.deadlines.overview import forecasts


@pytest.mark.parametrize(("state", "still_open"), [("rejected", []), ("unchanged", []), ("submitted", [300])])
def test_the_last_stage_of_an_ended_plan_does_not_grow(
    monkeypatch: pytest.MonkeyPatch, state: str, still_open: list[int]
) -> None:
    start = dt.datetime(2026, 3, 2, tzinfo=dt.UTC)
    starts = {"draft": start - dt.timedelta(days=5), "review": start}
    monkeypatch.setattr(forecasts, "_latest_plans", lambda *_: [Mock(id=1, state=state, announced_on=None)])
    monkeypatch.setattr(forecasts, "_stage_starts", lambda *_: {1: starts})
    monkeypatch.setattr(forecasts, "Durations", durations := Mock())
    days_off = Mock(between=lambda first, last: (last - first).days)
    forecasts._stage_durations(Mock(), "province", list(starts), now=start + dt.timedelta(days=300), days_off=days_off)
    assert [call.args for call in durations.estimate.call_args_list] == [([5], []), ([], still_open)]

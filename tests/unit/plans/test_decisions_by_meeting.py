"""Decisions without a meeting date are grouped by the day in Thailand."""

from __future__ import annotations

import datetime as dt
from unittest.mock import Mock

from saanphaen.web.plans.cycles.decisions import _by_meeting


def test_the_day_changes_at_midnight_in_bangkok() -> None:
    evening = dt.datetime(2026, 3, 1, 16, tzinfo=dt.UTC)
    moments = [evening + dt.timedelta(hours=hours) for hours in (0, 2, 10)]
    entries = [Mock(decision=Mock(body="", capacity="", meeting_no="1", meeting_date=None, at=at)) for at in moments]
    assert _by_meeting(entries) == [entries[:1], entries[1:]]

"""Replays real planning years on their real calendar, through the services that the web interface uses."""

from __future__ import annotations

from saanphaen.workflows.simulation.replay.fy2570 import replay
from saanphaen.workflows.simulation.replay.report import ReplayResult, StepLine

__all__ = ["ReplayResult", "StepLine", "replay"]

"""Presents a diagram as a list of steps, so that users can read and edit it without drawing."""

from __future__ import annotations

from saanphaen.engine.bpmn.steps.editor import DiagramSteps
from saanphaen.engine.bpmn.steps.step import Step, Way

__all__ = ["DiagramSteps", "Step", "Way"]

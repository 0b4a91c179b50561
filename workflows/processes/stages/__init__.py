"""The stages into which a diagram is divided."""

from saanphaen.workflows.processes.stages.division import DiagramStage, divide_into_stages

__all__ = ["DiagramStage", "divide_into_stages"]

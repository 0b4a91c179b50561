"""The stages into which a diagram is divided."""

from workflows.processes.stages.division import DiagramStage, stages_of

__all__ = ["DiagramStage", "stages_of"]

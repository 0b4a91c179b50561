"""The stages into which a diagram is divided."""

from workflows.processes.stages.division import Stage, stages_of

__all__ = ["Stage", "stages_of"]

"""The whole process on one screen: people's steps in columns by stage, derived from a diagram."""

from workflows.processes.whole_process.columns import Column, ShownStep, WholeProcess, derive_whole_process

__all__ = ["Column", "ShownStep", "WholeProcess", "derive_whole_process"]

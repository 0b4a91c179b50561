"""Reads lists of projects."""

from saanphaen.workflows.plans.content.project_reader.reader import ProjectLine, ProjectList, read_projects

__all__ = ["ProjectLine", "ProjectList", "read_projects"]

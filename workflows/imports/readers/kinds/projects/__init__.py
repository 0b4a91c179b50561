"""Reads lists of projects."""

from saanphaen.workflows.imports.readers.kinds.projects.reader import ProjectLine, ProjectList, read_projects

__all__ = ["ProjectLine", "ProjectList", "read_projects"]

"""Gives applications example paths through a process, to explain a finding or to steer a test run."""

from __future__ import annotations

from collections.abc import Mapping

from saanphaen.engine.bpmn.model import Process
from saanphaen.engine.problems import PathStep
from saanphaen.engine.services.bundles import Files, build_bundle
from saanphaen.engine.services.stuck_versions import source_of
from saanphaen.engine.validation.stuck.example_paths import find_doubled_tasks, find_path_to


class ExamplePaths:
    """Searches one process within fixed limits. A path is likely to be possible, but only a replay proves it."""

    def __init__(self, file: str, process: Process, files: Files) -> None:
        """Prepare the search of a process from the diagram `file`, with the forms and tables among `files`."""
        self._source = source_of(build_bundle(file, process, files))

    def to_element(self, element_id: str) -> tuple[PathStep, ...]:
        """Return a short path from the start to an element, or an empty one if none is found."""
        return find_path_to(self._source, element_id)

    def to_doubled_tasks(self) -> Mapping[str, tuple[PathStep, ...]]:
        """Return a path for each user task that a second token can reach while it is open, by the task's ID."""
        return find_doubled_tasks(self._source)

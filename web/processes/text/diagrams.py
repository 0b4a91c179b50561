"""Finds the diagrams in a draft's files, and reads the names and settings of their steps."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from typing import Final

from flask_babel import gettext as _

from saanphaen.engine import DeploymentRejected, DiagramSteps, ElementKind
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.text.step_names import step_and_path_names
from saanphaen.workflows.processes.definitions import TABLES

DIAGRAM_SUFFIXES: Final = (".bpmn", ".xml")


def diagrams_in(files: Iterable[str]) -> list[str]:
    """Return the names of the files that are diagrams."""
    return [name for name in files if name.lower().endswith(DIAGRAM_SUFFIXES)]


def element_names_in(files: Mapping[str, bytes]) -> dict[str, str]:
    """Return the display names of the processes, steps and paths in all readable diagrams, by ID."""
    names: dict[str, str] = {}
    for diagram in _readable_diagrams(files):
        names |= {key: translated(name) for key, name in diagram.processes().items()} | step_and_path_names(
            diagram.steps()
        )
    return names


def steps_by_file(files: Mapping[str, bytes]) -> dict[str, tuple[str, str]]:
    """Return the file and display name of each step in all readable diagrams, by step ID."""
    files_and_names: dict[str, tuple[str, str]] = {}
    for file in diagrams_in(files):
        for diagram in _readable_diagrams({file: files[file]}):
            steps = diagram.steps()
            names = step_and_path_names(steps)
            files_and_names |= {step.id: (file, names[step.id]) for step in steps}
    return files_and_names


def empty_diagrams(files: Mapping[str, bytes]) -> list[str]:
    """Return the names of the diagrams that contain nothing but start events."""
    return [
        file
        for file in diagrams_in(files)
        for diagram in _readable_diagrams({file: files[file]})
        if all(step.kind is ElementKind.START_EVENT for step in diagram.steps())
    ]


def lane_names(files: Mapping[str, bytes]) -> list[str]:
    """Return the names of the lanes in all readable diagrams."""
    return [name for diagram in _readable_diagrams(files) for name in diagram.lanes().values()]


def step_names_by_setting(files: Mapping[str, bytes], setting: str) -> dict[str, list[str]]:
    """Return the names of the steps that use each form (`form`) or decision (`decision`) of a draft."""
    step_names: dict[str, list[str]] = {}
    for diagram in _readable_diagrams(files):
        steps = diagram.steps()
        names = step_and_path_names(steps)
        for step in steps:
            if used := step.settings.get(setting):
                step_names.setdefault(used, []).append(names[step.id])
    # The application itself evaluates these tables when it checks a plan, so no step names them.
    for process, tables in TABLES.items():
        if setting == "decision" and f"{process}.bpmn" in files:
            step_names = {key: [_("Criteria check")] for key in tables} | step_names
    return step_names


def _readable_diagrams(files: Mapping[str, bytes]) -> Iterator[DiagramSteps]:
    for name in diagrams_in(files):
        with suppress(DeploymentRejected):
            yield DiagramSteps(files[name], name)

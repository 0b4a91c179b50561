"""The diagrams among the files of a draft, and what their steps say."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from typing import Final

from flask_babel import gettext as _

from engine import DeploymentRejected, DiagramSteps, ElementKind
from web.core.text.translated_names import translated
from web.processes.text.step_names import names_of
from workflows.processes.definitions import TABLES

DIAGRAMS: Final = (".bpmn", ".xml")


def diagrams_in(files: Iterable[str]) -> list[str]:
    """Return the names of the files that are diagrams."""
    return [name for name in files if name.lower().endswith(DIAGRAMS)]


def names_in(files: Mapping[str, bytes]) -> dict[str, str]:
    """Return what people call the processes, steps and ways of all diagrams that can be read, by their ids."""
    found: dict[str, str] = {}
    for diagram in _readable(files):
        found |= {key: translated(name) for key, name in diagram.processes().items()} | names_of(diagram.steps())
    return found


def steps_by_file(files: Mapping[str, bytes]) -> dict[str, tuple[str, str]]:
    """Return the steps of all diagrams that can be read by their ids, each with its file and what people call it."""
    found: dict[str, tuple[str, str]] = {}
    for file in diagrams_in(files):
        for diagram in _readable({file: files[file]}):
            steps = diagram.steps()
            names = names_of(steps)
            found |= {step.id: (file, names[step.id]) for step in steps}
    return found


def empty_diagrams(files: Mapping[str, bytes]) -> list[str]:
    """Return the names of the diagrams that contain nothing but start events."""
    return [
        file
        for file in diagrams_in(files)
        for diagram in _readable({file: files[file]})
        if all(step.kind is ElementKind.START_EVENT for step in diagram.steps())
    ]


def lane_names(files: Mapping[str, bytes]) -> list[str]:
    """Return what the lanes of all diagrams that can be read are called."""
    return [name for diagram in _readable(files) for name in diagram.lanes().values()]


def used_at(files: Mapping[str, bytes], setting: str) -> dict[str, list[str]]:
    """Return the names of the steps that use each form (`form`) or decision (`decision`) of a draft."""
    found: dict[str, list[str]] = {}
    for diagram in _readable(files):
        steps = diagram.steps()
        names = names_of(steps)
        for step in steps:
            if used := step.settings.get(setting):
                found.setdefault(used, []).append(names[step.id])
    for process, tables in TABLES.items():
        if setting == "decision" and f"{process}.bpmn" in files:
            found = {key: [_("Criteria check")] for key in tables} | found
    return found


def _readable(files: Mapping[str, bytes]) -> Iterator[DiagramSteps]:
    for name in diagrams_in(files):
        with suppress(DeploymentRejected):
            yield DiagramSteps(files[name], name)

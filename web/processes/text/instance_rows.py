"""Pairs the instances in a list with the plan or cycle that each is about."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from engine import Instance
from web.core.composition import Reading, composition
from web.core.task_panels.registry import Subject

RUNS_OF_PAGE: Final = 25


@dataclass(frozen=True, slots=True)
class RunLine:
    """An instance with its subject."""

    instance: Instance
    subject: Subject | None


def run_lines(read: Reading, instances: Sequence[Instance]) -> list[RunLine]:
    """Return the instances with their subjects, which are loaded together."""
    keys = [instance.business_key for instance in instances if instance.business_key]
    subjects = composition().panels.subjects(read, keys)
    return [RunLine(instance, subjects.get(instance.business_key or "")) for instance in instances]

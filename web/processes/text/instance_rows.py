"""Pairs the instances in a list with the plan or cycle that each is about."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from saanphaen.engine import Instance
from saanphaen.web.core.composition import Reading, composition
from saanphaen.web.core.task_panels.registry import TaskSubject

INSTANCES_PER_PAGE: Final = 25


@dataclass(frozen=True, slots=True)
class InstanceRow:
    """An instance with its subject."""

    instance: Instance
    subject: TaskSubject | None


def build_instance_rows(read: Reading, instances: Sequence[Instance]) -> list[InstanceRow]:
    """Return the instances with their subjects, which are loaded together."""
    keys = [instance.business_key for instance in instances if instance.business_key]
    subjects = composition().panels.subjects(read, keys)
    return [InstanceRow(instance, subjects.get(instance.business_key or "")) for instance in instances]

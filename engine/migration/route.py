"""The input for migrating one instance's state: both versions, the element mapping and timing data."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass, field

from saanphaen.engine.interpreter.model import ProcessModel
from saanphaen.engine.migration.plan import TimeChoice
from saanphaen.engine.migration.renamed_fields import RenamedField


@dataclass(frozen=True, slots=True)
class Route:
    """The element mapping and timestamps that a migration needs and that the interpreter does not store."""

    source: ProcessModel
    target: ProcessModel
    # The new ID of each mapped element, by its old ID.
    places: Mapping[str, str]
    choices: Mapping[str, TimeChoice]  # By element ID in the new version.
    began: Mapping[str, dt.datetime]  # Start times by wait ID. The empty key has the instance's start time.
    entered: Mapping[str, dt.datetime]  # When a token last entered each element of the old version.
    due: Mapping[str, dt.datetime | None]  # The due or follow-up time of each open task, by wait ID.
    follows: frozenset[str] = frozenset()  # The timers of the new version that fire when their task is due.
    # The element that starts instead of each removed step.
    redirects: Mapping[str, str] = field(default_factory=dict)
    renamed: Mapping[str, RenamedField] = field(default_factory=dict)  # The renamed answers, by their old variables.
    unstarted_calls: frozenset[str] = frozenset()  # The wait IDs of the calls that failed to start a child.
    origins: Mapping[str, str] = field(init=False)  # The old ID of each mapped element, by its new ID.

    def __post_init__(self) -> None:
        object.__setattr__(self, "origins", {target_id: element_id for element_id, target_id in self.places.items()})

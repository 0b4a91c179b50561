"""The way of one run from its version of a process to another, and what is known of the times that run in it."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass, field

from engine.interpreter.model import ProcessModel
from engine.migration.plan import TimeChoice


@dataclass(frozen=True, slots=True)
class Route:
    """Elements by their place in the new version, and moments: what the interpreter cannot know by itself."""

    source: ProcessModel
    target: ProcessModel
    places: Mapping[str, str]
    choices: Mapping[str, TimeChoice]  # by element of the new version
    began: Mapping[str, dt.datetime]  # waits by id, and the run itself by nothing
    entered: Mapping[str, dt.datetime]  # elements of the old version by when a token last came there
    due: Mapping[str, dt.datetime | None]  # open tasks by wait: when they are due, or come up again
    follows: frozenset[str] = frozenset()  # timers of the new version that come when their task is due
    redirects: Mapping[str, str] = field(default_factory=dict)  # by removed step: the element that starts instead
    origins: Mapping[str, str] = field(init=False)  # the places the other way round

    def __post_init__(self) -> None:
        object.__setattr__(self, "origins", {place: element_id for element_id, place in self.places.items()})

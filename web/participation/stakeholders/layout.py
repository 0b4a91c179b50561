"""The frame (heading and tabs) that all participation pages of a province or cluster share."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from flask_babel import LazyString

from web.core.composition import current_access
from web.data.labels import area_label
from workflows.participation.stakeholders.permissions import ParticipationAccess

_TABS: Final[dict[str, tuple[int, str, LazyString]]] = {}


@dataclass(frozen=True, slots=True)
class UnitFrame:
    """A province or cluster, and what the user may do there."""

    unit: str
    access: ParticipationAccess

    @property
    def name(self) -> str:
        """The unit's name in the user's language."""
        return area_label(self.unit)

    @property
    def may_write(self) -> bool:
        """Whether the user may edit the unit's records."""
        return self.access.may_write(self.unit)

    @property
    def tabs(self) -> dict[str, LazyString]:
        """The labels of the tabs by endpoint, in order."""
        return {endpoint: label for _, endpoint, label in sorted(_TABS.values())}


def unit_frame(unit: str) -> UnitFrame:
    """Return the frame of a unit, or respond with 404 if the user may not read it."""
    access = current_access(ParticipationAccess)
    access.require_read(unit)
    return UnitFrame(unit, access)


def writable_frame(unit: str) -> UnitFrame:
    """Return the frame of a unit whose records the user may edit. A user who may only read gets 403."""
    frame = unit_frame(unit)
    frame.access.require_write(unit)
    return frame


def add_tab(endpoint: str, label: LazyString, order: int) -> None:
    """Add a tab for an endpoint that takes `unit`."""
    _TABS[endpoint] = (order, endpoint, label)

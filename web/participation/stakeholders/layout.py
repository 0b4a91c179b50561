"""The frame (heading and tabs) that all participation pages of a province or cluster share."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from flask import url_for
from flask_babel import LazyString
from sqlalchemy import exists, or_, select
from sqlalchemy.orm import InstrumentedAttribute

from saanphaen.web.core.composition import current_access, current_or_new_reading
from saanphaen.web.core.navigation import Link
from saanphaen.web.data.labels import area_label
from saanphaen.workflows.participation.stakeholders.permissions import ParticipationAccess

_TABS: Final[dict[str, tuple[int, str, LazyString]]] = {}
_UNIT_COLUMNS: Final[dict[str, Sequence[InstrumentedAttribute[str]]]] = {}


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

    def tab_links(self, current: str) -> list[Link]:
        """Return the tabs. More lists those that wait for their first record."""
        return [
            Link(label, url_for(endpoint, unit=self.unit), endpoint == current, is_folded=self._is_unused(endpoint))
            for endpoint, label in self.tabs.items()
        ]

    def _is_unused(self, endpoint: str) -> bool:
        if not (columns := _UNIT_COLUMNS[endpoint]):
            return False
        with current_or_new_reading() as read:
            return not read.session.scalar(select(or_(*(exists().where(column == self.unit) for column in columns))))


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


def add_tab(endpoint: str, label: LazyString, order: int, once_in: Sequence[InstrumentedAttribute[str]] = ()) -> None:
    """Add a tab for an endpoint that takes `unit`. With `once_in`, it shows once one of those columns has the unit."""
    _TABS[endpoint] = (order, endpoint, label)
    _UNIT_COLUMNS[endpoint] = once_in

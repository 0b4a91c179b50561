"""Shows the person behind an action under the name that they had at the time."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass

from flask_babel import gettext as _

from saanphaen.workflows.organization.positions.corrections import NameHistory


@dataclass(frozen=True, slots=True)
class HistoricalNames:
    """People's names over time, so that a name change does not alter what they signed earlier."""

    people: Mapping[str, NameHistory]

    def at(self, person_id: str | None, moment: dt.datetime | None) -> str:
        """Return the name at that moment, followed by the current name if it differs, or "" for an unknown person."""
        person = self.people.get(person_id or "")
        if person is None:
            return ""
        former_name = person.name if moment is None else person.at(moment)
        return (
            former_name
            if former_name == person.name
            else str(_("%(then)s (now named %(now)s)", then=former_name, now=person.name))
        )

    def shown(self, person_id: str, moment: dt.datetime | None) -> str:
        """Return the name as `at` does, but fall back to the ID for an unknown person."""
        return self.at(person_id, moment) or person_id

    def both(self, asked_by: str, approved_by: str, moment: dt.datetime) -> str:
        """Describe who requested and who approved a two-person action, or that one person did it alone."""
        requester, approver = (self.shown(person_id, moment) for person_id in (asked_by, approved_by))
        if asked_by == approved_by:
            return f"{requester} · {_('Done alone, without a second person')}"
        return f"{_('Requested by')}: {requester} · {_('Approved by')}: {approver}"

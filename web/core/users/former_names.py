"""Who has done something, by the name that they had when they did it."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass

from flask_babel import gettext as _

from workflows.organization.positions.corrections import Called


@dataclass(frozen=True, slots=True)
class NamesThen:
    """The names of some people through time: a name that is changed rewrites nothing that was signed."""

    people: Mapping[str, Called]

    def at(self, person_id: str | None, moment: dt.datetime | None) -> str:
        """Return the name of that moment, and today's beside it where that is another; empty of unknown people."""
        person = self.people.get(person_id or "")
        if person is None:
            return ""
        then = person.name if moment is None else person.at(moment)
        return then if then == person.name else str(_("%(then)s (now named %(now)s)", then=then, now=person.name))

    def shown(self, person_id: str, moment: dt.datetime | None) -> str:
        """Return the same, and of unknown people their id."""
        return self.at(person_id, moment) or person_id

    def both(self, asked_by: str, approved_by: str, moment: dt.datetime) -> str:
        """Return who has asked for an act for two and who has approved it, or that one has done it alone."""
        asker, approver = (self.shown(one, moment) for one in (asked_by, approved_by))
        if asked_by == approved_by:
            return f"{asker} · {_('Done alone, without a second person')}"
        return f"{_('Requested by')}: {asker} · {_('Approved by')}: {approver}"

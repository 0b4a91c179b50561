"""The forms of a committee and of its meetings.

Task forms prefix the names of their inputs with `v:`. An `EditForm` detects concurrent edits, and with `merges`
combines changes to different fields.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import asdict

from flask_babel import lazy_gettext as _l
from sqlalchemy import select
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.date_ranges import DUE_DATE_LIMITS
from saanphaen.web.core.inputs import Many
from saanphaen.web.core.record_forms import (
    Checkbox,
    Checklist,
    Choice,
    EditForm,
    Form,
    LongText,
    PlannedDay,
    Text,
    TimeOfDay,
    WholeNumber,
)
from saanphaen.web.participation.committees.labels import SECTIONS, SHARES, SWITCHES
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.core.places.calendar_areas import proposed_due_day
from saanphaen.workflows.participation.committees.agenda import MAX_TEXT
from saanphaen.workflows.participation.committees.meetings import Schedule, next_number
from saanphaen.workflows.participation.committees.models import (
    OPEN_STAGES,
    AgendaSection,
    Committee,
    Meeting,
    MeetingStage,
)
from saanphaen.workflows.participation.committees.permissions import writable_meeting
from saanphaen.workflows.participation.committees.quorum_and_votes import Rules
from saanphaen.workflows.participation.committees.seats import (
    MAX_LINE_LENGTH,
    MAX_NOTICE_DAYS,
    MAX_SEATS,
    lock_committee,
    read_seats,
)
from saanphaen.workflows.participation.stakeholders.office_holders import REPRESENTATIVE


class ScheduleFields(Form):
    """The fields for the time and place of a meeting."""

    name_prefix = "v:"

    number = Text(_l("Meeting number"), limit=20, stored=False)
    day = PlannedDay(_l("Day of the meeting"), within=DUE_DATE_LIMITS)
    starts = TimeOfDay(_l("Starting time"))
    place = Text(_l("Meeting place"), limit=MAX_LINE_LENGTH)
    reason = Text(_l("Reason for short notice or postponement"), limit=MAX_REASON_LENGTH, required=False)

    def schedule(self) -> Schedule:
        """Return the entries for the command."""
        return Schedule(self.day, self.starts, self.place, self.reason)


class NewMeetingForm(ScheduleFields):
    """Plans a meeting. It suggests the next number, a day in a week and the place of the last meeting."""

    matters = Many(str, name="matter")

    def __init__(self, read: Reading, unit: str) -> None:
        day = proposed_due_day(read.session, unit, read.now, dt.timedelta(weeks=1))
        place = read.session.scalar(select(Meeting.place).filter_by(unit=unit).order_by(Meeting.id.desc()).limit(1))
        number = next_number(read.session, unit, day)
        super().__init__({"number": number, "day": day, "starts": dt.time(9, 30), "place": place})


class RescheduleForm(ScheduleFields, EditForm[Meeting]):
    """Postpones or moves a meeting. Once the notice is issued, a change does not start with the earlier reason."""

    merges = False  # A place is booked for a day and a time.

    def __init__(self, meeting: Meeting) -> None:
        super().__init__(meeting, {"reason": ""} if meeting.stage == MeetingStage.CALLED else None)
        self.omit("number")

    @override
    def lock(self, uow: UnitOfWork) -> Meeting:
        return writable_meeting(uow, self.record.id, *OPEN_STAGES)


class SeatsForm(EditForm[Committee | None]):
    """A committee's seats and rules. `offices` are the names of the register's organisations, by code."""

    seats = LongText(
        _l("One position per line, with the chair first"),
        limit=MAX_SEATS * MAX_LINE_LENGTH,
        required=False,
        one_of=True,
        height=12,
        hint=_l(
            "Paste the list from Word or Excel. The staff and stakeholder registers supply the holders' names. "
            "Put any other name in a second column, or after a | sign."
        ),
    )
    office = Checklist[str](_l("Stakeholders"), required=False, one_of=True, stored=False)
    share = Choice(_l("Quorum"), SHARES)
    notice_days = WholeNumber(
        _l("Days of notice (0 to 60)"), required=False, one_of=True, within=range(MAX_NOTICE_DAYS + 1)
    )

    def __init__(
        self, unit: str, committee: Committee | None, offices: Mapping[str, str], ex_officio: Sequence[str]
    ) -> None:
        super().__init__(committee, None if committee else {"seats": "\n".join(ex_officio)})
        self.unit = unit
        self.offices = offices
        self.change("office", choices=offices)
        for key, label in SWITCHES.items():
            self.add(key, Checkbox(label))

    @override
    def values_of(self, committee: Committee | None, /) -> Mapping[str, object]:
        seats = committee.seats if committee else ()
        lines = (" | ".join(filter(None, [seat.title, seat.holder])) for seat in seats)
        return {"seats": "\n".join(lines), **asdict(committee.rules if committee else Rules())}

    @override
    def lock(self, uow: UnitOfWork) -> Committee | None:
        return lock_committee(uow, self.unit)

    def listed_seats(self) -> list[tuple[str, str]]:
        """Return the typed positions with their holders, and a position for each ticked organisation."""
        listed = read_seats(self.seats)
        titles = dict.fromkeys(REPRESENTATIVE + self.offices[code] for code in self.office)
        return listed + [(title, "") for title in titles if title not in dict(listed)]

    def rules(self) -> Rules:
        """Return the rules of procedure."""
        return Rules(self.share, self.notice_days or 0, **{key: self.values[key] for key in SWITCHES})


class AgendaForm(Form):
    """Adds the ticked pending items and another subject to the agenda."""

    title = Text(_l("Another subject"), limit=MAX_LINE_LENGTH, required=False, one_of=True)
    section = Choice[int](_l("Agenda heading"), required=False, one_of=True, empty=AgendaSection.DECISION)
    summary = LongText(_l("Background and proposal"), limit=MAX_TEXT, required=False, height=3)
    matters = Many(str, name="matter")

    def __init__(self) -> None:
        super().__init__({"section": AgendaSection.DECISION.value})
        self.change("section", choices={int(section): f"{section:d}. {label}" for section, label in SECTIONS.items()})


class ClosingForm(Form):
    """The time at which a meeting closed."""

    ends = TimeOfDay(_l("Meeting closed at"), required=False, one_of=True)

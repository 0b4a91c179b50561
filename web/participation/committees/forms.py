"""The forms of a committee and of its meetings.

Task forms prefix the names of their inputs with `v:`. An `EditForm` detects concurrent edits, and with `merges`
combines changes to different fields.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import asdict

from flask import request
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select
from typing_extensions import override

from engine import UnitOfWork
from web.core.composition import Reading, composition
from web.core.forms.confirm_questions import OpenQuestions, read_answers
from web.core.forms.date_ranges import DUE_DATE_LIMITS
from web.core.forms.page_forms import folded, page_form, schema
from web.core.record_forms import (
    Checkbox,
    Checklist,
    Choice,
    Day,
    EditForm,
    Form,
    LegacyVersion,
    LongText,
    Text,
    TimeOfDay,
    WholeNumber,
)
from web.core.task_forms import BoundForm
from web.core.task_forms.bound_form import Control
from web.core.task_forms.schema import FieldType
from web.core.text.years import reader_year
from web.participation.committees.labels import SHARES, SWITCHES
from web.processes.tasks.page import read_form
from workflows.core.calendar import day_of
from workflows.participation.committees.errors import InvalidClosingTime
from workflows.participation.committees.meetings import Schedule, next_number
from workflows.participation.committees.models import OPEN_STAGES, Committee, Meeting
from workflows.participation.committees.pending_items import PendingItem
from workflows.participation.committees.permissions import writable_meeting
from workflows.participation.committees.quorum_and_votes import Rules
from workflows.participation.committees.resolutions import supplied_answers
from workflows.participation.committees.seats import (
    MAX_LINE_LENGTH,
    MAX_NOTICE_DAYS,
    MAX_SEATS,
    lock_committee,
    read_seats,
)
from workflows.participation.stakeholders.office_holders import REPRESENTATIVE


def closing_time() -> dt.time | None:
    """Return the closing time, typed as 12:30 or ๑๒.๓๐ น., or None if it is empty."""
    if not (text := request.form.get("ends", "").strip()):
        return None
    if match := re.fullmatch(r"(\d{1,2})[:.]?(\d\d) ?(น\.?)?", text):
        with suppress(ValueError):
            return dt.time(int(match[1]), int(match[2]))
    raise InvalidClosingTime(field="ends")


class ScheduleFields(Form):
    """The fields for the time and place of a meeting."""

    name_prefix = "v:"

    number = Text(_l("Meeting number"), limit=20, stored=False)
    day = Day(_l("Day of the meeting"), within=DUE_DATE_LIMITS)
    starts = TimeOfDay(_l("Starting time"))
    place = Text(_l("Meeting place"), limit=MAX_LINE_LENGTH)
    reason = Text(_l("Reason for short notice or postponement"), limit=MAX_LINE_LENGTH, required=False)

    def schedule(self) -> Schedule:
        """Return the entries for the command."""
        return Schedule(self.day, self.starts, self.place, self.reason)


class NewMeetingForm(ScheduleFields):
    """Plans a meeting. It suggests the next number, a day in a week and the place of the last meeting."""

    def __init__(self, read: Reading, unit: str) -> None:
        day = day_of(read.now) + dt.timedelta(days=7)
        place = read.session.scalar(select(Meeting.place).filter_by(unit=unit).order_by(Meeting.id.desc()).limit(1))
        number = next_number(read.session, unit, day)
        super().__init__({"number": number, "day": day, "starts": dt.time(9, 30), "place": place})


class RescheduleForm(ScheduleFields, EditForm[Meeting]):
    """Postpones or moves a meeting."""

    merges = False  # A place is booked for a day and a time.

    def __init__(self, meeting: Meeting) -> None:
        super().__init__(meeting)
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
    seen = LegacyVersion()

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


class ResolutionForm:
    """The waiting task's own form, without the fields that the meeting fills in."""

    def __init__(self, read: Reading, meeting: Meeting, pending_item: PendingItem) -> None:
        task = read.tasks.get(pending_item.task.id) if pending_item.task and pending_item.fields else None
        comment = {"type": "textarea", "key": "comment", "label": _("Wording of the resolution")}
        self._form = (task and read_form(read, task)) or page_form(read, schema("resolution", folded(comment)))
        self._variables = composition().panels.variables(read, task) if task else {}
        self._supplied = supplied_answers(meeting)
        self.bound: BoundForm = self._form.open(self._form.without_decision(self._variables))

    def submit(self) -> dict[str, object] | None:
        """Return the valid answers, or None after marking the errors. Unusual answers need a confirmation."""
        form_data = request.form.to_dict(flat=False)
        for key, value in self._supplied.items():
            if isinstance(value, dt.date):
                parts = {"day": value.day, "month": value.month, "year": reader_year(value.year)}
                form_data |= {f"v:{key}:{part}": [str(number)] for part, number in parts.items()}
            elif key != "meeting_time":
                form_data[f"v:{key}"] = [str(value)]
        self.bound, questions = read_answers(self._form, self._variables, form_data)
        if questions.are_open:
            raise OpenQuestions(self.bound, questions)
        return None if self.bound.errors else {"outcome": request.form.get("v:outcome"), **self.bound.values}

    def controls(self, within: Sequence[Control] | None = None) -> Iterator[Control]:
        """Yield the controls that the secretary fills in."""
        for control in self.bound.controls if within is None else within:
            if control.field.type == FieldType.GROUP:
                yield from self.controls(control.children)
            elif control.field.key not in {*self._supplied, "outcome"}:
                yield control

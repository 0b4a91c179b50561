"""The forms that the secretary fills in while a committee is in session."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import asdict
from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.inputs import Button, Parameter
from saanphaen.web.core.record_forms import Checkbox, Checklist, Choice, EditForm, LongText, Text, WholeNumber
from saanphaen.web.core.record_forms.field_set import Submission
from saanphaen.workflows.participation.committees.agenda import MAX_TEXT
from saanphaen.workflows.participation.committees.models import Meeting
from saanphaen.workflows.participation.committees.permissions import get_agenda_item
from saanphaen.workflows.participation.committees.process import HOLD, lock_meeting_at_step
from saanphaen.workflows.participation.committees.quorum_and_votes import Presence, Votes
from saanphaen.workflows.participation.committees.resolutions import Attendance, Notes
from saanphaen.workflows.participation.committees.seats import MAX_LINE_LENGTH, MAX_SEATS

_TOTALS: Final = ("in_favour", "against", "abstained")
_VOTES: Final = range(MAX_SEATS + 1)


class AttendanceForm(EditForm[Meeting]):
    """The form that records who attends, in person or through a representative."""

    merges = False  # The quorum and the chair depend on the whole list.

    present = Checklist[int](_l("Committee member"), required=False)
    chair = Choice[int](_l("Who presides"), required=False, one_of=True, empty=0)
    guests = LongText(_l("Other participants, one per line"), limit=MAX_TEXT, required=False, height=3)
    corrected_items = Checklist[int](_l("Resolutions for which this list is the right one"), required=False)

    def __init__(self, meeting: Meeting, *, all_ticked: bool = False) -> None:
        self.members = {member.seat: member.label for member in meeting.members}
        ticked = {"present": list(self.members)} if all_ticked else {}
        super().__init__(meeting, {"chair": meeting.chair or 1, **ticked})
        self.change("present", choices=self.members)
        self.change("chair", choices=self.members)
        resolved = {item.id: f"{meeting.number_of(item)} {item.title}" for item in meeting.items if item.outcome}
        self.change("corrected_items", choices=resolved)
        for seat, label in self.members.items():
            self.add(
                f"representative_{seat}", Text(f"{_('Represented by')}: {label}", limit=MAX_LINE_LENGTH, required=False)
            )

    @override
    def values_of(self, meeting: Meeting, /) -> Mapping[str, object]:
        names = {
            member.seat: member.representative for member in meeting.members if member.presence == Presence.REPRESENTED
        }
        return {
            "corrected_items": [],
            "present": [member.seat for member in meeting.members if member.presence == Presence.PRESENT],
            **{f"representative_{seat}": names.get(seat, "") for seat in self.members},
        }

    @override
    def state_of(self, meeting: Meeting, /) -> object:
        return [meeting.settings, *(member.label for member in meeting.members)]

    @override
    def lock(self, uow: UnitOfWork) -> Meeting:
        return lock_meeting_at_step(uow, self.record.id, HOLD)

    @override
    def check(self, _read: Reading, /) -> None:
        # A name outweighs a tick, so the tick of a member who relieves a representative would otherwise be lost.
        for seat in self.present:
            key = f"representative_{seat}"
            if self.values[key] and self.values[key] == self._stored[key]:
                self.add_error(key, _("If the member has come in person, clear this name. If not, untick the member."))

    def attendance(self) -> Attendance:
        """Return the entries for the command."""
        names = {seat: self.values[f"representative_{seat}"] for seat in self.members}
        return Attendance(self.present, names, self.chair, self.guests, self.corrected_items)


class ItemForm(EditForm[Meeting]):
    """The discussion, recusals and votes of one agenda item."""

    merges = False  # A resolution depends on all of these fields.

    discussion = LongText(_l("Summary of the discussion"), limit=MAX_TEXT, required=False, height=3)
    recused = Checklist[int](_l("Committee member"), required=False, one_of=True)
    chair = Choice[int](_l("Who presides over this item, if not the meeting's chair"), required=False, empty=0)
    in_favour = WholeNumber(_l("Votes for"), required=False, one_of=True, within=_VOTES)
    against = WholeNumber(_l("Votes against"), required=False, one_of=True, within=_VOTES)
    abstained = WholeNumber(_l("Abstentions"), required=False, one_of=True, within=_VOTES)
    casting = Checkbox(_l("The chair broke a tie"))
    dissent = LongText(_l("Dissent: who disagreed and why"), limit=MAX_TEXT, required=False, height=3)
    # Task forms prefix their input names with "v:", so this is the task's outcome button.
    resolves = Button(name="v:outcome")
    refresh = Button()
    correct = Button()
    correct_attendance = Button()
    # identifies the newer draft of the plan that the page mentioned, if any
    newer = Parameter(str)

    def __init__(self, meeting: Meeting, item_id: int) -> None:
        self.item_id = item_id
        super().__init__(meeting)
        members = {member.seat: member.label for member in meeting.members}
        self.change("recused", choices=members)
        self.change("chair", choices=members)

    @override
    def values_of(self, meeting: Meeting, /) -> Mapping[str, object]:
        item = get_agenda_item(meeting, self.item_id)
        votes = item.resolution.votes if item.resolution else None
        totals = asdict(votes) if votes else {**dict.fromkeys(_TOTALS), "casting": False}
        return asdict(Notes(item.discussion, item.dissent, item.recused, item.chair)) | totals

    @override
    def state_of(self, meeting: Meeting, /) -> object:
        item = get_agenda_item(meeting, self.item_id)
        return [meeting.attendance_hash, item.shown, item.outcome]

    @override
    def lock(self, uow: UnitOfWork) -> Meeting:
        return lock_meeting_at_step(uow, self.record.id, HOLD)

    @override
    def submission(self) -> Submission:
        """Read a dash as an empty total."""
        submission = super().submission()
        for name in _TOTALS:
            if "".join(submission.get(name, ())).strip() == "-":
                submission[name] = [""]
        return submission

    def notes(self) -> Notes:
        """Return the item's notes for the minutes."""
        return Notes(self.discussion, self.dissent, self.recused, self.chair)

    def vote_entries(self) -> dict[str, object]:
        """Return the vote's fields as they were filled in."""
        return {key: self.values[key] for key in (*_TOTALS, "casting")}

    def votes(self) -> Votes | None:
        """Return the vote totals, or None if nothing was entered."""
        if not self.casting and all(self.values[key] is None for key in _TOTALS):
            return None
        return Votes(self.in_favour or 0, self.against or 0, self.abstained or 0, self.casting)

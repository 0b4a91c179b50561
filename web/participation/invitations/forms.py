"""The forms with which staff add guests and record their replies, email addresses and attendance."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final

from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.inputs import ByKey, Code, Parameter, RecordId
from saanphaen.web.core.record_forms import Choice, EditForm, Form, Text
from saanphaen.web.core.text.labels import SECTORS
from saanphaen.web.participation.invitations.labels import REPLIES
from saanphaen.workflows.participation.invitations.queries import InviteeRecords, get_invitee
from saanphaen.workflows.participation.invitations.rules import MAX_NAME_LENGTH, lock_meeting_for_staff
from saanphaen.workflows.participation.opinions.rounds import round_of

_ID: Final = re.compile(r"[0-9]{1,18}")
_SHOWN_PRESENCE: Final = re.compile(r"([0-9]{1,18}):([a-z]{1,20})")


class InviteeForm(EditForm[InviteeRecords]):
    """A form about one invitee, who may reply by their link at any time."""

    merges = False

    @override
    def lock(self, uow: UnitOfWork) -> InviteeRecords:
        invitation = self.record.invitation
        lock_meeting_for_staff(uow, round_of(uow.session, invitation.consultation_id))
        return get_invitee(uow.session, invitation.consultation_id, invitation.id)


class ReplyForm(InviteeForm):
    """A reply that came by telephone or on paper."""

    reply = Choice(_l("Reply to the invitation"), REPLIES)
    representative = Text(_l("Representative's name and position"), limit=MAX_NAME_LENGTH, required=False)

    @override
    def values_of(self, invitee: InviteeRecords, /) -> Mapping[str, object]:
        return {"reply": invitee.participation.reply}


class ArrivalForm(InviteeForm):
    """The name of a representative who is checked in."""

    attending_representative = Text(_l("Representative who came"), limit=MAX_NAME_LENGTH, required=False)


class EmailForm(InviteeForm):
    """The addresses to which the personal link is sent."""

    email = Text(_l("Email"), limit=MAX_NAME_LENGTH, required=False, attributes={"inputmode": "email"})

    @override
    def values_of(self, invitee: InviteeRecords, /) -> Mapping[str, object]:
        return {"email": invitee.contact.email if invitee.contact else ""}


class NewInviteeForm(Form):
    """Somebody who is invited after the letter was signed."""

    name = Text(_l("Person or organisation"), limit=MAX_NAME_LENGTH)
    sector = Choice[str](_l("Sector"), SECTORS)


class WalkInForm(NewInviteeForm):
    """Somebody who has come without an invitation."""

    sector = Choice[str](_l("Sector"), SECTORS, required=False, empty="")
    scanned = Code(name="name")  # A scanner types into whichever field has the focus.
    remove = RecordId()


class SignedListForm(Form):
    """The attendance that is copied from the signed list."""

    numbers = Text(_l("Numbers of those who signed, such as 1-40, 43, 45"), limit=20_000, required=False)
    presences = ByKey("presence-")
    shown = Parameter(str)

    def changes(self) -> dict[int, str]:
        """Return the changed presences by invitation."""
        return {int(key): value for key, value in self.presences.items() if _ID.fullmatch(key) and value != "unchanged"}

    def shown_presences(self) -> dict[int, str] | None:
        """Return the presences that the page showed, for detecting a colleague's changes."""
        if self.shown is None:
            return None
        return {int(number): presence for number, presence in _SHOWN_PRESENCE.findall(self.shown)}

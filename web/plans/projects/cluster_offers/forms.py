"""The forms that send and answer offers. Their commands say which entries are missing."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l

from web.core.inputs import Button, Code, Many, Parameter
from web.core.record_forms import Form, LongText
from workflows.plans.content.offers.answering import OfferReply
from workflows.plans.content.offers.texts import MAX_TEXT_LENGTH


class OfferForm(Form):
    """The projects to offer and their benefit. The page draws the checkboxes, with each project's duplicates."""

    note = LongText(_l("Shared benefit to the provinces"), limit=MAX_TEXT_LENGTH, required=False, one_of=True, height=3)
    uids = Many(str, name="uid")
    provinces = Many(str, name="province")


class ReplyForm(Form):
    """The cluster's answer. The page draws the outcomes, because merging has choices of its own."""

    reason = LongText(
        _l("Reason (shown to the province)"), limit=MAX_TEXT_LENGTH, required=False, one_of=True, height=3
    )
    outcome = Code()
    turn = Parameter(int, default=0)
    into = Code()
    with_parts = Button()

    def reply(self) -> OfferReply:
        """Return the answer of a valid form."""
        return OfferReply(
            outcome=self.outcome, reason=self.reason, turn=self.turn, into=self.into, with_parts=self.with_parts
        )

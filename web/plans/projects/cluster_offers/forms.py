"""The forms that send and answer offers. Their commands say which entries are missing."""

from __future__ import annotations

from collections.abc import Sequence

from flask_babel import lazy_gettext as _l

from saanphaen.web.core.inputs import Button, Code, Many, Parameter
from saanphaen.web.core.record_forms import Checkbox, Choice, Form, LongText, PlannedDay, Text
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.plans.content.objects.funders import CLUSTER_SOURCE
from saanphaen.workflows.plans.content.offers.answering import MAX_FUNDER_LENGTH, OfferReply
from saanphaen.workflows.plans.content.offers.events import ProposalAction
from saanphaen.workflows.plans.content.offers.record import Position, Proposal
from saanphaen.workflows.plans.content.offers.texts import MAX_TEXT_LENGTH


class OfferForm(Form):
    """The projects to offer and their benefit. The page draws the checkboxes, with each project's duplicates."""

    note = LongText(
        _l("Shared benefit to the provinces"),
        limit=MAX_TEXT_LENGTH,
        required=False,
        one_of=True,
        height=3,
        hint=_l("For a revision, leave this empty to keep the benefit and the provinces."),
    )
    issue = Choice[str](_l("The cluster's development issue"), required=False, empty="")
    uids = Many(str, name="uid")
    provinces = Many(str, name="province")

    def __init__(self, issue_names: Sequence[str]) -> None:
        super().__init__()
        if issue_names:
            self.change("issue", choices={name: name for name in issue_names})
        else:
            self.omit("issue")


class ExplanationForm(Form):
    """Why one side leaves a disagreement as it is."""

    explanation = LongText(_l("Reason (shown to the other side)"), limit=MAX_REASON_LENGTH, height=3)
    basis = Code()


def _offer_and_turn(value: str) -> tuple[int, int]:
    offer_id, turn = value.split(":")
    return int(offer_id), int(turn)


class ReplyForm(Form):
    """The receiver's answer. The page draws the outcomes, because merging has choices of its own."""

    reason = LongText(
        _l("Reason (shown to the sender)"), limit=MAX_REASON_LENGTH, required=False, one_of=True, height=3
    )
    due = PlannedDay(_l("Revision due"), required=False, one_of=True)
    funder = Text(_l("Who should fund it"), limit=MAX_FUNDER_LENGTH, required=False, one_of=True)
    to_cluster = Checkbox(
        _l("Propose it to the cluster instead"),
        hint=_l("The cluster reads your reason as the shared benefit to the provinces."),
    )
    ticked = Many(_offer_and_turn, name="uid")
    outcome = Code()
    turn = Parameter(int, default=0)
    into = Code()
    with_parts = Button()
    takes_offered_amounts = Button()

    @classmethod
    def of(cls, proposal: Proposal) -> ReplyForm:
        """Return the form with the proposal's current answer."""
        answer = proposal.current_answer
        if answer is None or proposal.awaits_answer or proposal.position is Position.WITHDRAWN:
            return cls()
        funder = answer.target_name if answer.act == ProposalAction.REFER else ""
        to_cluster = funder == CLUSTER_SOURCE and proposal.is_from_office
        return cls({"reason": answer.reason, "due": answer.due, "funder": funder, "to_cluster": to_cluster})

    def reply(self) -> OfferReply:
        """Return the answer of a valid form."""
        return OfferReply(
            outcome=self.outcome,
            reason=self.reason,
            turn=self.turn,
            into=self.into,
            with_parts=self.with_parts,
            takes_offered_amounts=self.takes_offered_amounts,
            due=self.due,
            funder=self.funder,
            to_cluster=self.to_cluster,
        )

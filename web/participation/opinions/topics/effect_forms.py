"""The forms that record a topic's effect on the plan, and explain why one was lost."""

from __future__ import annotations

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.inputs import Code, RecordId
from saanphaen.web.core.record_forms import Form, LongText
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.participation.opinions.answers.effects import MAX_EFFECT_LENGTH
from saanphaen.workflows.participation.opinions.listing import as_id
from saanphaen.workflows.plans.models import Effect
from saanphaen.workflows.plans.states import EffectKind


class EffectForm(Form):
    """An effect. The page has a small form for each kind, so a request sends only one of these inputs."""

    book = LongText(
        _l("What the new plan book says, and where"),
        limit=MAX_EFFECT_LENGTH,
        required=False,
        one_of=True,
        height=2,
        hint=_l("For example: page 42, the weirs now reach Ko Kha district. The public reads this."),
    )
    observation = LongText(
        _l("Responsible office and what it will do"),
        limit=MAX_EFFECT_LENGTH,
        required=False,
        one_of=True,
        height=2,
        hint=_l(
            "The public reads this. With the publication it becomes an observation that the next edition has to answer."
        ),
    )
    changed = Code()  # a UID
    project = Code()  # a UID and a year
    drop = RecordId()

    def effect(self, group_id: int) -> Effect:
        """Return the effect of a valid form."""
        kind = next((candidate for candidate in EffectKind if candidate in self.submission()), EffectKind.CHANGED)
        if kind in {EffectKind.BOOK, EffectKind.OBSERVATION}:
            return Effect(group_id=group_id, kind=kind, text=self.values[kind])
        uid, _blank, year = (self.changed or self.project).partition(" ")
        return Effect(group_id=group_id, kind=kind, uid=uid, year=as_id(year) if kind is EffectKind.PROJECT else None)


class LossForm(Form):
    """The reason why an edition does not keep a topic's effects."""

    reason = LongText(
        _l("Reason"),
        limit=MAX_REASON_LENGTH,
        height=3,
        hint=_l(
            "Once the edition is submitted, approvers and the public read this reason and you cannot change it. "
            "Senders who left an email address are notified."
        ),
    )
    revision = Code()

    def __init__(self, edition: int, reason: str = "") -> None:
        super().__init__({"reason": reason})
        self.change("reason", label=_("Why edition %(number)s does not keep this change", number=edition))

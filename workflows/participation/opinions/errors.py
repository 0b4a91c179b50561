"""The errors with which the opinion register rejects a command."""

from __future__ import annotations

from workflows.core.errors import DomainError


class OpinionRefused(DomainError):
    """Expected what an opinion can hold, but got something else; the fact `field` says where."""

    code = "opinion_refused"


class RoundNotOpen(DomainError):
    """Expected a round that takes opinions, but its answers are closed; choose another."""

    code = "round_not_open"


class WindowOpen(DomainError):
    """Expected the public's time to be over, but it was promised more; wait until the day `until` has passed."""

    code = "window_open"


class WindowClosed(DomainError):
    """Expected an open comment period, but it has ended or never began. There is nothing to shorten."""

    code = "window_closed"


class ClosingDateRefused(DomainError):
    """Expected a last day from today until the day before the advertised one, which the fact `limit` gives."""

    code = "closing_date_refused"


class ClosingOrderIncomplete(DomainError):
    """Expected an order with a number and a reason, but the fact `field` is empty or too long. Correct it."""

    code = "closing_order_incomplete"


class AnswersFinal(DomainError):
    """Expected a round at work, but it has ended; its answers stay as they are."""

    code = "answers_final"


class GroupRefused(DomainError):
    """Expected a name for the topic, but it is empty or too long; correct it."""

    code = "group_refused"


class AnswerRefused(DomainError):
    """Expected a whole answer, but something lacks or is too long; the fact `field` says where."""

    code = "answer_refused"


class GroupChanged(DomainError):
    """Expected the group as it was shown, but its answer or its opinions have changed; look at it again."""

    code = "group_changed"


class OpinionsUnanswered(DomainError):
    """Expected a disposition and a reason for every opinion, but some have none; answer them in the register."""

    code = "opinions_unanswered"


class RoundAtWork(DomainError):
    """Expected a round that has ended, but it is at work; publish it by its task."""

    code = "round_at_work"


class EffectsMissing(DomainError):
    """Expected an effect for all that is accepted, but some has none; name it, or change the answer."""

    code = "effects_missing"


class EffectsLost(DomainError):
    """Expected an edition that keeps the published effects, but it has lost one; restore it or record a reason."""

    code = "effects_lost"


class LossChanged(DomainError):
    """Expected the lost effects that were shown, but they have changed or have a final reason; look at them again."""

    code = "loss_changed"


class LossReasonRefused(DomainError):
    """Expected a reason of at most 1,000 characters, but it is empty or too long; correct it."""

    code = "loss_reason_refused"


class NothingChosen(DomainError):
    """Expected opinions and the topic that they go into, but one of the two was not chosen; choose both."""

    code = "opinions_not_chosen"


class KeyingRefused(DomainError):
    """Expected a way, a sector and a day of the last two years, but the fact `field` is none; correct it."""

    code = "keying_refused"


class OpinionChanged(DomainError):
    """Expected the opinion as it was shown, but somebody has changed it; look at it again."""

    code = "opinion_changed"


class WithholdingRefused(DomainError):
    """Expected a ground and a reason for withholding, but the fact `field` lacks or is too long; give both."""

    code = "withholding_refused"

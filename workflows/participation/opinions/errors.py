"""The errors with which the opinion register rejects a command."""

from __future__ import annotations

from workflows.core.errors import DomainError


class OpinionRefused(DomainError):
    """Expected valid values for an opinion, but one is invalid; the fact `field` names it."""

    code = "opinion_refused"


class RoundNotOpen(DomainError):
    """Expected a round that takes opinions, but its answers are closed; choose another."""

    code = "round_not_open"


class WindowOpen(DomainError):
    """Expected the comment period to be over, but it is still open; wait until the day `until` has passed."""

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
    """Expected an active round, but it has ended; its answers stay as they are."""

    code = "answers_final"


class GroupRefused(DomainError):
    """Expected a name for the topic, but it is empty or too long; correct it."""

    code = "group_refused"


class AnswerRefused(DomainError):
    """Expected a complete answer, but a value is missing or too long; the fact `field` names it."""

    code = "answer_refused"


class GroupChanged(DomainError):
    """Expected the group as it was shown, but its answer or its opinions have changed; look at it again."""

    code = "group_changed"


class OpinionsUnanswered(DomainError):
    """Expected a disposition and a reason for every opinion, but some have none; answer them in the register."""

    code = "opinions_unanswered"


class RoundAtWork(DomainError):
    """Expected a round that has ended, but it is still active; publish it by its task."""

    code = "round_at_work"


class EffectsMissing(DomainError):
    """Expected an effect for every accepted opinion, but some have none; name one, or change the answer."""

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
    """Expected a channel, a sector and a date in the last two years, but the fact `field` is invalid; correct it."""

    code = "keying_refused"


class OpinionChanged(DomainError):
    """Expected the opinion as it was shown, but somebody has changed it; look at it again."""

    code = "opinion_changed"


class WithholdingRefused(DomainError):
    """Expected a ground and a reason for withholding, but the fact `field` is empty or is too long; give both."""

    code = "withholding_refused"

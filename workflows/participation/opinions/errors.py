"""The errors with which the opinion register rejects a command."""

from __future__ import annotations

from http import HTTPStatus

from saanphaen.workflows.core.errors import N_, DomainError


class OpinionRefused(DomainError):
    """Expected valid values for an opinion, but one is invalid; the fact `field` names it."""

    code = "opinion_refused"
    user_message = N_("Enter the opinion, using at most 5,000 characters, and submit again.")


class RoundNotOpen(DomainError):
    """Expected a round that takes opinions, but its answers are closed; choose another."""

    code = "round_not_open"
    status = HTTPStatus.CONFLICT
    user_message = N_("This round no longer accepts opinions: its answers are closed. Keep them for the next round.")


class WindowOpen(DomainError):
    """Expected the comment period to be over, but it is still open; wait until the day `until` has passed."""

    code = "window_open"
    user_message = N_("The public can still send opinions. Continue after the announced closing date.")


class WindowClosed(DomainError):
    """Expected an open comment period, but it has ended or never began. There is nothing to shorten."""

    code = "window_closed"
    user_message = N_("The comment period is not open, so it cannot be shortened. Return to the plan.")


class ClosingDateRefused(DomainError):
    """Expected a last day from today until the day before the advertised one, which the fact `limit` gives."""

    code = "closing_date_refused"
    user_message = N_("Choose today or a later day that is before the advertised date, %(limit)s.")


class ClosingOrderIncomplete(DomainError):
    """Expected an order with a number and a reason, but the fact `field` is empty or too long. Correct it."""

    code = "closing_order_incomplete"
    user_message = N_("This field is empty or too long. Enter the order's number and a short reason.")


class AnswersFinal(DomainError):
    """Expected an active round, but it has ended; a published answer can only be corrected."""

    code = "answers_final"
    status = HTTPStatus.CONFLICT
    user_message = N_("This round has ended. Only a correction on the topic's page can change a published answer.")


class GroupRefused(DomainError):
    """Expected a name for the topic, but it is empty or too long; correct it."""

    code = "group_refused"
    user_message = N_("A topic needs a name of at most 300 characters. Correct it, and save again.")


class AnswerRefused(DomainError):
    """Expected a complete answer, but a value is missing or too long; the fact `field` names it."""

    code = "answer_refused"
    user_message = N_(
        "An answer needs a result, a reason of at most 5,000 characters and, if it is referred, an office."
    )


class GroupChanged(DomainError):
    """Expected the group as it was shown, but its answer or its opinions have changed; look at it again."""

    code = "group_changed"
    status = HTTPStatus.CONFLICT
    user_message = N_("Somebody has changed this topic or its opinions in the meantime. Review it and save again.")


class OpinionsUnanswered(DomainError):
    """Expected a disposition and a reason for every opinion, but some have none; answer them in the register."""

    code = "opinions_unanswered"
    user_message = N_("Some opinions are held or have no answer yet. Resolve them in the register first.")


class RoundStillActive(DomainError):
    """Expected a round that has ended, but it is still active; publish it by its task."""

    code = "round_at_work"
    user_message = N_("This round is still in progress. Publish it from its task.")


class EffectsMissing(DomainError):
    """Expected an effect for every accepted opinion, but some have none; name one, or change the answer."""

    code = "effects_missing"
    user_message = N_(
        "An accepted topic has no matching change in the submitted edition. Open the register and record its effect "
        "or change the answer. If the change is in a later edition, amend the draft again and submit that edition."
    )


class EffectsLost(DomainError):
    """Expected an edition that keeps the published effects, but it has lost one; restore it or record a reason."""

    code = "effects_lost"
    user_message = N_(
        "This edition does not keep a change that was promised to the public. The planners must restore the change, "
        "or record a reason under “Effects on the plan”."
    )


class LossChanged(DomainError):
    """Expected the lost effects that were shown, but they have changed or have a final reason; look at them again."""

    code = "loss_changed"
    user_message = N_("The plan has changed, or a reason has already been published. Check this page again.")


class LossReasonRefused(DomainError):
    """Expected a reason, but it is empty or too long; correct it."""

    code = "loss_reason_refused"
    user_message = N_("Write the reason in words, using at most 5,000 characters.")


class NothingChosen(DomainError):
    """Expected opinions and the topic that they go into, but one of the two was not chosen; choose both."""

    code = "opinions_not_chosen"
    user_message = N_("Choose the opinions, and choose or name the topic that they go into.")


class ManualEntryRefused(DomainError):
    """Expected a channel, a sector and a date, but the fact `field` is invalid; correct it."""

    code = "keying_refused"
    user_message = N_("Choose a channel and a sector, and enter a date, such as 14/11/2026.")


class OpinionChanged(DomainError):
    """Expected the opinion as it was shown, but somebody has changed it; look at it again."""

    code = "opinion_changed"
    status = HTTPStatus.CONFLICT
    user_message = N_("Somebody has changed this opinion in the meantime. Review it and save again.")


class WithholdingRefused(DomainError):
    """Expected a ground and a reason for withholding, but the fact `field` is empty or is too long; give both."""

    code = "withholding_refused"
    user_message = N_("To withhold, choose a ground and write a reason of at most 5,000 characters.")

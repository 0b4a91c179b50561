"""The messages for the error codes of public consultations."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "giving_refused": _l(
        "Choose an office from the list and a date from today onwards. No office can be asked once the answers are "
        "closed."
    ),
    "groups_unanswered": _l(
        "Some topics of your office have no answer yet. Answer them, or tick that they go back and say why."
    ),
    "opinion_refused": _l("Enter the opinion, using at most 5,000 characters, and submit again."),
    "keying_refused": _l(
        "Choose a channel and a sector, and enter a date within the last two years, such as 14/11/2569."
    ),
    "withholding_refused": _l("To withhold, choose a ground and write a reason of at most 1,000 characters."),
    "opinion_changed": _l("Somebody has changed this opinion in the meantime. Review it and save again."),
    "round_not_open": _l(
        "This round no longer accepts opinions: its answers are closed. Keep them for the next round."
    ),
    "window_closed": _l("The comment period is not open, so it cannot be shortened. Return to the plan."),
    "closing_date_refused": _l("Choose today or a later day that is before the advertised date, %(limit)s."),
    "closing_order_incomplete": _l("This field is empty or too long. Enter the order's number and a short reason."),
    "window_open": _l("The public can still send opinions. Continue after the announced closing date."),
    "effects_missing": _l(
        "An accepted topic has no matching change in the submitted edition. Record its effect in the register, submit"
        " the amended edition, or change the answer."
    ),
    "effects_lost": _l(
        "This edition does not keep a change that was promised to the public. The planners must restore the change, "
        "or record a reason under “Effects on the plan”."
    ),
    "loss_changed": _l("The plan has changed, or a reason has already been published. Check this page again."),
    "loss_reason_refused": _l("Write the reason in words, using at most 1,000 characters."),
    "effect_outdated": _l("This change is no longer in the draft. Amend the draft, or choose another change."),
    "effect_refused": _l(
        "Choose a changed part of the draft, or write at most 1,000 characters. Only accepted topics can have "
        "effects, up to 20 each."
    ),
    "nothing_struck": _l("Copy 2 to 100 characters from this topic, but not its whole reason."),
    "round_at_work": _l("This round is still in progress. Publish it from its task."),
    "answers_final": _l("This round has ended, so its answers do not change any more."),
    "group_refused": _l("A topic needs a name of at most 300 characters. Correct it, and save again."),
    "answer_refused": _l(
        "An answer needs a result, a reason of at most 5,000 characters and, if it is referred, an office."
    ),
    "only_a_template": _l("A template or the name of the result is not enough. Give the reason in your own words."),
    "reason_template_refused": _l(
        "A template can have at most 500 characters, and a unit at most 30 templates. Shorten it or remove one."
    ),
    "opinions_not_chosen": _l("Choose the opinions, and choose or name the topic that they go into."),
    "group_changed": _l("Somebody has changed this topic or its opinions in the meantime. Review it and save again."),
    "opinions_unanswered": _l("Some opinions are held or have no answer yet. Resolve them in the register first."),
}

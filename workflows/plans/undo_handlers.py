"""What takes back the work of handlers, so that whoever has closed a collection too early can open it again.

A handler that stands here may follow a step that is taken back; what it has written goes. One that is missing makes
the step before it final, as the record of a decision does.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from engine import HandlerContext, Inverse
from workflows.plans import answered, bundles, consultations, cycles, review
from workflows.plans.models import Consultation
from workflows.plans.values import mapping, number, text


def _nothing(_context: HandlerContext) -> None:
    """Take back what only reads."""


def _consultation(context: HandlerContext) -> Consultation:
    return consultations.get_consultation(context.session, number(context.variables, "consultation") or 0)


def _drop_minutes(context: HandlerContext) -> None:
    consultations.drop_minutes(context.session, _consultation(context))


def _drop_answers(context: HandlerContext) -> None:
    consultation = _consultation(context)
    answered.withdraw_answered(context.session, consultation, now=context.now)
    for opinion in consultations.opinions_of(context.session, consultation):
        opinion.disposition, opinion.reason, opinion.answered_at, opinion.answered_by = None, "", None, None


def _consult_again(context: HandlerContext) -> None:
    consultation = _consultation(context)
    consultation.amended_number, consultation.closed_at = None, None


def _drop_bundle(context: HandlerContext) -> None:
    review.drop_bundle(context.session, cycles.get_cycle(context.session, text(context.variables, "cycle")))


def _gather_again(context: HandlerContext) -> None:
    """Open an intake again, with the plans that it had sent on."""
    cycle = cycles.get_cycle(context.session, text(context.variables, "cycle"))
    formed = number(mapping(context.variables.get("formed")), "number")
    bundles.gather_again(context.session, cycle, formed, number(context.variables, "bundle") or 0, now=context.now)


INVERSES: Final[Mapping[str, Inverse]] = {
    "consultation.keep_minutes": _drop_minutes,
    "consultation.keep_answers": _drop_answers,
    "consultation.close": _consult_again,
    "review.form_bundle": _gather_again,
    "review.make_bundle": _nothing,
    "review.national_item": _nothing,
    "review.count_rest": _nothing,
    "review.open_bundle": _drop_bundle,
}

"""What takes back the work of handlers, so that whoever has closed a collection too early can open it again.

A handler that stands here may follow a step that is taken back; what it has written goes. One that is missing makes
the step before it final, as the record of a decision does.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from engine import HandlerContext, Inverse
from workflows.core.form_values import mapping, number, text
from workflows.plans.review import batches, national_review
from workflows.plans.schedule import cycles


def only_reads(_context: HandlerContext) -> None:
    """Take back what only reads."""


def _drop_bundle(context: HandlerContext) -> None:
    national_review.drop_bundle(context.session, cycles.get_cycle(context.session, text(context.variables, "cycle")))


def _gather_again(context: HandlerContext) -> None:
    """Open an intake again, with the plans that it had sent on."""
    cycle = cycles.get_cycle(context.session, text(context.variables, "cycle"))
    formed = number(mapping(context.variables.get("formed")), "number")
    batches.gather_again(context.session, cycle, formed, number(context.variables, "bundle") or 0, now=context.now)


INVERSES: Final[Mapping[str, Inverse]] = {
    "review.form_bundle": _gather_again,
    "review.make_bundle": only_reads,
    "review.national_item": only_reads,
    "review.count_rest": only_reads,
    "review.open_bundle": _drop_bundle,
}

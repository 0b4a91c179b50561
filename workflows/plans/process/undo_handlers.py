"""Undoes the work of service task handlers, so that a user who closed an intake too early can reopen it.

The intake collects submitted plans into a batch for national review. The diagrams call a batch a "bundle".

A step can be undone if the handlers that ran after it are listed in `INVERSES`, which removes what they wrote. An
unlisted handler, such as one that records a decision, makes the preceding step final.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from engine import HandlerContext, Inverse
from workflows.core.form_values import mapping, number, text
from workflows.plans.review import batches, national_review
from workflows.plans.schedule import cycles


def only_reads(_context: HandlerContext) -> None:
    """Do nothing, because a handler that only reads leaves nothing to undo."""


def _drop_batch(context: HandlerContext) -> None:
    national_review.drop_bundle(context.session, cycles.get_cycle(context.session, text(context.variables, "cycle")))


def _reopen_intake(context: HandlerContext) -> None:
    """Reopen an intake with the plans that it had passed on."""
    cycle = cycles.get_cycle(context.session, text(context.variables, "cycle"))
    batch_number = number(mapping(context.variables.get("formed")), "number")
    batches.undo_intake_closing(
        context.session, cycle, batch_number, number(context.variables, "bundle") or 0, now=context.now
    )


INVERSES: Final[Mapping[str, Inverse]] = {
    "review.form_bundle": _reopen_intake,
    "review.make_bundle": only_reads,
    "review.national_item": only_reads,
    "review.count_rest": only_reads,
    "review.open_bundle": _drop_batch,
}

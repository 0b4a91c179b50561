"""Builds a page's confirmation from what its command returned."""

from __future__ import annotations

from flask import flash
from flask_babel import gettext as _


def confirm_outcome(outcome: object, done: str, *, otherwise: str | None = None) -> None:
    """Confirm what a command did, or say that it did nothing.

    Args:
        outcome: What the command returned. False, zero, None and an empty collection mean that it did nothing.
        done: The message for a command that acted.
        otherwise: Why it did nothing, if there is more to say than that the work was already done.
    """
    if outcome:
        flash(done, "done")
    else:
        flash(otherwise or _("Nothing has changed, because this was already done."), "due")


def confirm_edit(outcome: object, done: str) -> None:
    """Confirm an edit, or say that its values equalled the stored ones."""
    confirm_outcome(outcome, done, otherwise=_("Nothing was changed."))


def confirm_count(count: int, chosen_count: int, done: str) -> None:
    """Confirm a command that acted on `count` of the chosen items, and had nothing left to do for the others."""
    confirm_outcome(count, done)
    if 0 < count < chosen_count:
        flash(_("Skipped, because this was already done: %(count)s", count=chosen_count - count), "due")

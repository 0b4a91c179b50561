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

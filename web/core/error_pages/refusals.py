"""Shows what a `why_not_...` function of the domain has returned, on the page that offers the action."""

from __future__ import annotations

from flask import flash, redirect, request
from werkzeug.wrappers import Response

from saanphaen.engine import NotAuthorized
from saanphaen.web.core.error_pages.field_errors import describe_form_refusal
from saanphaen.workflows.core.database.entry_notes.errors import NothingToWithdraw
from saanphaen.workflows.core.errors import DomainError


def refusal_text(refusal: DomainError | NotAuthorized | None) -> str:
    """Return the reason and the remedy, or nothing if the action is not the user's or has no object."""
    if not isinstance(refusal, DomainError) or isinstance(refusal, NothingToWithdraw):
        return ""
    return describe_form_refusal(refusal, refusal.status)


def redirect_if_refused(
    refusal: DomainError | NotAuthorized | None, back_url: str, *, keeps_input: bool = True
) -> Response | None:
    """Send the user back with the reason, instead of showing a form that cannot succeed.

    With `keeps_input`, a submitted form goes on to its command, whose refusal the form shows beside the typed text.
    """
    if isinstance(refusal, NotAuthorized):
        raise refusal
    if refusal is None or (keeps_input and request.method == "POST"):
        return None
    flash(refusal_text(refusal), "due")
    return redirect(back_url, 303)

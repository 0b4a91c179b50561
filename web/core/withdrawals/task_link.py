"""Offers to withdraw a task in the message that confirms its completion."""

from __future__ import annotations

from flask import url_for
from flask_babel import gettext as _
from markupsafe import Markup


def with_withdrawal_link(message: str, task_id: str) -> Markup:
    """Return a message that ends with the link to withdraw a completed task."""
    url = url_for("tasks.ask_withdrawal", task_id=task_id)
    return Markup('{} <a href="{}" data-undo>{}</a>').format(message, url, _("Withdraw the completed task"))

"""The parts that the forms for answers, agencies' plans and objections share."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Final

from flask import abort, render_template, request
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from web.budget.action_plans.overview.page import action_plan
from web.core.composition import reading
from web.core.forms.page_forms import UNTIL_TODAY, choice_field, choices, date_field, text_field
from web.organization.approvals.forms import CommandForm
from workflows.organization.approvals.commands import Command

ANSWERS: Final = {
    "accepted": _l("Accepted by the ministry"),
    "considering": _l("Under consideration"),
    "declined": _l("Declined by the ministry"),
}
REPLIES: Final = {
    "adjusted": _l("The agency adjusted its plan"),
    "explained": _l("The agency kept its plan and gave reasons"),
    "withdrawn": _l("The objection was withdrawn"),
}
Answer = Response | tuple[str, int]


def require_position(*positions: str) -> None:
    """Answer 403 unless the user works in one of these positions."""
    if not any(one in current_user.actor.groups for one in positions):
        abort(403)


def radio_field(key: str, label: str, options: Mapping[str, object]) -> dict[str, object]:
    """Return a choice whose options are all visible."""
    return choice_field(key, label, type="radio", values=choices([(code, str(name)) for code, name in options.items()]))


def letter_fields() -> list[dict[str, object]]:
    """Return the number and date of a letter."""
    return [
        text_field("letter", _("Letter number"), longest=100),
        date_field("dated", _("Letter date"), within=UNTIL_TODAY),
    ]


def handle(document_id: int, form: CommandForm, command: Callable[[], Command], **context: object) -> Answer:
    """Send the command of a valid form, or else show the form."""
    if request.method == "POST" and form.receive() and (answer := form.send(command())) is not None:
        return answer
    with reading() as read:
        document = action_plan(read, document_id)
        page = render_template("action_plans/ministries/form.html", document=document, form=form, **context)
    return page, 422 if request.method == "POST" else 200

"""The messages for the error codes of project changes."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "project_change_not_compensable": _l(
        "A contract can be compensated once, up to the lapsed amount. Check the contract and the amount."
    ),
    "project_change_empty": _l("The request changes nothing. Edit a detail or an amount, or choose a project to fund."),
    "project_change_pending": _l(
        "Another change to this project is pending. Wait for its result, or withdraw it first."
    ),
    "project_change_skips": _l(
        "A Y2 project of a higher rank still needs funds. Choose it, or give a reason for skipping it."
    ),
    "project_change_form_outdated": _l(
        "The project or its route changed while this form was open. Review the request again before you send it."
    ),
    "project_change_outdated": _l(
        "The project or its budget is no longer what was decided on. Withdraw the request and send it again."
    ),
    "project_change_closed": _l("This request is closed or at another step. Check its page."),
    "project_change_decision_missing": _l(
        "This request has no approval from the step “%(step)s”. Ask an administrator to return it to that step."
    ),
    "project_change_no_rule": _l(
        "The decision table names no body for this case. Ask an administrator to correct the table."
    ),
}

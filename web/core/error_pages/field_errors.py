"""Finds the message that a form shows for a rejected command."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Mapping
from http import HTTPStatus
from typing import Final

from flask_babel import gettext as _
from flask_wtf.csrf import CSRFError
from werkzeug.exceptions import RequestEntityTooLarge

from saanphaen.engine import EngineError, ExpressionError, InvalidArgument, InvalidVariables, LimitExceeded
from saanphaen.web.core.error_pages.error_texts import CSRF_TEXT, ERROR_TEXTS_BY_STATUS, request_too_large_text
from saanphaen.web.core.error_pages.user_messages import user_message
from saanphaen.web.core.forms.form_dates import notice_period_message
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.text.imports.undo import dependency_sentences
from saanphaen.web.core.text.labels import BODIES, closed_up, label
from saanphaen.web.core.text.periods import period_label
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.text.years import format_year, official_years
from saanphaen.workflows.core.calendar.recorded_dates import DateAfterLaterEvent, DateOutOfOrder
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.form_values import as_day
from saanphaen.workflows.imports.undo import ImportInUse

INVALID_INPUT_ERRORS: Final = (ExpressionError, InvalidArgument, InvalidVariables, LimitExceeded)
"""The errors that the engine raises for answers that it cannot accept."""
_PLACEHOLDER: Final = re.compile(r"%\((\w+)\)s")
_PLAN_PERIOD: Final = "%(first_year)s–%(last_year)s"


def specific_error_message(error: DomainError | EngineError) -> str:
    """Return a message with the violated rule and the remedy, or an empty string if the code has none."""
    if error.code == "notice_too_short":
        return notice_period_message(int(str(error.facts["days"])), as_day(error.facts["first"]))
    if error.code == "opinions_unanswered" and "round" in error.facts:
        opinions_message = _(
            "Round %(number)s of the consultation has open opinions (without result or reason: %(unanswered)s; "
            "held: %(held)s). The plan's drafters must resolve them in the register of opinions first.",
            number=str(error.facts["round"]).rpartition("/")[2],
            **{name: f"{error.facts[name]:,}" for name in ("unanswered", "held")},
        )
        return str(opinions_message)
    if isinstance(error, ImportInUse):
        return " ".join([user_message(error), *dependency_sentences(error)])
    if error.code == "not_the_ending_body":
        body = str(error.facts["ending_body"])
        message = _(
            "In this cycle only %(body)s can end a plan by not approving it. "
            "Send the plan back, or pass it on with your opinion.",
            body=label(BODIES, body),
        )
        # `closed_up` removes the spaces around the committee's Thai name.
        return closed_up(message, body)
    facts = dict(error.facts)
    if "missing_step" in facts:
        facts["step"] = facts["missing_step"]
    if error.code == "data_period_mismatch" and "nearest" in facts:
        facts["nearest"] = period_label(str(facts["nearest"]), str(facts["kind"]))
    message = _with_both_eras(user_message(error), facts)
    if isinstance(error, DateOutOfOrder | DateAfterLaterEvent) and "event" in facts:
        message = message.replace("%(event)s", _(str(facts["event"])))
        if remedy := facts.get("remedy"):
            message = f"{message} {_(str(remedy))}"
    return _PLACEHOLDER.sub(lambda found: _format_fact(found[1], facts), message)


def _with_both_eras(message: str, facts: Mapping[str, object]) -> str:
    """Add the Buddhist Era to a plan's period in English, because a form shows its years as typed, in either era."""
    if _PLAN_PERIOD not in message or "first_year" not in facts:
        return message
    official = official_years(str(facts["first_year"]), str(facts["last_year"]))
    return message.replace(_PLAN_PERIOD, f"{_PLAN_PERIOD} ({official})") if official else message


def _format_fact(name: str, facts: Mapping[str, object]) -> str:
    """Format a fact for the placeholder of its name. A placeholder without a fact stays for the caller to fill."""
    if name not in facts:
        return f"%({name})s"
    fact = facts[name]
    if isinstance(fact, dt.date):
        return long_date(fact)
    if isinstance(fact, int) and name.endswith("_year"):
        return str(format_year(fact))
    return translated(str(fact))


def describe_form_refusal(error: Exception, status: int) -> str:
    """Return the message to show for any error that rejected a form."""
    if isinstance(error, CSRFError):
        return f"{CSRF_TEXT.happened} {CSRF_TEXT.safe}"
    if isinstance(error, RequestEntityTooLarge):
        error_text = request_too_large_text()
        return f"{error_text.happened} {error_text.safe} {error_text.todo}"
    return _command_refusal(error, status)


def _command_refusal(error: Exception, status: int) -> str:
    message = specific_error_message(error) if isinstance(error, DomainError | EngineError) else ""
    if status == HTTPStatus.NOT_FOUND:
        return str(_("This item no longer exists. Check the current status."))
    if message:
        return message
    if status == HTTPStatus.CONFLICT:
        remedy = _("Check the current status and decide again.")
        return f"{ERROR_TEXTS_BY_STATUS[HTTPStatus.CONFLICT].happened} {remedy}"
    if status == HTTPStatus.FORBIDDEN:
        return f"{ERROR_TEXTS_BY_STATUS[status].happened} {_('Ask the head of your unit, or an administrator.')}"
    if status == HTTPStatus.REQUEST_ENTITY_TOO_LARGE:
        return str(_("The answers are too long in total. Shorten the longest and submit again."))
    return str(_("This cannot be done with these entries. Check them, or tell the administrator."))

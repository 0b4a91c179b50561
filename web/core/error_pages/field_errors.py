"""What is said of a refusal by its code, and at which field it is mended."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass
from http import HTTPStatus
from typing import Final

from flask_babel import gettext as _
from flask_wtf.csrf import CSRFError
from werkzeug.exceptions import RequestEntityTooLarge

from engine import EngineError, ExpressionError, InvalidArgument, InvalidVariables, LimitExceeded
from web.core.error_pages.error_handlers import CSRF_TEXT, TEXTS, too_large
from web.core.error_pages.error_messages import ERROR_MESSAGES
from web.core.forms.form_dates import told_notice
from web.core.forms.page_forms import last_administrator_words
from web.core.text.formatting import long_date
from web.core.text.imports.undo import dependency_sentences
from web.core.text.labels import BODIES, closed_up, label
from web.core.text.periods import period_label
from web.core.text.translated_names import translated
from workflows.core.errors import DomainError
from workflows.core.form_values import as_day
from workflows.imports.undo import ImportInUse

UNFIT: Final = (ExpressionError, InvalidArgument, InvalidVariables, LimitExceeded)
"""The errors that the engine raises for answers that it cannot accept."""
_REASON: Final = ("comment", "answers", "outcomes", "reason", "note")
_FIELDS: Final[Mapping[str, tuple[str, ...]]] = {
    "notice_too_short": ("meeting_date",),
    "calendar_refused": ("calendar",),
    "observation_required": ("observations", "outcomes"),
    "not_the_ending_body": ("outcomes",),
    "reason_required": _REASON,
    "note_required": _REASON,
    "proof_required": ("answer",),
    "edition_cannot_answer": ("edition",),
    "period_refused": ("end", "start"),
    "position_taken": ("start",),
    "unknown_person": ("person",),
    "office_exists": ("name",),
    "cause_refused": ("cause",),
}
"""By its code, the keys of the fields at which a refusal is mended; the first that a form has."""
_CHANGED: Final = frozenset(
    {
        "agendas_changed",
        "effect_outdated",
        "enclosure_rule_changed",
        "list_changed",
        "role_renamed",
        "changed_meanwhile",
        "substitutes_changed",
    }
)
"""Beside conflicts, what is refused because somebody else has changed what the page showed."""


@dataclass(frozen=True, slots=True)
class Refusal:
    """A refusal as a page tells it."""

    words: str
    fields: tuple[str, ...] = ()
    is_outdated: bool = False  # what the page showed has changed: that must be seen before it is overwritten
    without_form: str = ""  # what is said in place of `words` on a page that has the form no more


def fields_of(refused: DomainError) -> tuple[str, ...]:
    """Return the keys of the fields at which a refusal may be mended, the most fitting first."""
    named = refused.facts.get("field")
    return (*([named] if isinstance(named, str) else []), *_FIELDS.get(refused.code, ()))


def own_words(refused: DomainError | EngineError) -> str:
    """Return the rule that is in the way and what to do; nothing where its status says all."""
    if refused.code == "notice_too_short":
        return told_notice(int(str(refused.facts["days"])), as_day(refused.facts["first"]))
    if refused.code == "opinions_unanswered" and "round" in refused.facts:
        counted = _(
            "Round %(number)s of the consultation has %(unanswered)s opinions without result or reason, and %(held)s "
            "that are held. The plan's drafters must resolve them in the register of opinions first.",
            number=str(refused.facts["round"]).rpartition("/")[2],
            **{name: f"{refused.facts[name]:,}" for name in ("unanswered", "held")},
        )
        return str(counted)
    if isinstance(refused, ImportInUse):
        return " ".join([str(ERROR_MESSAGES[refused.code]), *dependency_sentences(refused)])
    if refused.code == "administrator_needed":
        return last_administrator_words()
    if refused.code == "not_the_ending_body":
        body = str(refused.facts["ending_body"])
        told = _(
            "In this cycle only %(body)s can end a plan by not approving it. "
            "Send the plan back, or pass it on with your opinion.",
            body=label(BODIES, body),
        )
        return closed_up(told, body)
    rule, limit = str(ERROR_MESSAGES.get(refused.code, "")), refused.facts.get("limit")
    if "missing_step" in refused.facts:
        rule = rule.replace("%(step)s", translated(str(refused.facts["missing_step"])))
    if refused.code == "data_period_mismatch" and "nearest" in refused.facts:
        rule = rule.replace("%(nearest)s", period_label(str(refused.facts["nearest"]), str(refused.facts["kind"])))
    return rule.replace("%(limit)s", long_date(limit)) if isinstance(limit, dt.date) else rule


def refusal_of(error: Exception, status: int) -> Refusal:
    """Return what is told of any refusal."""
    if isinstance(error, CSRFError):
        again = _("Check this page and submit it again.")
        gone = _("The form is no longer on this page. Check the current status.")
        return Refusal(f"{CSRF_TEXT.happened} {again}", without_form=f"{CSRF_TEXT.happened} {gone}")
    if isinstance(error, RequestEntityTooLarge):
        told = too_large()
        return Refusal(f"{told.happened} {told.safe} {told.todo}")
    return _of_a_command(error, status)


def _of_a_command(error: Exception, status: int) -> Refusal:
    words = own_words(error) if isinstance(error, DomainError | EngineError) else ""
    fields = fields_of(error) if isinstance(error, DomainError) else ()
    is_outdated = status == HTTPStatus.CONFLICT or getattr(error, "code", "") in _CHANGED
    if status == HTTPStatus.NOT_FOUND:
        return Refusal(_("This item no longer exists. Check the current status."), is_outdated=True)
    if words:
        return Refusal(words, fields, is_outdated)
    if is_outdated:
        anew = _("Check the current status and decide again.")
        return Refusal(f"{TEXTS[HTTPStatus.CONFLICT].happened} {anew}", is_outdated=True)
    if status == HTTPStatus.FORBIDDEN:
        return Refusal(f"{TEXTS[status].happened} {_('Ask the head of your unit, or an administrator.')}")
    if status == HTTPStatus.REQUEST_ENTITY_TOO_LARGE:
        return Refusal(_("The answers are too long in total. Shorten the longest and submit again."))
    return Refusal(_("This cannot be done with these entries. Check them, or tell the administrator."), fields)

"""What is said of a refusal by its code, and at which field it is mended."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from http import HTTPStatus
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from web.core.errors import TEXTS
from web.core.form_days import told_notice
from web.core.page_forms import last_administrator_words
from workflows.errors import DomainError
from workflows.plans.values import as_day

_REASON: Final = ("comment", "answers", "outcomes", "reason", "note")
_FIELDS: Final[Mapping[str, tuple[str, ...]]] = {
    "notice_too_short": ("meeting_date",),
    "calendar_refused": ("calendar",),
    "observation_required": ("observations", "outcomes"),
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
_WORDS: Final[Mapping[str, LazyString]] = {
    "observation_required": _l(
        "An outcome “with observations” needs at least one observation. Write it, or choose another outcome."
    ),
    "input_too_late": _l("The cluster has signed: this input cannot go into this edition. Keep it for the next one."),
    "reason_required": _l("This outcome needs its reason."),
    "note_required": _l("This change needs its reason. Write it, and send again."),
    "calendar_refused": _l("Every step needs its date. Fill in those that are missing."),
    "proof_required": _l("Say where and how the remark is answered."),
    "edition_cannot_answer": _l(
        "This edition was sent back or is older than a remark, so it cannot answer it. "
        "Send a later edition, or carry the remark on with a reason."
    ),
    "observation_closed": _l("Somebody has closed this remark already; their proof stands."),
    "observation_not_due": _l("This remark is no longer due here. Answer it in the edition in which it is due."),
    "edition_frozen": _l("This edition has been sent on and does not change any more. Begin a new edition."),
    "plan_closed": _l("The work on this plan has ended, so nothing in it can be changed."),
    "not_correctable": _l("Somebody has gone on from this decision, or has corrected it. Look at what stands now."),
    "request_answered": _l("This request has been answered or taken back. Look at what stands now."),
    "own_work": _l("Nobody signs what they have written. Hand the task over to somebody else."),
    "period_refused": _l("The last day must not be before the first. Correct one of them."),
    "position_taken": _l("Somebody holds this position in that period. Choose other days, or end their term first."),
    "unknown_person": _l("This person is not in the register. Search for the name again."),
    "office_exists": _l("The province has an office of this name already. Use that one, or give another name."),
}
_CHANGED: Final = frozenset(
    {"agendas_changed", "enclosure_rule_changed", "list_changed", "role_renamed", "substitutes_changed"}
)
"""Beside conflicts, what is refused because somebody else has changed what the page showed."""


@dataclass(frozen=True, slots=True)
class Refusal:
    """A refusal as a page tells it."""

    words: str
    fields: tuple[str, ...] = ()
    is_outdated: bool = False  # what the page showed has changed: that must be seen before it is overwritten


def fields_of(refused: DomainError) -> tuple[str, ...]:
    """Return the keys of the fields at which a refusal may be mended, the most fitting first."""
    named = refused.facts.get("field")
    return (*([named] if isinstance(named, str) else []), *_FIELDS.get(refused.code, ()))


def own_words(refused: DomainError) -> str:
    """Return the rule that is in the way and what to do; nothing where only a view can say more than "refused"."""
    if refused.code == "notice_too_short":
        return told_notice(int(str(refused.facts["days"])), as_day(refused.facts["first"]))
    if refused.code == "administrator_needed":
        return last_administrator_words()
    return str(_WORDS.get(refused.code, ""))


def refusal_of(error: Exception, status: int) -> Refusal:
    """Return what is told of any refusal."""
    words, fields = (own_words(error), fields_of(error)) if isinstance(error, DomainError) else ("", ())
    is_outdated = status == HTTPStatus.CONFLICT or getattr(error, "code", "") in _CHANGED
    if status == HTTPStatus.NOT_FOUND:
        return Refusal(_("What this is about is no longer there. Look at what stands now."), is_outdated=True)
    if words:
        return Refusal(words, fields, is_outdated)
    if is_outdated:
        anew = _("Look at what stands there now, and decide again.")
        return Refusal(f"{TEXTS[HTTPStatus.CONFLICT].happened} {anew}", is_outdated=True)
    if status == HTTPStatus.FORBIDDEN:
        return Refusal(f"{TEXTS[status].happened} {_('Ask the head of your unit, or an administrator.')}")
    if status == HTTPStatus.REQUEST_ENTITY_TOO_LARGE:
        return Refusal(_("All answers together are too much text for one step. Shorten the longest, and send again."))
    return Refusal(_("This cannot be done with these entries. Look them over, or tell the administrator."), fields)

"""Why the domain did not take a finished task, in words for the page on which everything typed still stands."""

from __future__ import annotations

from http import HTTPStatus

from flask_babel import gettext as _
from flask_babel import ngettext

from engine import EngineError, LimitExceeded
from web.core.error_pages.error_handlers import TEXTS, status_of
from web.core.error_pages.field_errors import fields_of, own_words
from web.core.forms.page_forms import mark
from web.core.task_forms import BoundForm, Control
from web.core.text import labels
from web.core.text.formatting import date_time
from web.core.text.translated_names import translated
from web.processes.tasks.page_sections.newer_drafts import NewerDraftUntold
from web.processes.tasks.page_sections.required_files import edition_choice, told_missing, told_reason, told_twice
from workflows.core.errors import DomainError
from workflows.core.files.errors import FileRefused
from workflows.plans.content.storage import sealing
from workflows.plans.editions.duplicate_files import NamedTwice
from workflows.plans.editions.required_files import Demand, EnclosuresMissing
from workflows.plans.errors import EditionCannotAnswer, PlanNotFound, ReasonRequired
from workflows.plans.handover.shown_content import Difference, ShownChanged


def mark_refusal(refused: DomainError | EngineError, form: BoundForm | None) -> list[str]:
    """Say a refusal at the field where it is mended; returns the lines of one that is about no field."""
    if not isinstance(refused, DomainError):
        if isinstance(refused, LimitExceeded):
            return [_("The answers are too long in total. Shorten the longest and submit again.")]
        return [own_words(refused)]
    if isinstance(refused, NewerDraftUntold):
        again = _("It was started after this page was opened. Decide again: on this edition as it is, or send it back.")
        return [refused.draft.words if refused.draft.is_chosen else f"{refused.draft.words} {again}"]
    lines = _told(refused, form)
    control = _field_of(refused, form) if form is not None and not isinstance(refused, ShownChanged) else None
    if form is None or control is None or control.error:
        return lines
    mark(form, control, " ".join(lines))
    control.about_record = isinstance(refused, EnclosuresMissing) or {"why", "edition"} <= refused.facts.keys()
    return []


def _field_of(refused: DomainError, form: BoundForm) -> Control | None:
    asked = [one for one in form.walk() if one.field.has_value and not (one.hidden or one.row or one.field.scope)]
    keys = fields_of(refused)
    if isinstance(refused, EnclosuresMissing) and Demand.REQUIRED not in refused.missing.values():
        keys = fields_of(ReasonRequired())
    named = next((one for key in keys for one in asked if one.field.key == key), None)
    is_about_files = isinstance(
        refused, EnclosuresMissing | NamedTwice | FileRefused | PlanNotFound | EditionCannotAnswer
    )
    return named or (edition_choice(form) if is_about_files else None) or form.outcome_control


def _told(refused: DomainError, form: BoundForm | None) -> list[str]:
    """Return what is in the way, a line each, and what to do."""
    if isinstance(refused, EnclosuresMissing):
        return [told_missing(refused.missing, form, refused.level)]
    if isinstance(refused, ShownChanged):
        lines = [line for change in refused.changes for line in _told_differences(change)]
        sending = _("Review the current files and submit again.")
        if all(change.only_content for change in refused.changes):
            sending = _("Review the current content and submit again.")
        return [*lines, sending if edition_choice(form) else _("Check the current status and decide again.")]
    facts = refused.facts
    if refused.code == "file_refused" and "edition" in facts:
        return [_("Edition %(number)s has no files yet. Add them, then send again.", number=facts["edition"])]
    if refused.code == "reason_required" and "why" in facts and "edition" in facts:
        return [told_reason(refused, form)]
    return _told_plainly(refused)


def _told_plainly(refused: DomainError) -> list[str]:
    if isinstance(refused, NamedTwice):
        return [told_twice(refused.names)]
    if words := own_words(refused):
        return [words]
    if status_of(refused) != HTTPStatus.CONFLICT:
        return [_("The process cannot continue with these answers. Check them, or tell the administrator.")]
    text = TEXTS[status_of(refused)]
    return [str(text.happened), str(text.todo)]


def _told_differences(change: Difference) -> list[str]:
    lines = [] if change.same_edition else [_told_edition(change)]
    by_kind = ((labels.label(labels.FILE_ROLES, kind), at) for kind, at in change.unread)
    for name, at in (*change.added, *by_kind):
        facts = {"plan": translated(change.title), "name": name, "since": date_time(at)}
        lines.append(_("%(plan)s: “%(name)s” was added to the plan as a whole on %(since)s.", **facts))
    if change.removed:
        lines.append(
            ngettext(
                "%(plan)s: %(num)d file that was with the plan as a whole has been removed.",
                "%(plan)s: %(num)d files that were with the plan as a whole have been removed.",
                change.removed,
                plan=translated(change.title),
            )
        )
    return lines


def _told_edition(change: Difference) -> str:
    files = (str(labels.FILE_ROLES["content"]) if name == sealing.NAME else name for name in change.files)
    facts = {"plan": translated(change.title), "was": change.was, "now": change.now, "files": ", ".join(files)}
    facts["since"] = date_time(change.since) if change.since is not None else ""
    if change.now is None:
        told = _("%(plan)s: edition %(was)s is no longer waiting for this decision.", **facts)
    elif change.was is None:
        told = _("%(plan)s: this page did not say which edition it showed.", **facts)
    elif change.only_content:
        told = _(
            "%(plan)s: the content of edition %(now)s was changed on %(since)s, after this page was opened.", **facts
        )
    elif change.was == change.now:
        told = _("%(plan)s: the files of edition %(now)s changed on %(since)s. Now there are: %(files)s", **facts)
    else:
        told = _("%(plan)s: since %(since)s, edition %(now)s has replaced edition %(was)s.", **facts)
    return str(told)

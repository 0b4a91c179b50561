"""Turns an error from completing a task into messages for the form, which keeps the user's input.

Most errors concern an edition, which is a numbered version of a plan: it lacks required files (`RequiredFilesMissing`),
it has changed since the page showed it (`ShownChanged`), or a newer one was started that the page did not mention
(`NewerDraftNotShown`).
"""

from __future__ import annotations

from http import HTTPStatus

from flask_babel import gettext as _
from flask_babel import ngettext

from saanphaen.engine import EngineError, LimitExceeded
from saanphaen.web.core.error_pages.error_handlers import http_status_for_error
from saanphaen.web.core.error_pages.error_texts import ERROR_TEXTS_BY_STATUS
from saanphaen.web.core.error_pages.field_errors import specific_error_message
from saanphaen.web.core.forms.page_forms import add_control_error
from saanphaen.web.core.task_forms import BoundForm, Control
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.formatting import date_time
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.tasks.completion.remedies import describe_blocked_step
from saanphaen.web.processes.tasks.page_sections.newer_drafts import describe_draft_not_shown
from saanphaen.web.processes.tasks.page_sections.required_files import (
    describe_duplicate_files,
    describe_missing_files,
    explain_reason_required,
    find_edition_control,
)
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.files.errors import FileRefused
from saanphaen.workflows.plans.content.storage import sealing
from saanphaen.workflows.plans.editions.duplicate_files import NamedTwice
from saanphaen.workflows.plans.editions.required_files import Demand, RequiredFilesMissing
from saanphaen.workflows.plans.errors import EditionCannotAnswer, PlanNotFound, ReasonRequired
from saanphaen.workflows.plans.handover.newer_drafts import NewerDraftNotShown
from saanphaen.workflows.plans.handover.shown_content import EditionDifference, ShownChanged


def attach_error_to_form(error: DomainError | EngineError, form: BoundForm | None) -> list[str]:
    """Show an error at the field where it can be fixed. Return its messages if no field can show it."""
    if not isinstance(error, DomainError):
        if isinstance(error, LimitExceeded):
            return [_("The answers are too long in total. Shorten the longest and submit again.")]
        return [specific_error_message(error)]
    if isinstance(error, NewerDraftNotShown):
        return [describe_draft_not_shown(error)]
    messages = _describe_error(error, form)
    control = _control_for_error(error, form) if form is not None and not isinstance(error, ShownChanged) else None
    if form is None or control is None or control.error:
        return messages
    add_control_error(form, control, " ".join(messages))
    # Such an error concerns the stored edition, not the value that the user entered.
    control.about_record = isinstance(error, RequiredFilesMissing) or {"why", "edition"} <= error.facts.keys()
    return []


def _control_for_error(error: DomainError, form: BoundForm) -> Control | None:
    controls = [
        control
        for control in form.walk()
        if control.field.has_value and not (control.hidden or control.row or control.field.scope)
    ]
    keys = error.field_keys
    # None of the missing files is mandatory, so the user can give a reason instead.
    if isinstance(error, RequiredFilesMissing) and Demand.REQUIRED not in error.missing.values():
        keys = ReasonRequired.fields
    named_control = next((control for key in keys for control in controls if control.field.key == key), None)
    is_about_files = isinstance(
        error, RequiredFilesMissing | NamedTwice | FileRefused | PlanNotFound | EditionCannotAnswer
    )
    return named_control or (find_edition_control(form) if is_about_files else None) or form.outcome_control


def _describe_error(error: DomainError, form: BoundForm | None) -> list[str]:
    """Return one message for each problem, and what to do about it."""
    if isinstance(error, RequiredFilesMissing):
        return [describe_missing_files(error.missing, form, error.level)]
    if isinstance(error, ShownChanged):
        messages = [message for change in error.changes for message in _describe_differences(change)]
        resubmit_advice = _("Review the current files and submit again.")
        if all(change.only_content for change in error.changes):
            resubmit_advice = _("Review the current content and submit again.")
        return [
            *messages,
            resubmit_advice if find_edition_control(form) else _("Check the current status and decide again."),
        ]
    facts = error.facts
    if error.code == "file_refused" and "edition" in facts:
        return [
            _("Edition %(number)s is empty. Write at least one chapter, or upload the plan.", number=facts["edition"])
        ]
    if error.code == "reason_required" and "why" in facts and "edition" in facts:
        return [explain_reason_required(error, form)]
    return [obstacle] if (obstacle := describe_blocked_step(error, form)) else _describe_general_error(error)


def _describe_general_error(error: DomainError) -> list[str]:
    if isinstance(error, NamedTwice):
        return [describe_duplicate_files(error.names)]
    if message := specific_error_message(error):
        return [message]
    if http_status_for_error(error) != HTTPStatus.CONFLICT:
        return [_("The process cannot continue with these answers. Check them, or tell the administrator.")]
    text = ERROR_TEXTS_BY_STATUS[http_status_for_error(error)]
    return [str(text.happened), str(text.todo)]


def _describe_differences(change: EditionDifference) -> list[str]:
    messages = [] if change.same_edition else [_describe_edition_change(change)]
    # Files that the user may not read are named only by their kind.
    by_kind = ((labels.label(labels.FILE_ROLES, kind), added_at) for kind, added_at in change.unreadable_files)
    for name, added_at in (*change.added_files, *by_kind):
        facts = {"plan": translated(change.title), "name": name, "since": date_time(added_at)}
        messages.append(_("%(plan)s: “%(name)s” was added to the plan as a whole on %(since)s.", **facts))
    if change.removed_count:
        messages.append(
            ngettext(
                "%(plan)s: %(num)d file that was with the plan as a whole has been removed.",
                "%(plan)s: %(num)d files that were with the plan as a whole have been removed.",
                change.removed_count,
                plan=translated(change.title),
            )
        )
    return messages


def _describe_edition_change(change: EditionDifference) -> str:
    # `sealing.NAME` is the generated file that holds the plan's structured content.
    files = (str(labels.FILE_ROLES["content"]) if name == sealing.NAME else name for name in change.files)
    facts = {"plan": translated(change.title), "was": change.shown_number, "now": change.now, "files": ", ".join(files)}
    facts["since"] = date_time(change.changed_at) if change.changed_at is not None else ""
    if change.now is None:
        message = _("%(plan)s: edition %(was)s is no longer waiting for this decision.", **facts)
    elif change.shown_number is None:
        message = _("%(plan)s: this page did not say which edition it showed.", **facts)
    elif change.only_content:
        message = _(
            "%(plan)s: the content of edition %(now)s was changed on %(since)s, after this page was opened.", **facts
        )
    elif change.shown_number == change.now:
        message = _("%(plan)s: the files of edition %(now)s changed on %(since)s. Now there are: %(files)s", **facts)
    else:
        message = _("%(plan)s: since %(since)s, edition %(now)s has replaced edition %(was)s.", **facts)
    return str(message)

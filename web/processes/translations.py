"""The page on which administrators translate the texts of their processes into English."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any, Final

from flask import redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import Draft, UnitOfWork
from saanphaen.web.core.composition import Reading, directory, reading, transact
from saanphaen.web.core.error_pages.user_messages import user_message
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.inputs import Parameter, Query
from saanphaen.web.core.pagination import CursorPage, int_cursor
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.core.task_forms.bound_form import FormError
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.text.choices import MAX_CHOICES
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import read_escalation_policies
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.organization.translations import custom
from saanphaen.workflows.organization.translations.catalogue import has_thai, source_key
from saanphaen.workflows.organization.translations.sources import source_texts

PAGE_SIZE: Final = 20


@dataclass(frozen=True, slots=True)
class TranslationRow:
    """A Thai text and its input field."""

    field: str
    source: str
    english: str
    before: str  # The text that the page first showed, so that a colleague's change is not overwritten unseen.


@dataclass(frozen=True, slots=True)
class TextScope:
    """The draft or version whose texts are listed. Without a title, the page lists those of all processes."""

    title: str = ""
    draft: Draft | None = None


class TranslationsQuery(Query):
    """The draft or version whose texts are listed, and the search."""

    draft = Parameter(int)
    definition = Parameter(int)
    q = Parameter(str)
    all = Parameter(str)
    start = Parameter(str)


@blueprint.get("/processes/translations")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Translations"), expect.ADMINS)
def translations() -> str:
    """List the texts of a draft, of a version or of all processes. Without a search, only untranslated ones."""
    with reading() as read:
        scope, rows = _load_scope_and_rows(read)
        query = TranslationsQuery()
        search = (query.q or "").strip().casefold()
        matches = [row for row in rows if search in f"{row.source} {row.english}".casefold()]
        if not search and not query.all:
            matches = [row for row in matches if not row.english]
        start = int_cursor("start") or 0
        end = start + PAGE_SIZE
        return _render_page(read, scope, matches[start:end], {}, next_start=end if end < len(matches) else None)


@blueprint.post("/processes/translations")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Save translations"), expect.ADMINS)
def save_translations() -> Response | tuple[str, int]:
    """Save the translations that were changed on the page."""
    with reading() as read:
        scope, rows = _load_scope_and_rows(read)
        submitted = [
            replace(row, english=_submitted_text(row.field), before=_submitted_text(f"{row.field}-before"))
            for row in rows
            if row.field in request.form
        ]
        changed = [row for row in submitted if row.english != row.before]
        if errors := {row.field: error for row in changed if (error := _validation_error(row))}:
            return _render_page(read, scope, submitted, errors), 422
    texts = {row.source: row.english for row in changed}
    originals = {row.source: row.before for row in changed if f"{row.field}-before" in request.form}

    def save(uow: UnitOfWork) -> dict[str, str]:
        changed_by_others = custom.changed_translations(uow.session, originals) if originals else {}
        conflicts = {source: english for source, english in changed_by_others.items() if english != texts[source]}
        if not conflicts:
            custom.save_translations(uow.session, texts, actor=uow.actor, now=uow.now)
        return conflicts

    if conflicts := transact(save):
        errors = {row.field: _conflict_message(conflicts[row.source]) for row in submitted if row.source in conflicts}
        rows = [replace(row, before=conflicts.get(row.source, row.before)) for row in submitted]
        with reading() as read:
            return _render_page(read, scope, rows, errors), 409
    confirm_edit(texts, _("Translations saved: %(count)s.", count=len(texts)))
    return redirect(_url(), code=303)


def _conflict_message(english: str) -> str:
    return str(_("A colleague has changed this to “%(value)s”. Save again to replace it.", value=english or "–"))


def _submitted_text(field: str) -> str:
    return request.form.get(field, "").replace("\r\n", "\n").strip()


def _validation_error(row: TranslationRow) -> str:
    try:
        custom.check_translation(row.source, row.english)
    except DomainError as error:
        return user_message(error)
    return ""


def _url(**changes: Any) -> str:
    query: dict[str, Any] = {
        name: getattr(TranslationsQuery(), name) for name in ("draft", "definition", "q", "all", "start")
    }
    return url_for("processes.translations", **(query | changes))


def _load_scope_and_rows(read: Reading) -> tuple[TextScope, list[TranslationRow]]:
    query = TranslationsQuery()
    if draft_id := query.draft:
        draft = read.drafts.get(draft_id)
        scope = TextScope(translated(draft.title), draft)
        texts = source_texts(read.drafts.files(draft_id))
    elif version_id := query.definition:
        version = read.deployments.get(version_id)
        scope = TextScope(translated(version.name) or version.key)
        texts = source_texts(read.deployments.files(version_id))
    else:
        scope = TextScope()
        texts = [
            policy.title
            for policy in read_escalation_policies(read.session).policies_by_name.values()
            if has_thai(policy.title)
        ]
        for version in read.deployments.find(latest_only=True, limit=MAX_CHOICES):
            texts += source_texts(read.deployments.files(version.id))
    catalogue = custom.current_catalogue(read.session)
    rows = []
    for key, text in {source_key(text): text for text in texts}.items():
        english = catalogue.find(text) or ""
        rows.append(TranslationRow(f"text-{hashlib.sha256(key.encode()).hexdigest()[:16]}", text, english, english))
    return scope, rows


def _render_page(
    read: Reading,
    scope: TextScope,
    rows: list[TranslationRow],
    errors: Mapping[str, str],
    *,
    next_start: int | None = None,
) -> str:
    changes = custom.latest_changes(read.session, limit=PAGE_SIZE)
    return render_template(
        "processes/translations.html",
        title=scope.title,
        draft=scope.draft,
        rows=rows,
        errors=errors,
        summary=[FormError(field, message) for field, message in errors.items()],
        page_url=_url,
        query=TranslationsQuery(),
        pagination=CursorPage("start", next_start),
        changes=changes,
        people=directory().names_then(read.session, {change.saved_by for change in changes}),
    )

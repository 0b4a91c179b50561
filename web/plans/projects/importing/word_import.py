"""The import of a plan's text from a Word document.

The user chooses a chapter for the whole text (`into`) or for each of its chapters (`target`), which are identified by
their position (`at`). The fields `seen`, `seen_into` and `seen_target` say what the preview showed, so that nothing is
imported unseen. A long preview has pages, and each one sends the choices of the others as hidden inputs.
A long outline has its own pages, and turning one saves its levels.
`sent_id` in a URL is the stored import's ID.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any, Final

from flask import flash, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from typing_extensions import override
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, composition
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.inputs import Action, ByKey, Code, Many, Parameter, Query
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.imports.word_documents import describe_unreadable_document
from saanphaen.web.imports import flow, pages
from saanphaen.web.imports.importer import ImportPage
from saanphaen.web.plans.projects.blueprint import blueprint
from saanphaen.web.plans.projects.importing.plan_importer import PlanImporter
from saanphaen.web.plans.projects.importing.store import PreparedText, apply_text, dump_text, load_text, store_images
from saanphaen.workflows.imports.drafts import draft_of, update_draft, with_draft
from saanphaen.workflows.imports.errors import QuestionsOpen
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.formats.docx.passages import MAX_PARAGRAPHS, Text
from saanphaen.workflows.imports.store import ParsedFile, outcome_of
from saanphaen.workflows.plans.content.imports.applying import preview_text

if TYPE_CHECKING:
    from saanphaen.workflows.plans.content.imports.chapters import TextImportChoices, TextProposal

_OUTLINE_PAGE_SIZE: Final = 100


class ChapterChoices(Action):
    """The chapters to import and their targets, with those that the preview showed."""

    into = Parameter(str)
    targets = Many(str, name="target")
    skipped = Many(str, name="skip")
    overriding = Many(str, name="override")
    levels = ByKey("level-")
    pairs = ByKey("same-")
    conflicts = ByKey("keep-")
    paired_heading = Code(name="pair-new")
    paired_chapter = Code(name="pair-gone")
    like = Code()
    act = Code()
    seen = Code()
    seen_into = Code()
    seen_targets = Many(str, name="seen_target")
    seen_page = Code()
    page = Code()
    seen_outline_page = Code()
    outline_page = Code()


class ChapterQuery(ChapterChoices, Query):
    """The same choices in the URL of the upload form or a preview."""


class TextImporter(PlanImporter):
    """Imports chapters."""

    kind = ImportKind.TEXT
    title = _l("Import text from Word")
    outdated_message = _l("The plan has changed in the meantime. Review the chapters again, then import them.")
    file_extensions = (".docx", ".docm")
    _resumed: Mapping[str, Any] = {}  # the URL parameters with which the user continues on the preview
    _uploaded = Text((), ())
    _draft: Mapping[str, Any]
    _corrected: ParsedFile | None  # the preview with a new outline
    _is_outdated: bool  # whether somebody has edited a target chapter since the user saw the preview
    _prepared: PreparedText | None  # None if the user must see the preview again

    @override
    def url(self, import_id: int | None = None, /) -> str:
        """Return the URL of the upload form, or of a preview with the chosen target chapters."""
        if import_id is None:
            return url_for("projects.text_form", **self.place)
        form = ChapterChoices()
        choices = {"into": form.into or None, "target": list(filter(None, form.targets)), "skip": list(form.skipped)}
        return url_for("projects.text_show", sent_id=import_id, **{**choices, **self._resumed, **self.place})

    @override
    def form(self, _read: Reading, /) -> ImportPage:
        return ImportPage(
            "projects/text_form.html",
            self.context | {"most": MAX_PARAGRAPHS, "into": ChapterQuery().into or ChapterChoices().into or ""},
        )

    @override
    def read(self, _read: Reading, _name: str, file: bytes, /) -> ParsedFile:
        from saanphaen.workflows.imports.readers.kinds.word_documents.reader import read_text

        self._uploaded = read_text(file)
        return ParsedFile(dump_text(self._uploaded))

    @override
    def store_files(self, uow: UnitOfWork, parsed: ParsedFile, /) -> ParsedFile:
        text = store_images(uow, composition().files, self.plan_key, self._uploaded)
        return parsed if text is self._uploaded else replace(parsed, content=dump_text(text))

    @override
    def refusal(self, error: FileUnreadable, name: str, /) -> list[str]:
        return describe_unreadable_document(error, name)

    @override
    def preview(self, read: Reading, stored: StoredImport, /) -> ImportPage:
        from saanphaen.web.core.text.imports import word_outline
        from saanphaen.web.plans.projects.importing import word_preview, word_questions
        from saanphaen.web.plans.projects.importing.outline_choices import OutlineChoices
        from saanphaen.workflows.imports.readers.kinds.word_documents.outline import (
            lookalikes,
            outline_of,
            possible_headings,
        )

        query = ChapterQuery()
        original = load_text(stored.content)
        outline = OutlineChoices.of(stored)
        levels = outline.levels
        proposal = self._propose(read, original, levels, draft_of(stored), into=query.into, targets=query.targets)
        text = proposal.text
        summary = word_preview.summarise_text_import(proposal)
        texts = {chapter.at: chapter.text for chapter in proposal.chapters}
        headings = outline_of(text, levels)
        outline_page = offset_page(ChapterChoices.outline_page.name, len(headings), size=_OUTLINE_PAGE_SIZE)
        return self._page(
            counts=Counter(
                chapter.state for chapter in self._with_ticks(read, proposal, proposal.choices, query).chapters
            ),
            import_summary=summary,
            proposal=proposal,
            chapter_page=word_preview.chapter_page(summary["chapters"], destination_count=len(proposal.destinations)),
            stamp=query.seen or proposal.stamp,
            ticks={"skip": set(query.skipped), "override": set(query.overriding)},
            questions=word_questions,
            texts=texts,
            targets=proposal.choices.targets,
            outline=dict(outline_page.slice(list(headings.items()))),
            outline_page=outline_page,
            has_turned_outline=bool(query.outline_page),
            possible_headings=possible_headings(text, levels),
            level_labels=word_preview.level_labels(text),
            is_outline_open=outline.is_open(original),
            outline_questions=() if outline.is_confirmed else text.questions,
            lookalikes=lookalikes(text, outline.former_levels),
            outline_words=word_outline,
        )

    @override
    def prepare(self, read: Reading, stored: StoredImport, /) -> None:
        """Work out the import, or only the form's answers if the user must see the preview again."""
        from saanphaen.web.plans.projects.importing.outline_choices import OutlineChoices
        from saanphaen.web.plans.projects.importing.word_questions import with_saved_answers, with_sent_answers

        form = ChapterChoices()
        original = load_text(stored.content)
        shown = OutlineChoices.of(stored)
        outline = shown.updated(original, form.levels, like=form.like, confirms=form.act == "confirm")
        proposal = self._propose(
            read, original, shown.levels, draft_of(stored), into=form.seen_into, targets=form.seen_targets
        )
        seen = proposal.choices
        sent = {"same": form.pairs, "keep": form.conflicts}
        self._draft = with_sent_answers(draft_of(stored), proposal, sent, (form.paired_heading, form.paired_chapter))
        answered = with_saved_answers(seen, self._draft)
        has_new_outline = outline != shown
        corrected = with_draft(ParsedFile(stored.content, options=outline.as_options()), self._draft)
        self._corrected = corrected if has_new_outline else None
        self._prepared = None
        self._resumed = {}
        self._is_outdated = proposal.stamp != form.seen
        if self._is_outdated:
            return  # The user starts on the first page again, without the ticks that overwrite text.
        has_moved = _parse_targets(form.targets) != seen.targets or answered.same != seen.same
        if has_new_outline or has_moved or (form.into or "") != form.seen_into:
            changed = self._propose(read, original, outline.levels, self._draft, into=form.into, targets=form.targets)
            self._resumed = _resume(form, proposal, changed)
            return  # Preview the new outline, target chapters or pairs before importing.
        self._resumed = _resume(form, proposal, proposal)
        if form.act in {"show", "confirm"} or form.like or form.page or form.outline_page:
            return
        if outline.is_open(original):
            raise QuestionsOpen
        self._prepared = PreparedText.of(self._with_ticks(read, proposal, answered, form))

    def _with_ticks(
        self, read: Reading, shown: TextProposal, answered: TextImportChoices, form: ChapterChoices
    ) -> TextProposal:
        """Return what the import does with the user's answers, and with the chapters that are ticked."""
        skipped, overriding = (_ticked(shown, ticks) for ticks in (form.skipped, form.overriding))
        if not (skipped or overriding) and answered == shown.choices:
            return shown
        choices = replace(answered, into=shown.into, without=skipped, overriding=overriding)
        return preview_text(read, self.plan_key, shown.text, choices, actor=current_user.actor)

    def _propose(
        self,
        read: Reading,
        original: Text,
        levels: Mapping[int, int],
        draft: Mapping[str, Any],
        *,
        into: str | None,
        targets: Sequence[str],
    ) -> TextProposal:
        from saanphaen.web.plans.projects.importing.word_questions import with_saved_answers
        from saanphaen.workflows.imports.readers.kinds.word_documents.outline import with_levels
        from saanphaen.workflows.plans.content.imports.chapters import TextImportChoices

        # A heading that the user has turned into ordinary text gives up its chapter.
        kept = {at: target for at, target in _parse_targets(targets).items() if levels.get(at) != 0}
        choices = with_saved_answers(TextImportChoices(into=into, targets=kept), draft)
        return preview_text(read, self.plan_key, with_levels(original, levels), choices, actor=current_user.actor)

    @override
    def apply(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        update_draft(stored, **self._draft)
        if self._corrected is not None:
            flow.save_reading(uow, self, stored.id, self._corrected, stored.revision)
        if self._is_outdated:
            flash(str(self.outdated_message), "due")
        if self._prepared is None:
            return
        try:
            apply_text(uow, stored, self.plan_key, self._prepared)
        except QuestionsOpen:  # No chapter has been written, and the answers so far stay saved.
            flash(_("Nothing was imported. Answer the question about the file first."), "due")
        else:
            self._resumed = {}

    @override
    def result(self, _read: Reading, stored: StoredImport, /) -> ImportPage:
        from saanphaen.web.plans.projects.importing.word_preview import chapter_page

        summary = outcome_of(stored)
        return self._page(
            counts=Counter(chapter["state"] for chapter in summary["chapters"]),
            import_summary=summary,
            proposal=None,
            chapter_page=chapter_page(summary["chapters"]),
        )

    def _page(self, **context: object) -> ImportPage:
        from saanphaen.web.plans.projects.importing import word_preview

        return ImportPage("projects/text_review.html", {**self.context, **context, "words": word_preview})


def _ticked(proposal: TextProposal, ticks: Sequence[str]) -> set[int]:
    """Return the positions of the ticked chapters."""
    values = set(ticks)
    return {chapter.at for chapter in proposal.chapters if str(chapter.at) in values}


def _resume(form: ChapterChoices, before: TextProposal, after: TextProposal) -> dict[str, Any]:
    """Return the URL parameters of the next preview.

    It gets its stamp from here, so that a later edit to a chapter on another page outdates it. A tick that overwrites
    text stays only if its heading still goes into the same chapter.
    """
    old, new = (
        {(chapter.at, chapter.item.uid) for chapter in proposal.chapters if chapter.item}
        for proposal in (before, after)
    )
    overriding = _ticked(before, form.overriding) & {at for at, _uid in old & new}
    return {
        "seen": after.stamp,
        "override": sorted(overriding),
        "page": form.page or form.seen_page or None,
        "outline_page": form.outline_page or form.seen_outline_page or None,
        "_anchor": "chapters" if form.page else "outline" if form.outline_page else None,
    }


def _parse_targets(values: Sequence[str]) -> dict[int, str]:
    """Read choices of the form `position:chapter`."""
    return {int(match[1]): match[2] for value in values if (match := re.fullmatch(r"([0-9]{1,7}):(.+)", value))}


@blueprint.get("/import/text")
@signed_in
@describe_route(_l("Import text from Word"), expect.DRAFT_EDITORS)
def text_form(cycle: str, unit: str) -> str:
    """Show the form for uploading a document."""
    return pages.upload_page(TextImporter.at(cycle, unit))


@blueprint.post("/import/text")
@signed_in
@takes_files
@describe_route(_l("Preview by chapter"), expect.DRAFT_EDITORS.checked)
def text_submit(cycle: str, unit: str) -> tuple[str, int] | Response:
    """Read an uploaded document."""
    return flow.upload(TextImporter.at(cycle, unit))


@blueprint.get("/import/text/<int:sent_id>")
@signed_in
@describe_route(_l("Preview a document import"), expect.DRAFT_EDITORS.not_found)
def text_show(cycle: str, unit: str, sent_id: int) -> str:
    """Show the preview or the result of a document import."""
    return pages.import_page(TextImporter.at(cycle, unit), sent_id)


@blueprint.post("/import/text/<int:sent_id>")
@signed_in
@describe_route(_l("Import the text into the plan"), expect.DRAFT_EDITORS.not_found)
def text_take(cycle: str, unit: str, sent_id: int) -> Response:
    """Import a document as it was shown."""
    return flow.apply(TextImporter.at(cycle, unit), sent_id)

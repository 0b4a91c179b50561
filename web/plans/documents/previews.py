"""Previews a template version that is not yet in force, with sample content or a real plan marked as a draft."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import replace
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from sqlalchemy import select
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, composition, reading
from saanphaen.web.plans.attachments.read_permissions import readable_contents
from saanphaen.web.plans.documents.letter_page import LETTER_NAMES, readable_letters, serve_letter
from saanphaen.web.plans.documents.page import FORMATS
from saanphaen.web.plans.documents.printed_downloads import DRAFT, download_print
from saanphaen.web.plans.documents.views import serve_document
from saanphaen.web.plans.plan_page.page import visible_document
from saanphaen.workflows.plans.documents import form_versions
from saanphaen.workflows.plans.documents.forms import MEDIA_TYPES, BookFormat, Format, form_file_name, render_letter
from saanphaen.workflows.plans.documents.official_letters.printing import build_letter_order
from saanphaen.workflows.plans.documents.print_data import load_manuscript
from saanphaen.workflows.plans.documents.rendering.letter_kinds import LetterKind
from saanphaen.workflows.plans.documents.rendering.letter_layout import sample_facts
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from saanphaen.workflows.plans.documents.rendering.turns import printing_turn
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.states import EditionState

LETTERS: Final = {str(kind): name for kind, name in LETTER_NAMES.items()}
_LETTER_PREFIX: Final = "letter-"
SAMPLES: Final[Mapping[str, str | LazyString]] = {
    **{form: FORMATS[form] for form in Format},
    BookFormat.PDF: _l("Book as PDF"),
    BookFormat.DOCX: _l("Book as Word"),
    f"{_LETTER_PREFIX}pdf": _l("Letter as PDF"),
    f"{_LETTER_PREFIX}docx": _l("Letter as Word"),
}
_MAX_PLANS: Final = 300  # enough for three cycles


def plans_to_preview(read: Reading) -> dict[str, str]:
    """Return the newest plans that have begun, by their keys."""
    begun = select(Document.plan_key, Document.title).where(Document.opened_at.is_not(None))
    rows = read.session.execute(begun.order_by(Document.cycle_id.desc(), Document.unit).limit(_MAX_PLANS))
    return {"": _("a sample plan"), **{key: title for key, title in rows}}  # noqa: C416 (rows are no pairs to mypy)


def preview(style: DocumentStyle, sample: str, *, plan: str, kind: LetterKind, day: dt.date) -> Response | str:
    """Return the preview as a download, or an error message if the plan has nothing to preview.

    Raises:
        NotPrinted: The version fails.
    """
    suffix = sample.rpartition("-")[2]
    if sample.startswith(_LETTER_PREFIX):
        if plan:
            return _preview_letter(style, plan, kind, suffix)
        with printing_turn():
            body = render_letter(suffix, sample_facts(kind, day, style.letters), style)
    else:
        form = Format(sample) if sample in set(Format) else BookFormat(sample)
        if plan:
            return _preview_content(style, plan, form)
        with printing_turn():
            body = form_versions.render_sample(style, day, sealed=True, form=form)
    return download_print(body, f"sample.{suffix}", MEDIA_TYPES[suffix], source=DRAFT)


def _preview_letter(style: DocumentStyle, plan: str, kind: LetterKind, suffix: str) -> Response | str:
    with reading() as read:
        document = visible_document(read, current_user, plan)
        if not (letters := readable_letters(read, document, kind)):
            return str(_("This plan has no such letter yet. Choose another plan or letter."))
        order = build_letter_order(
            read, letters[-1], use_current_style=True, style=style, site=composition().settings.printed_site_url
        )
    with printing_turn():
        body = render_letter(suffix, replace(order.facts, is_draft=True), style)
    return serve_letter(document, kind, suffix, body, is_draft=True)


def _preview_content(style: DocumentStyle, plan: str, form: Format | BookFormat) -> Response | str:
    with reading() as read:
        document = visible_document(read, current_user, plan)
        sealed = [file for edition, file in readable_contents(read, document) if edition.state != EditionState.DRAFT]
        if not sealed:
            return str(_("This plan has not submitted any content that was written here. Choose another plan."))
        file = sealed[-1]
        manuscript = load_manuscript(read.session, file, site="", now=read.now)
    # Without a verification code, the document is marked as a draft.
    preview_manuscript = replace(manuscript, styles=[style], imprint=replace(manuscript.imprint, code="", address=""))
    with printing_turn():
        if isinstance(form, Format):
            name = form_file_name(document.level, form)
            body = preview_manuscript.print(form)[0]
        else:
            name = form.file_name
            body = preview_manuscript.print_book(lambda _version, _error: None, files=composition().files)[0][form]
    return serve_document(file, f"ตัวอย่าง {name}", form.suffix, body, DRAFT)

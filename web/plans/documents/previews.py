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

from web.core.composition import Reading, composition, reading
from web.core.http.downloads import download
from web.plans.attachments.read_permissions import readable_contents
from web.plans.documents.letter_page import NAMES, answer_letter, readable_letters
from web.plans.documents.page import FORMATS
from web.plans.documents.reports import ONE_AT_A_TIME
from web.plans.documents.views import answer_paper
from web.plans.plan_page.page import visible_document
from workflows.plans.documents import form_versions
from workflows.plans.documents.forms import MEDIA_TYPES, BookFormat, Format, paper_name, printed_letter
from workflows.plans.documents.official_letters.printing import order_of
from workflows.plans.documents.print_data import manuscript_of
from workflows.plans.documents.rendering.letter_kinds import LetterKind
from workflows.plans.documents.rendering.letter_layout import sample_facts
from workflows.plans.documents.rendering.style import Style
from workflows.plans.models import Document
from workflows.plans.states import EditionState

LETTERS: Final = {str(kind): name for kind, name in NAMES.items()}
_OF_LETTER: Final = "letter-"
SAMPLES: Final[Mapping[str, str | LazyString]] = {
    **{form: FORMATS[form] for form in Format},
    BookFormat.PDF: _l("Book as PDF"),
    BookFormat.DOCX: _l("Book as Word"),
    f"{_OF_LETTER}pdf": _l("Letter as PDF"),
    f"{_OF_LETTER}docx": _l("Letter as Word"),
}
_MOST_PLANS: Final = 300  # enough for three cycles


def plans_to_preview(read: Reading) -> dict[str, str]:
    """Return the newest plans that have begun, by their keys."""
    begun = select(Document.plan_key, Document.title).where(Document.opened_at.is_not(None))
    rows = read.session.execute(begun.order_by(Document.cycle_id.desc(), Document.unit).limit(_MOST_PLANS))
    return {"": _("a sample plan"), **{key: title for key, title in rows}}  # noqa: C416 (rows are no pairs to mypy)


def preview(style: Style, sample: str, *, plan: str, kind: LetterKind, day: dt.date) -> Response | str:
    """Return the preview as a download, or an error message if the plan has nothing to preview.

    Raises:
        NotPrinted: The version fails.
    """
    suffix = sample.rpartition("-")[2]
    if sample.startswith(_OF_LETTER):
        if plan:
            return _of_letter(style, plan, kind, suffix)
        with ONE_AT_A_TIME:
            body = printed_letter(suffix, sample_facts(kind, day), style)
    else:
        form = Format(sample) if sample in set(Format) else BookFormat(sample)
        if plan:
            return _of_content(style, plan, form)
        with ONE_AT_A_TIME:
            body = form_versions.sample_of(style, day, sealed=True, form=form)
    return download(body, f"sample.{suffix}", MEDIA_TYPES[suffix])


def _of_letter(style: Style, plan: str, kind: LetterKind, suffix: str) -> Response | str:
    with reading() as read:
        document = visible_document(read, current_user, plan)
        if not (letters := readable_letters(read, document, kind)):
            return str(_("This plan has no such letter yet. Choose another plan or letter."))
        order = order_of(read, letters[-1], anew=True, site=composition().settings.site_on_paper)
    with ONE_AT_A_TIME:
        body = printed_letter(suffix, replace(order.facts, is_draft=True), style)
    return answer_letter(document, kind, suffix, body, is_draft=True)


def _of_content(style: Style, plan: str, form: Format | BookFormat) -> Response | str:
    with reading() as read:
        document = visible_document(read, current_user, plan)
        sealed = [file for edition, file in readable_contents(read, document) if edition.state != EditionState.DRAFT]
        if not sealed:
            return str(_("This plan has not submitted any content that was written here. Choose another plan."))
        file = sealed[-1]
        manuscript = manuscript_of(read.session, file, site="", now=read.now)
    preview_manuscript = replace(manuscript, styles=[style], imprint=replace(manuscript.imprint, code="", address=""))
    with ONE_AT_A_TIME:
        if isinstance(form, Format):
            name = paper_name(document.level, form)
            body = preview_manuscript.print(form)[0]
        else:
            name = form.file_name
            body = preview_manuscript.print_book(lambda _version, _error: None, files=composition().files)[0][form]
    return answer_paper(file, f"ตัวอย่าง {name}", form.suffix, body)

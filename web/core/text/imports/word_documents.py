"""Messages for Word imports: why a document cannot be read, and what was unusual or skipped in it."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text.imports.causes import describe_further_places
from saanphaen.web.core.text.imports.size_limits import TOO_LARGE, describe_exceeded_limit
from saanphaen.workflows.core.files.limits import MEGABYTE
from saanphaen.workflows.core.files.reencoding import MAX_BYTES, MAX_PIXELS
from saanphaen.workflows.core.thai import shortened
from saanphaen.workflows.imports.readers.causes import MAX_SEPARATE_MISTAKES, group_frequent
from saanphaen.workflows.imports.readers.errors import FileUnreadable, UnreadableReason
from saanphaen.workflows.imports.readers.formats.docx.passages import (
    MAX_DOCUMENT_IMAGES,
    NoteCode,
    PassageNote,
    Text,
)
from saanphaen.workflows.imports.readers.sheets import MAX_FILE_BYTES, join_truncated

_MAX_LOCATION_LENGTH: Final = 60
_SAVE_AS_DOCX: Final = _l("Open it in Word or LibreOffice, save it as “Word Document (.docx)”, and send that file.")
_ORIGINAL: Final = _l("Upload the original Word document (.docx).")
_REFUSALS: Final[Mapping[object, tuple[LazyString, LazyString]]] = {
    UnreadableReason.EMPTY: (
        _l("“%(file)s” is empty."),
        _l("Check that it was saved completely, and upload it again."),
    ),
    UnreadableReason.OLD_FORMAT: (
        _l("“%(file)s” is in an old format (.doc or .rtf), which cannot be read."),
        _SAVE_AS_DOCX,
    ),
    UnreadableReason.ENCRYPTED: (
        _l("“%(file)s” is locked with a password."),
        _l("Open it in Word, save a copy without a password, and send that file."),
    ),
    UnreadableReason.NOT_A_DOCUMENT: (_l("“%(file)s” is not a Word document."), _ORIGINAL),
    UnreadableReason.BROKEN: (_l("“%(file)s” is damaged and cannot be read completely."), _SAVE_AS_DOCX),
    UnreadableReason.TOO_LARGE: (
        TOO_LARGE,
        _l("Save its chapters as files of their own, without pictures, and send those."),
    ),
    "pdf": (_l("“%(file)s” is a PDF, whose text cannot be read reliably."), _ORIGINAL),
    "scan": (_l("“%(file)s” contains only pictures, and no text."), _ORIGINAL),
    "spreadsheet": (
        _l("“%(file)s” is a workbook, not a document."),
        _l("Import it as a list of projects or indicators."),
    ),
    "open_document": (_l("“%(file)s” is a LibreOffice file, not a Word document."), _SAVE_AS_DOCX),
    "text": (_l("“%(file)s” is plain text or a web page, not a Word document."), _SAVE_AS_DOCX),
}
"""The message and remedy, keyed by the kind of file or else by the reason."""
_IN_COLUMN: Final = _l(
    "Column %(column)s “%(heading)s” contains telephone or ID numbers (cells: %(count)s), and "
    "plans are published: %(text)s"
)
_IMAGE_LIMITS: Final = {
    "megabytes": MAX_BYTES // MEGABYTE,
    "megapixels": MAX_PIXELS // 1_000_000,
    "images": MAX_DOCUMENT_IMAGES,
    "total": MAX_FILE_BYTES // 1_000_000,
}
_NOTES: Final[Mapping[NoteCode, LazyString]] = {
    NoteCode.CHART: _l(
        "A chart was imported as a table of its data. To keep the chart, paste it into Word as a picture."
    ),
    NoteCode.COMMENT: _l("A comment in the margin was left out: %(text)s"),
    NoteCode.CONTENTS: _l("The table of contents was left out, up to “%(text)s”."),
    NoteCode.DIAGRAM: _l("Only the text of a SmartArt diagram was imported. To keep its look, paste it as a picture."),
    NoteCode.EMBEDDED: _l(
        "A file that is embedded here was left out; save the document again in Word to have its text."
    ),
    NoteCode.FOOTNOTE: _l("A footnote was left out: %(text)s"),
    NoteCode.FORMULA: _l("An equation was imported as a line of text; check it: %(text)s"),
    NoteCode.HIDDEN_TEXT: _l("Hidden text was left out: %(text)s"),
    NoteCode.IMAGE_FORMAT: _l("An image in a format such as EMF or WMF was left out. Insert it as PNG or JPEG."),
    NoteCode.IMAGE_QUOTA: _l("An image was left out, because the plan has reached its upload limit. Add it later."),
    NoteCode.LARGE_IMAGE: _l(
        "An image was left out. The limits are %(megabytes)s MB and %(megapixels)s megapixels for an image, and "
        "%(images)s images and %(total)s MB for a document."
    ),
    NoteCode.LEVEL_SKIPPED: _l("This heading is two or more levels below the one before."),
    NoteCode.LINK: _l("A link that is not a web or email address was imported as plain text: %(text)s"),
    NoteCode.NUMBER_FORMAT: _l("A list that Word numbers with words or special signs now has digits: %(text)s"),
    NoteCode.PAGE_HEADER: _l("Page headers and footers were left out: %(text)s"),
    NoteCode.PAGE_MARK: _l("Typed page numbers and catchwords were left out, starting with “%(text)s”."),
    NoteCode.PERSONAL_DATA: _l("A telephone or ID number appears here, and plans are published: %(text)s"),
    NoteCode.PICTURE: _l("A picture, chart or shape was left out."),
    NoteCode.PRINTED: _l(
        "Not read, because it is printed from the plan's data; change it on the plan's pages: %(text)s"
    ),
    NoteCode.STRUCK: _l("Text that is struck through was left out: %(text)s"),
    NoteCode.SYMBOL: _l("A special character could not be read, and was left out."),
    NoteCode.TABLE_AS_TEXT: _l("A table that is inside another table, or too large, was imported as lines of text."),
    NoteCode.TABS: _l("Tabs became spaces, so these lines are no longer aligned. Use a table for columns: %(text)s"),
    NoteCode.TEXT_BOX: _l("The text of a box was read as ordinary text; check its place."),
    NoteCode.TOTAL_MISMATCH: _l(
        "The total in row %(row)s of table %(table)s differs from the sum of its rows by %(text)s."
    ),
    NoteCode.TRACKED: _l("The document has tracked changes; it was read as if all were accepted."),
}


def describe_unreadable_document(error: FileUnreadable, file: str) -> list[str]:
    """Return sentences that explain why a document cannot be read, what to do, and that nothing has changed."""
    message, remedy = _REFUSALS.get(error.facts.get("kind")) or _REFUSALS[error.reason]
    cause = describe_exceeded_limit(error, file) or str(message) % {"file": file}
    return [cause, str(remedy), _("Nothing has been changed.")]


def describe_note(note: PassageNote) -> str:
    """Describe a note in one sentence, without its location."""
    return str(_IN_COLUMN if note.column else _NOTES[note.code]) % (asdict(note) | _IMAGE_LIMITS)


def document_notices(text: Text) -> list[str]:
    """Return all notes as messages, each prefixed with a quotation that locates it in the document."""
    printed = " · ".join(note.text for note in text.notes if note.code is NoteCode.PRINTED)
    notices = [describe_note(PassageNote(code=NoteCode.PRINTED, block=0, text=printed))] if printed else []
    for cause in notes_by_cause(note for note in text.notes if note.code is not NoteCode.PRINTED):
        message = describe_note_group(cause, text)
        has_location = cause[0].code not in {NoteCode.CONTENTS, NoteCode.PAGE_HEADER}
        notices.append(f"{_quote_location(cause[0], text)}: {message}" if has_location else message)
    return notices


def notes_by_cause(notes: Iterable[PassageNote]) -> list[list[PassageNote]]:
    """Return the notes of each frequent kind together, and every other note alone."""
    return group_frequent(notes, lambda note: note.code, lambda _note: MAX_SEPARATE_MISTAKES)


def describe_note_group(cause: Sequence[PassageNote], text: Text) -> str:
    """Describe the first note of a cause, followed by the first few of its other locations."""
    first, *others = cause
    if not others:
        return describe_note(first)
    places = join_truncated(list(dict.fromkeys(_quote_location(note, text) for note in others)))
    return f"{describe_note(first)} {describe_further_places(len(others), places)}"


def _quote_location(note: PassageNote, text: Text) -> str:
    passage = text.passages[min(note.block, len(text.passages)) - 1]
    return f"“{shortened(passage.lines[0] if passage.lines else passage.text, _MAX_LOCATION_LENGTH)}”"

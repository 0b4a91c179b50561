"""The form for a unit's letterhead: address, number prefix, signatory and emblem."""

from __future__ import annotations

from typing import Any, Final, Unpack

from flask import request
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.error_pages.field_errors import specific_error_message
from saanphaen.web.core.http.uploads import scan_problem
from saanphaen.web.core.record_forms import Checkbox, Choice, EditForm, LongText, Text
from saanphaen.web.core.record_forms.field_set import DisplayText, FieldOptions
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.plans.documents.errors import EmblemRefused
from saanphaen.workflows.plans.documents.models import Letterhead
from saanphaen.workflows.plans.documents.official_letters.letterheads import (
    MAX_EMBLEM_BYTES,
    TEXT_FIELDS,
    check_emblem,
    letterhead_of,
    locked_letterhead,
)
from saanphaen.workflows.plans.documents.rendering.style import Digits
from saanphaen.workflows.plans.documents.rendering.turns import printing_turn
from saanphaen.workflows.plans.models import Document

_MAX_LENGTH: Final = 300
_MAX_LINES: Final = 4
_MAX_INPUT_LENGTH: Final = 10_000  # before spaces and empty lines are dropped


def _tidy_lines(text: str | None) -> str:
    return "\n".join(filter(None, map(tidy, (text or "").splitlines())))


class _PrintedLines(LongText):
    def __init__(self, label: DisplayText, *, required: bool = False, **options: Unpack[FieldOptions]) -> None:
        super().__init__(label, limit=_MAX_INPUT_LENGTH, required=required, height=2, **options)

    @override
    def to_value(self, answer: Any) -> object:
        return _tidy_lines(answer)


class LetterheadForm(EditForm[Letterhead]):
    """The texts of a letterhead. The emblem is stored with them, not in the file store, so the page draws its input."""

    address = _PrintedLines(_l("Office and address, beside the emblem"), required=True)
    prefix = Text(
        _l("Letter number prefix"),
        limit=_MAX_INPUT_LENGTH,
        required=False,
        hint=_l(
            "Such as ลป 0017.2/. It is put before a running number that is typed alone; without one, room is left to "
            "write it in."
        ),
    )
    owner = _PrintedLines(_l("Responsible office, shown in the footer"))
    contact = _PrintedLines(_l("Its telephone and email"))
    signer = Text(
        _l("Who signs on paper"),
        limit=_MAX_INPUT_LENGTH,
        required=False,
        hint=_l(
            "Leave it empty for the head of the unit. A letter that is signed in a task always names who has signed "
            "it there."
        ),
    )
    post = _PrintedLines(_l("Lines under that name"))
    book_digits = Choice[str](
        _l("Digits in plan books and forms"),
        {Digits.THAI.value: _l("Thai digits"), Digits.ARABIC.value: _l("Arabic digits")},
        required=False,
        hint=_l("Leave it empty to follow the template. Submitted editions keep their digits."),
    )
    # This checkbox is an action, not a stored field.
    without_emblem = Checkbox(_l("Remove the current emblem"), stored=False)

    def __init__(self, read: Reading, document: Document) -> None:
        super().__init__(letterhead_of(read.session, document, read.now))
        self.document = document
        self.today = day_of(read.now)
        self.picture: bytes | None = None

    @property
    @override
    def html_id(self) -> str:
        return "letterhead"

    @override
    def state_of(self, letterhead: Letterhead, /) -> object:
        return letterhead.emblem.hex()

    @override
    def lock(self, uow: UnitOfWork) -> Letterhead:
        return locked_letterhead(uow, self.document)

    @override
    def check(self, _read: Reading, /) -> None:
        for key, text in self.texts().items():
            if len(text) > _MAX_LENGTH or text.count("\n") >= _MAX_LINES:
                message = _(
                    "Write at most %(lines)s lines with %(signs)s characters in total.",
                    lines=_MAX_LINES,
                    signs=_MAX_LENGTH,
                )
                self.add_error(key, message)

    def receive_emblem(self) -> str:
        """Read an uploaded emblem, and return why it cannot be printed, or an empty text."""
        if upload := request.files.get("emblem"):
            self.picture = upload.read(MAX_EMBLEM_BYTES + 1)
            if problem := scan_problem(upload.filename or "", self.picture):
                return problem
            try:
                with printing_turn():
                    check_emblem(self.picture, self.today)
            except EmblemRefused as refused:
                return specific_error_message(refused)
        return ""

    def texts(self) -> dict[str, str]:
        """Return the texts as they are printed."""
        return {key: _tidy_lines(self.values[key]) for key in TEXT_FIELDS}

    def settings(self) -> dict[str, str | None]:
        """Return everything that is stored besides the emblem."""
        return {**self.texts(), "book_digits": self.book_digits}

    def emblem(self) -> bytes | None:
        """Return the new emblem: empty if it is removed, and None if it stays."""
        return b"" if self.picture is None and self.without_emblem else self.picture

"""The number, date and scan of a letter, as form fields and as facts for the person who confirms."""

from __future__ import annotations

import io
from typing import Final

from flask import url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override
from werkzeug.datastructures import FileStorage

from saanphaen.web.core.composition import current_or_new_reading
from saanphaen.web.core.forms.date_ranges import DateRange, limit_years_from_today
from saanphaen.web.core.http.uploads import largest_file
from saanphaen.web.core.record_forms import FileField, Form, Upload
from saanphaen.web.core.text.formatting import long_date
from saanphaen.workflows.core.files.kinds import SEALED_PDF
from saanphaen.workflows.core.form_values import as_day, text
from saanphaen.workflows.plans.paper_records.recording import LETTER_DATE_FIELD, LETTER_NUMBER_FIELD, Letter
from saanphaen.workflows.plans.seals.verification import check_file

RECENT_PAST: Final[DateRange] = {"earliest": limit_years_from_today(-5)}
"""The allowed range for the date on a paper document."""
MAX_NUMBER_LENGTH: Final = 80
MAX_COPIED_TEXT_LENGTH: Final = 20_000


class ScanField(FileField):
    """A file field that also accepts a PDF with embedded data if its office seal is valid.

    The office seal is a digital signature, and only the part of the PDF that it covers is stored.
    """

    @override
    def store(self, upload: FileStorage) -> None:
        body = upload.stream.read(largest_file() + 1)
        upload.stream.seek(0)
        with current_or_new_reading() as read:
            sealed, refusal = check_file(read.session, body, read.now)
        if sealed is not None and sealed.data is not None and refusal is None:
            self.store_as(FileStorage(io.BytesIO(sealed.sealed_bytes), upload.filename), [SEALED_PDF])
        else:
            super().store(upload)


def scan_field() -> Upload:
    """Return the field for the scan."""
    hint = _l("A PDF or a photograph that shows the number, the date and the signature.")
    return Upload(_l("Scan of the letter"), hint=hint, receiver=ScanField)


def letter_values(letter: Letter) -> dict[str, object]:
    """Return the form values with which a recorded letter is submitted again."""
    return {LETTER_NUMBER_FIELD: letter.number, LETTER_DATE_FIELD: letter.dated, "scan": letter.scan}


def letter_from_form(form: Form) -> Letter:
    """Return the letter of a valid form."""
    return Letter(
        text(form.bound.values, LETTER_NUMBER_FIELD), as_day(form.bound.values[LETTER_DATE_FIELD]), form.values["scan"]
    )


def letter_facts(letter: Letter) -> list[tuple[str, str]]:
    """Return the letter's number and date as pairs of label and text."""
    return [(_("Letter number"), letter.number), (_("Date of the letter"), long_date(letter.dated))]


def plan_url(endpoint: str, plan_key: str | None, task_id: str | None = None) -> str:
    """Return the URL of a page of a plan."""
    cycle, _slash, unit = (plan_key or "").partition("/")
    return url_for(endpoint, cycle=cycle, unit=unit, task_id=task_id)

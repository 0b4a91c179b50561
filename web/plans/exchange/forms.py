"""The forms that issue a sealed file and that import one.

A sealed file is a digitally signed PDF that carries plan data to another installation. A `Dispatch` is one thing that a
plan can send, with its recipient.
"""

from __future__ import annotations

import datetime as dt
import io
from collections.abc import Sequence
from functools import cached_property

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override
from werkzeug.datastructures import FileStorage

from saanphaen.web.core.composition import composition, current_or_new_reading
from saanphaen.web.core.error_pages.field_errors import specific_error_message
from saanphaen.web.core.forms.date_ranges import RECENT_DATE_LIMITS
from saanphaen.web.core.http.uploads import largest_file
from saanphaen.web.core.inputs import Button, Flag, Many
from saanphaen.web.core.record_forms import Choice, FileField, Form, PastDay, Text
from saanphaen.web.core.text.exchange_files import outgoing_label, recipient_label
from saanphaen.web.organization.approvals.forms import ApprovalForm
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.files.kinds import SEALED_PDF
from saanphaen.workflows.plans.paper_records.exchange.errors import PackageMalformed, WrongCycle, WrongRecipient
from saanphaen.workflows.plans.paper_records.exchange.importing import ImportSealedFile, VerifiedFile, verify_file
from saanphaen.workflows.plans.paper_records.exchange.issuing import Dispatch
from saanphaen.workflows.plans.paper_records.exchange.package import MAX_LETTER_NUMBER_LENGTH


class IssueForm(Form):
    """Asks which data to send, and for the number and date of the covering letter."""

    contents = Choice[str](_l("What to send"), radio=True)
    document_number = Text(
        _l("Letter number"),
        limit=MAX_LETTER_NUMBER_LENGTH,
        hint=_l("The letter with which you email the file."),
    )
    document_date = PastDay(_l("Date of the letter"), within=RECENT_DATE_LIMITS)

    def __init__(self, dispatches: Sequence[Dispatch], today: dt.date) -> None:
        self.dispatches = {f"{option.kind}:{option.recipient}:{option.edition}": option for option in dispatches}
        only_choice = next(iter(self.dispatches)) if len(dispatches) == 1 else None
        super().__init__({"contents": only_choice, "document_date": today})
        labels = {
            code: outgoing_label(option.kind, option.edition, option.recipient)
            for code, option in self.dispatches.items()
        }
        self.change("contents", choices=labels)


class SealedFileField(FileField):
    """Verifies a file before anything is stored, and keeps only the part that its signature covers."""

    def __init__(self, plan_key: str) -> None:
        super().__init__("file", _("Sealed PDF file"), photographs=False, accept=".pdf")
        self.hint = _("Use the email's attachment itself. A scan or a copy that was saved again cannot be imported.")
        self.plan_key = plan_key
        self.verified: VerifiedFile | None = None

    @override
    def receive(self) -> None:
        super().receive()
        if self.value is not None and self.verified is None and not self.error:
            with composition().files.open(self.value.stored.sha256) as stream:
                self._verify(stream.read())

    @override
    def store(self, upload: FileStorage) -> None:
        self.value = None
        self._verify(upload.stream.read(largest_file() + 1))
        if self.verified is None:
            return
        self.store_as(FileStorage(io.BytesIO(self.verified.pdf), upload.filename), [SEALED_PDF])

    def _verify(self, pdf: bytes) -> None:
        try:
            with current_or_new_reading() as read:
                self.verified = verify_file(read, self.plan_key, pdf, limit=largest_file())
        except DomainError as error:
            self.error = f"{specific_error_message(error)} {_detail(error)}".strip()


class ImportForm(ApprovalForm):
    """Receives a sealed file. It is uploaded once for the preview, and then confirmed by reference."""

    previewed = Button()
    still_offered = Many(str)
    adopts_calendar = Flag()

    def __init__(self, plan_key: str) -> None:
        super().__init__()
        self.upload = SealedFileField(plan_key)

    @cached_property
    @override
    def files(self) -> list[FileField]:
        return [self.upload]

    def command(self) -> ImportSealedFile:
        """Return the command of a valid form."""
        upload = self.upload
        assert upload.value is not None
        assert upload.verified is not None
        return ImportSealedFile(
            upload.plan_key,
            upload.value,
            upload.verified.data,
            upload.verified.fingerprint,
            still_offered=tuple(self.still_offered),
            adopts_calendar=self.adopts_calendar,
        )


def _detail(error: DomainError) -> str:
    if isinstance(error, WrongRecipient):
        return str(_("Its recipient is %(unit)s.", unit=recipient_label(str(error.facts["recipient"]))))
    if isinstance(error, WrongCycle):
        return str(_("Its cycle is %(code)s.", code=error.facts["cycle"]))
    if isinstance(error, PackageMalformed):
        return str(_("The invalid part is “%(part)s”.", part=error.facts["part"]))
    return ""

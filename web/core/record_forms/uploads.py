"""File inputs. A file that was received stays attached when its form comes back with an error."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import astuple, dataclass

from flask import request
from flask_babel import gettext as _
from flask_login import current_user
from itsdangerous import BadData, URLSafeSerializer
from werkzeug.datastructures import FileStorage

from saanphaen.web.core.composition import composition
from saanphaen.web.core.http.signing import SIGN_WITH_SHA_256
from saanphaen.web.core.http.uploads import receiving
from saanphaen.web.core.record_forms.field_set import DisplayText, FormField
from saanphaen.workflows.core.files.errors import FileGone
from saanphaen.workflows.core.files.kinds import KIND_OF_TYPE, FileKind
from saanphaen.workflows.core.files.names import clean_name
from saanphaen.workflows.core.files.store import StoredFile
from saanphaen.workflows.organization.approvals.commands import Attachment


@dataclass(slots=True)
class FileField:
    """A file input. A browser cannot fill it in again, so the page carries a signed reference to the stored file."""

    key: str
    label: str
    required: bool = True
    after: str = ""  # the key of the field that it follows; by default it comes last
    hint: str = ""
    # Whether PNG and JPEG images are accepted in addition to the configured file types.
    photographs: bool = True
    value: Attachment | None = None
    error: str = ""
    accept: str = ""  # the extensions that the browser offers, if they differ from the default

    @property
    def token(self) -> str:
        """The reference to the file that was already received."""
        return _signer(self).dumps([self.value.name, *astuple(self.value.stored)]) if self.value else ""

    def receive(self) -> None:
        """Store the uploaded file, or keep the one from before. The worker removes files that stay unused."""
        upload = request.files.get(self.key)
        if token := request.form.get(f"{self.key}:kept"):
            try:
                name, *stored = _signer(self).loads(token)
                composition().files.open(stored[0]).close()
                self.value = Attachment(name, StoredFile(*stored))
            except (BadData, FileGone):  # The key was replaced, or the worker has removed the file.
                if not upload:
                    self.error = _("The file that you attached earlier is no longer available. Attach it again.")
        if upload:  # An input without a file has no name, and counts as false.
            self.store(upload)
        if self.required and self.value is None and not self.error:
            self.error = _("Attach a file for “%(label)s”.", label=self.label)

    def store(self, upload: FileStorage) -> None:
        """Check and store a new upload."""
        self.store_as(upload, ())

    def store_as(self, upload: FileStorage, kinds: Sequence[FileKind]) -> None:
        """Check and store an upload of a usual kind, or of one of `kinds`."""
        with receiving(composition().files, [upload], photographs=self.photographs, kinds=kinds) as received:
            self.error = " ".join(problem.message for problem in received.problems)
            received.keep()
            received.mark_committed()
            for name, file in received.files:
                self.value = Attachment(clean_name(name, KIND_OF_TYPE[file.stored.media_type]), file.stored)


class Upload(FormField[Attachment | None]):
    """One file. Its route needs `@takes_files`. A subclass of `FileField` as `receiver` checks files differently."""

    control_type = None

    def __init__(
        self,
        label: DisplayText,
        *,
        required: bool = True,
        hint: DisplayText = "",
        photographs: bool = True,
        accept: str = "",
        receiver: Callable[..., FileField] = FileField,
    ) -> None:
        super().__init__(label, required=required, hint=hint, stored=False)
        self.photographs = photographs
        self.accept = accept
        self.receiver = receiver

    def file_field(self, after: str, initial: object) -> FileField:
        """Return the input for one form, which shows it after the field with the key `after`."""
        return self.receiver(
            self.key,
            str(self.label),
            required=self.required,
            after=after,
            hint=str(self.hint),
            photographs=self.photographs,
            value=initial if isinstance(initial, Attachment) else None,
            accept=self.accept,
        )


def _signer(file: FileField) -> URLSafeSerializer:
    """Sign for one person and one class of field, because each class checks its uploads differently."""
    salt = f"{type(file).__name__}:{current_user.person_id}"
    return URLSafeSerializer(composition().settings.secret_key, salt=salt, signer_kwargs=SIGN_WITH_SHA_256)

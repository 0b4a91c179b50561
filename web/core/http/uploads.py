"""Reads upload forms, checks the files as they are received, and explains why a file is rejected.

A file's role is its purpose in a plan, such as the plan document or an attendance sheet. A file belongs either to one
edition (a numbered version of the plan) or to the plan as a whole.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field

import structlog
from flask import request
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.datastructures import FileStorage

from saanphaen.web.core.composition import composition
from saanphaen.web.core.task_forms.bound_form import FormError
from saanphaen.web.core.text.formatting import file_size
from saanphaen.workflows.core.files.errors import FileRefused, ScannerUnavailable, StoreFull
from saanphaen.workflows.core.files.external_content import ExternalKind
from saanphaen.workflows.core.files.kinds import PHOTOGRAPHS, FileKind, chosen_kinds
from saanphaen.workflows.core.files.store import FileStore, IncomingFile
from saanphaen.workflows.plans.editions.submission_package import PLAN_LEVEL_ROLES
from saanphaen.workflows.plans.states import PERSONAL_DATA_FILE_ROLES, UPLOADED_FILE_ROLES, FileRole

log = structlog.get_logger(__name__)

PLAN_WIDE_ROLES = PLAN_LEVEL_ROLES | {FileRole.ATTACHMENT}
"""Roles that may be kept with the plan as a whole, for every edition."""
PHOTOGRAPH_ROLES = frozenset({FileRole.ATTENDANCE, FileRole.OPINIONS, FileRole.ATTACHMENT})
"""Roles whose files may always be PNG or JPEG images."""

_REASONS: dict[str, LazyString] = {
    "empty": _l("“%(name)s” is empty. Choose it again, or another file."),
    "other_type": _l("“%(name)s” is not a %(kinds)s file. Save it in one of these formats and upload it again."),
    "mismatch": _l("The extension of “%(name)s” does not match its content, which is %(kind)s. Choose the right file."),
    "old": _l("“%(name)s” uses an old Office format or has a password. Save it as .docx or .xlsx without one."),
    "encrypted": _l("“%(name)s” has a password or restrictions. Save it without them and send again."),
    "macros": _l("“%(name)s” contains macros. Save it without them (.docx or .xlsx) and send again."),
    "script": _l("“%(name)s” contains scripts or forms that submit data. Print it to a new PDF and send that."),
    "program": _l(
        "“%(name)s” contains a program or an attached file. Remove it, and upload any attachment separately."
    ),
    "hidden": _l("“%(name)s” cannot be scanned. Print it to a new PDF and send that."),
    "mixed": _l("“%(name)s” combines two file formats. Save a new copy and upload that."),
    "names": _l("“%(name)s” contains parts with invalid names. Save a new copy and upload that."),
    "xml": _l("“%(name)s” contains definitions that are not allowed. Save a new copy and upload that."),
    "broken": _l("“%(name)s” is damaged and cannot be opened. Save a new copy and upload that."),
    "unpacks_too_large": _l("“%(name)s” contains too much data. Save it again, with smaller pictures."),
    "infected": _l("“%(name)s” was not accepted: the virus scanner found something. Contact your IT support."),
    "unscanned": _l("“%(name)s” is too large for the virus scanner. Reduce its size or split it."),
}
_EXTERNAL_CONTENT: dict[str, LazyString] = {
    ExternalKind.TEMPLATE: _l(
        "“%(name)s” loads its template from “%(target)s”. In Word, choose Developer › Document Template, replace that "
        "address with Normal, save the file and upload it again."
    ),
    ExternalKind.CHART: _l(
        "“%(name)s” has a chart that can load its data from “%(target)s”. Replace the chart by pasting it as a picture "
        "or with its workbook embedded, and upload the file again."
    ),
    ExternalKind.PICTURE: _l(
        "“%(name)s” loads a picture from “%(target)s”. Insert the picture again without a link, delete the linked one "
        "and upload the file again."
    ),
    ExternalKind.MAIL_MERGE: _l(
        "“%(name)s” loads a mail merge list from “%(target)s”. In Word, choose Mailings › Start Mail Merge › Normal "
        "Word Document, save the file and upload it again."
    ),
    ExternalKind.LINK: _l(
        "“%(name)s” has a link to “%(target)s”, which can start a program. Remove the link and upload the file again."
    ),
    ExternalKind.OBJECT: _l(
        "“%(name)s” loads content from “%(target)s”. Delete the linked object, paste its content without a link and "
        "upload the file again."
    ),
}
_UNAVAILABLE: dict[str, LazyString] = {
    ScannerUnavailable.code: _l(
        "The virus scanner is not responding, so no file is accepted now. Nothing was changed; send again later."
    ),
    StoreFull.code: _l(
        "File storage is full at the moment. Nothing was changed; tell the administrator, and send again later."
    ),
}


@dataclass(frozen=True, slots=True)
class UploadOptions:
    """The choices submitted with the files. They stay in the form if the files are rejected."""

    role: FileRole | None = FileRole.PLAN
    keep: str = ""  # `plan` or `edition`; if empty, the role decides
    replaces: int | None = None  # the file that the uploaded files replace
    step: str = ""  # the step on whose task page the form is shown
    proposed: str = ""  # the role that the form preselected

    @classmethod
    def from_form(cls) -> UploadOptions:
        """Read the options from the submitted form."""
        role = request.form.get("role", "")
        replaces = request.form.get("replaces", "")[:18]
        return cls(
            role=FileRole(role) if role in UPLOADED_FILE_ROLES else None,
            keep=request.form.get("keep", ""),
            replaces=int(replaces) if replaces.isdecimal() else None,
            step=request.form.get("step", ""),
            proposed=request.form.get("proposed", ""),
        )

    def role_for_replacement(self, old: FileRole) -> FileRole:
        """Return the role of a file that replaces one with the role `old`.

        The role stays, unless the user deliberately chose one for files that name people, which are hidden from partner
        organisations.
        """
        is_deliberate = self.role != self.proposed or old is FileRole.ATTACHMENT
        return self.role if self.role is not None and self.role in PERSONAL_DATA_FILE_ROLES and is_deliberate else old

    @property
    def whole_plan(self) -> bool:
        """Whether the files belong to the whole plan, which is the default for meeting and survey documents."""
        by_kind = self.keep != "edition" and self.role in PLAN_LEVEL_ROLES
        return self.keep == "plan" or by_kind

    @property
    def accompanies_answer(self) -> bool:
        """Whether the files stay with the plan while its unit answers a reviewing committee without a new edition."""
        return self.keep != "edition" and self.role in PLAN_WIDE_ROLES

    def problems(self, files: Sequence[FileStorage]) -> list[FormError]:
        """Return the errors for missing or incompatible choices."""
        errors = []
        max_files = composition().settings.upload_files
        if not files:
            errors.append(FormError("upload-file", _("Choose a file.")))
        elif len(files) > max_files:
            errors.append(FormError("upload-file", _("Choose at most %(num)s files at once.", num=max_files)))
        if self.role is None:
            errors.append(FormError("upload-role", _("Choose the file type.")))
        elif self.replaces is None and self.whole_plan and self.role not in PLAN_WIDE_ROLES:
            errors.append(FormError("upload-keep", _("The plan document and its forms belong to one edition.")))
        return errors


def sent_files() -> list[FileStorage]:
    """Return the files of the request; an input that was left empty counts as none."""
    return [file for file in request.files.getlist("file") if file.filename]


@dataclass(slots=True)
class ReceivedFiles:
    """The checked files of a request. They enter the store only when `keep` is called."""

    files: list[tuple[str, IncomingFile]] = field(default_factory=list)
    problems: list[FormError] = field(default_factory=list)
    unavailable: bool = False  # nothing is wrong with the files, but they cannot be accepted now
    _is_committed: bool = False

    @property
    def size(self) -> int:
        """The total size of the files in bytes."""
        return sum(file.stored.size for _name, file in self.files)

    def keep(self) -> None:
        """Move the files into the store. Call this last in the transaction that refers to them."""
        for _name, file in self.files:
            file.keep()

    def mark_committed(self) -> None:
        """Record that the transaction was committed, so that `end` leaves the files in the store."""
        self._is_committed = True

    def end(self) -> None:
        """Delete the files, unless they were marked as committed."""
        if not self._is_committed:
            for _name, file in self.files:
                file.drop()


@contextmanager
def receiving(
    store: FileStore,
    files: Sequence[FileStorage],
    role: FileRole | None = None,
    *,
    photographs: bool = False,
    kinds: Sequence[FileKind] = (),
) -> Iterator[ReceivedFiles]:
    """Receive and check files one by one. They are deleted after the block unless marked as committed."""
    received = ReceivedFiles()
    photographs = photographs or role in PHOTOGRAPH_ROLES
    extra_kinds = (*kinds, *chosen_kinds(PHOTOGRAPHS if photographs else ()))
    try:
        for file in files:
            name = file.filename or ""
            try:
                received.files.append(
                    (name, store.receive(file.stream, name=name, declared=file.mimetype, also=extra_kinds))
                )
            except FileRefused as refusal:
                message = describe_file_refusal(refusal, name, photographs=photographs)
                received.problems.append(FormError("upload-file", message))
            except (ScannerUnavailable, StoreFull) as error:
                received.problems.append(FormError("upload-file", _report_unavailable(error)))
                received.unavailable = True
                break
        yield received
    finally:
        received.end()


def scan_problem(name: str, content: bytes) -> str:
    """Scan an upload that does not enter the file store. Return why it is refused, or an empty text."""
    try:
        composition().files.scan(content)
    except FileRefused as refusal:
        return describe_file_refusal(refusal, name)
    except (ScannerUnavailable, StoreFull) as error:
        return _report_unavailable(error)
    return ""


def _report_unavailable(error: ScannerUnavailable | StoreFull) -> str:
    log.warning("upload_not_possible", code=error.code)
    return str(_UNAVAILABLE[error.code])


def describe_accepted_types(*, photographs: bool = False) -> str:
    """Return the accepted file types as text, such as "PDF, Word (.docx) or Excel (.xlsx)"."""
    *others, last = (kind.called for kind in _accepted(photographs=photographs))
    return _("%(others)s or %(last)s", others=", ".join(others), last=last) if others else last


def largest_file() -> int:
    """Return how many bytes one file may have."""
    return composition().settings.largest_file


def accepted_endings(*, photographs: bool = False) -> str:
    """Return the accepted extensions for the `accept` attribute of a file input."""
    return ",".join(ending for kind in _accepted(photographs=photographs) for ending in kind.endings)


def _accepted(*, photographs: bool) -> tuple[FileKind, ...]:
    return chosen_kinds((*composition().settings.upload_types, *(PHOTOGRAPHS if photographs else ())))


def describe_file_refusal(error: FileRefused, name: str, *, photographs: bool = False) -> str:
    """Return why a file was refused, and what to do."""
    reason = str(error.facts.get("reason"))
    limit = error.facts.get("limit")
    size = file_size(limit) if isinstance(limit, int) else ""
    if reason == "too_large":
        return str(_("“%(name)s” is larger than %(size)s. Reduce its size or split it.", name=name, size=size))
    if reason == "many":
        return str(_("At most %(num)s files can be attached. Remove some, or combine them into one.", num=limit))
    if reason == "case_quota":
        return str(
            _("“%(name)s” would exceed the case's total limit of %(size)s. Reduce its size.", name=name, size=size)
        )
    if reason == "quota":
        message = _("These files would exceed the plan's total limit of %(size)s.", size=size)
        return f"{message} {_('Remove what is no longer needed, or reduce the file sizes.')}"
    if reason == "external":
        return str(_EXTERNAL_CONTENT[str(error.facts["found"])]) % {"name": name, "target": error.facts["target"]}
    template = _REASONS.get(reason, _REASONS["broken"])
    kinds = describe_accepted_types(photographs=photographs)
    return str(template) % {"name": name, "kinds": kinds, "kind": error.facts.get("kind", "")}

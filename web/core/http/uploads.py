"""What an upload asks for and what is wrong with it, in words; the bytes are checked as they come."""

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

from web.core.composition import composition
from web.core.text.formatting import file_size
from workflows.core.files.errors import FileRefused, ScannerUnavailable, StoreFull
from workflows.core.files.kinds import PHOTOGRAPHS, FileKind, chosen_kinds
from workflows.core.files.store import FileStore, IncomingFile
from workflows.plans.editions.submission_package import ALSO_OF_THE_PLAN
from workflows.plans.states import NAMING_PEOPLE, UPLOADED, FileRole

log = structlog.get_logger("web.plans")

OF_THE_PLAN = ALSO_OF_THE_PLAN | {FileRole.ATTACHMENT}
"""Roles that may be kept with the plan as a whole, for every edition."""
PHOTOGRAPHED = frozenset({FileRole.ATTENDANCE, FileRole.OPINIONS, FileRole.ATTACHMENT})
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
    "external": _l("“%(name)s” fetches content from elsewhere when it is opened. Embed it in the file and send again."),
    "hidden": _l("“%(name)s” cannot be scanned. Print it to a new PDF and send that."),
    "mixed": _l("“%(name)s” combines two file formats. Save a new copy and upload that."),
    "names": _l("“%(name)s” contains parts with invalid names. Save a new copy and upload that."),
    "xml": _l("“%(name)s” contains definitions that are not allowed. Save a new copy and upload that."),
    "broken": _l("“%(name)s” is damaged and cannot be opened. Save a new copy and upload that."),
    "unpacks_too_large": _l("“%(name)s” contains too much data. Save it again, with smaller pictures."),
    "infected": _l("“%(name)s” was not accepted: the virus scanner found something. Contact your IT support."),
    "unscanned": _l("“%(name)s” is too large for the virus scanner. Reduce its size or split it."),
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
class UploadProblem:
    """One line of the error summary; `field` is the id of the input that it is about."""

    html_id: str
    message: str


@dataclass(frozen=True, slots=True)
class Wanted:
    """What was chosen beside the files; kept when they are refused."""

    role: FileRole | None = FileRole.PLAN
    keep: str = ""  # `plan` or `edition`; else by its kind
    replaces: int | None = None  # the file that gives way; those that come take its place
    step: str = ""  # beside whose task the form stands
    proposed: str = ""  # the kind that stood in the form before anybody chose

    @classmethod
    def from_form(cls) -> Wanted:
        """Read what was sent."""
        role = request.form.get("role", "")
        replaces = request.form.get("replaces", "")[:18]
        return cls(
            FileRole(role) if role in UPLOADED else None,
            request.form.get("keep", ""),
            int(replaces) if replaces.isdecimal() else None,
            request.form.get("step", ""),
            request.form.get("proposed", ""),
        )

    def kind_instead_of(self, old: FileRole) -> FileRole:
        """Return the kind of what replaces a file: the old one, unless one is chosen that partners never read."""
        is_meant = self.role != self.proposed or old is FileRole.ATTACHMENT
        return self.role if self.role is not None and self.role in NAMING_PEOPLE and is_meant else old

    @property
    def whole_plan(self) -> bool:
        """Whether the files stay with the plan as a whole: papers of meetings and surveys do, by default."""
        by_kind = self.keep != "edition" and self.role in ALSO_OF_THE_PLAN
        return self.keep == "plan" or by_kind

    @property
    def goes_with_an_answer(self) -> bool:
        """Whether the files stay with the plan while its unit answers a body: no further edition is sent then."""
        return self.keep != "edition" and self.role in OF_THE_PLAN

    def problems(self, sent: Sequence[FileStorage]) -> list[UploadProblem]:
        """Return what is missing or does not go together."""
        found = []
        most = composition().settings.upload_files
        if not sent:
            found.append(UploadProblem("upload-file", _("Choose a file.")))
        elif len(sent) > most:
            found.append(UploadProblem("upload-file", _("Choose at most %(num)s files at once.", num=most)))
        if self.role is None:
            found.append(UploadProblem("upload-role", _("Choose the file type.")))
        elif self.replaces is None and self.whole_plan and self.role not in OF_THE_PLAN:
            found.append(UploadProblem("upload-keep", _("The plan document and its forms belong to one edition.")))
        return found


def sent_files() -> list[FileStorage]:
    """Return the files of the request; an input that was left empty counts as none."""
    return [file for file in request.files.getlist("file") if file.filename]


@dataclass(slots=True)
class Reception:
    """The files of a request while they are decided on: received and checked, in the store only when they are kept."""

    files: list[tuple[str, IncomingFile]] = field(default_factory=list)
    problems: list[UploadProblem] = field(default_factory=list)
    unavailable: bool = False  # nothing is wrong with the files, but they cannot be accepted now
    _stays: bool = False

    @property
    def size(self) -> int:
        """Bytes of all of them."""
        return sum(file.stored.size for _name, file in self.files)

    def keep(self) -> None:
        """Take them into the store; the last act of the transaction that refers to them."""
        for _name, file in self.files:
            file.keep()

    def stay(self) -> None:
        """Say that the transaction was committed."""
        self._stays = True

    def end(self) -> None:
        """Leave nothing of them behind, unless they stay."""
        if not self._stays:
            for _name, file in self.files:
                file.drop()


@contextmanager
def receiving(
    store: FileStore,
    sent: Sequence[FileStorage],
    role: FileRole | None = None,
    *,
    photographs: bool = False,
    kinds: Sequence[FileKind] = (),
) -> Iterator[Reception]:
    """Receive files one after the other; whatever does not stay leaves nothing behind."""
    coming = Reception()
    also = (*kinds, *chosen_kinds(PHOTOGRAPHS if photographs or role in PHOTOGRAPHED else ()))
    try:
        for file in sent:
            name = file.filename or ""
            try:
                coming.files.append((name, store.receive(file.stream, name=name, declared=file.mimetype, also=also)))
            except FileRefused as refused:
                coming.problems.append(UploadProblem("upload-file", told_refusal(refused, name)))
            except (ScannerUnavailable, StoreFull) as error:
                log.warning("upload_not_possible", code=error.code)
                coming.problems.append(UploadProblem("upload-file", str(_UNAVAILABLE[error.code])))
                coming.unavailable = True
                break
        yield coming
    finally:
        coming.end()


def kinds_in_words(*, photographs: bool = False) -> str:
    """Return what is accepted: "PDF, Word (.docx) or Excel (.xlsx)"."""
    *others, last = (kind.called for kind in _accepted(photographs=photographs))
    return _("%(others)s or %(last)s", others=", ".join(others), last=last) if others else last


def largest_file() -> int:
    """Return how many bytes one file may have."""
    return composition().settings.largest_file


def accepted_endings(*, photographs: bool = False) -> str:
    """Return what the browser offers to choose from."""
    return ",".join(ending for kind in _accepted(photographs=photographs) for ending in kind.endings)


def _accepted(*, photographs: bool) -> tuple[FileKind, ...]:
    return chosen_kinds((*composition().settings.upload_types, *(PHOTOGRAPHS if photographs else ())))


def told_refusal(refused: FileRefused, name: str) -> str:
    """Return why a file was refused, and what to do."""
    reason, limit = str(refused.facts.get("reason")), refused.facts.get("limit")
    size = file_size(limit) if isinstance(limit, int) else ""
    if reason == "too_large":
        return str(_("“%(name)s” is larger than %(size)s. Reduce its size or split it.", name=name, size=size))
    if reason == "many":
        return str(_("At most %(num)s files can be attached. Remove some, or combine them into one.", num=limit))
    if reason == "quota":
        told = _("These files would exceed the plan's total limit of %(size)s.", size=size)
        return f"{told} {_('Remove what is no longer needed, or reduce the file sizes.')}"
    words = _REASONS.get(reason, _REASONS["broken"])
    return str(words) % {"name": name, "kinds": kinds_in_words(), "kind": refused.facts.get("kind", "")}

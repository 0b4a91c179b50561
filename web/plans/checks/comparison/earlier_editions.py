"""With what an edition is compared: another of its plan, last year's plan, or what its reader saw last."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import suppress
from functools import cached_property
from typing import Final, NamedTuple

from flask_babel import gettext as _
from flask_login import current_user
from sqlalchemy import select

from web.core.composition import Reading
from web.core.text.formatting import date_time
from web.core.text.translated_names import translated
from web.plans.attachments.read_permissions import readable_contents
from web.plans.checks.comparison.changes import readable_bytes
from web.plans.working_copy import reads_working_copy
from workflows.plans.access.read_log import looked_last
from workflows.plans.content.diff.substance import consulted_on
from workflows.plans.content.errors import SealBroken
from workflows.plans.content.history.point_in_time import as_it_stood
from workflows.plans.content.storage.sealing import bytes_of, file_of
from workflows.plans.editions.required_files import SIGNING
from workflows.plans.handover.file_copies import announced_last
from workflows.plans.models import Document, Edition, FileRead, PlanFile, Sending
from workflows.plans.states import EditionState, FileRole

SEEN: Final = "seen"
_FILE: Final = "file"
_MOST_DIGITS: Final = 9


class Earlier(NamedTuple):
    """The content with which an edition is compared, and what it is to the reader."""

    key: str  # by which an address asks for it
    called: str
    written: bytes
    file: PlanFile | None = None  # None: a working copy as it stood


def key_of(file_id: int) -> str:
    """Return the key of the content of any plan of the same unit."""
    return f"{_FILE}-{file_id}"


class Sides:
    """All with which the signed-in person may compare an edition."""

    def __init__(self, read: Reading, document: Document, edition: Edition, file: PlanFile) -> None:
        self._read, self._document, self._edition, self._file = read, document, edition, file

    @cached_property
    def own(self) -> Mapping[int, tuple[Edition, PlanFile]]:
        """The editions of the plan whose content they read, by number."""
        return {one.number: (one, file) for one, file in readable_contents(self._read, self._document)}

    @cached_property
    def look(self) -> FileRead | None:
        """Their last look at this edition or an earlier one, before the present visit."""
        files = [file.id for number, (_one, file) in self.own.items() if number <= self._edition.number]
        return looked_last(self._read.session, current_user.person_id, files, self._file.sha256, now=self._read.now)

    @cached_property
    def _consulted(self) -> list[int]:
        return consulted_on(self._read.session, self._document)

    def called(self, edition: Edition) -> str:
        """Return what an edition is called among those of its plan."""
        name = str(_("Edition %(number)s", number=edition.number))
        if edition.state == EditionState.DRAFT:
            return f"{name} ({_('Working copy')})"
        return f"{name} ({_('the edition consulted on')})" if edition.number in self._consulted else name

    def choices(self) -> dict[str, str]:
        """Return what they can choose, by key."""
        found = {str(number): self.called(one) for number, (one, _file) in self.own.items()}
        last = announced_last(self._read.session, self._document)
        if last is not None and (file := file_of(self._read.session, last)) is not None:
            found[key_of(file.id)] = _("The last announced plan")
        return found

    def earlier(self, key: str = "") -> Earlier | None:
        """Return that of a key, else the usual one; None where there is none that they read."""
        if not key:
            return next(filter(None, self._usual()), None)
        if key == SEEN:
            return self._seen(self.look)
        way, sign, digits = key.rpartition("-")
        if not (digits.isascii() and digits.isdecimal() and len(digits) <= _MOST_DIGITS):
            return None
        if way == SEEN:
            return self._seen(self._read.session.get(FileRead, int(digits)))
        if way == _FILE:
            file = self._read.session.get(PlanFile, int(digits))
            is_content = file is not None and file.role == FileRole.CONTENT
            return self.of(self._read.session.get(Edition, file.edition_id)) if file and is_content else None
        return None if sign else self._numbered(int(digits))

    def of(self, edition: Edition | None) -> Earlier | None:
        """Return an edition of any plan of the unit."""
        if edition is not None and edition.document_id == self._document.id:
            return self._numbered(edition.number)
        found = readable_bytes(self._read, edition)
        if found is None or found.document.unit != self._document.unit:
            return None
        file = self._read.session.get_one(PlanFile, found.file_id)
        return Earlier(key_of(file.id), translated(found.document.title), found.file, file)

    def _usual(self) -> Iterator[Earlier | None]:
        """Yield the edition that was signed last, the plan announced before, and the edition before this one."""
        session, before = self._read.session, [number for number in self.own if number < self._edition.number]
        signed = select(Sending.edition_number).where(
            Sending.document_id == self._document.id, Sending.element_id == SIGNING, Sending.edition_number.in_(before)
        )
        yield self._numbered(max(session.scalars(signed), default=0)) if before else None
        yield self.of(announced_last(session, self._document))
        yield self._numbered(max(before, default=0))

    def _numbered(self, number: int) -> Earlier | None:
        if number in self.own:
            edition, file = self.own[number]
            with suppress(SealBroken):
                return Earlier(str(number), self.called(edition), bytes_of(self._read.session, file), file)
        return None

    def _seen(self, look: FileRead | None) -> Earlier | None:
        if look is None or (look.person_id, look.document_id) != (current_user.person_id, self._document.id):
            return None
        key, name = f"{SEEN}-{look.id}", _("What you opened on %(time)s", time=date_time(look.at))
        same = next((number for number, (_one, file) in self.own.items() if file.sha256 == look.sha256), 0)
        if found := self._numbered(same):
            return found._replace(key=key, called=name)
        if same or not reads_working_copy(self._read, self._document):
            return None
        return Earlier(key, name, as_it_stood(self._read.session, self._document, look.at))

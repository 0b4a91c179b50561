"""Finds the baselines for comparing an edition: another edition, the last plan, or the user's last view."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import suppress
from functools import cached_property
from typing import Final, NamedTuple

from flask_babel import gettext as _
from flask_login import current_user
from sqlalchemy import select

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.text.formatting import date_time
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.plans.attachments.read_permissions import readable_contents
from saanphaen.web.plans.checks.comparison.changes import load_readable_content
from saanphaen.web.plans.working_copy import reads_working_copy
from saanphaen.workflows.plans.access.read_log import find_previous_read
from saanphaen.workflows.plans.content.diff.substance import consulted_edition_numbers
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.history.point_in_time import content_file_at
from saanphaen.workflows.plans.content.storage.sealing import find_content_file, read_content_bytes
from saanphaen.workflows.plans.editions.required_files import SIGN_SUBMISSION_STEP
from saanphaen.workflows.plans.handover.file_copies import last_announced_edition
from saanphaen.workflows.plans.models import Document, Edition, FileRead, PlanFile, Sending
from saanphaen.workflows.plans.states import EditionState, FileRole

LAST_SEEN_KEY: Final = "seen"
_FILE: Final = "file"
_MAX_DIGITS: Final = 9


class ComparisonBaseline(NamedTuple):
    """The content with which an edition (a version of a plan) is compared."""

    key: str  # identifies the baseline in a URL
    label: str
    content_bytes: bytes
    file: PlanFile | None = None  # None for a past state of the working copy


def baseline_key_for_file(file_id: int) -> str:
    """Return the baseline key of a content file, which may belong to any plan of the same unit."""
    return f"{_FILE}-{file_id}"


def _was_read(edition: Edition, file: PlanFile, access: FileRead) -> bool:
    """Return whether an access showed an edition as it is now. A document printed from it has a hash of its own."""
    was_sealed = edition.sealed_at is not None and edition.sealed_at <= access.at
    return file.sha256 == access.sha256 or (was_sealed and file.id == access.file_id)


class BaselineFinder:
    """Finds the baselines with which the signed-in person may compare an edition."""

    def __init__(self, read: Reading, document: Document, edition: Edition, file: PlanFile) -> None:
        self._read = read
        self._document = document
        self._edition = edition
        self._file = file

    @cached_property
    def readable_editions(self) -> Mapping[int, tuple[Edition, PlanFile]]:
        """The plan's editions whose content the user may read, by number."""
        return {edition.number: (edition, file) for edition, file in readable_contents(self._read, self._document)}

    @cached_property
    def last_access(self) -> FileRead | None:
        """The user's last access to this edition or an earlier one, before the current visit."""
        files = [
            file.id for number, (_edition, file) in self.readable_editions.items() if number <= self._edition.number
        ]
        return find_previous_read(
            self._read.session, current_user.person_id, files, self._file.sha256, now=self._read.now
        )

    @cached_property
    def _consulted(self) -> list[int]:
        return consulted_edition_numbers(self._read.session, self._document)

    def edition_label(self, edition: Edition) -> str:
        """Return the label that distinguishes an edition from the plan's other editions."""
        name = str(_("Edition %(number)s", number=edition.number))
        if edition.state == EditionState.DRAFT:
            return f"{name} ({_('Working copy')})"
        return f"{name} ({_('the edition consulted on')})" if edition.number in self._consulted else name

    def choices(self) -> dict[str, str]:
        """Return the labels of the baselines that the user can choose, by key."""
        labels = {
            str(number): self.edition_label(edition) for number, (edition, _file) in self.readable_editions.items()
        }
        last = last_announced_edition(self._read.session, self._document)
        if last is not None and (file := find_content_file(self._read.session, last)) is not None:
            labels[baseline_key_for_file(file.id)] = _("The last announced plan")
        return labels

    def find_baseline(self, key: str = "") -> ComparisonBaseline | None:
        """Return the baseline for a key, or the default one without a key. Return None if none is readable."""
        if not key:
            return next(filter(None, self._default_baselines()), None)
        if key == LAST_SEEN_KEY:
            return self._baseline_from_access(self.last_access)
        prefix, separator, digits = key.rpartition("-")
        if not (digits.isascii() and digits.isdecimal() and len(digits) <= _MAX_DIGITS):
            return None
        if prefix == LAST_SEEN_KEY:
            return self._baseline_from_access(self._read.session.get(FileRead, int(digits)))
        if prefix == _FILE:
            file = self._read.session.get(PlanFile, int(digits))
            is_content = file is not None and file.role == FileRole.CONTENT
            return (
                self.baseline_for_edition(self._read.session.get(Edition, file.edition_id))
                if file and is_content
                else None
            )
        return None if separator else self._baseline_by_number(int(digits))

    def baseline_for_edition(self, edition: Edition | None) -> ComparisonBaseline | None:
        """Return an edition of any of the unit's plans as a baseline."""
        if edition is not None and edition.document_id == self._document.id:
            return self._baseline_by_number(edition.number)
        content_file = load_readable_content(self._read, edition)
        if content_file is None or content_file.document.unit != self._document.unit:
            return None
        file = self._read.session.get_one(PlanFile, content_file.file_id)
        return ComparisonBaseline(
            baseline_key_for_file(file.id), translated(content_file.document.title), content_file.file, file
        )

    def _default_baselines(self) -> Iterator[ComparisonBaseline | None]:
        """Yield the edition that was signed last, the plan announced before, and the edition before this one."""
        session = self._read.session
        before = [number for number in self.readable_editions if number < self._edition.number]
        signed = select(Sending.edition_number).where(
            Sending.document_id == self._document.id,
            Sending.element_id == SIGN_SUBMISSION_STEP,
            Sending.edition_number.in_(before),
        )
        yield self._baseline_by_number(max(session.scalars(signed), default=0)) if before else None
        yield self.baseline_for_edition(last_announced_edition(session, self._document))
        yield self._baseline_by_number(max(before, default=0))

    def _baseline_by_number(self, number: int) -> ComparisonBaseline | None:
        if number in self.readable_editions:
            edition, file = self.readable_editions[number]
            with suppress(SealBroken):
                return ComparisonBaseline(
                    str(number), self.edition_label(edition), read_content_bytes(self._read.session, file), file
                )
        return None

    def _baseline_from_access(self, access: FileRead | None) -> ComparisonBaseline | None:
        """Return the content as the user saw it at a logged access."""
        if access is None or (access.person_id, access.document_id) != (current_user.person_id, self._document.id):
            return None
        key = f"{LAST_SEEN_KEY}-{access.id}"
        name = _("What you opened on %(time)s", time=date_time(access.at))
        matching_number = next(
            (number for number, (edition, file) in self.readable_editions.items() if _was_read(edition, file, access)),
            0,
        )
        if baseline := self._baseline_by_number(matching_number):
            return baseline._replace(key=key, label=name)
        if matching_number or not reads_working_copy(self._read, self._document):
            return None
        return ComparisonBaseline(key, name, content_file_at(self._read.session, self._document, access.at))

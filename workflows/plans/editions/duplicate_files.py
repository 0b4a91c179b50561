"""Finds files in a draft that may have been meant to replace each other.

A draft is the editable edition (version) of a plan. These checks run before it is sealed, which makes it read-only.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from pathlib import PurePath

from sqlalchemy.orm import Session

from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.core.files.kinds import PDF
from saanphaen.workflows.plans.editions.lifecycle import files_of
from saanphaen.workflows.plans.models import Edition, PlanFile
from saanphaen.workflows.plans.states import EditionState, FileRole


class NamedTwice(DomainError):
    """Expected one file of a kind and name in an edition, but there are more; take the others out."""

    code = "named_twice"
    user_message = N_("An edition can have only one file with the same type and name. Remove the others.")

    def __init__(self, names: Sequence[str]) -> None:
        super().__init__(names=list(names))
        self.names = tuple(names)


def duplicate_file_names(session: Session, edition: Edition) -> list[str]:
    """Return the names that several files of the same role share in a draft. Sealed editions are not checked."""
    if edition.state != EditionState.DRAFT:
        return []
    counts = Counter((file.role, file.name) for file in files_of(session, edition))
    return [name for (_role, name), count in counts.items() if count > 1]


def multiple_book_names(files: Iterable[PlanFile]) -> tuple[str, ...]:
    """Return the names of an edition's plan books if it has several, such as volumes or a forgotten old copy.

    A PDF and its source file with the same name count as one book.
    """
    books = [file for file in files if file.role == FileRole.PLAN]
    count_by_format = Counter(file.media_type == PDF for file in books)
    is_single_book = (
        len({PurePath(file.name).stem.casefold() for file in books}) == 1 and max(count_by_format.values()) == 1
    )
    return () if is_single_book else tuple(file.name for file in books)

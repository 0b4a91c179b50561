"""Files of a draft that may have been meant to replace each other: found before it is sealed with all of them."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from pathlib import PurePath

from sqlalchemy.orm import Session

from workflows.core.errors import DomainError
from workflows.core.files.kinds import PDF
from workflows.plans.editions.lifecycle import files_of
from workflows.plans.models import Edition, PlanFile
from workflows.plans.states import EditionState, FileRole


class NamedTwice(DomainError):
    """Expected one file of a kind and name in an edition, but there are more; take the others out."""

    code = "named_twice"

    def __init__(self, names: Sequence[str]) -> None:
        super().__init__(names=list(names))
        self.names = tuple(names)


def named_twice(session: Session, edition: Edition) -> list[str]:
    """Return the names that several files of one kind have in a draft; what is sealed stays as it is."""
    if edition.state != EditionState.DRAFT:
        return []
    counted = Counter((file.role, file.name) for file in files_of(session, edition))
    return [name for (_role, name), count in counted.items() if count > 1]


def rival_books(files: Iterable[PlanFile]) -> tuple[str, ...]:
    """Return the plan books of an edition that has several: volumes, or an old one left behind.

    A PDF beside the file of the same name from which it was made is one book.
    """
    books = [file for file in files if file.role == FileRole.PLAN]
    forms = Counter(file.media_type == PDF for file in books)
    is_one = len({PurePath(file.name).stem.casefold() for file in books}) == 1 and max(forms.values()) == 1
    return () if is_one else tuple(file.name for file in books)

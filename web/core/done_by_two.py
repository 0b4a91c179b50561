"""Who has changed something, as the pages that list changes say it: of an act for two both people."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping

from flask_babel import gettext as _
from sqlalchemy.orm import Session

from web.core.composition import directory
from workflows.repairs.authors import Written, writers_of


def with_approver(names: Mapping[str, str], author: str, approver: str) -> str:
    """Return the name of whose act it is, and who has approved it where that was another."""
    name = names.get(author, author)
    return name if approver in {"", author} else f"{name} · {_('Approved by')}: {names.get(approver, approver)}"


def who_did(session: Session, acts: Collection[str], records: Iterable[Written]) -> dict[Written, str]:
    """Return in words who has written each of some records, which come about by one of these acts."""
    written = list(records)
    writers = writers_of(session, [(one, acts) for one in written])
    people = set[str]().union(*writers) - {""}
    names = directory().names_of(session, people) if people else {}
    return {one: with_approver(names, *both) for one, both in zip(written, writers, strict=True)}

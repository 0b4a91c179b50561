"""The texts of messages in their versions: the newest counts, each stays, an emptied one is the shipped text again.

The texts of a single process are files of its version (`web.notifications.messages.template_language`).
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import Final

from sqlalchemy import Select, func, select
from sqlalchemy.orm import Session

from engine import Actor
from workflows.core.errors import DomainError
from workflows.notifications.kinds import OF_ACCOUNTS, MessageKind
from workflows.notifications.models import Wording
from workflows.organization.safeguards.two_person_rule import guard

MESSAGE: Final = "message"
"""The template of all kinds of message that have none of their own."""
_MOST: Final = 200


class WordingChanged(DomainError):
    """Expected the newest version of a text, but somebody has saved another one meanwhile.

    Someone else saved a newer version of the text.
    """

    code = "conflict"


def lookup_order(name: str) -> list[str]:
    """Return the templates that are tried for a name. The last one has a shipped text."""
    return [name, MESSAGE] if name in set(MessageKind) - OF_ACCOUNTS else [name]


def newest_wording(session: Session, name: str, language: str) -> Wording | None:
    """Return the newest version of a text, None where none was written."""
    return session.scalar(_versions(name, language).limit(1))


def newest_versions(session: Session) -> dict[tuple[str, str], int]:
    """Return the number of the newest version of every text that was written, by name and language."""
    newest = select(Wording.name, Wording.language, func.max(Wording.version)).group_by(Wording.name, Wording.language)
    return {(name, language): version for name, language, version in session.execute(newest)}


def wording_versions(session: Session, name: str, language: str) -> Sequence[Wording]:
    """Return the versions of a text, the newest first."""
    return session.scalars(_versions(name, language).limit(_MOST)).all()


def _versions(name: str, language: str) -> Select[Wording]:
    versions = select(Wording).where(Wording.name == name, Wording.language == language)
    return versions.order_by(Wording.version.desc())


def save_wording(
    session: Session,
    name: str,
    language: str,
    *,
    subject: str,
    body: str,
    reason: str,
    after: int,
    actor: Actor,
    now: dt.datetime,
) -> Wording:
    """Write a new version of a text; empty subject and body are the shipped ones again.

    Args:
        session: Where.
        name: A kind of message, or a text that all share.
        language: Its language.
        subject: One line.
        body: The text, with names of variables in double braces.
        reason: Why.
        after: The version that was seen when it was written, 0 for the shipped one.
        actor: Who.
        now: When.

    Raises:
        WordingChanged: There is a newer version than the one that was seen.
    """
    guard(session, actor, "texts")
    newest = newest_wording(session, name, language)
    present = newest.version if newest is not None else 0
    if present != after:
        raise WordingChanged(f"Expected version {after} of {name}, but {present} is the newest.", version=present)
    made = Wording(
        name=name,
        language=language,
        version=present + 1,
        subject=subject,
        body=body,
        saved_at=now,
        saved_by=actor.id,
        capacity=actor.capacity,
        reason=reason,
    )
    session.add(made)
    session.flush()
    return made

"""Stores all versions of message templates. The newest applies, and an empty one restores the shipped text.

Templates for a single process are files in its version (`web.notifications.messages.template_language`).
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from http import HTTPStatus
from typing import Final

from sqlalchemy import Select, func, select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.notifications.kinds import ACCOUNT_MESSAGE_KINDS, MessageKind
from saanphaen.workflows.notifications.models import MessageTemplateVersion
from saanphaen.workflows.organization.safeguards.two_person_rule import enforce_two_person_rule

MESSAGE: Final = "message"
"""The template of all kinds of message that have none of their own."""
_MAX_VERSIONS: Final = 200


class WordingChanged(DomainError):
    """Expected the newest version of a text, but somebody has saved another one meanwhile.

    Someone else saved a newer version of the text.
    """

    code = "conflict"
    status = HTTPStatus.CONFLICT


def lookup_order(name: str) -> list[str]:
    """Return the templates that are tried for a name. The last one has a shipped text."""
    return [name, MESSAGE] if name in set(MessageKind) - ACCOUNT_MESSAGE_KINDS else [name]


@once_per_reading
def newest_wording(session: Session, name: str, language: str) -> MessageTemplateVersion | None:
    """Return the newest version of a template, or None if none has been saved."""
    return session.scalar(_versions(name, language).limit(1))


def newest_versions(session: Session) -> dict[tuple[str, str], int]:
    """Return the newest version number of every saved template, by name and language."""
    newest = select(
        MessageTemplateVersion.name, MessageTemplateVersion.language, func.max(MessageTemplateVersion.version)
    ).group_by(MessageTemplateVersion.name, MessageTemplateVersion.language)
    return {(name, language): version for name, language, version in session.execute(newest)}


def wording_versions(session: Session, name: str, language: str) -> Sequence[MessageTemplateVersion]:
    """Return the versions of a template, the newest first."""
    return session.scalars(_versions(name, language).limit(_MAX_VERSIONS)).all()


def _versions(name: str, language: str) -> Select[MessageTemplateVersion]:
    versions = select(MessageTemplateVersion).where(
        MessageTemplateVersion.name == name, MessageTemplateVersion.language == language
    )
    return versions.order_by(MessageTemplateVersion.version.desc())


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
) -> MessageTemplateVersion:
    """Save a new version of a template. An empty subject and body restore the shipped text.

    Args:
        session: The database session.
        name: A kind of message, or the name of a shared template.
        language: The language of the template.
        subject: The subject line.
        body: The text, with names of variables in double braces.
        reason: The reason for the change.
        after: The version that the author edited, or 0 for the shipped text.
        actor: The author.
        now: The current time.

    Raises:
        WordingChanged: There is a newer version than the one that was seen.
    """
    enforce_two_person_rule(session, actor, "texts")
    newest = newest_wording(session, name, language)
    current_version = newest.version if newest is not None else 0
    if current_version != after:
        raise WordingChanged(
            f"Expected version {after} of {name}, but {current_version} is the newest.", version=current_version
        )
    wording = MessageTemplateVersion(
        name=name,
        language=language,
        version=current_version + 1,
        subject=subject,
        body=body,
        saved_at=now,
        saved_by=actor.id,
        capacity=actor.capacity,
        reason=reason,
    )
    session.add(wording)
    session.flush()
    return wording

"""Moves stored secrets and personal links to the current keys. `db upgrade` and every starting service do this."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import closing
from typing import Final

from sqlalchemy import Update, select, update

from saanphaen.engine import ProcessEngine
from saanphaen.web.core.config.settings import Settings, SettingsError
from saanphaen.web.core.encryption import cipher_for_settings, encryption_keys
from saanphaen.workflows.participation.invitations.link_keys import adopt_key, is_other_key_in_use, needs_adoption
from saanphaen.workflows.participation.opinions.contacts import hash_mailbox
from saanphaen.workflows.participation.opinions.models import Contact

_BATCH_SIZE: Final = 500


def ensure_key_is_in_use(settings: Settings) -> None:
    """Stop a worker whose emails would hold links that the web server cannot open.

    Raises:
        SettingsError: The web server or `db upgrade` has recorded a secret key that the settings do not have.
    """
    with closing(ProcessEngine.open(settings.database_url)) as engine, engine.reading() as read:
        if is_other_key_in_use(read.session, encryption_keys(settings) if settings.secret_key else ()):
            raise SettingsError(
                "Expected the web server's SAANPHAEN_SECRET_KEY, but this worker has another key or none. Copy it from"
                " the web server's settings. If you have replaced the key on purpose, run `saanphaen db upgrade` first."
            )


def move_to_current_keys(settings: Settings) -> int:
    """Return the number of secrets and links that moved. What no configured key opens stays as it is.

    Several processes may do this at once, and a later run continues an interrupted one.

    Raises:
        DatabaseUnavailable: The database is not at the newest revision.
    """
    keys = encryption_keys(settings)
    count = 0
    with closing(ProcessEngine.open(settings.database_url)) as engine:
        with engine.reading() as read:
            must_adopt = bool(settings.secret_key) and needs_adoption(read.session, settings.secret_key, keys)
        if must_adopt:
            with engine.unit_of_work() as uow:
                count += adopt_key(uow.session, settings.secret_key, keys)
        if len(keys) > 1:
            count += _encrypt_again(engine, settings)
        if len(keys) > 1 and settings.secret_key:
            _hash_mailboxes_again(engine, settings)
    return count


def _encrypt_again(engine: ProcessEngine, settings: Settings) -> int:
    from saanphaen.web.cli.keys.encrypted_columns import ENCRYPTED_COLUMNS

    cipher = cipher_for_settings(settings)
    with engine.reading() as read:
        updates = [
            update(encrypted.column.class_)
            # A value that somebody has changed in the meantime is left alone.
            .where(encrypted.row_id == secret.row_id, encrypted.column == secret.sealed)
            .values({encrypted.column: cipher.seal(secret.decrypted.text, purpose=secret.purpose)})
            for encrypted in ENCRYPTED_COLUMNS
            for secret in encrypted.read(read.session, cipher)
            if secret.decrypted and secret.decrypted.needs_earlier_key
        ]
    _execute(engine, updates)
    return len(updates)


def _hash_mailboxes_again(engine: ProcessEngine, settings: Settings) -> None:
    """Give old contacts the hash that a new one would get, so that each citizen still receives only one email."""
    from saanphaen.web.cli.keys.encrypted_columns import CONTACTS

    with engine.reading() as read:
        stored = {
            row.opinion_id: row.mailbox for row in read.session.execute(select(Contact.opinion_id, Contact.mailbox))
        }
        updates = [
            update(Contact).filter_by(opinion_id=secret.row_id, sealed=secret.sealed).values(mailbox=mailbox)
            for secret in CONTACTS.read(read.session, cipher_for_settings(settings))
            if secret.decrypted
            and (mailbox := hash_mailbox(secret.decrypted.text.partition(" ")[0], settings.secret_key))
            != stored.get(secret.row_id)
        ]
    _execute(engine, updates)


def _execute(engine: ProcessEngine, updates: Sequence[Update]) -> None:
    for start in range(0, len(updates), _BATCH_SIZE):
        with engine.unit_of_work() as uow:
            for statement in updates[start : start + _BATCH_SIZE]:
                uow.session.execute(statement)

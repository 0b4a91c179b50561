"""Checks that the configured keys open the stored secrets and personal links, and counts what needs an earlier key."""

from __future__ import annotations

import datetime as dt
from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping
from typing import Final

from flask_babel import lazy_gettext as _l
from sqlalchemy import Select, select
from sqlalchemy.orm import Session

from saanphaen.web.cli.doctor.findings import DoctorFinding, failing, good, warning
from saanphaen.web.cli.keys.encrypted_columns import ADDRESS_SECRETS, AUTHENTICATORS, CONTACTS, ENCRYPTED_COLUMNS
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.encryption import cipher_for_settings, encryption_keys
from saanphaen.web.organization.accounts.models import Account, are_open
from saanphaen.workflows.notifications.models import Address
from saanphaen.workflows.participation.invitations.link_keys import LinkCounts, count_links_of_other_keys

_CHECK: Final = "stored_secrets"
_MAX_NAMED: Final = 10


def stored_secrets(session: Session, now: dt.datetime, settings: Settings) -> Iterator[DoctorFinding]:
    """Decrypt every stored secret, and look up the key of every personal link."""
    if not (keys := encryption_keys(settings)):  # The check `secret_key` reports this.
        return
    cipher = cipher_for_settings(settings)
    unreadable: defaultdict[str, set[int]] = defaultdict(set)
    remaining: Counter[str] = Counter()
    has_readable = False
    for encrypted in ENCRYPTED_COLUMNS:
        for secret in encrypted.read(session, cipher):
            if secret.decrypted is None:
                unreadable[encrypted.name].add(secret.row_id)
            else:
                has_readable = True
                remaining[encrypted.name] += secret.decrypted.needs_earlier_key
    if finding := _check_unreadable(session, now, unreadable):
        yield finding
    elif has_readable:
        yield good(_CHECK, _l("The key decrypts the stored secrets."), accounts=0)
    links = (
        count_links_of_other_keys(session, settings.secret_key, keys, now) if settings.secret_key else LinkCounts(0, 0)
    )
    if links.lost:
        message = _l(
            "Personal links that were made with another secret key: %(count)s. Put that key into"
            " SAANPHAEN_PREVIOUS_KEY and run `saanphaen db upgrade`. If it is lost, replace and send the links again.",
            count=links.lost,
        )
        yield warning("personal_links", message, count=links.lost)
    remaining["invitation_link"] = links.movable
    if count := remaining.total():
        message = _l(
            "Secrets and personal links that still need the earlier key: %(count)s. Keep that key, and run"
            " `saanphaen db upgrade`.",
            count=count,
        )
        yield warning("previous_key", message, count=count, remaining=dict(+remaining))
    elif settings.previous_key:
        message = _l("Nothing needs SAANPHAEN_PREVIOUS_KEY any more. Remove it, but keep the key for older backups.")
        yield good("previous_key", message, count=0, remaining={})


def _check_unreadable(
    session: Session, now: dt.datetime, unreadable: Mapping[str, Collection[int]]
) -> DoctorFinding | None:
    """Report the most serious loss. The secrets of closed accounts do not matter."""
    accounts = select(Account.id, Account.login).where(are_open(now))
    if logins := _owners(session, accounts, unreadable.get(AUTHENTICATORS.name, ())):
        message = _l(
            "The key does not decrypt the authenticators of these accounts: %(logins)s. Put the earlier key into"
            " SAANPHAEN_PREVIOUS_KEY. If it is lost, run `saanphaen users reset-totp LOGIN` for each account.",
            logins=_shortened(logins),
        )
        return failing(_CHECK, message, accounts=len(logins))
    addresses = select(Address.id, Account.login).where(Address.person_id == Account.person_id, are_open(now))
    if logins := _owners(session, addresses, unreadable.get(ADDRESS_SECRETS.name, ())):
        message = _l(
            "The key does not decrypt the webhooks or browser notifications of these accounts: %(logins)s. Put the"
            " earlier key into SAANPHAEN_PREVIOUS_KEY. If it is lost, ask their owners to set them up again.",
            logins=_shortened(logins),
        )
        return warning(_CHECK, message, accounts=len(logins))
    if contacts := unreadable.get(CONTACTS.name):
        message = _l(
            "Citizens' email addresses that the key does not decrypt: %(count)s. Put the earlier key into"
            " SAANPHAEN_PREVIOUS_KEY. If it is lost, these citizens get no email, but their receipts still work.",
            count=len(contacts),
        )
        return warning(_CHECK, message, accounts=0, contacts=len(contacts))
    return None


def _owners(session: Session, ids_and_logins: Select[int, str], row_ids: Collection[int]) -> list[str]:
    return sorted({login for row_id, login in session.execute(ids_and_logins) if row_id in row_ids}) if row_ids else []


def _shortened(logins: list[str]) -> str:
    return ", ".join(logins[:_MAX_NAMED]) + (", …" if len(logins) > _MAX_NAMED else "")

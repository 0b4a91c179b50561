"""Checks that the configured key decrypts the secrets in the database."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Iterator
from typing import Final

from flask_babel import lazy_gettext as _l
from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.web.cli.doctor.findings import DoctorFinding, failing, good, warning
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.encryption import SealBroken, SecretCipher, cipher_for_settings
from saanphaen.web.notifications.delivery.transports import ENCRYPTION_PURPOSES
from saanphaen.web.organization.accounts.credentials.two_factor import secret_encryption_purpose
from saanphaen.web.organization.accounts.models import Account, SecondFactor, are_open
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.models import Address

_CHECK: Final = "stored_secrets"
_MAX_NAMED: Final = 10


def stored_secrets(session: Session, now: dt.datetime, settings: Settings) -> Iterator[DoctorFinding]:
    """Decrypt the authenticator, webhook and web push secrets of open accounts. Without any, there is no finding."""
    if not (settings.factor_key or settings.secret_key):  # The check `secret_key` reports this.
        return
    factors = session.execute(
        select(Account.login, Account.id, SecondFactor.sealed)
        .join(SecondFactor, SecondFactor.account_id == Account.id)
        .where(are_open(now))
    ).all()
    addresses = session.execute(
        select(Account.login, Address.channel, Address.secret)
        .join(Address, Address.person_id == Account.person_id)
        .where(are_open(now), Address.channel.in_(list(ENCRYPTION_PURPOSES)))
    ).all()
    cipher = cipher_for_settings(settings)
    if logins := _owners_of_unreadable(
        cipher, ((row.login, row.sealed, secret_encryption_purpose(row.id)) for row in factors)
    ):
        message = _l(
            "The key does not decrypt the authenticators of these accounts: %(logins)s. Put the earlier key into"
            " SAANPHAEN_FACTOR_KEY. If it is lost, run `saanphaen users reset-totp LOGIN` for each account.",
            logins=_shortened(logins),
        )
        yield failing(_CHECK, message, accounts=len(logins))
    elif logins := _owners_of_unreadable(
        cipher, ((row.login, row.secret, ENCRYPTION_PURPOSES[Channel(row.channel)]) for row in addresses)
    ):
        message = _l(
            "The key does not decrypt the webhooks or browser notifications of these accounts: %(logins)s. Put the"
            " earlier key into SAANPHAEN_FACTOR_KEY. If it is lost, ask their owners to set them up again.",
            logins=_shortened(logins),
        )
        yield warning(_CHECK, message, accounts=len(logins))
    elif factors or addresses:
        yield good(_CHECK, _l("The key decrypts the stored secrets."), accounts=0)


def _owners_of_unreadable(cipher: SecretCipher, secrets: Iterable[tuple[str, str, str]]) -> list[str]:
    logins = set()
    for login, sealed, purpose in secrets:
        try:
            cipher.unseal(sealed, purpose=purpose)
        except SealBroken:
            logins.add(login)
    return sorted(logins)


def _shortened(logins: list[str]) -> str:
    return ", ".join(logins[:_MAX_NAMED]) + (", …" if len(logins) > _MAX_NAMED else "")

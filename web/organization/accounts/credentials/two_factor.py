"""Two-factor authentication with single-use authenticator codes (TOTP, RFC 6238) and recovery codes."""

from __future__ import annotations

import datetime as dt
import hmac
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

import pyotp
from sqlalchemy import delete, func, select, update
from sqlalchemy.orm import Session

from saanphaen.web.core.encryption import SecretCipher
from saanphaen.web.organization.accounts.credentials.password_hashing import hash_code, matches_password_hash
from saanphaen.web.organization.accounts.credentials.readable_codes import (
    GROUP_COUNT,
    GROUP_LENGTH,
    clean_code,
    grouped,
    new_code,
)
from saanphaen.web.organization.accounts.models import RecoveryCode, SecondFactor
from saanphaen.web.organization.accounts.waiting_requests import RESET_SECOND_FACTOR, expire_requests

ISSUER: Final = "Saanphaen"
STEP_SECONDS: Final = 30
DIGITS: Final = 6
RECOVERY_CODE_COUNT: Final = 10
# The user is warned when at most this many recovery codes are left.
FEW_RECOVERY_CODES: Final = 3
_TOLERATED_STEPS: Final = (0, -1, 1)  # Clocks differ, and typing takes time.


def new_secret() -> str:
    """Return a new secret to share with an authenticator: 160 bits in base 32."""
    return pyotp.random_base32()


def provisioning_uri(secret: str, login: str) -> str:
    """Return the URI that an authenticator reads from the QR code."""
    return pyotp.TOTP(secret, digits=DIGITS, interval=STEP_SECONDS).provisioning_uri(name=login, issuer_name=ISSUER)


def matching_step(secret: str, code: str, now: dt.datetime) -> int | None:
    """Return the time step that a code belongs to, at most one step from now, or None."""
    if len(code) != DIGITS or not (code.isascii() and code.isdecimal()):
        return None
    current_step = int(now.timestamp()) // STEP_SECONDS
    totp = pyotp.TOTP(secret, digits=DIGITS, interval=STEP_SECONDS)
    matching = [step for step in _TOLERATED_STEPS if hmac.compare_digest(totp.generate_otp(current_step + step), code)]
    return current_step + matching[0] if matching else None


def enable(session: Session, account_id: int, encrypted_secret: str, *, step: int, now: dt.datetime) -> None:
    """Store an authenticator's encrypted secret, replacing any earlier one. The verifying code is used up."""
    remove(session, account_id, now=now)
    session.add(SecondFactor(account_id=account_id, sealed=encrypted_secret, last_step=step, enabled_at=now))
    session.flush()


def remove(session: Session, account_id: int, *, now: dt.datetime) -> bool:
    """Delete an account's second factor and recovery codes, and return whether it had a second factor.

    Waiting requests to reset it end too.
    """
    expire_requests(session, RESET_SECOND_FACTOR, account_id, now=now)
    session.execute(delete(RecoveryCode).where(RecoveryCode.account_id == account_id))
    statement = delete(SecondFactor).where(SecondFactor.account_id == account_id).returning(SecondFactor.account_id)
    return session.execute(statement).first() is not None


def find(session: Session, account_id: int) -> SecondFactor | None:
    """Return an account's second factor, or None."""
    return session.get(SecondFactor, account_id)


def secret_encryption_purpose(account_id: int) -> str:
    """Return the encryption context of an account's secret, so that another account's secret cannot replace it."""
    return f"second factor of account {account_id}"


def secret_of(factor: SecondFactor, cipher: SecretCipher) -> str:
    """Return the shared secret.

    Raises:
        SealBroken: The secret was encrypted with another key.
    """
    return cipher.unseal(factor.sealed, purpose=secret_encryption_purpose(factor.account_id))


@dataclass(frozen=True, slots=True)
class Proof:
    """A correct code. It is accepted only once `use_up` succeeds."""

    step: int | None = None  # the time step of an authenticator's code
    recovery_code: int | None = None  # the id of a recovery code


def find_proof(session: Session, account_id: int, text: str, cipher: SecretCipher, now: dt.datetime) -> Proof | None:
    """Return the proof for a typed code, or None if the code is wrong. Nothing is written.

    Raises:
        SealBroken: The secret was encrypted with another key. Recovery codes still work.
    """
    code = clean_code(text)
    factor = find(session, account_id)
    if factor is None:
        return None
    if is_recovery_code(code):
        stored = find_recovery_code(session, account_id, code)
        is_correct = matches_password_hash(stored.code_hash if stored else None, code[GROUP_LENGTH:])
        return Proof(recovery_code=stored.id) if stored is not None and is_correct else None
    step = matching_step(secret_of(factor, cipher), code, now)
    return None if step is None or step <= factor.last_step else Proof(step=step)


def use_up(session: Session, account_id: int, proof: Proof, *, now: dt.datetime) -> bool:
    """Use up a code, and return whether it was still unused. Only one of two concurrent uses succeeds."""
    if proof.recovery_code is not None:
        return use_recovery_code(session, proof.recovery_code, now=now)
    return proof.step is not None and use_step(session, account_id, proof.step)


def use_step(session: Session, account_id: int, step: int) -> bool:
    """Use up the code of a time step and all earlier codes, and return whether it was still unused."""
    statement = (
        update(SecondFactor)
        .where(SecondFactor.account_id == account_id, SecondFactor.last_step < step)
        .values(last_step=step)
        .returning(SecondFactor.account_id)
    )
    return session.execute(statement).first() is not None


def new_recovery_codes() -> tuple[list[str], list[tuple[str, str]]]:
    """Return new recovery codes for the user, and the handle and hash to store for each.

    The first group of a code is the handle by which it is looked up. The other three groups are hashed.
    """
    codes: dict[str, str] = {}
    while len(codes) < RECOVERY_CODE_COUNT:
        code = new_code()
        codes[code[:GROUP_LENGTH]] = code
    formatted = [grouped(code, "-") for code in codes.values()]
    return formatted, [(handle, hash_code(code[GROUP_LENGTH:])) for handle, code in codes.items()]


def store_recovery_codes(session: Session, account_id: int, stored: Sequence[tuple[str, str]]) -> None:
    """Replace all of an account's recovery codes."""
    session.execute(delete(RecoveryCode).where(RecoveryCode.account_id == account_id))
    session.add_all(RecoveryCode(account_id=account_id, handle=handle, code_hash=code) for handle, code in stored)
    session.flush()


def is_recovery_code(code: str) -> bool:
    """Return whether a cleaned text has the form of a recovery code."""
    return len(code) == GROUP_LENGTH * GROUP_COUNT


def find_recovery_code(session: Session, account_id: int, code: str) -> RecoveryCode | None:
    """Return the unused recovery code whose handle is the first group of a cleaned code."""
    query = select(RecoveryCode).where(
        RecoveryCode.account_id == account_id, RecoveryCode.handle == code[:GROUP_LENGTH]
    )
    return session.scalars(query.where(RecoveryCode.used_at.is_(None))).one_or_none()


def use_recovery_code(session: Session, code_id: int, *, now: dt.datetime) -> bool:
    """Use up a recovery code, and return whether it was still unused."""
    statement = (
        update(RecoveryCode)
        .where(RecoveryCode.id == code_id, RecoveryCode.used_at.is_(None))
        .values(used_at=now)
        .returning(RecoveryCode.id)
    )
    return session.execute(statement).first() is not None


def recovery_codes_left(session: Session, account_id: int) -> int:
    """Count the recovery codes that are still unused."""
    query = select(func.count()).where(RecoveryCode.account_id == account_id, RecoveryCode.used_at.is_(None))
    return session.scalar(query) or 0

"""Creates and revokes service accounts, with which other systems use the API, and issues their tokens.

Creating an account is subject to two-person approval, in which a second person confirms the request.
"""

from __future__ import annotations

import datetime as dt
import secrets
from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar, Final

from typing_extensions import override

from saanphaen.engine import SYSTEM, NotAuthorized, NotFound, StateConflict
from saanphaen.workflows.administration.service_accounts.authentication import SCOPES, TOKEN_PREFIX, hash_service_token
from saanphaen.workflows.administration.service_accounts.models import ServiceAccount
from saanphaen.workflows.administration.service_accounts.queries import (
    OPERATOR_PREFIX,
    find_active_account,
    service_account_state,
)
from saanphaen.workflows.core.calendar import day_of, moment_of
from saanphaen.workflows.core.job_types import is_built_in
from saanphaen.workflows.organization.approvals import changes
from saanphaen.workflows.organization.approvals.commands import ChangeCommand, InvalidChange
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, CodedValue, day, text
from saanphaen.workflows.organization.authority import administers
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.positions.capacities import Directory
from saanphaen.workflows.organization.safeguards.two_person_rule import enforce_two_person_rule

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

ACTION: Final = "service_account"
DEFAULT_DAYS: Final = 365
MAX_DAYS: Final = 730
MAX_TEXT: Final = 200
MAX_ENTRIES: Final = 100
LIST_FIELDS: Final = ("processes", "job_types", "messages")


@dataclass(frozen=True, slots=True)
class AddServiceAccount(ChangeCommand[ServiceAccount]):
    """Create an account without a token, so that no secret is stored in the request or shown to its approver."""

    kind: ClassVar[str] = ACTION
    # the actions that an approval of this command permits
    covers: ClassVar[tuple[str, ...]] = (ACTION,)

    name: str
    unit: str
    scopes: tuple[str, ...]
    # whom to contact about the account, as free text
    responsible: str
    last_day: dt.date
    processes: tuple[str, ...] = ()
    job_types: tuple[str, ...] = ()
    messages: tuple[str, ...] = ()

    @override
    def check(self, uow: UnitOfWork) -> None:
        _require_administrator(uow)
        for field in ("name", "unit", "responsible"):
            _expect(field, _is_valid_line(getattr(self, field)), f"one line of 1 to {MAX_TEXT} characters")
        if find_active_account(uow.session, self.name, uow.now):
            message = f"An account named {self.name!r} already exists. Choose another name, or revoke it first."
            raise InvalidChange(message, field="name")
        unit = uow.session.get(Unit, self.unit)
        _expect("unit", unit and not unit.closed_at, "the code of an open unit, such as TH or TH-52")
        _expect("scopes", self.scopes and set(self.scopes) <= set(SCOPES), f"some of {', '.join(SCOPES)}")
        days = (self.last_day - day_of(uow.now)).days
        _expect("last_day", 0 <= days <= MAX_DAYS, f"a day within the next {MAX_DAYS} days")
        for field in LIST_FIELDS:
            names = getattr(self, field)
            is_valid = len(names) <= MAX_ENTRIES and all(map(_is_valid_line, names))
            _expect(field, is_valid, f"at most {MAX_ENTRIES} names of 1 to {MAX_TEXT} characters")
        _expect("job_types", not any(map(is_built_in, self.job_types)), "types that are not built in, like send-letter")

    @override
    def differences(self, uow: UnitOfWork) -> Sequence[ApprovalDifference]:
        unlimited = (CodedValue("service_field", "unlimited"),)
        after = {
            "name": (text(self.name),),
            "unit": (CodedValue("service_unit", self.unit),),
            "responsible": (text(self.responsible),),
            "scopes": tuple(CodedValue("service_scope", scope) for scope in self.scopes),
            "last_day": (day(self.last_day),),
            **{field: tuple(map(text, getattr(self, field))) or unlimited for field in LIST_FIELDS},
        }
        return [
            ApprovalDifference((CodedValue("service_field", field),), (), values) for field, values in after.items()
        ]

    @override
    def apply(self, uow: UnitOfWork) -> ServiceAccount:
        enforce_two_person_rule(uow.session, uow.actor, ACTION)
        account = ServiceAccount(
            name=self.name,
            unit=self.unit,
            responsible=self.responsible,
            created_at=uow.now,
            created_by=uow.actor.id,
            expires_at=moment_of(self.last_day + dt.timedelta(days=1), dt.time()),
            **{field: "\n".join(getattr(self, field)) for field in ("scopes", *LIST_FIELDS)},
        )
        uow.session.add(account)
        uow.session.flush()
        return account


def split_names(comma_separated: str) -> tuple[str, ...]:
    """Return the distinct entries of a comma-separated list."""
    return tuple(dict.fromkeys(filter(None, map(str.strip, comma_separated.split(",")))))


def add_as_operator(uow: UnitOfWork, command: AddServiceAccount, *, operator: str) -> tuple[ServiceAccount, str]:
    """Create an account and its token without two-person approval, and record the operator's login name."""
    if uow.actor is not SYSTEM or (account := changes.submit(uow, command).result) is None:
        raise NotAuthorized("Only the server's operator creates an account without a second person.")
    token = issue_token(uow, account.id)
    account.created_by = OPERATOR_PREFIX + operator
    return account, token


def issue_token(uow: UnitOfWork, account_id: int) -> str:
    """Give the administrator who requested an account its token. This works once, and only a hash is stored."""
    account = _lock_account(uow, account_id)
    if service_account_state(account, uow.now) != "no_token":
        raise StateConflict("This account's token cannot be issued any more. Create another account.")
    if account.created_by != uow.actor.id:
        raise NotAuthorized("Only the administrator who requested an account gets its token.")
    token = TOKEN_PREFIX + secrets.token_hex(32)
    account.token_hash = hash_service_token(token)
    return token


def revoke(uow: UnitOfWork, account_id: int, *, operator: str = "") -> bool:
    """Revoke an account at once. This needs no two-person approval, because a leaked token is urgent.

    Return false if it was revoked before.
    """
    account = _lock_account(uow, account_id)
    if account.revoked_at is not None:
        return False
    account.revoked_at = uow.now
    account.revoked_by = OPERATOR_PREFIX + operator if uow.actor is SYSTEM else uow.actor.id
    return True


def _lock_account(uow: UnitOfWork, account_id: int) -> ServiceAccount:
    _require_administrator(uow)
    account = uow.session.get(ServiceAccount, account_id, with_for_update=True)
    if account is None:
        raise NotFound("There is no such service account.")
    return account


def _require_administrator(uow: UnitOfWork) -> None:
    if uow.actor is not SYSTEM and not administers(Directory().groups_of(uow.session, uow.actor, uow.now)):
        raise NotAuthorized("Only administrators manage service accounts.", act=ACTION)


def _is_valid_line(line: str) -> bool:
    visible = line.replace("\u200b", "").replace("\xa0", " ")  # Pasted Thai text often has these spaces.
    return bool(visible.strip()) and len(line) <= MAX_TEXT and visible.isprintable()


def _expect(field: str, is_valid: object, expected: str) -> None:
    if not is_valid:
        raise InvalidChange(f"Invalid {field.replace('_', ' ')}: expected {expected}.", field=field)

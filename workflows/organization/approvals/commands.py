"""The base classes of approval commands, their registry and their stored form.

A command describes a change as data, so that it can be stored in a request and applied after a second person agrees. A
`Command` records work that was done on paper, and a `ChangeCommand` changes rules or rights.
"""

from __future__ import annotations

import datetime as dt
from abc import ABC, abstractmethod
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, ClassVar, Final, Generic, TypeVar, overload

from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, NotAuthorized
from saanphaen.workflows.core.database.payloads import dump_payload, load_payload
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.core.files.store import StoredFile
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, CodedValue
from saanphaen.workflows.organization.approvals.models import ApprovalRequest, ChangeRequest
from saanphaen.workflows.organization.authority import administers

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork
    from saanphaen.workflows.organization.approvals.unit_staff import StaffConcern

Result = TypeVar("Result")


class InvalidChange(DomainError):
    """Expected a valid value in every field of a command. The fact `field` names the one to correct."""

    code = "invalid_change"
    user_message = N_("A value is missing or not allowed. Check your entries.")


def require_valid(**fields: object) -> None:
    """Raise `InvalidChange` for the first field whose test is false."""
    for field, is_valid in fields.items():
        if not is_valid:
            raise InvalidChange(f"Expected a valid value for {field!r}, but it is missing or not allowed.", field=field)


@dataclass(frozen=True, slots=True)
class Attachment:
    """A file in the file store, with the name under which it was uploaded."""

    name: str
    stored: StoredFile


@dataclass(frozen=True, slots=True)
class ApprovalTarget:
    """The unit, subject and title of a command's request."""

    unit: str  # The staff of this unit read and confirm the request.
    # Identifies what the request is about. Only one request per subject can wait at a time.
    subject: str
    title: str


class Command(ABC):
    """A command that records work for a colleague to confirm.

    Subclasses are frozen dataclasses, and their fields are stored.

    A field that a later release adds needs a default, so that stored requests still load.
    """

    kind: ClassVar[str]
    needs_second: ClassVar[bool] = True
    from_system: ClassVar[bool] = False  # a service account submits it, and only the unit's planners confirm it

    @abstractmethod
    def check(self, uow: UnitOfWork) -> ApprovalTarget:
        """Check the requester's permission and the data. This runs on request, and again on confirmation."""

    @abstractmethod
    def apply(self, uow: UnitOfWork, request: ApprovalRequest) -> None:
        """Make the change in the requester's name. Only `workflows.organization.approvals.requests` calls this."""

    def lock(self, _uow: UnitOfWork, /) -> None:  # noqa: B027 (most commands replace nothing)
        """Keep others from changing what `replaces` returns until the transaction ends."""

    def replaces(self, _uow: UnitOfWork, /) -> Sequence[str]:
        """Return the present values that `apply` would replace. A confirmation must have shown the same ones."""
        return ()

    @abstractmethod
    def attachments(self) -> Sequence[Attachment]:
        """Return the files that the second person compares the data with."""


class ChangeCommand(ABC, Generic[Result]):
    """A change of rules or rights that an administrator approves. It is stored in the same way as a `Command`.

    In every method, `uow.actor` is the requester with the positions that they hold now. A field named `reason` is
    shown to the approver.
    """

    kind: ClassVar[str]
    # The actions of the two-person rule that the command may perform, such as "appoint".
    covers: ClassVar[tuple[str, ...]]
    restores_sign_in: ClassVar[bool] = False  # whether `locked_out` can name anybody
    needs_rehearsal: ClassVar[bool] = True  # false if `differences` already raises whatever `apply` would
    # Whether the command does its slow work ahead: in `prepare`, and then in an `assess` that is rolled back.
    is_bulk: ClassVar[bool] = False

    def check(self, uow: UnitOfWork, /) -> None:
        """Check the requester's permission and the data. This runs on request, and again on approval."""
        if uow.actor is not SYSTEM and not administers(uow.actor.groups):
            raise NotAuthorized(f"Expected an administrator, but {uow.actor.id!r} is not one.", act=self.kind)

    def prepare(self, _read: UnitOfWork, /) -> None:
        """Do slow reading and matching before the write lock is taken. The command must also work without this.

        The other methods may use the result only after they have checked that its data is unchanged.
        """

    def validate(self, _uow: UnitOfWork, /) -> None:
        """Check what cannot become invalid while a request waits. This runs only on request, after `check`."""

    def as_of(self, value: CodedValue, _asked: dt.date, _today: dt.date, /) -> CodedValue:
        """Return what a requested "after" value has become through the passing of days alone.

        For example, a term that was requested to start immediately now starts today. Such a difference does not make
        the request outdated.
        """
        return value

    def actions(self, _uow: UnitOfWork, /) -> Sequence[str]:
        """Return the actions that this particular change counts as. Without any, it needs no approval."""
        return self.covers

    def assess(self, uow: UnitOfWork, /) -> tuple[Sequence[str], Callable[[], Sequence[ApprovalDifference]]]:
        """Return the `actions`, and a function that returns the `differences`. One dry run can serve both."""
        return self.actions(uow), lambda: self.differences(uow)

    def is_advice(self, _row: ApprovalDifference, /) -> bool:
        """Return whether a row only advises the approver, so that it may come and go while the request waits."""
        return False

    def locked_out(self, _session: Session, /) -> Mapping[str, str]:
        """Return the people who cannot sign in until the change is made, with their sign-in names."""
        return {}

    def subjects(self, _session: Session, /) -> Collection[str]:
        """Return the people and positions on whose pages the waiting request is listed."""
        return ()

    def staff_concern(self, _session: Session, /) -> StaffConcern | None:
        """Return whom the change concerns if a second person of the requester's unit may approve it, or else None."""
        return None

    @abstractmethod
    def differences(self, uow: UnitOfWork, /) -> Sequence[ApprovalDifference]:
        """Return everything that `apply` would change now. The same data must give the same rows at any time."""

    @abstractmethod
    def apply(self, uow: UnitOfWork, /) -> Result:
        """Make the change. Only `workflows.organization.approvals.changes` calls this."""

    def run(self, uow: UnitOfWork, /) -> Result:
        """Apply the change with the consequences that a preview of its differences leaves out, such as invitations."""
        return self.apply(uow)


COMMANDS_BY_KIND: Final[dict[str, type[Command | ChangeCommand[Any]]]] = {}


def register(*commands: type[Command | ChangeCommand[Any]]) -> None:
    """Make commands known, so that their stored requests can be loaded."""
    COMMANDS_BY_KIND.update({command.kind: command for command in commands})


def payload_of(command: Command | ChangeCommand[Any]) -> str:
    """Return the fields of a command as JSON that keeps dates and decimals exact."""
    return dump_payload(command)


@overload
def command_of(request: ApprovalRequest) -> Command: ...
@overload
def command_of(request: ChangeRequest) -> ChangeCommand[Any]: ...
def command_of(request: ApprovalRequest | ChangeRequest) -> Command | ChangeCommand[Any]:
    """Load the command of a request."""
    return load_payload(request.payload, COMMANDS_BY_KIND[request.kind])

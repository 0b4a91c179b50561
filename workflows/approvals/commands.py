"""The base class of approval commands, their registry and their stored form."""

from __future__ import annotations

import datetime as dt
from abc import ABC, abstractmethod
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cache
from typing import TYPE_CHECKING, ClassVar, Final

from engine import read_variables, write_variables
from workflows.approvals.models import ApprovalRequest
from workflows.files.store import StoredFile

if TYPE_CHECKING:
    from cattrs import Converter

    from engine import UnitOfWork


@dataclass(frozen=True, slots=True)
class Attachment:
    """A file in the file store, with the name under which it was uploaded."""

    name: str
    stored: StoredFile


@dataclass(frozen=True, slots=True)
class Target:
    """What a command is about."""

    unit: str  # its staff read and confirm the request
    subject: str
    title: str


class Command(ABC):
    """A change that waits for a second person. Subclasses are frozen dataclasses, and their fields are stored.

    A field that a later release adds needs a default, so that stored requests still load.
    """

    kind: ClassVar[str]
    needs_second: ClassVar[bool] = True

    @abstractmethod
    def check(self, uow: UnitOfWork) -> Target:
        """Check the requester's permission and the data. This runs on request, and again on confirmation."""

    @abstractmethod
    def apply(self, uow: UnitOfWork, request: ApprovalRequest) -> None:
        """Make the change in the requester's name. Only `workflows.approvals.requests` calls this."""

    @abstractmethod
    def attachments(self) -> Sequence[Attachment]:
        """Return the files that the second person compares the data with."""


_REGISTERED: Final[dict[str, type[Command]]] = {}


def register(*commands: type[Command]) -> None:
    """Make commands known, so that their stored requests can be loaded."""
    _REGISTERED.update({command.kind: command for command in commands})


def payload_of(command: Command) -> str:
    """Return the fields of a command as JSON that keeps dates and decimals exact."""
    return write_variables(_converter().unstructure(command)).decode()


def command_of(request: ApprovalRequest) -> Command:
    """Load the command of a request."""
    return _converter().structure(read_variables(request.payload), _REGISTERED[request.kind])


@cache
def _converter() -> Converter:
    from cattrs import Converter

    converter = Converter()
    converter.register_structure_hook(dt.date, lambda value, _type: value)  # the engine's codec has restored it
    return converter

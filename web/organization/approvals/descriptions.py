"""How each kind of command is shown to the person who confirms it. Features register their own."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any, Final, TypeVar

from flask_babel import LazyString

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.task_panels.briefing import Concern
from saanphaen.workflows.organization.approvals.commands import Command

C = TypeVar("C", bound=Command)


@dataclass(frozen=True, slots=True)
class CommandDescription:
    """Everything that a command will record."""

    facts: Sequence[tuple[str, str]]
    effect: str  # one sentence on what confirming does
    result_url: str = ""  # where the result can be seen
    form_url: str = ""  # the form that sent it; it is opened with `again=<request>` to correct a refused request
    warnings: Sequence[Concern] = ()  # for example, the warnings of the task that the command completes
    entries: Sequence[str] = ()  # the label of each entry that another system submitted
    files_of_request: int | None = None  # an earlier request whose attachments are shown instead


HEADINGS: Final[dict[str, LazyString]] = {}
_DESCRIBERS: Final[dict[str, Callable[[Reading, Any], CommandDescription]]] = {}


def describes(command: type[C], heading: LazyString, describer: Callable[[Reading, C], CommandDescription]) -> None:
    """Register the heading and the description of a kind of command."""
    HEADINGS[command.kind] = heading
    _DESCRIBERS[command.kind] = describer


def describe(read: Reading, command: Command) -> CommandDescription:
    """Return the description of a command."""
    return _DESCRIBERS[command.kind](read, command)

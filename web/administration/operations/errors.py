"""Errors of the safeguards against wrong deletions, with messages that an operator can act on."""

from __future__ import annotations

from typing import ClassVar


class DeletionPaused(Exception):
    """The installation deletes nothing by itself at present. The message gives the cause and its remedy."""

    code: ClassVar[str] = "deletion_paused"


class WrongDate(Exception):
    """The date that the operator stated is not the one that the system clock shows."""

    code: ClassVar[str] = "wrong_date"

"""The error for a code that names no unit."""

from __future__ import annotations

from saanphaen.workflows.core.errors import N_, DomainError


class UnknownUnit(DomainError):
    """Expected the code of a unit, but there is none with it."""

    code = "unknown_unit"
    user_message = N_("This unit is not in the register. Choose one from the list.")

"""The errors of analytics queries."""

from __future__ import annotations

from saanphaen.workflows.core.errors import N_, DomainError


class UnknownFilter(DomainError):
    """A filter names a version, cycle, region or unit that does not exist."""

    code = "analytics_filter_unknown"
    user_message = N_("This version, cycle, region or unit does not exist. Choose one from the list.")

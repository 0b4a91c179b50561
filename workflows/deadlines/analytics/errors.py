"""The errors of analytics queries."""

from __future__ import annotations

from workflows.core.errors import DomainError


class UnknownFilter(DomainError):
    """A filter names a version, cycle, region or unit that does not exist."""

    code = "analytics_filter_unknown"

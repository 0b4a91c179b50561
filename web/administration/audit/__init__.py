"""The auditors' pages, which search the process histories and other logs and verify the audit log."""

from __future__ import annotations

from saanphaen.web.administration.audit import (
    plan_report,  # noqa: F401
    verify_views,  # noqa: F401  # they add their pages to the blueprint
)
from saanphaen.web.administration.audit.views import blueprint

__all__ = ["blueprint"]

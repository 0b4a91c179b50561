"""Pages on which a second person confirms a typed command, and the shared parts of the forms that send one."""

from __future__ import annotations

from saanphaen.web.organization.approvals.views import blueprint

__all__ = ["blueprint"]

"""The page that guides an administrator through setting up a new installation."""

from __future__ import annotations

from saanphaen.web.organization.first_steps.views import blueprint

__all__ = ["blueprint"]

"""The pages on which administrators view the table of who may act for whom, and change it from a given day."""

from __future__ import annotations

from saanphaen.web.organization.substitutes.views import blueprint

__all__ = ["blueprint"]

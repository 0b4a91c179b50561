"""Who may act for whom: administrators look the table up and change it, from a day on."""

from __future__ import annotations

from web.organization.substitutes.views import blueprint

__all__ = ["blueprint"]

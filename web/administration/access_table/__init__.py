"""A page that shows auditors and administrators which roles may use each route."""

from __future__ import annotations

from saanphaen.web.administration.access_table.views import blueprint

__all__ = ["blueprint"]

"""The planning data API under /api/v1."""

from __future__ import annotations

from saanphaen.web.api.v1.openapi import register

__all__ = ["register"]

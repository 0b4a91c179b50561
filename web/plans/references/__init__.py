"""The import of national and regional goals."""

from __future__ import annotations

from saanphaen.web.plans.references.imports import blueprint

__all__ = ["blueprint"]

"""The pages that import statistical tables."""

from __future__ import annotations

from saanphaen.web.data.imports.views import blueprint

__all__ = ["blueprint"]

"""The pages that show data: the catalogue, the indicator page, its map and the province profile."""

from __future__ import annotations

from saanphaen.web.data.pages.views import blueprint

__all__ = ["blueprint"]

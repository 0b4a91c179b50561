"""The page on which administrators view and change the files required at each submission step."""

from __future__ import annotations

from saanphaen.web.plans.required_files.views import blueprint

__all__ = ["blueprint"]

"""The workspace in which a unit writes its plan: chapters, text and numbers, findings, parts given to offices."""

from __future__ import annotations

from web.writing.views import blueprint

__all__ = ["blueprint"]

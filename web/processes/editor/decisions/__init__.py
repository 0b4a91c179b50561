"""The decisions of a draft: tables made and changed as grids, cell by cell in people's words, and tried."""

from __future__ import annotations

from web.processes.editor.decisions import views

__all__ = ["views"]

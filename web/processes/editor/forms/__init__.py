"""The forms of a draft: made and changed field by field, beside them the page that people will get."""

from __future__ import annotations

from web.processes.editor.forms import views

__all__ = ["views"]

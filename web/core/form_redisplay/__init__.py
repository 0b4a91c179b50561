"""Shows a rejected form again on its own page, even if its view does not handle the error."""

from __future__ import annotations

from web.core.form_redisplay.source_page import register

__all__ = ["register"]

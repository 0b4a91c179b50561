"""A refused form comes back on the page from which it was sent, also where its view has not expected the refusal."""

from __future__ import annotations

from web.core.form_redisplay.source_page import register

__all__ = ["register"]

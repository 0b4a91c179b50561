"""The user guide at /help, which anyone can read without signing in."""

from __future__ import annotations

from saanphaen.web.core.help.views import blueprint

__all__ = ["blueprint"]

"""A refused form comes back on the page from which it was sent, also where its view has not expected the refusal."""

from __future__ import annotations

from web.refused.returning import register

__all__ = ["register"]

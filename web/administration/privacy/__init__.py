"""Shows which personal data is stored and why, exports or anonymises a person's data, and purges expired data."""

from __future__ import annotations

from saanphaen.web.administration.privacy.views import blueprint

__all__ = ["blueprint"]

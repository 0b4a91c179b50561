"""What an administrator does first in an installation in which nothing has begun."""

from __future__ import annotations

from web.administration.first_steps.views import blueprint

__all__ = ["blueprint"]

"""The public site: without sign-in, cookie or script, in plain Thai, first on a telephone."""

from __future__ import annotations

from web.public import (  # noqa: F401 (they add their pages)
    book,
    data,
    draft,
    notices,
    projects,
    receipt,
    report,
    say,
    views,
)
from web.public.blueprint import blueprint

__all__ = ["blueprint"]

"""The public site: without sign-in, cookie or script, in plain Thai, first on a telephone."""

from __future__ import annotations

from web.public import (  # noqa: F401 (they add their pages)
    book,
    data,
    delivery,
    draft,
    notices,
    projects,
    receipt,
    report,
    say,
    support,
    survey,
    views,
)
from web.public.invitation import views as invitation_views  # noqa: F401

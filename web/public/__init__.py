"""The public site: without sign-in, cookie or script, in plain Thai, first on a telephone."""

from __future__ import annotations

from web.public import book, data, delivery, draft, projects, receipt, report, support, survey, views  # noqa: F401 (they add their pages)
from web.public import opinion_form as say  # noqa: F401
from web.public import posters as notices  # noqa: F401
from web.public.invitation import views as invitation_views  # noqa: F401

"""The public site. It needs no sign-in or cookies, uses plain Thai and is designed for phones first.

Its pages work without scripts.
"""

from __future__ import annotations

from saanphaen.web.public import book, data, delivery, draft, projects, receipt, report, support, survey, views  # noqa: F401 (they add their pages)
from saanphaen.web.public import opinion_form as say  # noqa: F401
from saanphaen.web.public import posters as notices  # noqa: F401
from saanphaen.web.public.invitation import views as invitation_views  # noqa: F401

"""The public survey form, for anybody and for invitees."""

from __future__ import annotations

from saanphaen.web.public.survey import views  # noqa: F401 (it adds the pages)

"""Open data under /p/data: pages, CSV and JSON files, and the DCAT catalogue."""

from __future__ import annotations

from saanphaen.web.public.data import dcat, files, views  # noqa: F401 (they add their routes)

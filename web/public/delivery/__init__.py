"""Released progress and money under /p/<unit>/delivery: pages, photographs, CSV and JSON."""

from __future__ import annotations

from saanphaen.web.public.delivery import files, views  # noqa: F401 (they add their routes)

"""Pages of needs surveys."""

from __future__ import annotations

from saanphaen.web.participation.surveys import editing, exports, imports, invitees, views  # noqa: F401 (they add their pages)
from saanphaen.web.participation.surveys.task_page import install_panels

__all__ = ["install_panels"]

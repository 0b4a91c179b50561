"""Pages of personal invitations and attendance."""

from __future__ import annotations

from web.invitations import door, exports, views  # noqa: F401 (they add their pages)
from web.invitations.page import blueprint
from web.invitations.task_page import install_panels

__all__ = ["blueprint", "install_panels"]

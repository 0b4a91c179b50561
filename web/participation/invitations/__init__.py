"""Pages of personal invitations and attendance."""

from __future__ import annotations

from web.participation.invitations import check_in as door  # noqa: F401 (they add their pages)
from web.participation.invitations import exports, views  # noqa: F401
from web.participation.invitations.page import blueprint
from web.participation.invitations.task_page import install_panels

__all__ = ["blueprint", "install_panels"]

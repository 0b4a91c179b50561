"""Pages of personal invitations and attendance."""

from __future__ import annotations

from web.participation.invitations import (  # noqa: F401
    check_in,
    exports,
    views,
)
from web.participation.invitations.page import blueprint
from web.participation.invitations.task_page import install_panels

__all__ = ["blueprint", "install_panels"]

"""Pages of personal invitations and attendance."""

from __future__ import annotations

from saanphaen.web.participation.invitations import (  # noqa: F401
    check_in,
    exports,
    views,
)
from saanphaen.web.participation.invitations.page import blueprint
from saanphaen.web.participation.invitations.task_page import install_panels

__all__ = ["blueprint", "install_panels"]

"""Identifies requests for the public site, which has no session and has its own layout and error pages."""

from __future__ import annotations

from typing import Final

from flask import Request

PREFIX: Final = "/p"


def is_public_site_request(request: Request) -> bool:
    """Return whether a request's path is under the public site, even if no such page exists."""
    return f"{request.path}/".startswith(f"{PREFIX}/")

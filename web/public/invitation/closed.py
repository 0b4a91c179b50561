"""The page for a personal link that does not work."""

from __future__ import annotations

from http import HTTPStatus

from flask import Response, render_template

from web.public.blueprint import personal


def link_closed() -> Response:
    """Answer alike for an unknown, expired or revoked link, and show any comment that was sent with it."""
    return personal(render_template("public/link_closed.html"), HTTPStatus.NOT_FOUND)

"""The page for a personal link that does not work."""

from __future__ import annotations

from http import HTTPStatus

from flask import Response, render_template

from web.public.blueprint import personal


def link_closed() -> Response:
    """Return the same page for an unknown, expired or revoked link, with any comment that was submitted."""
    return personal(render_template("public/link_closed.html"), HTTPStatus.NOT_FOUND)

"""The page for a personal link that does not work."""

from __future__ import annotations

from http import HTTPStatus

from flask import Response, render_template

from saanphaen.web.public.blueprint import private_response
from saanphaen.web.public.forms import PublicForm


def link_closed() -> Response:
    """Return the same page for an unknown, expired or revoked link, with any comment that was submitted."""
    return private_response(render_template("public/link_closed.html", form=PublicForm()), HTTPStatus.NOT_FOUND)

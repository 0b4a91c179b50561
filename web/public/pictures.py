"""Serves the pictures in the chapters of a public edition."""

from __future__ import annotations

from flask import abort
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading
from saanphaen.web.plans.attachments.images import send_image
from saanphaen.web.public.blueprint import CACHE_SECONDS, private_file_response
from saanphaen.workflows.plans.content.publication.rule import pictures_of, private_pictures
from saanphaen.workflows.plans.models import Document


def picture_response(read: Reading, document: Document, edition: int | None, sha256: str) -> Response:
    """Return a picture of a frozen edition, if a planner has confirmed it."""
    if sha256 not in pictures_of(read.session, document, edition):
        abort(404)
    if private_pictures(read.session, document, [sha256]):
        return private_file_response(read, document)
    return send_image(sha256, f"public, max-age={CACHE_SECONDS}")

"""Sends the picture of a PDF's first page. The PDF's own route does that, so both have the same permissions."""

from __future__ import annotations

import hashlib
from http import HTTPStatus

from flask import Response, request

from saanphaen.web.core.inputs import Code, Query
from saanphaen.workflows.plans.documents.rendering.first_page import PdfSource, first_page_picture


class PictureQuery(Query):
    """With `picture=1`, a PDF's route sends a picture of the first page."""

    picture = Code()


def wants_first_page() -> bool:
    """Return whether the request asks for the picture instead of the PDF."""
    return PictureQuery().picture == "1"


def send_first_page(contents: object, pdf_source: PdfSource) -> Response:
    """Send the picture, as `first_page_picture` describes. Call this after the database session has closed."""
    picture = first_page_picture(contents, pdf_source)
    if picture is None:
        return no_first_page()
    response = Response(picture, mimetype="image/png")
    # The browser keeps the picture, but asks each time, so that the permission is checked again.
    response.headers["Cache-Control"] = "private, no-cache"
    response.set_etag(hashlib.sha256(picture).hexdigest())
    response.make_conditional(request)
    return response


def no_first_page() -> Response:
    """Answer that there is no picture. That is no error, because the task page works without it."""
    return Response(status=HTTPStatus.NO_CONTENT)

"""The blueprint of the public site, with its URL prefixes, on/off setting, compression and caching."""

from __future__ import annotations

import gzip
from http import HTTPStatus
from typing import Final

from flask import Blueprint, Response, abort, make_response, render_template, request, url_for

from saanphaen.web.core.composition import Reading, composition
from saanphaen.web.core.http.public_site import PREFIX
from saanphaen.web.core.permissions.access_expectations import set_access_heading
from saanphaen.web.public.output_masking import (
    OTHER_PUBLIC_PAGES,
    mask_response,
    masked,
    masked_markup,
    public_on_purpose,
)
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.plans.models import Document

PLAN_PATH: Final = "/<unit>/<cycle>"
ROUND_PATH: Final = f"{PLAN_PATH}/<int:number>"
CACHE_SECONDS: Final = 60

blueprint = Blueprint("public", __name__, url_prefix=PREFIX)
set_access_heading(blueprint, "everybody")
blueprint.after_request(mask_response)
blueprint.add_app_template_filter(public_on_purpose)
blueprint.add_app_template_filter(masked)
blueprint.add_app_template_filter(masked_markup)


def cacheable_response(body: str | Response) -> Response:
    """Return a response that is the same for everybody. It may be cached for a minute, and then revalidated."""
    response = mask_response(make_response(body))  # Mask first: an ETag of the unmasked page could confirm a guess.
    response.headers["Cache-Control"] = f"public, max-age={CACHE_SECONDS}"
    response.add_etag(weak=True)  # weak, because the compressed and uncompressed pages share it
    response.make_conditional(request)
    return response


def private_response(page: str, status: HTTPStatus = HTTPStatus.OK) -> Response:
    """Return a page for one sender, which is not cached or indexed and whose URL is never sent as a referrer."""
    return make_response(page, status, {"Referrer-Policy": "no-referrer", "X-Robots-Tag": "noindex"})


def blank_form_response(page: str) -> Response:
    """Return a form that holds nothing typed. A visit fetches it anew, but Back shows the browser's own copy.

    The form thus keeps its ticket after Back, without a script or a cookie, and is recognised if it is sent again. It
    must post to another URL than its page's, because a POST discards the browser's copy of that URL.
    """
    response = private_response(page)
    response.headers["Cache-Control"] = "private, no-cache"
    return response


def private_file_response(read: Reading, document: Document) -> Response:
    """Return the page for the URL of a plan's file that is kept private."""
    cycle, _slash, code = document.plan_key.partition("/")
    frame = {"unit": read.session.get_one(Unit, code), "document": document, "at": {"unit": code, "cycle": cycle}}
    return private_response(render_template("public/private_file.html", **frame), HTTPStatus.NOT_FOUND)


@blueprint.app_template_global()
def full_address(path: str) -> str:
    """Return the absolute URL of a path on this site, for printing or for sharing on LINE."""
    return (composition().settings.site_url or request.url_root).rstrip("/") + path.removeprefix(request.script_root)


@blueprint.app_template_global()
def public_site() -> str:
    """Return the URL of the public home page, or an empty string if the site is switched off."""
    return url_for("public.index") if composition().settings.public_site else ""


@blueprint.before_request
def _ensure_switched_on() -> None:
    if not composition().settings.public_site:
        abort(404)


@blueprint.after_app_request
def _mask_pages_of_areas(response: Response) -> Response:
    return mask_response(response) if request.endpoint in OTHER_PUBLIC_PAGES else response


@blueprint.after_app_request
def _compress(answer: Response) -> Response:
    """Compress public pages, since not every installation has a proxy that does."""
    is_page = request.blueprint == blueprint.name and answer.mimetype == "text/html" and request.method != "POST"
    if not is_page:
        return answer
    answer.vary.add("Accept-Encoding")
    if answer.status_code == HTTPStatus.OK and request.accept_encodings["gzip"]:
        answer.direct_passthrough = False
        answer.set_data(gzip.compress(answer.get_data(), compresslevel=6, mtime=0))
        answer.content_encoding = "gzip"
        if tag := answer.get_etag()[0]:
            answer.set_etag(tag, weak=True)
    return answer

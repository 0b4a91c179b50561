"""The catalogue of released measures as DCAT in RDF/XML, paged with Hydra as CKAN's harvester expects."""

from __future__ import annotations

import re
from typing import Final

from flask import Response, render_template

from web.core.composition import reading
from web.core.pagination import offset_page
from web.core.permissions.route_guards import public
from web.public.blueprint import blueprint, shared
from web.public.data.views import requested_unit
from workflows.data.releases.queries import count_releases, list_releases

PAGE_SIZE: Final = 100
_INVALID_IN_XML: Final = re.compile(r"[\x00-\x08\x0b\x0c\x0e-\x1f\ufffe\uffff]")


@blueprint.get("/data/catalog.rdf")
@public
def data_catalogue() -> Response:
    """Send one page of the catalogue."""
    with reading() as read:
        unit = requested_unit(read.session)
        code = unit.code if unit else ""
        page = offset_page("page", count_releases(read.session, code), size=PAGE_SIZE)
        releases = list_releases(read.session, code, offset=page.offset, limit=page.size)
        text = render_template("public/catalog.xml", unit=unit, releases=releases, page=page)
    return shared(Response(_INVALID_IN_XML.sub("", text), mimetype="application/rdf+xml"))

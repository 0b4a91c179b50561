"""Follows the links of pages as one role, to find those that the role may not open."""

from __future__ import annotations

from collections.abc import Iterable
from http import HTTPStatus

from lxml import html

from tests.support.security.permissions import PermissionSite


def refused_links(permission_site: PermissionSite, role: str, pages: Iterable[str]) -> dict[str, int]:
    """Open pages and their links. Return what does not open, by page and link."""
    closed, known = {}, {}
    for page in pages:
        answer = permission_site.ask(f"home-{role}", "GET", page)
        content = html.fromstring(answer.text).xpath("//main")[0]
        known[page] = answer.status_code
        links = sorted({*content.xpath(".//a/@href"), *content.xpath(".//*/@hx-get")})
        for address in (page, *links):
            asked = address.partition("#")[0]
            if not asked.startswith("/"):
                continue
            if asked not in known:
                known[asked] = permission_site.ask(f"home-{role}", "GET", asked).status_code
            if known[asked] >= HTTPStatus.BAD_REQUEST:
                closed[f"{page} → {address}"] = known[asked]
    return closed

"""Finds the CKAN site and the dataset in an address that a user has copied from a browser."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Final
from urllib.parse import parse_qsl, quote, unquote, urlsplit

from saanphaen.workflows.data.subscriptions.errors import CatalogueFailed, SubscriptionFailureCode

MAX_URL_LENGTH: Final = 4_000  # Percent-encoding makes nine characters of each Thai letter.
_PAGES: Final = frozenset({"dataset", "organization", "group", "api", "about"})
_TABS: Final = frozenset({"activity", "groups", "resources", "edit", "about"})
_LOCALE: Final = re.compile(r"th|en|[a-z]{2}_[A-Z]{2}")
_SLUG: Final = re.compile(r"[\w-]{1,100}")
_SEARCH_FIELDS: Final = {"organization": "organization", "group": "groups"}


@dataclass(frozen=True, slots=True)
class CkanAddress:
    """A site, with either one dataset or a search."""

    site: str
    dataset: str = ""
    search_text: str = ""
    filter: str = ""
    """The `fq` parameter for the page of an organisation or a group."""


def parse_address(text: str) -> CkanAddress:
    """Read the address of a CKAN page or API call, or raise `CatalogueFailed`."""
    text = text.strip().strip('<>"\u200b\ufeff')
    parts = urlsplit(encode_url(text if "://" in text else f"https://{text}"))
    if parts.scheme not in {"http", "https"} or "@" in parts.netloc or ("://" not in text and "." not in parts.netloc):
        raise CatalogueFailed(SubscriptionFailureCode.INVALID_ADDRESS)
    segments = [segment for segment in parts.path.split("/") if segment]
    query = dict(parse_qsl(parts.query))
    start = next((index for index, segment in enumerate(segments) if segment in _PAGES), len(segments))
    prefix = segments[:start]
    page, *rest = segments[start:] or [""]
    if prefix and _LOCALE.fullmatch(prefix[-1]):
        prefix.pop()
    site = "/".join([f"{parts.scheme}://{parts.netloc}", *prefix])
    is_tab = len(rest) > 1 and rest[0] in _TABS
    names = rest[1:] if is_tab else rest
    name = unquote(names[0]) if names else ""
    if page == "dataset" and name:
        return CkanAddress(site, name)
    if page == "api" and rest[-1:] == ["package_show"]:
        return CkanAddress(site, query.get("id", ""))
    if page in _SEARCH_FIELDS:
        query[_SEARCH_FIELDS[page]] = name
    filters = [f'+{key}:"{query[key]}"' for key in _SEARCH_FIELDS.values() if _SLUG.fullmatch(query.get(key, ""))]
    return CkanAddress(site, search_text=query.get("q", ""), filter=" ".join(filters))


def encode_url(url: str) -> str:
    """Encode Thai letters and spaces as a browser does, or raise `CatalogueFailed`."""
    try:
        parts = urlsplit(url)
        host = parts.netloc.lower()
        if not host.isascii():
            host = (parts.hostname or "").encode("idna").decode() + (f":{parts.port}" if parts.port else "")
        path, query = (quote(component, safe="%/:?@!$&'()*+,;=") for component in (parts.path, parts.query))
        is_valid = parts.hostname and parts.port != 0 and host.isprintable() and " " not in host
    except ValueError as error:
        raise CatalogueFailed(SubscriptionFailureCode.INVALID_ADDRESS) from error
    encoded = parts._replace(netloc=host, path=path, query=query, fragment="").geturl()
    if not is_valid or len(encoded) > MAX_URL_LENGTH:
        raise CatalogueFailed(SubscriptionFailureCode.INVALID_ADDRESS)
    return encoded

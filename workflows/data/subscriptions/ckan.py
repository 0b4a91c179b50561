"""A read-only client of the Action API, version 3, of CKAN open-data portals.

Call it outside any transaction.
"""

from __future__ import annotations

import csv
import io
import json
import re
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from http import HTTPStatus
from typing import Any, Final, TypeAlias
from urllib.parse import urlencode, urljoin

from saanphaen.workflows.data.subscriptions.datasets import Dataset, Resource, json_objects, json_text, read_dataset
from saanphaen.workflows.data.subscriptions.errors import CatalogueFailed, SubscriptionFailureCode
from saanphaen.workflows.data.subscriptions.urls import encode_url
from saanphaen.workflows.imports.readers.sheets import MAX_COLUMNS, MAX_FILE_BYTES, MAX_ROWS

PAGE_ROWS: Final = 1_000
MAX_PAGES: Final = 500
MAX_REDIRECTS: Final = 5
MAX_JSON_BYTES: Final = 20_000_000
_REDIRECTS: Final = frozenset({301, 302, 303, 307, 308})
_BY_STATUS: Final = {
    401: SubscriptionFailureCode.NOT_PUBLIC,
    403: SubscriptionFailureCode.NOT_PUBLIC,
    404: SubscriptionFailureCode.NOT_FOUND,
    408: SubscriptionFailureCode.TIMEOUT,
    410: SubscriptionFailureCode.NOT_FOUND,
    429: SubscriptionFailureCode.RATE_LIMITED,
}
_BY_ERROR_TYPE: Final = {
    "Authorization Error": SubscriptionFailureCode.NOT_PUBLIC,
    "Not Found Error": SubscriptionFailureCode.NOT_FOUND,
}
_HTML: Final = re.compile(rb"(\xef\xbb\xbf)?\s*<(!doctype|html|head|body|!--)", re.IGNORECASE)


@dataclass(frozen=True, slots=True)
class CkanResponse:
    """An HTTP response."""

    status: int
    body: bytes
    location: str = ""
    retry_after: int = 0  # seconds


Transport: TypeAlias = Callable[[str, int, float], CkanResponse]
"""Checks a URL and sends one GET request, limited in bytes and seconds. Raises `CatalogueFailed`."""


class Ckan:
    """Reads one site. All requests of a client share its limits of time and size."""

    def __init__(self, site: str, transport: Transport, *, seconds: float) -> None:
        self._site = site
        self._transport = transport
        self._deadline = time.monotonic() + seconds
        self._bytes_left = MAX_FILE_BYTES

    def dataset(self, name: str) -> Dataset:
        """Return a dataset by its name or id."""
        package = self._call_action("package_show", id=name)
        if package.get("state") == "deleted":
            raise CatalogueFailed(SubscriptionFailureCode.NOT_FOUND)
        return read_dataset(self._site, package)

    def search(self, search_text: str, filter_query: str, *, start: int, rows: int) -> tuple[list[Dataset], int]:
        """Return one page of datasets, and the number of all matches. A site may cap `rows`."""
        datasets: list[Dataset] = []
        while True:
            paging = {"start": start + len(datasets), "rows": rows - len(datasets), "sort": "score desc, name asc"}
            result = self._call_action("package_search", q=search_text, fq=filter_query, **paging)
            count = result.get("count")
            packages = json_objects(result.get("results"))
            if not isinstance(count, int):
                raise CatalogueFailed(SubscriptionFailureCode.NOT_CKAN)
            datasets += [read_dataset(self._site, package) for package in packages[: rows - len(datasets)]]
            if not packages or len(datasets) >= min(rows, count - start):
                return datasets, count

    def table(self, resource: Resource) -> bytes:
        """Return a resource as a file. The original is preferred, as its DataStore copy lacks titles and sheets."""
        if resource.format:
            try:
                return self._download(resource)
            except CatalogueFailed as error:
                if not resource.has_datastore or error.failure in {
                    SubscriptionFailureCode.RATE_LIMITED,
                    SubscriptionFailureCode.OVER_LIMIT,
                }:
                    raise
        file = io.StringIO()
        csv.writer(file).writerows(self._datastore_rows(resource.id))
        return file.getvalue().encode("utf-8-sig", "replace")

    def _download(self, resource: Resource) -> bytes:
        reply = self._get(resource.url, MAX_FILE_BYTES)
        if reply.status != HTTPStatus.OK:
            raise _failure(reply)
        # Reporting systems often export an HTML table under the name .xls.
        if _HTML.match(reply.body) and not (resource.format == "xls" and b"<table" in reply.body.lower()):
            raise CatalogueFailed(SubscriptionFailureCode.WEB_PAGE)
        return reply.body

    def _datastore_rows(self, resource_id: str) -> Iterator[list[Any]]:
        """Yield the headings and all rows. A site may cap `limit`, so a short page does not mean the end."""
        offset = 0
        first_shape = None
        last_id = None
        for _page in range(MAX_PAGES):
            page = self._call_action(
                "datastore_search", resource_id=resource_id, limit=PAGE_ROWS, offset=offset, sort="_id"
            )
            names = [str(field.get("id")) for field in json_objects(page.get("fields"))]
            names = [name for name in names if name not in {"_id", "_full_text"}]
            records = json_objects(page.get("records"))
            is_exact = isinstance(page.get("total"), int) and not page.get("total_was_estimated")
            total = page["total"] if is_exact else None
            offset += len(records)
            if max(total or 0, offset) > MAX_ROWS or len(names) > MAX_COLUMNS:
                break
            if first_shape is None:
                first_shape = names, total
                yield names
            is_repeated = last_id is not None and any(record.get("_id") == last_id for record in records)
            if (names, total) != first_shape or is_repeated or (not records and offset < (total or 0)):
                raise CatalogueFailed(SubscriptionFailureCode.INCOMPLETE)
            yield from ([record.get(name) for name in names] for record in records)
            if not records or offset == total:
                return
            last_id = records[-1].get("_id")
        raise CatalogueFailed(SubscriptionFailureCode.OVER_LIMIT)

    def _call_action(self, action: str, **parameters: object) -> dict[str, Any]:
        """Call an API action and return its result, or raise `CatalogueFailed`."""
        query = urlencode({name: value for name, value in parameters.items() if value != ""})
        reply = self._get(f"api/3/action/{action}?{query}", MAX_JSON_BYTES)
        try:
            body = json.loads(reply.body, parse_float=str, parse_constant=lambda _nan: None)  # keeps decimals exact
        except (ValueError, RecursionError):
            body = None
        if not isinstance(body, dict) or "success" not in body:
            raise _failure(
                reply,
                SubscriptionFailureCode.NOT_CKAN if reply.status in {HTTPStatus.OK, HTTPStatus.NOT_FOUND} else None,
            )
        if body["success"] is not True or reply.status != HTTPStatus.OK:
            kind = "".join(json_text(error.get("__type"), 60) for error in json_objects([body.get("error")]))
            raise _failure(reply, _BY_ERROR_TYPE.get(kind), kind)
        if not isinstance(result := body.get("result"), dict):
            raise CatalogueFailed(SubscriptionFailureCode.NOT_CKAN)
        return result

    def _get(self, target: str, max_bytes: int) -> CkanResponse:
        """Send a GET request. Redirects are followed here, so that the transport checks every URL."""
        url = f"{self._site}/"
        for _request in range(MAX_REDIRECTS + 1):
            if (seconds := self._deadline - time.monotonic()) <= 0:
                raise CatalogueFailed(SubscriptionFailureCode.TIMEOUT)
            try:
                url = encode_url(urljoin(url, target))
            except (ValueError, CatalogueFailed) as error:
                raise CatalogueFailed(SubscriptionFailureCode.ADDRESS_FORBIDDEN) from error
            reply = self._transport(url, min(max_bytes, self._bytes_left), seconds)
            self._bytes_left -= len(reply.body)
            if reply.status not in _REDIRECTS or not reply.location:
                return reply
            target = reply.location
        raise CatalogueFailed(SubscriptionFailureCode.REDIRECTS)


def _failure(reply: CkanResponse, failure: SubscriptionFailureCode | None = None, detail: str = "") -> CatalogueFailed:
    """Return the error for a failed response. Unless `failure` is given, the HTTP status decides."""
    other = (
        SubscriptionFailureCode.SERVER_ERROR
        if reply.status >= HTTPStatus.INTERNAL_SERVER_ERROR
        else SubscriptionFailureCode.REJECTED
    )
    failure = failure or _BY_STATUS.get(reply.status, other)
    return CatalogueFailed(failure, f"HTTP {reply.status} {detail}".strip(), retry_after=reply.retry_after)

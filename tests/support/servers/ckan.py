"""A stand-in for a CKAN site on loopback, written from the documentation of the Action API.

`python -m tests.support.servers.ckan FOLDER [PORT]` serves each CSV file of a folder as a dataset, and shows edits at once.
An optional `catalogue.csv` describes the files in the columns file, title, publisher and modified.
"""

from __future__ import annotations

import csv
import io
import json
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, unquote, urlsplit

from typing_extensions import override

LOOPBACK = frozenset({"127.0.0.1"})
PUBLISHER = "สำนักงานสถิติจังหวัดลำปาง"


@dataclass
class Response:
    """A response of the mock. A header with the value None is omitted."""

    status: int
    body: bytes = b""
    headers: dict[str, str | None] = field(default_factory=dict)


def success(result: object) -> Response:
    """Return the response of an action that has succeeded."""
    return Response(200, json.dumps({"help": "", "success": True, "result": result}).encode())


def error(status: int, kind: str) -> Response:
    """Return the response of an action that has failed."""
    return Response(status, json.dumps({"success": False, "error": {"__type": kind, "message": kind}}).encode())


class CkanSite(ThreadingHTTPServer):
    """The site. `overrides` replaces the response for an action or a file name."""

    def __init__(self, port: int = 0, prefix: str = "") -> None:
        super().__init__(("127.0.0.1", port), _Handler)
        self.prefix = prefix
        self.url = f"http://127.0.0.1:{self.server_port}{prefix}"
        self.packages: dict[str, dict[str, Any]] = {}
        self.files: dict[str, bytes] = {}
        self.overrides: dict[str, Response] = {}
        self.requests: list[tuple[str, dict[str, str]]] = []
        self.before_request: Callable[[], object] = lambda: None
        self.rows_max = 100
        self.estimated_total: int | None = None

    def resource(self, name: str, content: str | bytes = b"", **fields: object) -> dict[str, Any]:
        """Store a file, and return its metadata."""
        key = str(fields.get("id", f"resource-{len(self.files)}"))
        self.files[key] = content.encode() if isinstance(content, str) else content
        url = f"{self.url}/resource/{key}/download/{name}"
        return {"id": key, "name": name, "url": url, "format": name.rpartition(".")[2].upper(), **fields}

    def publish(self, name: str, *resources: dict[str, Any], **fields: object) -> str:
        """Add or replace a dataset, and return the address of its page."""
        self.packages[name] = {
            "id": f"id-{name}",
            "name": name,
            "title": name,
            "organization": {"title": PUBLISHER},
            "metadata_modified": "2024-03-29T18:30:00.123456",
            "resources": list(resources),
            **fields,
        }
        return f"{self.url}/dataset/{name}"

    def publish_folder(self, folder: Path) -> None:
        """Publish the CSV files of a folder. Every second one is available only from the DataStore."""
        index = folder / "catalogue.csv"
        rows = csv.DictReader(io.StringIO(index.read_text("utf-8-sig") if index.exists() else ""))
        described = {row["file"]: row for row in rows}
        for number, path in enumerate(sorted(set(folder.glob("*.csv")) - {index})):
            kind = "datastore" if number % 2 else "upload"
            self.publish(path.stem, self.resource(path.name, path.read_bytes(), id=path.stem, url_type=kind))
            if row := described.get(path.name):
                self.packages[path.stem].update(
                    title=row["title"], organization={"title": row["publisher"]}, metadata_modified=row["modified"]
                )

    def respond(self, path: str, query: dict[str, str]) -> Response:
        """Answer one request."""
        folder, _slash, name = path.rpartition("/")
        self.requests.append((name, query))
        self.before_request()
        if name in self.overrides:
            return self.overrides[name]
        actions = {"package_show": self._show, "package_search": self._search, "datastore_search": self._records}
        if folder == f"{self.prefix}/api/3/action" and name in actions:
            return actions[name](query)
        if folder.endswith("/download") and (key := folder.split("/")[-2]) in self.files:
            return Response(200, self.files[key])
        return Response(404, b"<!DOCTYPE html><title>Not found</title>")

    def _show(self, query: dict[str, str]) -> Response:
        matches = [package for package in self.packages.values() if query.get("id") in (package["id"], package["name"])]
        return success(matches[0]) if matches else error(404, "Not Found Error")

    def _search(self, query: dict[str, str]) -> Response:
        matches = [
            package for _name, package in sorted(self.packages.items()) if query.get("q", "") in package["title"]
        ]
        start = int(query.get("start", 0))
        rows = min(int(query.get("rows", 10)), self.rows_max)
        return success({"count": len(matches), "results": matches[start : start + rows]})

    def _records(self, query: dict[str, str]) -> Response:
        if (content := self.files.get(query.get("resource_id", ""))) is None:
            return error(404, "Not Found Error")
        try:
            rows = csv.DictReader(io.StringIO(content.decode("utf-8-sig")))
        except UnicodeDecodeError:
            rows = csv.DictReader(io.StringIO(content.decode("cp874")))
        records = [{"_id": number, **row} for number, row in enumerate(rows, 1)]
        offset = int(query.get("offset", 0))
        limit = min(int(query.get("limit", 100)), self.rows_max)
        if offset and "sort" not in query:  # PostgreSQL promises no order without it.
            records.reverse()
        return success(
            {
                "fields": [{"id": name, "type": "text"} for name in ["_id", *(rows.fieldnames or ())]],
                "records": records[offset : offset + limit],
                "limit": limit,
                "total": self.estimated_total or len(records),
                "total_was_estimated": self.estimated_total is not None,
            }
        )


class _Handler(BaseHTTPRequestHandler):
    server: CkanSite

    def do_GET(self) -> None:
        parts = urlsplit(self.path)
        response = self.server.respond(unquote(parts.path), dict(parse_qsl(parts.query)))
        self.send_response(response.status)
        for name, value in {"Content-Length": str(len(response.body)), **response.headers}.items():
            if value is not None:
                self.send_header(name, value.encode().decode("latin-1"))
        with suppress(OSError):  # The client may have reached a limit.
            self.end_headers()
            self.wfile.write(response.body)

    @override
    def log_message(self, format: str, *args: Any) -> None:
        pass


@contextmanager
def ckan_site(prefix: str = "") -> Iterator[CkanSite]:
    """Run a site in a thread."""
    with CkanSite(prefix=prefix) as site:
        threading.Thread(target=site.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield site
        finally:
            site.shutdown()


if __name__ == "__main__":
    served = CkanSite(int(sys.argv[2]) if sys.argv[2:] else 0)
    served.before_request = lambda: served.publish_folder(Path(sys.argv[1]))
    sys.stdout.write(f"{served.url}\n")
    sys.stdout.flush()
    served.serve_forever()

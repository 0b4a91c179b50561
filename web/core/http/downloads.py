"""Builds the responses that browsers save as files."""

from __future__ import annotations

import re
from typing import IO, Final
from urllib.parse import quote

from flask import Response, request
from werkzeug.wsgi import wrap_file

from saanphaen.workflows.core.files.kinds import XLSX
from saanphaen.workflows.core.spreadsheets import ExportSheet, as_csv, as_workbook

_UNSAFE: Final = re.compile(r"[^A-Za-z0-9._-]+")


def download(
    content: bytes | IO[bytes], name: str, media_type: str, *, ascii_name: str = "", inline: bool = False
) -> Response:
    """Return bytes or an open file, which is streamed and closed, as a download.

    Clients that lack RFC 8187 use `ascii_name` in place of a Thai name. With `inline`, the browser shows the file.
    """
    if isinstance(content, bytes):
        response = Response(content, mimetype=media_type)
    else:
        response = Response(wrap_file(request.environ, content), mimetype=media_type, direct_passthrough=True)
    fallback = _UNSAFE.sub("_", ascii_name or name)
    encoded = "" if fallback == name else f"; filename*=UTF-8''{quote(name, safe='')}"
    response.headers["Content-Disposition"] = f"{'inline' if inline else 'attachment'}; filename={fallback}{encoded}"
    return response


def download_sheet(sheet: ExportSheet, file_format: str) -> Response:
    """Return a table as a CSV download for the format `csv`, and otherwise as XLSX."""
    if file_format == "csv":
        return download(as_csv(sheet), f"{sheet.name}.csv", "text/csv")
    return download(as_workbook([sheet]), f"{sheet.name}.xlsx", XLSX)


def continues_download() -> bool:
    """Return whether the request asks for a later part of a file, as PDF viewers and resumed downloads do."""
    return request.range is not None and request.range.ranges[0][0] != 0


def is_download(response: Response) -> bool:
    """Return whether a response delivers a file rather than a page."""
    return "Content-Disposition" in response.headers

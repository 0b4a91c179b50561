"""Writes the IP addresses of requests to daily files, if the operator has chosen whose, and says which are kept.

The application does this instead of the proxy, because only it can tell staff from citizens. A line names the route's
pattern, such as `/plans/<path:key>`, so no query, Referer or secret in a path can reach it.
"""

from __future__ import annotations

import datetime as dt
import ipaddress
import mmap
import os
import re
from contextlib import suppress
from dataclasses import dataclass
from functools import lru_cache, partial
from pathlib import Path
from typing import Final

import orjson
from flask import Flask, Response, g, request

from saanphaen.engine import SystemClock
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.http.public_site import is_public_site_request
from saanphaen.web.core.runtime.logs import UNLOGGED_ENDPOINTS, log, signed_in_account

RETENTION_DAYS: Final = 90
_FOLDER: Final = "address-log"
_FILE_NAME: Final = re.compile(r"\d{4}-\d\d-\d\d-.*\.log\Z")  # such as 2027-01-04-web1.log
_METHODS: Final = frozenset({"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"})
_VISITOR_MARK: Final = b'"account":null'


@dataclass(frozen=True, slots=True)
class KeptAddresses:
    """What the privacy notice must say about IP addresses. A visitor is anybody who is not signed in."""

    logs_visitors: bool = False
    visitors_last_logged_on: dt.date | None = None  # set if they are logged no longer, but files of that time remain
    has_only_staff: bool = False


def install_address_log(app: Flask, settings: Settings) -> None:
    """Log the address of each request that the setting covers."""
    if settings.address_log != "nobody":
        app.after_request(partial(_log_address, settings))


def expired_address_logs(data_dir: Path, now: dt.datetime) -> list[Path]:
    """Return the files whose last possible line is older than the retention period."""
    first_kept = str(now.astimezone(dt.UTC).date() - dt.timedelta(days=RETENTION_DAYS))
    return [path for path in _log_files(data_dir) if path.name < first_kept]


def kept_addresses(settings: Settings) -> KeptAddresses:
    """Return whose addresses are being logged, or remain in the files of an earlier setting."""
    if settings.address_log == "everybody":
        return KeptAddresses(logs_visitors=True)
    newest_first = sorted(_log_files(settings.data_dir), reverse=True)
    for path in newest_first:
        with suppress(FileNotFoundError):  # The worker has just deleted it.
            if _has_visitors(path, path.stat().st_size):
                return KeptAddresses(visitors_last_logged_on=dt.date.fromisoformat(path.name[:10]))
    return KeptAddresses(has_only_staff=settings.address_log == "staff" or bool(newest_first))


def _log_files(data_dir: Path) -> list[Path]:
    return [path for path in (data_dir / _FOLDER).glob("*") if _FILE_NAME.match(path.name)]


@lru_cache(maxsize=4096)  # A file only grows, so its size identifies its content.
def _has_visitors(path: Path, size: int) -> bool:
    if size == 0:
        return False
    with path.open("rb") as file, mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ) as content:
        return content.find(_VISITOR_MARK) >= 0


def _log_address(settings: Settings, response: Response) -> Response:
    # Staff who use the public site do so as citizens, so a comment is never linked to an account.
    account = None if is_public_site_request(request) else signed_in_account()
    if request.endpoint in UNLOGGED_ENDPOINTS or (account is None and settings.address_log == "staff"):
        return response
    now = SystemClock().now().astimezone(dt.UTC)  # The demo's clock must not affect this log.
    line = {
        "time": now.isoformat(timespec="milliseconds"),
        "address": _valid_address(request.remote_addr),
        "account": account,
        "method": request.method if request.method in _METHODS else None,
        "route": None if request.url_rule is None else request.url_rule.rule,
        "status": response.status_code,
        "request_id": g.get("request_id"),
    }
    # Each machine has its own file, because appending is not atomic on a shared folder.
    path = settings.data_dir / _FOLDER / f"{now.date()}-{os.uname().nodename}.log"
    try:
        _append(path, orjson.dumps(line, option=orjson.OPT_APPEND_NEWLINE))
    except OSError as error:
        log.warning("address_not_logged", kind=type(error).__name__)
    return response


def _valid_address(text: str | None) -> str | None:
    """Return an IP address without its zone, or None for any other text, which a forged header could supply."""
    with suppress(ValueError):
        return str(ipaddress.ip_address((text or "").partition("%")[0]))
    return None


def _append(path: Path, line: bytes) -> None:
    """Add a line with one write, so that the lines of several processes do not mix."""
    path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    descriptor = os.open(path, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o600)
    try:
        os.write(descriptor, line)
    finally:
        os.close(descriptor)

"""Checks that the web server is running, and that it can be reached at the site URL."""

from __future__ import annotations

import json
import ssl
from http.client import HTTPConnection, HTTPException
from typing import Final
from urllib.parse import urlsplit

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.web.administration.operations.restart_advice import how_to_start_web_server
from saanphaen.web.cli.doctor.findings import DoctorFinding, failing, good, warning
from saanphaen.web.core.config.service_files import runs_only_workers
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.outbound.host_resolution import is_local_only_url
from saanphaen.web.core.outbound.http_client import CertificateRejected, HttpResponse, NoAnswer, request
from saanphaen.web.core.text.certificates import describe_certificate_problem

_CONNECT_TIMEOUT: Final = 5  # seconds
_RECONNECT_SECONDS: Final = 15  # extra time for the web server to ping an unresponsive database and reconnect
_MAX_RESPONSE_BYTES: Final = 10_000


def website(settings: Settings) -> DoctorFinding:
    """Request the local web server's health endpoint, allowing time for it to detect a hanging database."""
    host = settings.local_host
    url_host = f"[{host}]" if ":" in host else host
    placeholders = {"address": f"http://{url_host}:{settings.port}"}
    connection = HTTPConnection(host, settings.port, timeout=_CONNECT_TIMEOUT)
    try:
        connection.connect()
        connection.sock.settimeout(_response_timeout(settings))
        connection.request("GET", "/healthz")
        body = connection.getresponse().read(_MAX_RESPONSE_BYTES)
    except (OSError, HTTPException) as error:
        if runs_only_workers(settings.own_file):
            return good("website", _l("This machine only runs workers. The web server runs elsewhere."), **placeholders)
        message = _l(
            "The web server is not responding at %(address)s. %(how)s",
            how=how_to_start_web_server(settings),
            **placeholders,
        )
        return failing("website", message, kind=type(error).__name__, **placeholders)
    finally:
        connection.close()
    if not _is_health_response(body):
        message = _l(
            "Another program is responding at %(address)s instead of the web server: see SAANPHAEN_PORT.",
            **placeholders,
        )
        return failing("website", message, **placeholders)
    if str(json.loads(body).get("reason")).startswith("database_"):
        message = _l(
            "The web server is running at %(address)s but cannot use the database: see “database”. If that check "
            "passes, restart the web server to refresh its settings and connections.",
            **placeholders,
        )
        return failing("website", message, **placeholders)
    return good("website", _l("The web server is responding at %(address)s.", **placeholders), **placeholders)


def site_url(settings: Settings) -> DoctorFinding:
    """Check that Saanphaen responds at the site URL, which users open and which links point to."""
    placeholders = {"address": settings.site_url}
    if not settings.site_url:
        return good("site_url", _l("No site URL is set, so messages contain no links."))
    if is_local_only_url(settings.site_url):
        message = _l(
            "Links lead to %(address)s, which works only on this machine: see SAANPHAEN_SITE_URL.", **placeholders
        )
        return warning("site_url", message)
    if runs_only_workers(settings.own_file):
        return good("site_url", _l("Links lead to %(address)s.", **placeholders))
    try:
        response = _request_health(settings.site_url, _response_timeout(settings))
    except NoAnswer as error:
        return _diagnose_no_response(settings.site_url, error)
    if not _is_health_response(response.body):
        message = _l(
            "Something other than Saanphaen is responding at %(address)s (%(status)s): check nginx.",
            status=response.status,
            **placeholders,
        )
        return failing("site_url", message, status=response.status)
    return good("site_url", _l("Links lead to %(address)s, where the web server is responding.", **placeholders))


def _response_timeout(settings: Settings) -> float:
    return settings.database_patience.total_seconds() + _RECONNECT_SECONDS


def _request_health(site_url: str, timeout: float) -> HttpResponse:
    host = (urlsplit(site_url).hostname or "").rstrip(".")
    url = f"{site_url.rstrip('/')}/healthz"
    # An outbound proxy would hide a refused connection and could replace the certificate.
    return request(
        "GET", url, allowed={host}, timeout=timeout, total_timeout=timeout + _CONNECT_TIMEOUT, use_proxy=False
    )


def _diagnose_no_response(url: str, error: NoAnswer) -> DoctorFinding:
    """Distinguish a bad certificate, a refused connection, and a site that may be reachable only from outside."""
    if isinstance(error, CertificateRejected):
        why = LazyString(describe_certificate_problem, error.answer)
        message = _l("Browsers may warn about %(address)s. %(why)s", address=url, why=why)
        return warning("site_url", message, kind=ssl.SSLCertVerificationError.__name__, reason=error.answer)
    kind = str(error)
    if kind == ConnectionRefusedError.__name__:
        message = _l(
            "Nothing is responding at %(address)s, so nobody can use the site: check that nginx is running.",
            address=url,
        )
        return failing("site_url", message, kind=kind)
    message = _l(
        "This machine cannot reach %(address)s. Try from another machine: if that also fails, the site is down.",
        address=url,
    )
    return warning("site_url", message, kind=kind)


def _is_health_response(body: bytes) -> bool:
    try:
        health = json.loads(body)
    except ValueError:
        return False
    return isinstance(health, dict) and "status" in health

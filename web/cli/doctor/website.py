"""What the doctor asks the pages: whether they run, and whether people reach them at the address that they type."""

from __future__ import annotations

import json
import ssl
from http.client import HTTPConnection, HTTPException
from typing import Final
from urllib.parse import urlsplit

from flask_babel import lazy_gettext as _l

from web.administration.operations.restart_advice import how_to_start_the_pages
from web.cli.doctor.findings import Finding, failing, good, warning
from web.core.config.service_files import is_for_workers_alone
from web.core.config.settings import Settings
from web.core.outbound.host_resolution import opens_here_only
from web.core.outbound.http_client import Answer, NoAnswer, request

_PATIENCE: Final = 5  # seconds
_TO_FIND_SILENCE: Final = 15  # seconds more, in which the pages greet a silent database and call it anew
_LONGEST: Final = 10_000  # bytes of an answer
_EVERYWHERE: Final = {"0.0.0.0": "127.0.0.1", "::": "::1"}  # noqa: S104 - who listens everywhere is asked here


def website(settings: Settings) -> Finding:
    """Ask the pages of this machine for a sign of life; beside a database that hangs they take their time to say so."""
    host = _EVERYWHERE.get(settings.host, settings.host)
    told = {"address": f"http://{f'[{host}]' if ':' in host else host}:{settings.port}"}
    line = HTTPConnection(host, settings.port, timeout=_PATIENCE)
    try:
        line.connect()
        line.sock.settimeout(_time_to_answer(settings))
        line.request("GET", "/healthz")
        said = line.getresponse().read(_LONGEST)
    except (OSError, HTTPException) as error:
        if is_for_workers_alone(settings.own_file):
            return good("website", _l("This machine only runs workers. The web server runs elsewhere."), **told)
        words = _l(
            "The web server is not responding at %(address)s. %(how)s", how=how_to_start_the_pages(settings), **told
        )
        return failing("website", words, kind=type(error).__name__, **told)
    finally:
        line.close()
    if not _is_ours(said):
        words = _l(
            "Another program is responding at %(address)s instead of the web server: see SAANPHAEN_PORT.", **told
        )
        return failing("website", words, **told)
    if str(json.loads(said).get("reason")).startswith("database_"):
        words = _l(
            "The web server is running at %(address)s but cannot use the database: see “database”. If that check "
            "passes, restart the web server to refresh its settings and connections.",
            **told,
        )
        return failing("website", words, **told)
    return good("website", _l("The web server is responding at %(address)s.", **told), **told)


def site_url(settings: Settings) -> Finding:
    """Ask the address that people type, to which links lead, too: where nothing answers, nobody gets in."""
    told = {"address": settings.site_url}
    if not settings.site_url:
        return good("site_url", _l("No site URL is set, so messages contain no links."))
    if opens_here_only(settings.site_url):
        words = _l("Links lead to %(address)s, which works only on this machine: see SAANPHAEN_SITE_URL.", **told)
        return warning("site_url", words)
    if is_for_workers_alone(settings.own_file):
        return good("site_url", _l("Links lead to %(address)s.", **told))
    try:
        said = _ask(settings.site_url, _time_to_answer(settings))
    except NoAnswer as error:
        return _silent(settings.site_url, str(error))
    if not _is_ours(said.body):
        words = _l(
            "Something other than Saanphaen is responding at %(address)s (%(status)s): check nginx.",
            status=said.status,
            **told,
        )
        return failing("site_url", words, status=said.status)
    return good("site_url", _l("Links lead to %(address)s, where the web server is responding.", **told))


def _time_to_answer(settings: Settings) -> float:
    return settings.database_patience.total_seconds() + _TO_FIND_SILENCE


def _ask(site_url: str, patience: float) -> Answer:
    host = (urlsplit(site_url).hostname or "").rstrip(".")
    address = f"{site_url.rstrip('/')}/healthz"
    # An outbound proxy would hide a refused connection and could replace the certificate.
    return request(
        "GET", address, allowed={host}, patience=patience, whole_patience=patience + _PATIENCE, use_proxy=False
    )


def _silent(address: str, kind: str) -> Finding:
    """Tell silence from a certificate that browsers warn of, and from a name that leads here only from outside."""
    if kind == ssl.SSLCertVerificationError.__name__:
        words = _l(
            "Browsers will warn about the certificate at %(address)s: it has expired, is for another name, or is not "
            "trusted. Replace it.",
            address=address,
        )
        return warning("site_url", words, kind=kind)
    if kind == ConnectionRefusedError.__name__:
        words = _l(
            "Nothing is responding at %(address)s, so nobody can use the site: check that nginx is running.",
            address=address,
        )
        return failing("site_url", words, kind=kind)
    words = _l(
        "This machine cannot reach %(address)s. Try from another machine: if that also fails, the site is down.",
        address=address,
    )
    return warning("site_url", words, kind=kind)


def _is_ours(said: bytes) -> bool:
    try:
        found = json.loads(said)
    except ValueError:
        return False
    return isinstance(found, dict) and "status" in found

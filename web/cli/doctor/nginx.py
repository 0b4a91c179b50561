"""Checks whether the nginx configuration on this machine logs more about visitors than the privacy notice says."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.web.cli.doctor.findings import DoctorFinding, good, warning
from saanphaen.web.core.config.settings import Settings

FOLDER: Final = Path("/etc/nginx")
_SITE: Final = "conf.d/saanphaen.conf"
_DEFAULT_SITES: Final = ("sites-enabled/default", "conf.d/default.conf")
# Matches a log variable that says nothing about the visitor, such as `request_time`, but not `remote_addr`.
_HARMLESS: Final = re.compile(
    r"time_(iso8601|local)|msec|request_(id|method|time|length)|saanphaen_section|status|(body_)?bytes_sent|scheme"
    r"|server_(name|port|protocol)|ssl_(protocol|cipher)|upstream_(addr|status|(connect|header|response)_time)"
)
_ADDRESSES: Final = frozenset({"remote_addr", "remote_port", "realip_remote_addr"})


def nginx_logs(settings: Settings) -> Iterator[DoctorFinding]:
    """Check the files that the deployment guide names. Without Saanphaen's own file, there is no finding."""
    if not (site := _directives(FOLDER / _SITE)):
        return
    formats = re.findall(r"\blog_format\s+saanphaen\s((?:'[^']*'|\"[^\"]*\"|[^;])+)", site)
    variables = {name for name in re.findall(r"\$\{?(\w+)", " ".join(formats)) if not _HARMLESS.fullmatch(name)}
    allowed = _ADDRESSES if settings.address_log == "everybody" else frozenset()
    # An earlier configuration has `access_log off`, but only for some locations.
    if _logs_visitors(site) or not formats or variables - allowed:
        message = _l(
            "nginx logs more than the privacy notice says, such as IP addresses or secret URLs. Replace %(file)s with "
            "the output of `saanphaen init --print nginx`, then reload nginx. To log addresses, set "
            "SAANPHAEN_ADDRESS_LOG instead.",
            file=str(FOLDER / _SITE),
        )
        yield warning("nginx_logs", message, file=str(FOLDER / _SITE))
    else:
        yield good("nginx_logs", _l("Saanphaen's nginx configuration logs no more than the privacy notice says."))
    for path in (FOLDER / name for name in _DEFAULT_SITES):
        if (default := _directives(path)) and _logs_visitors(default):
            message = _l(
                "nginx's default site can log visitors' IP addresses. Remove %(file)s, then reload nginx.",
                file=str(path),
            )
            yield warning("nginx_default_site", message, file=str(path))


def _directives(path: Path) -> str:
    """Return a file's text without comments, or an empty string if the file cannot be read."""
    try:
        return re.sub(r"(?<![^\s;])#.*", "", path.read_text(encoding="utf-8", errors="replace")).strip()
    except OSError:
        return ""


def _logs_visitors(site: str) -> bool:
    """Return whether a site logs visitors. A site without log directives inherits nginx's full logging."""
    access = re.findall(r"\baccess_log\s+([^;]+)", site)
    is_anonymous = bool(access) and all(re.match(r"off\s*$|\S+\s+saanphaen\b", directive) for directive in access)
    return not is_anonymous or set(re.findall(r"\berror_log\s+([^\s;]+)", site)) != {"/dev/null"}

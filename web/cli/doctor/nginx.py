"""Checks whether the nginx configuration on this machine logs visitors' IP addresses and secret URLs."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Final

from flask_babel import lazy_gettext as _l

from web.cli.doctor.findings import DoctorFinding, good, warning

FOLDER: Final = Path("/etc/nginx")
_SITE: Final = "conf.d/saanphaen.conf"
_DEFAULT_SITES: Final = ("sites-enabled/default", "conf.d/default.conf")


def nginx_logs() -> Iterator[DoctorFinding]:
    """Check the files that the deployment guide names. Without Saanphaen's own file, there is no finding."""
    if not (site := _directives(FOLDER / _SITE)):
        return
    # An earlier configuration has `access_log off`, but only for some locations.
    if _logs_visitors(site) or not re.search(r"\blog_format\s+saanphaen\b", site):
        message = _l(
            "nginx logs visitors' IP addresses and secret URLs. Replace %(file)s with the output of "
            "`saanphaen init --print nginx`, then reload nginx.",
            file=str(FOLDER / _SITE),
        )
        yield warning("nginx_logs", message, file=str(FOLDER / _SITE))
    else:
        yield good("nginx_logs", _l("Saanphaen's nginx configuration logs no IP addresses."))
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

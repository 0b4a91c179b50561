"""Explains why the database cannot be used: it is stopped, it hangs, or it denies access."""

from __future__ import annotations

import shlex
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.engine import DatabaseUnavailable
from saanphaen.web.cli.doctor.findings import DoctorFinding, failing
from saanphaen.web.core.config.databases import sqlite_file
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.config.system_user import effective_user_name

_TIMEOUT_MARKERS: Final = ("timeout", "Expected an answer")  # from the driver or server, and from the engine
_SERVER_ERROR_PREFIX: Final = "FATAL:"


def diagnose_access_error(settings: Settings, error: Exception) -> DoctorFinding:
    """Return a finding that explains a database error and how to fix it."""
    if isinstance(error, DatabaseUnavailable) and error.facts.get("reason") == "encoding":
        message = _l("The database does not use the encoding UTF8: see docs/administration/installation.md.")
        return failing("database", message, kind=type(error).__name__, cause="encoding")
    if isinstance(error, DatabaseUnavailable) and error.facts.get("reason") == "driver":
        message = _l("The driver of PostgreSQL is not installed: install saanphaen[postgres].")
        return failing("database", message, kind=type(error).__name__, cause="driver")
    path = sqlite_file(settings.database_url)
    if path is None:
        underlying_error = error.__cause__ or error
        driver_error = getattr(underlying_error, "orig", None) or underlying_error
        cause, message = _classify_server_error(str(driver_error))
        return failing("database", message, kind=type(error).__name__, cause=cause)
    if not isinstance(error, DatabaseUnavailable) or error.facts.get("reason") != "not_allowed":
        message = _l("The database is not responding: see its file, which SAANPHAEN_DATABASE_URL names, and the disk.")
        return failing("database", message, kind=type(error).__name__)
    placeholders = {"file": str(path.absolute()), "account": effective_user_name()}
    quoted_folder = shlex.quote(str(path.absolute().parent))
    quoted_file = shlex.quote(placeholders["file"])
    placeholders["command"] = f"chown {placeholders['account']}: {quoted_folder} {quoted_file}*"
    message = _l(
        "The account %(account)s may not read and write the database %(file)s and its folder. As root: `%(command)s`",
        **placeholders,
    )
    return failing("database", message)


def _classify_server_error(error_text: str) -> tuple[str, LazyString]:
    """Return a cause code and advice for a PostgreSQL connection error."""
    if "password" in error_text:
        return "password", _l(
            "The database server rejects the user name or password: correct them in SAANPHAEN_DATABASE_URL."
        )
    if _SERVER_ERROR_PREFIX in error_text:
        reason = error_text.partition(_SERVER_ERROR_PREFIX)[2].strip().partition("\n")[0]
        return "refused", _l("The database server is running but denies access: %(why)s", why=reason)
    if any(marker in error_text for marker in _TIMEOUT_MARKERS):
        return "silent", _l(
            "The database server is not responding: it is hung, overloaded or unreachable. Check its machine and its "
            "log."
        )
    return "stopped", _l(
        "The database is not responding. On its server, “systemctl start postgresql” starts it; without systemd, "
        "“pg_ctlcluster 15 main start” does. If it runs, see host and port in SAANPHAEN_DATABASE_URL."
    )

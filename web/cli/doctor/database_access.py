"""Why the database cannot be used: it is stopped, it hangs, or it runs and does not let this installation in."""

from __future__ import annotations

import shlex
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from engine import DatabaseUnavailable
from web.cli.doctor.findings import Finding, failing
from web.core.config.databases import sqlite_file
from web.core.config.settings import Settings
from web.core.config.system_user import own_account

_HANGS: Final = ("timeout", "Expected an answer")  # of the driver and the server; of our own connections
_SAID_BY_THE_SERVER: Final = "FATAL:"


def shut_out(settings: Settings, error: Exception) -> Finding:
    """Tell why the database could not be asked, and what mends that."""
    path = sqlite_file(settings.database_url)
    if path is None:
        cause, words = _of_a_server(str(getattr(error.__cause__ or error, "orig", None) or error.__cause__ or error))
        return failing("database", words, kind=type(error).__name__, cause=cause)
    if not isinstance(error, DatabaseUnavailable) or error.facts.get("reason") != "not_allowed":
        words = _l("The database is not responding: see its file, which SAANPHAEN_DATABASE_URL names, and the disk.")
        return failing("database", words, kind=type(error).__name__)
    told = {"file": str(path.absolute()), "account": own_account()}
    told["command"] = (
        f"chown {told['account']}: {shlex.quote(str(path.absolute().parent))} {shlex.quote(told['file'])}*"
    )
    words = _l(
        "The account %(account)s may not read and write the database %(file)s and its folder. As root: `%(command)s`",
        **told,
    )
    return failing("database", words)


def _of_a_server(said: str) -> tuple[str, LazyString]:
    if "password" in said:
        return "password", _l(
            "The database server rejects the user name or password: correct them in SAANPHAEN_DATABASE_URL."
        )
    if _SAID_BY_THE_SERVER in said:
        why = said.partition(_SAID_BY_THE_SERVER)[2].strip().partition("\n")[0]
        return "refused", _l("The database server is running but denies access: %(why)s", why=why)
    if any(sign in said for sign in _HANGS):
        return "silent", _l(
            "The database server is not responding: it is hung, overloaded or unreachable. Check its machine and its "
            "log."
        )
    return "stopped", _l(
        "The database is not responding. On its server, “systemctl start postgresql” starts it; without systemd, "
        "“pg_ctlcluster 15 main start” does. If it runs, see host and port in SAANPHAEN_DATABASE_URL."
    )

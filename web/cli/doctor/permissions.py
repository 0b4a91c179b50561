"""Checks the service account's file permissions, and suggests the commands that fix them."""

from __future__ import annotations

import os
import stat
from collections.abc import Iterator
from pathlib import Path
from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.web.cli.doctor.findings import DoctorFinding, failing, good
from saanphaen.web.core.config.system_user import effective_user_name, permission_fix_command

_CERTIFICATE_VARIABLES: Final = ("REQUESTS_CA_BUNDLE", "SSL_CERT_FILE", "PGSSLROOTCERT", "PGSSLCERT", "PGSSLKEY")
"""The environment variables that point libraries to certificate and key files."""


def check_access(check: str, path: Path, *, must_own: bool = False) -> DoctorFinding | None:
    """Return a finding if the current account may not use an existing path, and otherwise None.

    Set `must_own` for paths that the account should own: private keys, and folders to which it writes.
    """
    command = permission_fix_command(path, as_owner=must_own)
    if not command:
        return None
    placeholders = {"account": effective_user_name(), "file": str(path), "command": command}
    return failing(
        check,
        _l("The account %(account)s may not use %(file)s. As root: `%(command)s`", **placeholders),
        **placeholders,
    )


def check_secret_mode(check: str, path: Path, *, mode: int) -> DoctorFinding | None:
    """Return a finding if a secret file gives its group or others more permissions than `mode` allows."""
    if not stat.S_IMODE(path.stat().st_mode) & (stat.S_IRWXG | stat.S_IRWXO) & ~mode:
        return None
    placeholders = {"file": str(path), "command": f"chmod {mode:o} {path}"}
    return failing(
        check, _l("Others may read the secrets in %(file)s. As root: `%(command)s`", **placeholders), **placeholders
    )


def certificates() -> Iterator[DoctorFinding]:
    """Check the certificate files that the environment names for identity providers and the database."""
    for name in _CERTIFICATE_VARIABLES:
        if not (file_name := os.environ.get(name)):
            continue
        path = Path(file_name)
        finding = check_access("certificates", path)
        if finding is None and not path.exists():
            finding = failing(
                "certificates", _l("%(name)s names %(file)s, but it is not there.", name=name, file=file_name)
            )
        yield finding or good("certificates", _l("%(file)s (%(name)s) can be read.", name=name, file=file_name))

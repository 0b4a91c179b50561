"""What the account of the service may not use on the disk, with the command that mends it."""

from __future__ import annotations

import os
import stat
from collections.abc import Iterator
from pathlib import Path
from typing import Final

from flask_babel import lazy_gettext as _l

from web.cli.doctor.findings import Finding, failing, good
from web.core.config.system_user import mending, own_account

_CERTIFICATES: Final = ("REQUESTS_CA_BUNDLE", "SSL_CERT_FILE", "PGSSLROOTCERT", "PGSSLCERT", "PGSSLKEY")
"""Variables by which libraries are told of files with certificates, and of the key of one."""


def denied(check: str, path: Path, *, own: bool = False) -> Finding | None:
    """Return a finding where the present account may not use what is there, None where it may.

    What is its `own` are keys, which nobody else reads, and folders to which it writes.
    """
    command = mending(path, own=own)
    if not command:
        return None
    told = {"account": own_account(), "file": str(path), "command": command}
    return failing(check, _l("The account %(account)s may not use %(file)s. As root: `%(command)s`", **told), **told)


def shown_to_others(check: str, path: Path, *, mode: int) -> Finding | None:
    """Return a finding where more people may read a secret than this mode says."""
    if not stat.S_IMODE(path.stat().st_mode) & (stat.S_IRWXG | stat.S_IRWXO) & ~mode:
        return None
    told = {"file": str(path), "command": f"chmod {mode:o} {path}"}
    return failing(check, _l("Others may read the secrets in %(file)s. As root: `%(command)s`", **told), **told)


def certificates() -> Iterator[Finding]:
    """Look at the certificates that the environment names for providers and the database."""
    for name in _CERTIFICATES:
        if not (named := os.environ.get(name)):
            continue
        path = Path(named)
        found = denied("certificates", path)
        if found is None and not path.exists():
            found = failing("certificates", _l("%(name)s names %(file)s, but it is not there.", name=name, file=named))
        yield found or good("certificates", _l("%(file)s (%(name)s) can be read.", name=name, file=named))

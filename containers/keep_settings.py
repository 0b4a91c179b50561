"""Adds the settings that a compose.yaml of 1.1.0 gave its containers to the settings file.

It runs in a container of that compose.yaml, so it sees each value exactly as the services did.
"""

from __future__ import annotations

import os
import re
import sys
from pathlib import Path
from typing import Final

from saanphaen.web.core.config.settings_file import format_setting_line, read_file
from saanphaen.web.core.runtime.prebuilt import write_atomically

SETTINGS: Final = Path(os.environ["SAANPHAEN_SETTINGS"])
# Such as SAANPHAEN_SMTP_URL, PGSSLMODE and https_proxy.
SETTING_NAME: Final = re.compile(r"SAANPHAEN_\w+|PG\w+|(?i:\w+_proxy)|SSL_CERT_FILE|REQUESTS_CA_BUNDLE")
SET_BY_CONTAINER: Final = re.compile(r"SAANPHAEN_(SETTINGS|HOST|PORT|DATA_DIR|BACKUP_DIR)")


def main() -> None:
    """Append each setting that the file lacks or has with another value. A name's last line applies."""
    given = dict(os.environ)
    if given.get("DATABASE_URL"):
        given.setdefault("SAANPHAEN_DATABASE_URL", given["DATABASE_URL"])
    stored = {name: setting.value for name, setting in read_file(SETTINGS).settings.items()}
    added = {
        name: value
        for name, value in sorted(given.items())
        if SETTING_NAME.fullmatch(name) and not SET_BY_CONTAINER.fullmatch(name) and stored.get(name) != value
    }
    lines = [SETTINGS.read_text("utf-8").rstrip("\n"), *map(format_setting_line, added, added.values()), ""]
    write_atomically(SETTINGS, "\n".join(lines).encode(), mode=0o600)
    sys.stdout.write(f"Added to {SETTINGS}: {', '.join(added) or 'nothing'}.\n")


if __name__ == "__main__":
    main()

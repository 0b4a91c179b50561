"""Where a machine keeps what starts its services, and what that says of it."""

from __future__ import annotations

import re
import sys
import zlib
from pathlib import Path
from typing import Final

from web.core.config.settings_file import MACHINE

SYSTEMD_RUNS: Final = Path("/run/systemd/system")  # there while systemd is the machine's first process (sd_booted)
UNITS: Final = Path("/etc/systemd/system")
CRON: Final = Path("/etc/cron.d/saanphaen")
CRON_ITSELF: Final = Path("/etc/init.d/cron")  # its folder for our file is there without it, too
CRON_PROCESSES: Final = frozenset({"cron", "crond"})  # of Debian, and elsewhere
BY_CRON: Final = "service cron start"
UNLESS_SYSTEMD: Final = "test -e /run/systemd/system || "
_NAMES_SETTINGS: Final = re.compile(r"--settings|SAANPHAEN_SETTINGS=")
_READ_BY_CRON: Final = re.compile(r"[\w-]+", re.ASCII)  # cron(8): it passes over names with a dot
_CALLED: Final = re.compile(r"^[^#].* (serve|worker)\b", re.MULTILINE)


def program_of(settings: Path) -> list[str]:
    """Return the command `saanphaen` of this installation, wherever it is called."""
    script = Path(sys.executable).with_name("saanphaen")
    start = [str(script)] if script.exists() else [sys.executable, "-m", "web.cli"]
    return [*start, *([] if settings == MACHINE else ["--settings", str(settings)])]


def is_of(own_file: Path | None, text: str) -> bool:
    """Tell whether a line of cron, or a unit, is of the installation with this settings file; None is the machine's."""
    if own_file is None and not _NAMES_SETTINGS.search(text):
        return True
    plain = re.sub(r"[\\%]%", "%", text)
    return re.search(rf"""[\s='"]{re.escape(str(own_file or MACHINE))}(?![^\s'"])""", plain) is not None


def is_unit_of(own_file: Path | None, name: str) -> bool:
    """Tell whether the unit of this name is of an installation; of one that cannot be read, the machine's."""
    return is_of(own_file, _text_of(UNITS / name))


def cron_lines(own_file: Path | None) -> list[str]:
    """Return the lines of cron's folder that start something of an installation."""
    files = [CRON] if own_file is None else sorted(CRON.parent.glob("*"))
    text = "\n".join(_text_of(file) for file in files if _READ_BY_CRON.fullmatch(file.name))
    return lines_of(own_file, text)


def lines_of(own_file: Path | None, table: str) -> list[str]:
    """Return those lines of a table of cron that count, and are of an installation."""
    lines = [line for line in table.splitlines() if not line.lstrip().startswith("#") and is_of(own_file, line)]
    return [line for line in lines if not (UNLESS_SYSTEMD in line and SYSTEMD_RUNS.is_dir())]


def cron_file_of(own_file: Path) -> Path:
    """Return where the lines of an installation in its own folder belong: under a name that no other one has."""
    return CRON.with_name(f"{CRON.name}-{zlib.crc32(bytes(own_file)):08x}")


def is_for_workers_alone(own_file: Path | None) -> bool:
    """Tell whether this machine starts workers and no pages: then others have the pages, and make the backups."""
    if SYSTEMD_RUNS.is_dir() and is_unit_of(own_file, "saanphaen-worker@.service"):
        enabled = {path.stem.partition("@")[0] for path in UNITS.glob("*.wants/saanphaen-*")}
        return "saanphaen-worker" in enabled and "saanphaen-web" not in enabled
    return set(_CALLED.findall("\n".join(cron_lines(own_file)))) == {"worker"}


def start_of_cron() -> str:
    """Return the command that starts cron, and brings it where it is missing."""
    return BY_CRON if CRON_ITSELF.exists() else f"apt-get install --yes cron logrotate && {BY_CRON}"


def _text_of(file: Path) -> str:
    try:
        return file.read_text("utf-8", "replace")
    except OSError:  # it is not there, or not for this account
        return ""

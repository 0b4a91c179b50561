"""Reads the systemd units and cron tables that start an installation's services.

`own_file` is the settings file of an installation, or None for the system-wide installation.
"""

from __future__ import annotations

import os
import re
import shutil
import sys
import zlib
from pathlib import Path
from typing import Final

from saanphaen.web.core.config.settings_file import MACHINE

SYSTEMD_RUNTIME_DIR: Final = Path("/run/systemd/system")  # exists if systemd is the init process (sd_booted)
UNITS: Final = Path("/etc/systemd/system")
CRON: Final = Path("/etc/cron.d/saanphaen")
CRON_INIT_SCRIPT: Final = Path("/etc/init.d/cron")  # /etc/cron.d exists even if cron is not installed
CRON_PROCESSES: Final = frozenset({"cron", "crond"})  # the names on Debian and on other systems
START_CRON_COMMAND: Final = "service cron start"
# The prefix of a cron command that runs only on a machine without systemd.
UNLESS_SYSTEMD: Final = "test -e /run/systemd/system || "
_SETTINGS_OPTION: Final = re.compile(r"--settings|SAANPHAEN_SETTINGS=")
_READ_BY_CRON: Final = re.compile(r"[\w-]+", re.ASCII)  # cron(8) ignores file names with a dot
_SERVICE_COMMAND: Final = re.compile(r"^[^#].* (serve|worker)\b", re.MULTILINE)
_OUTDATED_START: Final = " -m web.cli"  # Releases before 2.0.0 wrote it if the `saanphaen` script was missing.


def installation_command(settings: Path) -> list[str]:
    """Return the command line that runs `saanphaen` for this installation from any directory."""
    script = Path(sys.executable).with_name("saanphaen")
    start = [str(script)] if script.exists() else [sys.executable, "-m", "saanphaen.web.cli"]
    return [*start, *([] if settings == MACHINE else ["--settings", str(settings)])]


def belongs_to_installation(own_file: Path | None, text: str) -> bool:
    """Return whether a cron line or a systemd unit belongs to the installation with this settings file."""
    if own_file is None and not _SETTINGS_OPTION.search(text):
        return True
    # Undo the escaping of "%", which is written `\%` for cron and `%%` for systemd.
    plain = re.sub(r"[\\%]%", "%", text)
    return re.search(rf"""[\s='"]{re.escape(str(own_file or MACHINE))}(?![^\s'"])""", plain) is not None


def is_unit_of(own_file: Path | None, name: str) -> bool:
    """Return whether a systemd unit belongs to an installation. An unreadable one counts as system-wide."""
    return belongs_to_installation(own_file, _text_of(UNITS / name))


def cron_lines(own_file: Path | None) -> list[str]:
    """Return an installation's lines from the files in cron's folder."""
    files = [CRON] if own_file is None else sorted(CRON.parent.glob("*"))
    text = "\n".join(_text_of(file) for file in files if _READ_BY_CRON.fullmatch(file.name))
    return active_cron_lines(own_file, text)


def active_cron_lines(own_file: Path | None, table: str) -> list[str]:
    """Return the lines of a cron table that are in effect and belong to an installation."""
    lines = [
        line
        for line in table.splitlines()
        if not line.lstrip().startswith("#") and belongs_to_installation(own_file, line)
    ]
    return [line for line in lines if not (UNLESS_SYSTEMD in line and SYSTEMD_RUNTIME_DIR.is_dir())]


def outdated_service_files(own_file: Path | None) -> list[Path]:
    """Return an installation's systemd units and cron files that start a module that no longer exists."""
    files = sorted({*UNITS.glob("saanphaen*.service"), *CRON.parent.glob(f"{CRON.name}*")})
    return [
        file for file in files if any(_OUTDATED_START in line for line in active_cron_lines(own_file, _text_of(file)))
    ]


def cron_file_of(own_file: Path) -> Path:
    """Return the uniquely named cron file for an installation that has its own folder."""
    return CRON.with_name(f"{CRON.name}-{zlib.crc32(bytes(own_file)):08x}")


def runs_only_workers(own_file: Path | None) -> bool:
    """Return whether this machine runs only workers. Other machines then serve pages and make backups."""
    if SYSTEMD_RUNTIME_DIR.is_dir() and is_unit_of(own_file, "saanphaen-worker@.service"):
        enabled = {path.stem.partition("@")[0] for path in UNITS.glob("*.wants/saanphaen-*")}
        return "saanphaen-worker" in enabled and "saanphaen-web" not in enabled
    return set(_SERVICE_COMMAND.findall("\n".join(cron_lines(own_file)))) == {"worker"}


def runs_in_image() -> bool:
    """Return whether this is Saanphaen's own container image, whose daily jobs are started outside this container."""
    return os.environ.get("container") == "saanphaen"  # noqa: SIM112 - the usual name is in lower case


def cron_start_command() -> str:
    """Return the command that starts cron, and first installs it if necessary."""
    if CRON_INIT_SCRIPT.exists():
        return START_CRON_COMMAND
    if shutil.which("dnf") and not shutil.which("apt-get"):
        return "dnf install --assumeyes cronie logrotate && crond"
    return f"apt-get install --yes cron logrotate && {START_CRON_COMMAND}"


def _text_of(file: Path) -> str:
    try:
        return file.read_text("utf-8", "replace")
    except OSError:  # the file is missing or unreadable
        return ""

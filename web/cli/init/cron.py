"""Generates the cron and logrotate files for machines without systemd.

The cron file keeps the web server and the worker running, and schedules the backup and the health check.
"""

from __future__ import annotations

import datetime as dt
import shlex
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from engine import SystemClock
from web.cli.init.systemd import BACKUP_AT, DOCTOR_AT
from web.core.config.service_files import UNLESS_SYSTEMD, cron_file_of, program_of
from workflows.core.calendar.local_time import BANGKOK

ROTATION: Final = Path("/etc/logrotate.d/saanphaen")
_OF_THE_MACHINE: Final = """\
# Saanphaen on a machine without systemd. Where systemd runs its units do this, and these lines do nothing.
# As root each command works with the rights of the service's account. What the doctor finds wrong goes to MAILTO."""
_OF_A_FOLDER: Final = "# Saanphaen in a folder of its own, as {file}. What the doctor finds wrong goes to MAILTO."
_TEXT: Final = """\
{head}
PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
MAILTO={account}
# Whatever has stopped starts again within a minute, unless {stopped} is there.
* * * * * {account} {unless}test -e {stopped} || flock -n -E 0 {web} {program} serve >>{log} 2>&1
* * * * * {account} {unless}test -e {stopped} || flock -n -E 0 {worker} {program} worker >>{log} 2>&1
# At {backup} and {doctor} in Thailand, on the clock of this machine.
{at_backup} * * * {account} {unless}{program} backup >>{log} 2>&1
{at_doctor} * * * {account} {unless}{program} doctor --quiet --mail --language th
"""
_ROTATION: Final = """\
# The log of Saanphaen on a machine without systemd: eight weeks stay. Pages and worker keep it open, so it is copied.
{log} {{{rights}
    weekly
    rotate 8
    copytruncate
    compress
    delaycompress
    missingok
    notifempty
}}
"""


@dataclass(frozen=True, slots=True)
class OwnPlace:
    """The account of an installation other than the machine's default, and the folder for its log and locks."""

    account: str
    group: str
    folder: Path


def cron_file(settings: Path, zone: dt.tzinfo | None = None, *, own: OwnPlace | None = None) -> str:
    """Return the text of the cron file.

    Args:
        settings: The settings file.
        zone: The machine's time zone, which is the only one that cron uses. The default is the local zone.
        own: The account and folder, if this is not the machine's default installation.
    """
    lock_folder = Path("/run") if own is None else own.folder
    return _TEXT.format(
        head=_OF_THE_MACHINE if own is None else _OF_A_FOLDER.format(file=cron_file_of(settings)),
        account="root" if own is None else own.account,
        unless=UNLESS_SYSTEMD if own is None else "",
        stopped=_written(lock_folder / "saanphaen.stopped"),
        web=_written(lock_folder / "saanphaen-web.lock"),
        worker=_written(lock_folder / "saanphaen-worker.lock"),
        program=_written(*program_of(settings)),
        log=_written(_log_of(own)),
        backup=BACKUP_AT,
        doctor=DOCTOR_AT,
        at_backup=_on_the_clock(BACKUP_AT, zone),
        at_doctor=_on_the_clock(DOCTOR_AT, zone),
    )


def _written(*arguments: str | Path) -> str:
    """Quote shell arguments for a cron line, in which an unescaped `%` would end the command."""
    return shlex.join(map(str, arguments)).replace("%", r"\%")


def _log_of(standalone: OwnPlace | None) -> Path:
    return (Path("/var/log") if standalone is None else standalone.folder) / "saanphaen.log"


def _on_the_clock(time: str, zone: dt.tzinfo | None) -> str:
    """Convert a time of day in Thailand to cron's minute and hour fields in the machine's time zone."""
    hour, minute = map(int, time.split(":"))
    local_time = SystemClock().now().astimezone(BANGKOK).replace(hour=hour, minute=minute).astimezone(zone)
    return f"{local_time.minute} {local_time.hour}"


def rotation_file(standalone: OwnPlace | None = None) -> str:
    """Return the text of the file for logrotate, which keeps the log from growing for ever."""
    if standalone is None:
        return _ROTATION.format(log=_log_of(standalone), rights="")
    return _ROTATION.format(log=f'"{_log_of(standalone)}"', rights=f"\n    su {standalone.account} {standalone.group}")


def write_file(path: Path, text: str) -> bool:
    """Write a world-readable file unless it exists, and return whether it was written."""
    if path.exists():
        return False
    path.write_text(text, "utf-8")
    path.chmod(0o644)
    return True

"""The file for cron where systemd does not run: it keeps pages and worker running, makes backups, calls the doctor."""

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
    """Who runs an installation in a folder of its own, and where its log and locks stand: it shares none."""

    account: str
    group: str
    folder: Path


def cron_file(settings: Path, zone: dt.tzinfo | None = None, *, own: OwnPlace | None = None) -> str:
    """Return the text of the file; in its commands a bare `%` would end the line.

    Args:
        settings: The settings file.
        zone: Of the machine's clock; that of this one, unless given. Cron knows no other.
        own: Of an installation that is not the machine's.
    """
    run = Path("/run") if own is None else own.folder
    return _TEXT.format(
        head=_OF_THE_MACHINE if own is None else _OF_A_FOLDER.format(file=cron_file_of(settings)),
        account="root" if own is None else own.account,
        unless=UNLESS_SYSTEMD if own is None else "",
        stopped=_written(run / "saanphaen.stopped"),
        web=_written(run / "saanphaen-web.lock"),
        worker=_written(run / "saanphaen-worker.lock"),
        program=_written(*program_of(settings)),
        log=_written(_log_of(own)),
        backup=BACKUP_AT,
        doctor=DOCTOR_AT,
        at_backup=_on_the_clock(BACKUP_AT, zone),
        at_doctor=_on_the_clock(DOCTOR_AT, zone),
    )


def _written(*words: str | Path) -> str:
    return shlex.join(map(str, words)).replace("%", r"\%")


def _log_of(own: OwnPlace | None) -> Path:
    return (Path("/var/log") if own is None else own.folder) / "saanphaen.log"


def _on_the_clock(time: str, zone: dt.tzinfo | None) -> str:
    """Return minute and hour of a time in Thailand, as cron has them."""
    hour, minute = map(int, time.split(":"))
    there = SystemClock().now().astimezone(BANGKOK).replace(hour=hour, minute=minute).astimezone(zone)
    return f"{there.minute} {there.hour}"


def rotation_file(own: OwnPlace | None = None) -> str:
    """Return the text of the file for logrotate, which keeps the log from growing for ever."""
    if own is None:
        return _ROTATION.format(log=_log_of(own), rights="")
    return _ROTATION.format(log=f'"{_log_of(own)}"', rights=f"\n    su {own.account} {own.group}")


def write_file(path: Path, text: str) -> bool:
    """Write a file of these for all to read, unless it is there; tells whether it is new."""
    if path.exists():
        return False
    path.write_text(text, "utf-8")
    path.chmod(0o644)
    return True

"""Generates the cron and logrotate files for machines without systemd.

The cron file keeps the web server and the worker running, and schedules the backup and the health check.
"""

from __future__ import annotations

import datetime as dt
import shlex
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from saanphaen.engine import SystemClock
from saanphaen.web.cli.init.systemd import BACKUP_AT, DOCTOR_AT
from saanphaen.web.core.config.service_files import UNLESS_SYSTEMD, cron_file_of, installation_command
from saanphaen.workflows.core.calendar.local_time import BANGKOK

LOGROTATE_FILE: Final = Path("/etc/logrotate.d/saanphaen")
_SYSTEM_HEADER: Final = """\
# Saanphaen on a machine without systemd. Where systemd runs its units do this, and these lines do nothing.
# As root each command works with the rights of the service's account. What the doctor finds wrong goes to MAILTO."""
_STANDALONE_HEADER: Final = "# Saanphaen in a folder of its own, as {file}. What the doctor finds wrong goes to MAILTO."
_CRON_TEMPLATE: Final = """\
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
_LOGROTATE_TEMPLATE: Final = """\
# The log of Saanphaen on a machine without systemd. Fourteen weeks cover the 90 days that the law requires.
# The web server and the worker keep the file open, so it is copied.
{log} {{{rights}
    weekly
    rotate 14
    copytruncate
    compress
    delaycompress
    missingok
    notifempty
}}
"""


@dataclass(frozen=True, slots=True)
class StandaloneInstallation:
    """The account of an installation other than the machine's default, and the folder for its log and locks."""

    account: str
    group: str
    folder: Path


def cron_file(
    settings: Path, zone: dt.tzinfo | None = None, *, standalone: StandaloneInstallation | None = None
) -> str:
    """Return the text of the cron file.

    Args:
        settings: The settings file.
        zone: The machine's time zone, which is the only one that cron uses. The default is the local zone.
        standalone: The account and folder, if this is not the machine's default installation.
    """
    lock_folder = Path("/run") if standalone is None else standalone.folder
    return _CRON_TEMPLATE.format(
        head=_SYSTEM_HEADER if standalone is None else _STANDALONE_HEADER.format(file=cron_file_of(settings)),
        account="root" if standalone is None else standalone.account,
        unless=UNLESS_SYSTEMD if standalone is None else "",
        stopped=_quote_for_cron(lock_folder / "saanphaen.stopped"),
        web=_quote_for_cron(lock_folder / "saanphaen-web.lock"),
        worker=_quote_for_cron(lock_folder / "saanphaen-worker.lock"),
        program=_quote_for_cron(*installation_command(settings)),
        log=_quote_for_cron(_log_path(standalone)),
        backup=BACKUP_AT,
        doctor=DOCTOR_AT,
        at_backup=_to_cron_time(BACKUP_AT, zone),
        at_doctor=_to_cron_time(DOCTOR_AT, zone),
    )


def _quote_for_cron(*arguments: str | Path) -> str:
    """Quote shell arguments for a cron line, in which an unescaped `%` would end the command."""
    return shlex.join(map(str, arguments)).replace("%", r"\%")


def _log_path(standalone: StandaloneInstallation | None) -> Path:
    return (Path("/var/log") if standalone is None else standalone.folder) / "saanphaen.log"


def _to_cron_time(time: str, zone: dt.tzinfo | None) -> str:
    """Convert a time of day in Thailand to cron's minute and hour fields in the machine's time zone."""
    hour, minute = map(int, time.split(":"))
    local_time = SystemClock().now().astimezone(BANGKOK).replace(hour=hour, minute=minute).astimezone(zone)
    return f"{local_time.minute} {local_time.hour}"


def rotation_file(standalone: StandaloneInstallation | None = None) -> str:
    """Return the text of the file for logrotate, which keeps the log from growing for ever."""
    if standalone is None:
        return _LOGROTATE_TEMPLATE.format(log=_log_path(standalone), rights="")
    return _LOGROTATE_TEMPLATE.format(
        log=f'"{_log_path(standalone)}"', rights=f"\n    su {standalone.account} {standalone.group}"
    )


def write_file(path: Path, text: str) -> bool:
    """Write a world-readable file unless it exists, and return whether it was written."""
    if path.exists():
        return False
    path.write_text(text, "utf-8")
    path.chmod(0o644)
    return True

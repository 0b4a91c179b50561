"""Finds out whether systemd or cron will run the daily jobs, such as the backup, and when."""

from __future__ import annotations

import datetime as dt
import os
import re
import shutil
import subprocess
from contextlib import suppress
from dataclasses import dataclass
from enum import StrEnum
from pathlib import Path
from typing import Final

from saanphaen.web.core.config import service_files
from saanphaen.web.core.config.disks import is_on_shared_disk
from saanphaen.web.core.config.system_user import effective_user_name

BACKUP: Final = "backup"
# The `saanphaen doctor` command checks the health of an installation.
DOCTOR: Final = "doctor"
_COMMAND_TIMEOUT: Final = 10  # seconds; systemd answers at once
_CRON_LINE: Final = r"^[^#\n]* {job}(?: .*)?$"
_DAILY_SCHEDULE: Final = re.compile(r"(\d+) (\d+) \* \* \* ")
_NEXT_RUN: Final = re.compile(r"^NextElapseUSecRealtime=\w+ (\S+ \S+) UTC$", re.MULTILINE)


class ScheduleState(StrEnum):
    """Whether a daily job will run."""

    PLANNED = "planned"
    MISSING = "missing"  # nothing on this machine starts it
    STOPPED = "stopped"  # it is in a cron table, but cron is not running


@dataclass(frozen=True, slots=True)
class JobSchedule:
    """The state and next run of a job. `next_at` is None if it is unknown, as for a non-daily schedule."""

    state: ScheduleState
    next_at: dt.datetime | None = None
    fix_command: str = ""  # to be run as root


def find_job_schedule(job: str, now: dt.datetime, *, own_file: Path | None) -> JobSchedule:
    """Return when this machine will next run `saanphaen backup` or `saanphaen doctor` for an installation.

    `own_file` is the installation's settings file, or None for the system-wide installation. The jobs of other
    installations are ignored.
    """
    if service_files.SYSTEMD_RUNTIME_DIR.is_dir() and service_files.is_unit_of(own_file, f"saanphaen-{job}.service"):
        return _systemd_schedule(job)
    return _cron_schedule(job, now, own_file)


def next_backup(folder: Path | None, now: dt.datetime, *, own_file: Path | None) -> JobSchedule | None:
    """Return the backup's schedule, or None if another machine makes backups or no folder is set."""
    if folder is None or service_files.runs_in_image() or service_files.runs_only_workers(own_file):
        return None
    schedule = find_job_schedule(BACKUP, now, own_file=own_file)
    # On a shared disk, another machine may make the backups. Their age shows whether it does.
    return None if schedule.state is ScheduleState.MISSING and is_on_shared_disk(folder) else schedule


def _systemd_schedule(job: str) -> JobSchedule:
    timer = f"saanphaen-{job}.timer"
    output = _run_program("systemctl", "show", timer, "--property=ActiveState,NextElapseUSecRealtime")
    if "ActiveState=active" in output.splitlines():
        next_run = _NEXT_RUN.search(output)  # missing while the job is running
        return JobSchedule(
            ScheduleState.PLANNED, dt.datetime.fromisoformat(f"{next_run[1]}+00:00") if next_run else None
        )
    if not output and (service_files.UNITS / "timers.target.wants" / timer).is_symlink():
        return JobSchedule(ScheduleState.PLANNED)  # the timer is enabled, but this account cannot query systemd
    start = f"systemctl enable --now {timer}"
    is_installed = (service_files.UNITS / timer).exists()
    return JobSchedule(ScheduleState.MISSING, fix_command=start if is_installed else f"saanphaen init && {start}")


def _run_program(name: str, *arguments: str) -> str:
    """Return the output of a system program, with times in UTC, or an empty string if it fails."""
    program = shutil.which(name)
    if program is None:
        return ""
    with suppress(subprocess.TimeoutExpired):
        process = subprocess.run(  # noqa: S603 - a system program with our own arguments
            [program, *arguments],
            env=os.environ | {"TZ": "UTC", "LC_ALL": "C"},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
            timeout=_COMMAND_TIMEOUT,
        )
        return process.stdout if process.returncode == 0 else ""
    return ""


def _cron_schedule(job: str, now: dt.datetime, own_file: Path | None) -> JobSchedule:
    lines = service_files.cron_lines(own_file)
    if own_file is not None:
        lines += service_files.active_cron_lines(own_file, _run_program("crontab", "-u", effective_user_name(), "-l"))
    line = re.search(_CRON_LINE.format(job=job), "\n".join(lines), re.MULTILINE)
    if line is None:
        return JobSchedule(ScheduleState.MISSING, fix_command=_cron_setup_command(job, own_file))
    if not _is_cron_running():
        return JobSchedule(ScheduleState.STOPPED, fix_command=service_files.cron_start_command())
    daily = _DAILY_SCHEDULE.match(line[0])
    if daily is None:
        return JobSchedule(ScheduleState.PLANNED)
    local_now = now.astimezone()  # cron uses the machine's time zone
    today = local_now.replace(minute=int(daily[1]), hour=int(daily[2]), second=0, microsecond=0)
    return JobSchedule(ScheduleState.PLANNED, today if today > local_now else today + dt.timedelta(days=1))


def _cron_setup_command(job: str, own_file: Path | None) -> str:
    """Return the command that adds a job to cron."""
    if own_file is not None:
        return f"saanphaen init --print cron >{service_files.cron_file_of(own_file)}"
    if not service_files.CRON.is_file():
        return "saanphaen init"
    return f"saanphaen init --print cron | grep 'saanphaen {job}' >>{service_files.CRON}"


def _is_cron_running() -> bool:
    for name in Path("/proc").glob("[0-9]*/comm"):
        with suppress(OSError):  # the process has just ended
            if name.read_text("utf-8", "replace").strip() in service_files.CRON_PROCESSES:
                return True
    return False

"""What this machine does by itself each day, the nightly backup above all: whether its clock runs, and when next."""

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

from web.core.config import service_files
from web.core.config.disks import is_shared
from web.core.config.system_user import own_account

BACKUP: Final = "backup"
DOCTOR: Final = "doctor"
_LONGEST: Final = 10  # seconds; systemd answers at once
_LINE: Final = r"^[^#\n]* {job}(?: .*)?$"
_EACH_DAY: Final = re.compile(r"(\d+) (\d+) \* \* \* ")
_NEXT: Final = re.compile(r"^NextElapseUSecRealtime=\w+ (\S+ \S+) UTC$", re.MULTILINE)


class State(StrEnum):
    """Whether a thing will be done."""

    PLANNED = "planned"
    MISSING = "missing"  # nothing on this machine starts it
    STOPPED = "stopped"  # it stands in a timetable at which nobody looks


@dataclass(frozen=True, slots=True)
class Plan:
    """What becomes of one of them, and when; no time where its timetable is not a daily one."""

    state: State
    next_at: dt.datetime | None = None
    mended_by: str = ""  # a command for root


def plan_of(job: str, now: dt.datetime, *, own_file: Path | None) -> Plan:
    """Say when this machine will next run `saanphaen backup`, or `saanphaen doctor`, for one installation.

    That is the one with this settings file, or with None the machine's: the jobs of another do not count.
    """
    if service_files.SYSTEMD_RUNS.is_dir() and service_files.is_unit_of(own_file, f"saanphaen-{job}.service"):
        return _by_systemd(job)
    return _by_cron(job, now, own_file)


def next_backup(folder: Path | None, now: dt.datetime, *, own_file: Path | None) -> Plan | None:
    """Return what becomes of the backup; None where it is another machine's, or nobody has named a folder for any."""
    if folder is None or service_files.is_for_workers_alone(own_file):
        return None
    plan = plan_of(BACKUP, now, own_file=own_file)
    # On a shared disk another machine may make them: by their age one sees whether it does.
    return None if plan.state is State.MISSING and is_shared(folder) else plan


def _by_systemd(job: str) -> Plan:
    timer = f"saanphaen-{job}.timer"
    told = _ask("systemctl", "show", timer, "--property=ActiveState,NextElapseUSecRealtime")
    if "ActiveState=active" in told.splitlines():
        found = _NEXT.search(told)  # none while it is at work
        return Plan(State.PLANNED, dt.datetime.fromisoformat(f"{found[1]}+00:00") if found else None)
    if not told and (service_files.UNITS / "timers.target.wants" / timer).is_symlink():
        return Plan(State.PLANNED)  # nobody tells more to this account
    start = f"systemctl enable --now {timer}"
    is_there = (service_files.UNITS / timer).exists()
    return Plan(State.MISSING, mended_by=start if is_there else f"saanphaen init && {start}")


def _ask(name: str, *arguments: str) -> str:
    """Return what a program of the machine says, with times in UTC; nothing where it cannot be asked."""
    program = shutil.which(name)
    if program is None:
        return ""
    with suppress(subprocess.TimeoutExpired):
        done = subprocess.run(  # noqa: S603 - a program of the system, with words of ours
            [program, *arguments],
            env=os.environ | {"TZ": "UTC", "LC_ALL": "C"},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
            timeout=_LONGEST,
        )
        return done.stdout if done.returncode == 0 else ""
    return ""


def _by_cron(job: str, now: dt.datetime, own_file: Path | None) -> Plan:
    lines = service_files.cron_lines(own_file)
    if own_file is not None:
        lines += service_files.lines_of(own_file, _ask("crontab", "-u", own_account(), "-l"))
    line = re.search(_LINE.format(job=job), "\n".join(lines), re.MULTILINE)
    if line is None:
        return Plan(State.MISSING, mended_by=_writing_of(job, own_file))
    if not _cron_runs():
        return Plan(State.STOPPED, mended_by=service_files.start_of_cron())
    daily = _EACH_DAY.match(line[0])
    if daily is None:
        return Plan(State.PLANNED)
    here = now.astimezone()  # cron goes by the clock of the machine
    today = here.replace(minute=int(daily[1]), hour=int(daily[2]), second=0, microsecond=0)
    return Plan(State.PLANNED, today if today > here else today + dt.timedelta(days=1))


def _writing_of(job: str, own_file: Path | None) -> str:
    """Return the command that gives cron the line of a job."""
    if own_file is not None:
        return f"saanphaen init --print cron >{service_files.cron_file_of(own_file)}"
    if not service_files.CRON.is_file():
        return "saanphaen init"
    return f"saanphaen init --print cron | grep 'saanphaen {job}' >>{service_files.CRON}"


def _cron_runs() -> bool:
    for name in Path("/proc").glob("[0-9]*/comm"):
        with suppress(OSError):  # it has just ended
            if name.read_text("utf-8", "replace").strip() in service_files.CRON_PROCESSES:
                return True
    return False

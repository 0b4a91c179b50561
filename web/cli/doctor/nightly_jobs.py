"""Checks that the nightly backup and the morning health check are scheduled, and that the scheduler runs."""

from __future__ import annotations

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.engine import SystemClock
from saanphaen.web.cli.doctor.findings import DoctorFinding, good, warning
from saanphaen.web.core.config.nightly_timer import DOCTOR, ScheduleState, find_job_schedule, next_backup
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.text.formatting import date_time


def nightly(settings: Settings) -> DoctorFinding:
    """Report the time of the next backup, or warn if the backup or the health check will not run."""
    now = SystemClock().now()
    backup = next_backup(settings.backup_dir, now, own_file=settings.own_file)
    health_check = find_job_schedule(DOCTOR, now, own_file=settings.own_file)
    for schedule in (backup, health_check):
        if schedule is not None and schedule.state is ScheduleState.STOPPED:
            message = _l(
                "cron is not running: there will be no backup tonight and no morning report, and the web server and "
                "worker will not be restarted. As root: `%(command)s`",
                command=schedule.fix_command,
            )
            return warning("nightly", message, state=str(schedule.state))
    if backup is not None and backup.state is ScheduleState.MISSING:
        message = _l(
            "There will be no backup tonight: nothing on this machine starts it. As root: `%(command)s`",
            command=backup.fix_command,
        )
        return warning("nightly", message, state=str(backup.state))
    if health_check.state is ScheduleState.MISSING:
        message = _l(
            "Problems will go unreported because the morning health check is not scheduled. As root: `%(command)s`",
            command=health_check.fix_command,
        )
        return warning("nightly", message, state=str(health_check.state))
    if backup is None or backup.next_at is None:
        return good("nightly", _l("This machine's daily jobs are scheduled."))
    message = _l("Next backup: %(when)s", when=LazyString(date_time, backup.next_at))
    return good("nightly", message, next_backup=backup.next_at.isoformat())

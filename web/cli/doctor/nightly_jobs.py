"""Whether the nightly backup and the morning's look will take place: the jobs are there, and their clock runs."""

from __future__ import annotations

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from engine import SystemClock
from web.cli.doctor.findings import Finding, good, warning
from web.core.config.nightly_timer import DOCTOR, State, next_backup, plan_of
from web.core.config.settings import Settings
from web.core.text.formatting import date_time


def nightly(settings: Settings) -> Finding:
    """Look when the next backup is made, and whether somebody would hear of it if none is."""
    now = SystemClock().now()
    backup = next_backup(settings.backup_dir, now, own_file=settings.own_file)
    look = plan_of(DOCTOR, now, own_file=settings.own_file)
    for plan in (backup, look):
        if plan is not None and plan.state is State.STOPPED:
            words = _l(
                "cron is not running: there will be no backup tonight and no morning report, and the web server and "
                "worker will not be restarted. As root: `%(command)s`",
                command=plan.mended_by,
            )
            return warning("nightly", words, state=str(plan.state))
    if backup is not None and backup.state is State.MISSING:
        words = _l(
            "There will be no backup tonight: nothing on this machine starts it. As root: `%(command)s`",
            command=backup.mended_by,
        )
        return warning("nightly", words, state=str(backup.state))
    if look.state is State.MISSING:
        words = _l(
            "Problems will go unreported because the morning health check is not scheduled. As root: `%(command)s`",
            command=look.mended_by,
        )
        return warning("nightly", words, state=str(look.state))
    if backup is None or backup.next_at is None:
        return good("nightly", _l("This machine's daily jobs are scheduled."))
    words = _l("Next backup: %(when)s", when=LazyString(date_time, backup.next_at))
    return good("nightly", words, next_backup=backup.next_at.isoformat())

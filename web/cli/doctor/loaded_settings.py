"""Checks that the web server and workers, which read settings only at start-up, use the current ones."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l

from saanphaen.engine import SystemClock
from saanphaen.web.cli.doctor.findings import DoctorFinding, good, warning
from saanphaen.web.core.config.nightly_timer import DOCTOR, ScheduleState, find_job_schedule
from saanphaen.web.core.config.running_processes import find_running_processes
from saanphaen.web.core.config.service_files import SYSTEMD_RUNTIME_DIR
from saanphaen.web.core.config.settings import Settings


def settings_in_force(settings: Settings) -> DoctorFinding:
    """Compare the current settings with the settings of the processes running on this machine."""
    outdated_pids = [service.process for service in find_running_processes(settings) if not service.is_current]
    if not outdated_pids:
        return good("settings_in_force", _l("All running processes use the current settings."))
    pid_list = " ".join(map(str, outdated_pids))
    # Service names are known only for the default installation, and only if its service files were written.
    if (
        settings.own_file is not None
        or find_job_schedule(DOCTOR, SystemClock().now(), own_file=None).state is ScheduleState.MISSING
    ):
        message = _l(
            "The web server or workers still use old settings: stop them with `kill %(processes)s` and start them "
            "again.",
            processes=pid_list,
        )
    elif SYSTEMD_RUNTIME_DIR.is_dir():
        message = _l(
            "The web server or workers still use old settings. As root: `systemctl restart saanphaen-web "
            "'saanphaen-worker@*'`"
        )
    else:
        message = _l(
            "The web server or workers still use old settings. As root: `kill %(processes)s`; cron starts them again "
            "within a minute.",
            processes=pid_list,
        )
    return warning("settings_in_force", message, processes=pid_list)

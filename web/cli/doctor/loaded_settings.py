"""Whether pages and workers have the settings that count by now: they read them when they begin."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l

from engine import SystemClock
from web.cli.doctor.findings import Finding, good, warning
from web.core.config.nightly_timer import DOCTOR, State, plan_of
from web.core.config.running_processes import running
from web.core.config.service_files import SYSTEMD_RUNS
from web.core.config.settings import Settings


def settings_in_force(settings: Settings) -> Finding:
    """Compare the settings with those of what runs on this machine."""
    older = [one.process for one in running(settings) if not one.is_current]
    if not older:
        return good("settings_in_force", _l("All running processes use the current settings."))
    numbers = " ".join(map(str, older))
    # Only the machine's installation has services of known names, and only where they were written.
    if settings.own_file is not None or plan_of(DOCTOR, SystemClock().now(), own_file=None).state is State.MISSING:
        words = _l(
            "The web server or workers still use old settings: stop them with `kill %(processes)s` and start them "
            "again.",
            processes=numbers,
        )
    elif SYSTEMD_RUNS.is_dir():
        words = _l(
            "The web server or workers still use old settings. As root: `systemctl restart saanphaen-web "
            "'saanphaen-worker@*'`"
        )
    else:
        words = _l(
            "The web server or workers still use old settings. As root: `kill %(processes)s`; cron starts them again "
            "within a minute.",
            processes=numbers,
        )
    return warning("settings_in_force", words, processes=numbers)

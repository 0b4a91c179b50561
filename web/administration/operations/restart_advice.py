"""Instructions for starting the web server or a worker, shared by the web pages and the `doctor` command."""

from __future__ import annotations

import shlex
from pathlib import Path
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.config.service_files import installation_command
from saanphaen.web.core.config.settings import Settings

_START_WORKER: Final = _l(
    "On the server, “systemctl start saanphaen-worker@1” starts one; without systemd,"
    " “rm -f /run/saanphaen.stopped; service cron start” does, within a minute."
)
_START_WEB_SERVER: Final = _l(
    "On the server, “systemctl start saanphaen-web” starts the web server; without systemd, “rm -f "
    "/run/saanphaen.stopped; service cron start” does, within a minute."
)
NO_ADMINISTRATOR_EMAIL: Final = _l(
    "No administrator has an email address, so nobody receives problem reports. Add one on the person's page under "
    "“Offices and people”."
)


def how_to_start_a_worker(settings: Settings) -> LazyString:
    """Return the instructions for starting a worker of this installation."""
    return _START_WORKER if settings.own_file is None else _manual_start_advice(settings.own_file, "worker")


def how_to_start_web_server(settings: Settings) -> LazyString:
    """Return the instructions for starting this installation's web server."""
    return _START_WEB_SERVER if settings.own_file is None else _manual_start_advice(settings.own_file, "serve")


def _manual_start_advice(own_file: Path, command: str) -> LazyString:
    """Return the command for an installation that has its own settings file."""
    return _l(
        "On the server, start it with “%(command)s”.", command=shlex.join([*installation_command(own_file), command])
    )

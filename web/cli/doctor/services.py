"""Checks that the systemd units and cron files start a command that exists."""

from __future__ import annotations

import shlex
from collections.abc import Iterator

from flask_babel import lazy_gettext as _l

from saanphaen.web.cli.doctor.findings import DoctorFinding, failing
from saanphaen.web.core.config.service_files import outdated_service_files
from saanphaen.web.core.config.settings import Settings


def outdated_services(settings: Settings) -> Iterator[DoctorFinding]:
    """Report the service files that name the command by its module of before 2.0.0."""
    if not (files := outdated_service_files(settings.own_file)):
        return
    command = shlex.join(["sed", "-i", "s/-m web.cli/-m saanphaen.web.cli/", *map(str, files)])
    if any(file.suffix == ".service" for file in files):
        command += " && systemctl daemon-reload"
    message = _l(
        "The services cannot start, because their files name the module of an earlier version. As root: `%(command)s`",
        command=command,
    )
    yield failing("services", message, command=command, files=[str(file) for file in files])

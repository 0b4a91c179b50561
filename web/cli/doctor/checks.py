"""Runs all checks of `saanphaen doctor` in order. A check that cannot run is reported as a failure."""

from __future__ import annotations

import re
import shlex
from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.web.cli.doctor import (
    database,
    line,
    loaded_settings,
    machine,
    mail,
    nightly_jobs,
    providers,
    scanner,
    sqlite,
    website,
)
from saanphaen.web.cli.doctor.findings import DoctorFinding, failing
from saanphaen.web.cli.doctor.nginx import nginx_logs
from saanphaen.web.cli.doctor.permissions import certificates
from saanphaen.web.cli.doctor.services import outdated_services
from saanphaen.web.core.config.service_files import installation_command, runs_in_image
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.config.settings_file import SettingsFile
from saanphaen.web.core.config.system_user import effective_user_name, unreadable_program

_COMMAND: Final = re.compile(r"(?<=`)saanphaen(?= )")
_MACHINE_CHECKS: Final[tuple[Callable[[Settings], DoctorFinding], ...]] = (
    machine.secret_key,
    machine.pages,
    website.website,
    loaded_settings.settings_in_force,
    machine.data_dir,
    machine.disk,
    sqlite.file_of_sqlite,
    machine.backups,
    website.site_url,
    scanner.virus_scanner,
    machine.push,
    machine.anchors_key,
)


def check_installation(settings: Settings, file: SettingsFile | None = None) -> Iterator[DoctorFinding]:
    """Check an installation with the permissions of the current system account."""
    # `own_file` is the installation's settings file, unless that is the machine's default one.
    own_file = settings.own_file
    for finding in _run_checks(settings, file):
        yield (
            finding
            if own_file is None
            else replace(finding, message=LazyString(_add_settings_option, finding.message, own_file))
        )


def _add_settings_option(message: LazyString | str, own_file: Path) -> str:
    """Add the settings file to suggested commands, which would otherwise use the machine's default installation."""
    return _COMMAND.sub(lambda _match: shlex.join(installation_command(own_file)), str(message))


def _run_checks(settings: Settings, file: SettingsFile | None) -> Iterator[DoctorFinding]:
    unreadable_path = unreadable_program()
    if unreadable_path is not None:  # no other check can run
        placeholders = {"account": effective_user_name(), "file": str(unreadable_path)}
        yield failing(
            "program", _l("The account %(account)s may not read %(file)s, a part of the program.", **placeholders)
        )
        return
    database_findings = list(database.check_database(settings))
    yield from database_findings
    yield from providers.check_providers(settings)
    yield from certificates()
    if file is not None:
        yield from nginx_logs(settings)
        yield from outdated_services(settings)
    checks = [partial(check, settings) for check in _MACHINE_CHECKS]
    # The check "told" has a finding only if the administrators' addresses could be read from the database.
    checks.append(
        partial(mail.mail, settings, knows_receivers=any(finding.check == "told" for finding in database_findings))
    )
    if settings.line_token:
        checks.append(partial(line.line, settings))
    if file is not None:
        checks.append(partial(machine.settings_file, file))
        if not runs_in_image():
            checks.append(partial(nightly_jobs.nightly, settings))
    for check in checks:
        try:
            yield check()
        except OSError as error:
            # The name of each of these functions is also the name of its check.
            yield failing(check.func.__name__, _l("This could not be checked."), kind=type(error).__name__)

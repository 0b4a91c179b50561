"""Installs the services that run the web server, the worker and the backups, using systemd or else cron."""

from __future__ import annotations

import os
from collections.abc import Callable
from pathlib import Path
from typing import Final, Protocol

from flask_babel import gettext as _

from saanphaen.web.cli.init import cron, systemd
from saanphaen.web.cli.init.proxies import nginx_file, pgbouncer_file
from saanphaen.web.core.config import service_files
from saanphaen.web.core.config.databases import sqlite_file
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.config.settings_file import MACHINE
from saanphaen.web.core.config.system_user import group_of

SYSTEMD_START_COMMAND: Final = (
    "systemctl enable --now saanphaen-web saanphaen-worker@1 saanphaen-backup.timer saanphaen-doctor.timer"
)
MANUAL_START_COMMAND: Final = "; ".join(
    f"setsid --fork saanphaen {name} >>/var/log/saanphaen.log 2>&1" for name in ("serve", "worker")
)


class FileReporter(Protocol):
    """A callback that reports a file to the operator."""

    def __call__(self, label: str, location: object, *, is_new: bool) -> None:
        """Report a file's purpose and location, and whether it was just created."""


def write_services(
    path: Path, settings: Settings, *, account: str, units: str | None, report_file: FileReporter
) -> str:
    """Write the missing service files. Return the command that starts the services, or an empty string.

    Args:
        path: The settings file.
        settings: The settings in that file.
        account: The system account that runs the services.
        units: The folder for systemd units. None selects the system's folder, and an empty string writes no units.
        report_file: Called for each file.
    """
    # `MACHINE` is the path of the default installation's settings file.
    is_default = units is None and path == MACHINE and os.geteuid() == 0
    if is_default and service_files.UNITS.is_dir():
        units = str(service_files.UNITS)
    if units:
        for unit, is_new in systemd.write_units(Path(units).absolute(), build_service(path, settings, account)):
            report_file(_("Service"), unit, is_new=is_new)
    if not is_default or service_files.SYSTEMD_RUNTIME_DIR.is_dir():
        # systemd starts none of the listed units if one of them is missing.
        start_command = (
            SYSTEMD_START_COMMAND
            if settings.backup_dir
            else SYSTEMD_START_COMMAND.replace(" saanphaen-backup.timer", "")
        )
        return start_command if units else ""
    if cron.LOGROTATE_FILE.parent.is_dir():
        report_file(
            _("Log rotation"), cron.LOGROTATE_FILE, is_new=cron.write_file(cron.LOGROTATE_FILE, cron.rotation_file())
        )
    if service_files.CRON.parent.is_dir():
        is_new = cron.write_file(service_files.CRON, cron.cron_file(path))
        report_file(_("Services and nightly backup, by cron"), service_files.CRON, is_new=is_new)
        return service_files.cron_start_command()
    return MANUAL_START_COMMAND


def build_service(path: Path, settings: Settings, account: str) -> systemd.Service:
    """Return the parameters of the systemd units, including the folders to which the services write."""
    file = sqlite_file(settings.database_url)
    writable = [settings.data_dir, None if file is None else file.parent]
    folders = dict.fromkeys(folder.absolute() for folder in writable if folder is not None)
    return systemd.Service(
        account=account,
        settings=path,
        folders=list(folders),
        backups=settings.backup_dir,
        anchors=settings.audit_export_dir,
    )


def _units_text(path: Path, settings: Settings, account: str) -> str:
    units = systemd.units_of(build_service(path, settings, account))
    return "\n".join(f"# {service_files.UNITS / name}\n{text}" for name, text in units.items())


def _standalone_installation(settings: Settings, account: str) -> cron.StandaloneInstallation | None:
    if settings.own_file is None:
        return None
    return cron.StandaloneInstallation(account, group_of(account), settings.data_dir.absolute())


CONFIG_FILE_GENERATORS: Final[dict[str, Callable[[Path, Settings, str], str]]] = {
    "units": _units_text,
    "cron": lambda path, settings, account: cron.cron_file(
        path, standalone=_standalone_installation(settings, account)
    ),
    "logrotate": lambda _path, settings, account: cron.rotation_file(_standalone_installation(settings, account)),
    "nginx": lambda _path, settings, _account: nginx_file(settings),
    "pgbouncer": lambda _path, settings, _account: pgbouncer_file(settings),
}
"""The generator of each configuration file, by its name in `saanphaen init --print`."""

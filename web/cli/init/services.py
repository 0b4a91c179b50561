"""How pages, worker and backup begin with the machine: by units of systemd, or by cron where it does not run."""

from __future__ import annotations

import os
from collections.abc import Callable
from pathlib import Path
from typing import Final, Protocol

from flask_babel import gettext as _

from web.cli.init import cron, systemd
from web.cli.init.proxies import nginx_file, pgbouncer_file
from web.core.config import service_files
from web.core.config.databases import sqlite_file
from web.core.config.settings import Settings
from web.core.config.settings_file import MACHINE
from web.core.config.system_user import group_of

BY_SYSTEMD: Final = (
    "systemctl enable --now saanphaen-web saanphaen-worker@1 saanphaen-backup.timer saanphaen-doctor.timer"
)
BY_HAND: Final = "; ".join(
    f"setsid --fork saanphaen {name} >>/var/log/saanphaen.log 2>&1" for name in ("serve", "worker")
)


class Tell(Protocol):
    """Says what stands where, and whether it is new."""

    def __call__(self, what: str, where: object, *, is_new: bool) -> None:
        """Say it."""


def write_services(path: Path, settings: Settings, *, account: str, units: str | None, tell: Tell) -> str:
    """Write what this machine uses, unless it is there; returns the command that starts the services, or nothing.

    Args:
        path: The settings file.
        settings: What stands in it.
        account: Of the services.
        units: The folder for the units of systemd; where they belong, unless given; empty for none.
        tell: Told of each file.
    """
    is_usual = units is None and path == MACHINE and os.geteuid() == 0
    if is_usual and service_files.UNITS.is_dir():
        units = str(service_files.UNITS)
    if units:
        for unit, is_new in systemd.write_units(Path(units).absolute(), described(path, settings, account)):
            tell(_("Service"), unit, is_new=is_new)
    if not is_usual or service_files.SYSTEMD_RUNS.is_dir():
        made = BY_SYSTEMD if settings.backup_dir else BY_SYSTEMD.replace(" saanphaen-backup.timer", "")
        return made if units else ""  # of several units systemd starts none where one is missing
    if cron.ROTATION.parent.is_dir():
        tell(_("Log rotation"), cron.ROTATION, is_new=cron.write_file(cron.ROTATION, cron.rotation_file()))
    if service_files.CRON.parent.is_dir():
        is_new = cron.write_file(service_files.CRON, cron.cron_file(path))
        tell(_("Services and nightly backup, by cron"), service_files.CRON, is_new=is_new)
        return service_files.start_of_cron()
    return BY_HAND


def described(path: Path, settings: Settings, account: str) -> systemd.Service:
    """Return what the units need to know: where the services write above all."""
    file = sqlite_file(settings.database_url)
    written = [settings.data_dir, None if file is None else file.parent, settings.audit_export_dir]
    folders = dict.fromkeys(folder.absolute() for folder in written if folder is not None)
    return systemd.Service(account=account, settings=path, folders=list(folders), backups=settings.backup_dir)


def _units(path: Path, settings: Settings, account: str) -> str:
    units = systemd.units_of(described(path, settings, account))
    return "\n".join(f"# {service_files.UNITS / name}\n{text}" for name, text in units.items())


def _own_place(settings: Settings, account: str) -> cron.OwnPlace | None:
    if settings.own_file is None:
        return None
    return cron.OwnPlace(account, group_of(account), settings.data_dir.absolute())


FILES: Final[dict[str, Callable[[Path, Settings, str], str]]] = {
    "units": _units,
    "cron": lambda path, settings, account: cron.cron_file(path, own=_own_place(settings, account)),
    "logrotate": lambda _path, settings, account: cron.rotation_file(_own_place(settings, account)),
    "nginx": lambda _path, settings, _account: nginx_file(settings),
    "pgbouncer": lambda _path, settings, _account: pgbouncer_file(settings),
}
"""Each file that the package can write for a machine, by the word that shows it."""

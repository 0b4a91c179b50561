"""Generates the sandboxed systemd units for the web server, the worker, the backup and the health check."""

from __future__ import annotations

import sys
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from saanphaen.web.core.config.service_files import installation_command

BACKUP_AT: Final = "02:15"  # Thai time, whatever the machine's time zone is
DOCTOR_AT: Final = "07:45"
_HOMES: Final = ("/home", "/root", "/run/user")
_TEMPORARY: Final = ("/tmp", "/var/tmp")  # noqa: S108 - only compared with paths
_RELOAD_OPTIONS: Final = "ExecReload=/bin/kill -HUP $MAINPID\nKillMode=mixed"
_UNIT: Final = """\
[Unit]
Description={description}
After=network-online.target postgresql.service
Wants=network-online.target

[Service]
User={account}
EnvironmentFile={settings}
{start}
NoNewPrivileges=yes
ProtectSystem=strict
ProtectHome={hides_homes}
PrivateTmp={own_temporary}
ReadWritePaths={folders}
UMask=0077
"""
_RESTART_OPTIONS: Final = """\
TimeoutStopSec=15
Restart={restart}
RestartSec=2"""
_START_AT_BOOT: Final = """
[Install]
WantedBy=multi-user.target
"""
_TIMER: Final = """\
[Unit]
Description=Saanphaen, {description}

[Timer]
OnCalendar=*-*-* {time} Asia/Bangkok
RandomizedDelaySec=10min
Persistent=true

[Install]
WantedBy=timers.target
"""


@dataclass(frozen=True, slots=True, kw_only=True)
class Service:
    """The parameters from which the systemd units are generated."""

    account: str
    settings: Path
    folders: Sequence[Path]  # the folders that every service needs and writes to
    backups: Path | None = None  # the folder for nightly backups
    anchors: Path | None = None  # the folder to which the worker exports audit anchors


def units_of(service: Service) -> dict[str, str]:
    """Return the text of each unit by its name."""
    program = " ".join(map(_quote_argument, installation_command(service.settings)))
    web = f"ExecStartPre={program} db current\nExecStart={program} serve\n{_RELOAD_OPTIONS}\n"
    worker = f"ExecStart={program} worker\n"
    units = {
        "saanphaen-web.service": _unit(
            service, "Saanphaen, the pages", web + _RESTART_OPTIONS.format(restart="on-failure")
        ),
        "saanphaen-worker@.service": _unit(
            service,
            "Saanphaen, what falls due (%i)",
            worker + _RESTART_OPTIONS.format(restart="always"),
            optional_folder=service.anchors,
        ),
    }
    units = {name: text + _START_AT_BOOT for name, text in units.items()}
    if service.backups is not None:
        backup = f"Type=oneshot\nExecStart={program} backup"
        units["saanphaen-backup.service"] = _unit(
            service, "Saanphaen, a backup", backup, optional_folder=service.backups
        )
        units["saanphaen-backup.timer"] = _TIMER.format(description="a backup every night", time=BACKUP_AT)
    # Exit status 3 means that there are only warnings.
    health_check = f"Type=oneshot\nSuccessExitStatus=3\nExecStart={program} doctor --quiet --mail --language th"
    units["saanphaen-doctor.service"] = _unit(service, "Saanphaen, what is wrong", health_check)
    units["saanphaen-doctor.timer"] = _TIMER.format(description="a look over everything every morning", time=DOCTOR_AT)
    return units


def write_units(folder: Path, service: Service) -> Iterator[tuple[Path, bool]]:
    """Write the missing units. Yield the path of every unit, and whether it was just written."""
    folder.mkdir(parents=True, exist_ok=True)
    for name, text in units_of(service).items():
        path = folder / name
        is_new = not path.exists()
        if is_new:
            path.write_text(text, "utf-8")
        yield path, is_new


def _unit(service: Service, description: str, start: str, *, optional_folder: Path | None = None) -> str:
    """Return the text of a service unit. It may also write to `optional_folder`, but starts without that folder."""
    writable = [str(folder) for folder in service.folders]
    used = [service.settings, Path(sys.prefix), *service.folders]
    if service.anchors is not None:
        used.append(service.anchors.absolute())  # The Audit page and `doctor` read the folder.
    if optional_folder is not None:
        # systemd refuses to start a service if a writable path without this prefix is missing.
        writable.append(f"-{optional_folder.absolute()}")
        used.append(optional_folder.absolute())
    return _UNIT.format(
        description=description,
        account=service.account,
        settings=_escape_specifiers(service.settings),
        start=start,
        hides_homes="no" if _any_below(used, _HOMES) else "yes",
        own_temporary="no" if _any_below(used, _TEMPORARY) else "yes",
        folders=" ".join(_quote_argument(path) for path in writable),
    )


def _any_below(paths: Sequence[Path], roots: Sequence[str]) -> bool:
    return any(path.is_relative_to(root) for path in paths for root in roots)


def _escape_specifiers(path: Path) -> str:
    return str(path).replace("%", "%%")


def _quote_argument(argument: str) -> str:
    """Quote an argument so that systemd neither splits nor expands it."""
    argument = argument.replace("\\", "\\\\").replace('"', '\\"').replace("%", "%%").replace("$", "$$")
    return f'"{argument}"' if " " in argument else argument

"""The units of systemd: pages, worker, backup and doctor, each shut off from whatever it does not need."""

from __future__ import annotations

import sys
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from web.core.config.service_files import program_of

BACKUP_AT: Final = "02:15"  # in Thailand, wherever the machine believes to be
DOCTOR_AT: Final = "07:45"
_HOMES: Final = ("/home", "/root", "/run/user")
_TEMPORARY: Final = ("/tmp", "/var/tmp")  # noqa: S108 - asked whether something stands there
_WATCHED: Final = "ExecReload=/bin/kill -HUP $MAINPID\nKillMode=mixed"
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
_STAYS: Final = """\
TimeoutStopSec=15
Restart={restart}
RestartSec=2"""
_WITH_THE_MACHINE: Final = """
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
    """What the units need to know."""

    account: str
    settings: Path
    folders: Sequence[Path]  # that it writes to
    backups: Path | None = None  # where the nightly ones go


def units_of(service: Service) -> dict[str, str]:
    """Return the text of each unit by its name."""
    program = " ".join(map(_quoted, program_of(service.settings)))
    web = f"ExecStartPre={program} db current\nExecStart={program} serve\n{_WATCHED}\n"
    worker = f"ExecStart={program} worker\n"
    units = {
        "saanphaen-web.service": _unit(service, "Saanphaen, the pages", web + _STAYS.format(restart="on-failure")),
        "saanphaen-worker@.service": _unit(
            service, "Saanphaen, what falls due (%i)", worker + _STAYS.format(restart="always")
        ),
    }
    units = {name: text + _WITH_THE_MACHINE for name, text in units.items()}
    if service.backups is not None:
        once = f"Type=oneshot\nExecStart={program} backup"
        units["saanphaen-backup.service"] = _unit(service, "Saanphaen, a backup", once, also=[service.backups])
        units["saanphaen-backup.timer"] = _TIMER.format(description="a backup every night", time=BACKUP_AT)
    look = f"Type=oneshot\nSuccessExitStatus=3\nExecStart={program} doctor --quiet --mail --language th"
    units["saanphaen-doctor.service"] = _unit(service, "Saanphaen, what is wrong", look)
    units["saanphaen-doctor.timer"] = _TIMER.format(description="a look over everything every morning", time=DOCTOR_AT)
    return units


def write_units(folder: Path, service: Service) -> Iterator[tuple[Path, bool]]:
    """Write the units that are not there yet; yields each, and whether it is new."""
    folder.mkdir(parents=True, exist_ok=True)
    for name, text in units_of(service).items():
        path = folder / name
        is_new = not path.exists()
        if is_new:
            path.write_text(text, "utf-8")
        yield path, is_new


def _unit(service: Service, description: str, start: str, *, also: Sequence[Path] = ()) -> str:
    folders = [*service.folders, *also]
    used = [service.settings, Path(sys.prefix), *folders]
    return _UNIT.format(
        description=description,
        account=service.account,
        settings=_plain(service.settings),
        start=start,
        hides_homes="no" if _any_below(used, _HOMES) else "yes",
        own_temporary="no" if _any_below(used, _TEMPORARY) else "yes",
        folders=" ".join(_quoted(str(path)) for path in folders),
    )


def _any_below(paths: Sequence[Path], places: Sequence[str]) -> bool:
    return any(path.is_relative_to(place) for path in paths for place in places)


def _plain(path: Path) -> str:
    return str(path).replace("%", "%%")


def _quoted(word: str) -> str:
    """Write a word so that systemd takes it as one, and nothing in it for its own."""
    word = word.replace("\\", "\\\\").replace('"', '\\"').replace("%", "%%").replace("$", "$$")
    return f'"{word}"' if " " in word else word

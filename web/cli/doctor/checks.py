"""Looks at everything, one thing after the other; what goes wrong in looking is a finding, too."""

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

from web.cli.doctor import (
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
from web.cli.doctor.findings import Finding, failing
from web.cli.doctor.nginx import nginx_logs
from web.cli.doctor.permissions import certificates
from web.core.config.service_files import program_of
from web.core.config.settings import Settings
from web.core.config.settings_file import SettingsFile
from web.core.config.system_user import own_account, unreadable_program

_COMMAND: Final = re.compile(r"(?<=`)saanphaen(?= )")
_MACHINE: Final[tuple[Callable[[Settings], Finding], ...]] = (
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


def examine(settings: Settings, file: SettingsFile | None = None) -> Iterator[Finding]:
    """Look over an installation, with the rights of the present account."""
    own = settings.own_file
    for found in _findings(settings, file):
        yield found if own is None else replace(found, message=LazyString(_with_own_commands, found.message, own))


def _with_own_commands(message: LazyString | str, own_file: Path) -> str:
    """Let the commands that are advised name the settings: without, they would work on the machine's installation."""
    return _COMMAND.sub(lambda _found: shlex.join(program_of(own_file)), str(message))


def _findings(settings: Settings, file: SettingsFile | None) -> Iterator[Finding]:
    hidden = unreadable_program()
    if hidden is not None:  # nothing else could be looked at
        told = {"account": own_account(), "file": str(hidden)}
        yield failing("program", _l("The account %(account)s may not read %(file)s, a part of the program.", **told))
        return
    of_database = list(database.look(settings))
    yield from of_database
    yield from providers.look(settings)
    yield from certificates()
    if file is not None:
        yield from nginx_logs()
    looks = [partial(look, settings) for look in _MACHINE]
    looks.append(partial(mail.mail, settings, knows_receivers=any(one.check == "told" for one in of_database)))
    if settings.line_token:
        looks.append(partial(line.line, settings))
    if file is not None:
        looks += [partial(machine.settings_file, file), partial(nightly_jobs.nightly, settings)]
    for look in looks:
        try:
            yield look()
        except OSError as error:
            yield failing(look.func.__name__, _l("This could not be checked."), kind=type(error).__name__)

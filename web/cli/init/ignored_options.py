"""Options of `saanphaen init` that change nothing, because the settings are there: said, with the lines to change."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final

import click
from flask_babel import gettext as _

from web.cli.init.choices import place_to_listen, serves_itself
from web.cli.init.interview import Interview
from web.core.config.settings import read_setting
from web.core.config.settings_file import SettingsFile, line_of
from workflows.core.thai import canonical

_SETTINGS: Final = {
    "data-dir": "SAANPHAEN_DATA_DIR",
    "database": "SAANPHAEN_DATABASE_URL",
    "site-url": "SAANPHAEN_SITE_URL",
    "mail-server": "SAANPHAEN_SMTP_URL",
    "mail-from": "SAANPHAEN_MAIL_FROM",
}
_WITH_PASSWORD: Final = {"database", "mail-server"}
_USUAL: Final = {"SAANPHAEN_TRUSTED_PROXIES": "0", "SAANPHAEN_COOKIE_SECURE": "0"}  # where the file says nothing
_PASSWORD: Final = re.compile(r"(//[^:/@]*):[^@]*@")


def tell_ignored(interview: Interview, file: SettingsFile) -> None:
    """Say which options differ from the settings, and what to write there.

    Raises:
        BadParameter: An option holds no address of a site.
    """
    there = _USUAL | {name: one.value for name, one in file.settings.items()}
    for flag, setting in _SETTINGS.items():
        given = interview.given(flag)
        if given is None or _bare(canonical(given)) == _bare(there.get(setting, "")):
            continue
        wanted = _of_site(given) if flag == "site-url" else {setting: canonical(given)}
        changed = {name: value for name, value in wanted.items() if there.get(name) != value}
        if not changed:
            continue
        told = {"option": f"--{flag}", "file": file.path}
        click.echo(
            _("%(option)s has no effect because the settings already exist. Add this to %(file)s and restart:", **told)
        )
        for name, value in changed.items():
            line = f"{name}=…" if flag in _WITH_PASSWORD else line_of(name, value)
            place = _("line %(number)s", number=file.settings[name].line) if name in file.settings else _("a new line")
            click.echo(f"  {line}  ({place})")


def _of_site(given: str) -> Mapping[str, str]:
    """Return every setting that follows from an address of the site."""
    try:
        site = str(read_setting("site_url", canonical(given)))
    except ValueError as error:
        words = _("Expected the address of this site with https:// or http:// before it.")
        raise click.BadParameter(words, param_hint="--site-url") from error
    alone = serves_itself(site)
    host, port = place_to_listen(site) if alone else ("", 0)  # behind a proxy the pages listen where they do
    return {
        "SAANPHAEN_SITE_URL": site,
        **({"SAANPHAEN_HOST": host, "SAANPHAEN_PORT": str(port)} if alone else {}),
        "SAANPHAEN_TRUSTED_PROXIES": "0" if alone else "1",
        "SAANPHAEN_COOKIE_SECURE": "1" if site.startswith("https:") else "0",
    }


def _bare(value: str) -> str:
    return _PASSWORD.sub(r"\1@", value)

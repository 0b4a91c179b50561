"""Reports the options of `saanphaen init` that have no effect because the settings file already exists."""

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
_USUAL: Final = {"SAANPHAEN_TRUSTED_PROXIES": "0", "SAANPHAEN_COOKIE_SECURE": "0"}
_PASSWORD: Final = re.compile(r"(//[^:/@]*):[^@]*@")


def tell_ignored(interview: Interview, file: SettingsFile) -> None:
    """Print each option that differs from the settings file, with the lines that would apply it.

    Raises:
        BadParameter: `--site-url` is not a valid URL.
    """
    current = _USUAL | {name: entry.value for name, entry in file.settings.items()}
    for flag, setting in _SETTINGS.items():
        option_value = interview.given(flag)
        if option_value is None or _bare(canonical(option_value)) == _bare(current.get(setting, "")):
            continue
        requested = _of_site(option_value) if flag == "site-url" else {setting: canonical(option_value)}
        changed = {name: value for name, value in requested.items() if current.get(name) != value}
        if not changed:
            continue
        placeholders = {"option": f"--{flag}", "file": file.path}
        click.echo(
            _(
                "%(option)s has no effect because the settings already exist. Add this to %(file)s and restart:",
                **placeholders,
            )
        )
        for name, value in changed.items():
            line = f"{name}=…" if flag in _WITH_PASSWORD else line_of(name, value)
            place = _("line %(number)s", number=file.settings[name].line) if name in file.settings else _("a new line")
            click.echo(f"  {line}  ({place})")


def _of_site(option_value: str) -> Mapping[str, str]:
    """Return every setting that follows from a site URL."""
    try:
        site = str(read_setting("site_url", canonical(option_value)))
    except ValueError as error:
        message = _("Expected the address of this site with https:// or http:// before it.")
        raise click.BadParameter(message, param_hint="--site-url") from error
    is_direct = serves_itself(site)
    host, port = place_to_listen(site) if is_direct else ("", 0)  # behind a proxy, host and port stay unchanged
    return {
        "SAANPHAEN_SITE_URL": site,
        **({"SAANPHAEN_HOST": host, "SAANPHAEN_PORT": str(port)} if is_direct else {}),
        "SAANPHAEN_TRUSTED_PROXIES": "0" if is_direct else "1",
        "SAANPHAEN_COOKIE_SECURE": "1" if site.startswith("https:") else "0",
    }


def _bare(value: str) -> str:
    return _PASSWORD.sub(r"\1@", value)

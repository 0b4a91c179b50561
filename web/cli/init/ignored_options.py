"""Reports the options of `saanphaen init` that have no effect because the settings file already exists."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final

import click
from click.core import ParameterSource
from flask_babel import gettext as _

from saanphaen.web.cli.init.choices import is_served_directly, listen_address
from saanphaen.web.cli.init.interview import Interview
from saanphaen.web.core.config.settings import read_setting
from saanphaen.web.core.config.settings_file import SettingsFile, format_setting_line
from saanphaen.workflows.core.thai import canonical

_SETTINGS: Final = {
    "data-dir": "SAANPHAEN_DATA_DIR",
    "database": "SAANPHAEN_DATABASE_URL",
    "site-url": "SAANPHAEN_SITE_URL",
    "mail-server": "SAANPHAEN_SMTP_URL",
    "mail-from": "SAANPHAEN_MAIL_FROM",
}
_WITH_PASSWORD: Final = {"database", "mail-server"}
_DEFAULTS: Final = {"SAANPHAEN_TRUSTED_PROXIES": "0", "SAANPHAEN_COOKIE_SECURE": "0"}
_PASSWORD: Final = re.compile(r"(//[^:/@]*):[^@]*@")


def report_ignored_options(interview: Interview, file: SettingsFile) -> None:
    """Print each option that differs from the settings file, with the lines that would apply it.

    Raises:
        BadParameter: `--site-url` is not a valid URL.
    """
    current = _DEFAULTS | {name: entry.value for name, entry in file.settings.items()}
    for flag, setting in _SETTINGS.items():
        if click.get_current_context().get_parameter_source(flag.replace("-", "_")) is ParameterSource.ENVIRONMENT:
            continue  # Nobody passed the option, and the variable does take effect.
        option_value = interview.flag_value(flag)
        if option_value is None or _without_password(canonical(option_value)) == _without_password(
            current.get(setting, "")
        ):
            continue
        requested = _settings_for_site(option_value) if flag == "site-url" else {setting: canonical(option_value)}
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
            line = f"{name}=…" if flag in _WITH_PASSWORD else format_setting_line(name, value)
            place = _("line %(number)s", number=file.settings[name].line) if name in file.settings else _("a new line")
            click.echo(f"  {line}  ({place})")


def _settings_for_site(option_value: str) -> Mapping[str, str]:
    """Return every setting that follows from a site URL."""
    try:
        site = str(read_setting("site_url", canonical(option_value)))
    except ValueError as error:
        message = _("Expected the address of this site with https:// or http:// before it.")
        raise click.BadParameter(message, param_hint="--site-url") from error
    is_direct = is_served_directly(site)
    host, port = listen_address(site) if is_direct else ("", 0)  # behind a proxy, host and port stay unchanged
    return {
        "SAANPHAEN_SITE_URL": site,
        **({"SAANPHAEN_HOST": host, "SAANPHAEN_PORT": str(port)} if is_direct else {}),
        "SAANPHAEN_TRUSTED_PROXIES": "0" if is_direct else "1",
        "SAANPHAEN_COOKIE_SECURE": "1" if site.startswith("https:") else "0",
    }


def _without_password(value: str) -> str:
    return _PASSWORD.sub(r"\1@", value)

"""Lists the settings, with the defaults and descriptions in their declarations."""

from __future__ import annotations

import inspect
import re
from dataclasses import fields
from datetime import timedelta
from typing import Final, cast

from saanphaen.web.core.config.settings import PREFIX, Settings, read_setting
from saanphaen.web.release.reference.tables import code, table

_DESCRIBED: Final = re.compile(r'^    (\w+): .*\n(?:(?: {8}|    \)).*\n)*    """([\s\S]+?)"""', re.MULTILINE)
_MEGABYTE: Final = 1024 * 1024


def markdown_by_section() -> dict[str, str]:
    """Return the table of each section of `Settings`.

    Raises:
        ValueError: A setting has no description.
    """
    sections = {
        source.partition("\n")[0]: dict(_DESCRIBED.findall(source))
        for source in inspect.getsource(Settings).split("# --- ")[1:]
    }
    names = {field.name for field in fields(Settings)} - {"settings"}  # That field holds the settings file's path.
    if missing := sorted(names.difference(*sections.values())):
        raise ValueError(f"Describe the settings {missing} in a string below each declaration.")
    return {
        section: table(("Setting", "Default", "Description"), (_row(*setting) for setting in descriptions.items()))
        for section, descriptions in sections.items()
    }


def default_text(name: str) -> str:
    """Return a setting's default as an operator would write it in the settings file."""
    default = getattr(Settings(), name)
    if isinstance(default, timedelta):
        unit = cast("timedelta", read_setting(name, "1000")) / 1000  # Some parsers refuse small numbers.
        return str(default // unit)
    if isinstance(default, int):
        return str(int(default))
    if isinstance(default, frozenset):
        return ",".join(sorted(default))
    if isinstance(default, tuple):
        return ",".join(default)
    return str(default or "")


def _row(name: str, description: str) -> tuple[str, str, str]:
    default = default_text(name)
    size = f" ({int(default) / _MEGABYTE:g} MB)" if "in bytes" in description else ""
    return code(PREFIX + name.upper()), code(default) + size, description

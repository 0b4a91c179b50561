"""The shipped translations, keyed by their Thai source text, and the lookup that combines them with custom ones."""

from __future__ import annotations

import csv
import re
from collections.abc import Mapping
from functools import cache, lru_cache
from pathlib import Path
from typing import Final

from saanphaen.workflows.core.fiscal_years import to_common_year
from saanphaen.workflows.core.places.geography import clusters, provinces, regions
from saanphaen.workflows.organization.roles import ROLES

_THAI: Final = re.compile("[\u0e01-\u0e2e]")
_PLACEHOLDER: Final = re.compile(r"\\\{(([a-z]+)\d?)\\\}")
# A user's text can start with the words of a pattern, so a placeholder accepts only names of its own kind. `name`
# accepts any known text, and suits only patterns that set it apart. A plan's title starts with "development plan".
_MATCHES: Final = {
    "name": ".+?",
    "place": ".+?",
    "holiday": ".+?",
    "plan": "แผน(?:พัฒนา|ปฏิบัติราชการ).+?",
    "number": r"\d+",
    "year": r"\d+",
    "text": ".+",
}
_PLAN_TITLE: Final = "{plan} พ.ศ. {text}"  # such as "แผนพัฒนาจังหวัดน่าน พ.ศ. 2566–2570", with any suffix
_MAX_GENERATED_LENGTH: Final = 400


class Catalogue:
    """Translates names. Custom translations take precedence over shipped ones."""

    def __init__(self, custom: Mapping[str, str]) -> None:
        self._custom = custom

    def find(self, text: str, *, common_era: bool = False) -> str | None:
        """Return the English for a whole text, or None if there is none.

        With `common_era`, a generated title has "2027" in place of "B.E. 2570". The titles of laws do not change.
        """
        key = source_key(text)
        return self._custom.get(key) or _shipped(key, common_era=common_era)

    def sources(self) -> set[str]:
        """Return the texts that have a translation of their own, unlike generated names."""
        return {*self._custom, *_names()}


SHIPPED_CATALOGUE: Final = Catalogue({})


def source_key(text: str) -> str:
    """Return the key of a text. Line breaks and repeated spaces do not count."""
    return " ".join(text.split())


def has_thai(text: str) -> bool:
    """Return whether a text contains Thai letters."""
    return _THAI.search(text) is not None


def is_generated_subject(text: str) -> bool:
    """Return whether the subject of a case has a form that the application writes, such as a meeting's number."""
    return any(pattern.fullmatch(text) for pattern in _subject_patterns())


def _shipped(key: str, *, common_era: bool) -> str | None:
    return _names().get(key) or (
        _generated(key, common_era=common_era) if len(key) <= _MAX_GENERATED_LENGTH and has_thai(key) else None
    )


@lru_cache(maxsize=4096)
def _generated(key: str, *, common_era: bool) -> str | None:
    """Translate a generated name, such as a plan's title. A pattern applies only if every name in it is known.

    A pattern accepts only a province, cluster or region as its place, so a step's name that merely starts like a title
    stays as it was typed.
    """
    for pattern, english in _patterns():
        if match := pattern.fullmatch(key):
            parts = {
                name: _translate_part(name, part, common_era=common_era) for name, part in match.groupdict().items()
            }
            if all(parts.values()):
                return english.format(era="" if common_era else "B.E. ", **parts)
    return None


def _translate_part(placeholder: str, part: str, *, common_era: bool) -> str | None:
    if placeholder.startswith("place"):
        return _places().get(part)
    if placeholder.startswith("holiday"):
        return _holidays().get(part)
    if placeholder.startswith(("name", "plan")):
        return _shipped(part, common_era=common_era)
    return str(to_common_year(int(part))) if common_era and placeholder.startswith("year") else part


@cache
def _names() -> dict[str, str]:
    names = {role.name_th: role.name_en for role in ROLES.values()}
    return names | _places() | _holidays() | _read("planning") | _read("processes")


@cache
def _places() -> dict[str, str]:
    names = {area.name_th: area.name_en for area in (*regions().values(), *clusters().values())}
    for province in provinces().values():
        names[province.name_th] = names[f"จังหวัด{province.name_th}"] = province.name_en
    return names


@cache
def _holidays() -> dict[str, str]:
    return _read("holidays")


@cache
def _patterns() -> list[tuple[re.Pattern[str], str]]:
    titles = {
        role.title_th.replace("{unit}", "{place}"): role.title_en.replace("{unit}", "{place}")
        for role in ROLES.values()
        if has_thai(role.title_th)
    }
    return [(_compiled(thai), english) for thai, english in (_read("patterns") | _read("subjects") | titles).items()]


@cache
def _subject_patterns() -> list[re.Pattern[str]]:
    return [_compiled(thai) for thai in (*_read("subjects"), _PLAN_TITLE)]


def _compiled(thai: str) -> re.Pattern[str]:
    return re.compile(_PLACEHOLDER.sub(lambda match: f"(?P<{match[1]}>{_MATCHES[match[2]]})", re.escape(thai)))


def _read(name: str) -> dict[str, str]:
    with Path(__file__).with_name(f"{name}.csv").open(encoding="utf-8", newline="") as file:
        return {source_key(row["thai"]): row["english"] for row in csv.DictReader(file)}

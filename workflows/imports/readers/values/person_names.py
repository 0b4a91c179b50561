"""Parses a name cell, which may also hold several people, a job title or a vacancy note."""

from __future__ import annotations

import re
from typing import Final

from saanphaen.workflows.core.names.name_titles import split_title
from saanphaen.workflows.core.thai import canonical, tidy

_THAI: Final = re.compile("[ก-ฮ]")
_NUMBERED: Final = re.compile(r"^[\d๐-๙]+\s*[.)]\s*")
_VACANT: Final = re.compile(
    r"[^ก-๙]*(?:อัตรา|ตำแหน่ง)?ว่าง(?:เดิม|อยู่)?[^ก-๙]*|[-–—.\s]+|(?:อยู่ระหว่าง|รอ)(?:การ)?(?:สรรหา|บรรจุ|แต่งตั้ง).*"
)
_NAME: Final = re.compile(r"(\S+\s+(?:ณ\s+)?[^\s(,]+)[\s,]*(?:ตำแหน่ง\s*)?(.*)")


def is_vacant(text: str) -> bool:
    """Return whether a name cell says that the position is vacant."""
    return _VACANT.fullmatch(canonical(text)) is not None


def people_in(text: str) -> list[str]:
    """Split a cell that lists one person per line. A name that wraps onto the next line stays whole."""
    lines = [line for line in text.splitlines() if line.strip()]
    if len(lines) > 1 and len({_THAI.search(line) is None for line in lines}) > 1:
        return lines[:1]  # the same name in two scripts
    if len(lines) > 1 and all(split_title(_NUMBERED.sub("", tidy(line)))[0] for line in lines):
        return lines
    return [text]


def split_name(text: str) -> tuple[str | None, str]:
    """Return a person's title and name."""
    return split_title(_NUMBERED.sub("", tidy(text)).strip("* "))


def split_position(text: str) -> tuple[str, str]:
    """Split a cell into a name and a job title, which may be on one line or two."""
    first, _, rest = text.strip().partition("\n")
    if rest and " " in tidy(split_name(first)[1]):
        return first, tidy(rest).removeprefix("ตำแหน่ง").strip()
    title, name = split_name(text)
    match = _NAME.fullmatch(name)
    if match is None:
        return text, ""
    return f"{title or ''}{match[1]}", match[2].strip("() ")

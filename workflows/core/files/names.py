"""Makes file names safe to store and send by removing paths, control characters and misleading text."""

from __future__ import annotations

import unicodedata
from typing import Final

from saanphaen.workflows.core.files.kinds import FileKind

MAX_NAME_LENGTH: Final = 200
_FORBIDDEN_CHARACTERS: Final = frozenset('<>:"|?*')
_DEVICES: Final = frozenset(
    {"CON", "PRN", "AUX", "NUL", "CONIN$", "CONOUT$"}
    | {f"{port}{number}" for port in ("COM", "LPT") for number in (*range(10), "¹", "²", "³")}
)
"""The names that Windows reserves for devices, with any extension."""


def clean_name(name: str, kind: FileKind) -> str:
    """Return a file name without a path or control characters, and with the correct extension.

    Invisible characters (Unicode category Cf, such as direction overrides and joiners) are removed. Windows device
    names get a leading underscore. A name that is too long is shortened before its extension.
    """
    base = unicodedata.normalize("NFC", name).replace("\\", "/").rpartition("/")[2]
    base = "".join(char for char in base if char.isprintable() and char not in _FORBIDDEN_CHARACTERS).rstrip(" .")
    stem = base
    for extension in kind.endings:
        if base.lower().endswith(extension):
            stem = base[: -len(extension)]
            break
    stem = stem.strip(" .") or "file"
    if stem.partition(".")[0].strip().upper() in _DEVICES:
        stem = f"_{stem}"
    return f"{stem[: MAX_NAME_LENGTH - len(kind.ending)].rstrip(' .')}{kind.ending}"

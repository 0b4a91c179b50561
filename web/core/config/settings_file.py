"""Finds, reads and writes an installation's settings file, in systemd's EnvironmentFile= format."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from saanphaen.web.core.config.setting_parsers import is_switched_on
from saanphaen.web.core.config.system_user import effective_user_name

MACHINE: Final = Path("/etc/saanphaen/environment")  # the system-wide file, which is the default
SETTINGS_FILE_VARIABLE: Final = "SAANPHAEN_SETTINGS"  # names another file; if it is empty, no file is read
_DATABASE_VARIABLES: Final = ("SAANPHAEN_DATABASE_URL", "DATABASE_URL")
_SPACE: Final = re.compile(r"[ \t\r]*")
_COMMENT: Final = re.compile(r"[#;][^\n]*")
_NAME: Final = re.compile(r"([A-Za-z_][A-Za-z0-9_]*)[ \t\r]*=[ \t\r]*")
_SINGLE_QUOTED: Final = re.compile(r"'([^']*)'")
_DOUBLE_QUOTED: Final = re.compile(r'"((?:[^"\\]|\\.)*)"', re.DOTALL)
_UNQUOTED: Final = re.compile(r"(?:[^\\\n]|\\.)*", re.DOTALL)
_ESCAPED: Final = re.compile(r"\\(.)", re.DOTALL)
_CHARACTER_OR_ESCAPE: Final = re.compile(r"\\.|[^\\]", re.DOTALL)
_TRAILING_COMMENT: Final = re.compile(r"\s#")
_NEEDS_NO_QUOTES: Final = re.compile(r"[\w./:@%+,=-]*", re.ASCII)


class SettingsFileError(Exception):
    """Expected a settings file that can be read, but this one cannot; the message names file and line."""


@dataclass(frozen=True, slots=True)
class Setting:
    """One line of the file, with its `value` as systemd interprets it."""

    name: str
    value: str
    line: int


@dataclass(frozen=True, slots=True)
class SettingsFile:
    """A parsed settings file. If a name occurs twice, the last line applies."""

    path: Path
    settings: Mapping[str, Setting]

    def place_of(self, name: str) -> str:
        """Return the file and line of a setting, for messages."""
        return f"{self.path}, line {self.settings[name].line}"


def load_settings_file(environment: Mapping[str, str], named: Path | None = None) -> SettingsFile | None:
    """Read the settings file, or return None if there is none.

    The file is `named` if given, then the one that the environment names, and otherwise the system-wide file.
    A command that is meant for the demo ignores the system-wide file, so that it cannot change a real installation.

    Raises:
        SettingsFileError: The file is unreadable or has an invalid line, or an explicitly named file is missing.
    """
    configured_path = environment.get(SETTINGS_FILE_VARIABLE)
    if named is not None or configured_path:
        return read_file((named or Path(str(configured_path))).absolute())
    if configured_path is not None or is_switched_on(environment.get("SAANPHAEN_DEMO", "")):
        return None
    try:
        return read_file(MACHINE)
    except SettingsFileError as error:
        if isinstance(error.__cause__, FileNotFoundError):
            return None
        # A service is given the settings by systemd, which may be the only one to read the file.
        if isinstance(error.__cause__, PermissionError) and any(environment.get(name) for name in _DATABASE_VARIABLES):
            return None
        raise


def new_settings_path(environment: Mapping[str, str], named: Path | None = None) -> Path:
    """Return the path for the settings file of a new installation.

    Raises:
        SettingsFileError: The environment says that there is no file.
    """
    configured_path = environment.get(SETTINGS_FILE_VARIABLE, str(MACHINE))
    if named is None and not configured_path:
        raise SettingsFileError(
            f"Expected a place for the settings, but {SETTINGS_FILE_VARIABLE} is empty: name one by --settings."
        )
    return (named or Path(configured_path)).absolute()


def read_file(path: Path) -> SettingsFile:
    """Read a settings file.

    Raises:
        SettingsFileError: The file is missing or unreadable, or has an invalid line.
    """
    try:
        text = path.read_bytes().decode("utf-8")
    except FileNotFoundError as error:
        raise SettingsFileError(
            f"Expected the settings file {path}, but there is none: `saanphaen --settings {path} init` makes it."
        ) from error
    except PermissionError as error:
        raise SettingsFileError(
            f"Expected to read the settings file {path}, but the account {effective_user_name()}"
            " may not: run the command as"
            " root, or as the account of the service (`sudo -u saanphaen saanphaen …`)."
        ) from error
    except OSError as error:
        raise SettingsFileError(f"Expected to read the settings file {path}, but: {error.strerror}.") from error
    except UnicodeDecodeError as error:
        line = error.object[: error.start].count(b"\n") + 1
        raise SettingsFileError(f"{path}, line {line}: expected UTF-8, but found other bytes.") from error
    try:
        return SettingsFile(path, {setting.name: setting for setting in parse(text)})
    except _BrokenLine as broken:
        raise SettingsFileError(f"{path}, line {broken.line}: {broken.problem}") from broken


def with_file_settings(environment: Mapping[str, str], file: SettingsFile) -> dict[str, str]:
    """Return the environment with the file's settings added. The environment takes priority."""
    file_values = {name: setting.value for name, setting in file.settings.items()}
    if any(environment.get(name) for name in _DATABASE_VARIABLES):  # both names mean one setting
        file_values = {name: value for name, value in file_values.items() if name not in _DATABASE_VARIABLES}
    return file_values | dict(environment)


def without_installation(environment: Mapping[str, str]) -> dict[str, str]:
    """Return an environment that isolates a trial run or benchmark from this machine's installation."""
    others = {
        name: value
        for name, value in environment.items()
        if not name.startswith("SAANPHAEN_") and name != "DATABASE_URL"
    }
    return others | {SETTINGS_FILE_VARIABLE: ""}


def parse(text: str) -> Iterator[Setting]:
    """Parse `NAME=value` lines as systemd does, but reject the lines that systemd would silently ignore."""
    offset = 0
    line = 1
    while offset < len(text):
        offset = _skip_pattern(_SPACE, text, offset)
        if text[offset : offset + 1] in {"", "\n"}:
            offset = offset + 1
            line = line + 1
            continue
        comment = _COMMENT.match(text, offset)
        if comment is not None:
            # older systemd versions continue the comment on the next line
            if comment[0].rstrip("\r").endswith("\\"):
                raise _BrokenLine(line, "expected a comment that ends with its line, but it ends in a backslash.")
            offset = comment.end()
            continue
        name = _NAME.match(text, offset)
        if name is None:
            raise _BrokenLine(line, "expected NAME=value, a comment that begins with #, or nothing.")
        value, offset = _parse_value(text, name.end(), line)
        yield Setting(name[1], value, line)
        line += text.count("\n", name.start(), offset)


class _BrokenLine(Exception):
    """Expected a line `NAME=value`; the line is not shown because it may contain part of a key."""

    def __init__(self, line: int, problem: str) -> None:
        self.line = line
        self.problem = problem
        super().__init__(line, problem)


def _parse_value(text: str, offset: int, line: int) -> tuple[str, int]:
    """Return the value that begins at `offset`, and the offset of its end."""
    quote = text[offset : offset + 1]
    if quote not in {"'", '"'}:
        match = _UNQUOTED.match(text, offset)
        assert match is not None  # the pattern also matches an empty value
        characters = _CHARACTER_OR_ESCAPE.findall(match[0])
        while characters and characters[-1].isspace():  # escaped whitespace is part of the value
            characters.pop()
        plain = "".join(characters)
        if _TRAILING_COMMENT.search(plain):
            raise _BrokenLine(line, "expected a value alone, but a comment follows it: it needs a line of its own.")
        return _ESCAPED.sub(lambda escape: "" if escape[1] == "\n" else escape[1], plain), match.end()
    match = (_SINGLE_QUOTED if quote == "'" else _DOUBLE_QUOTED).match(text, offset)
    if match is None:
        raise _BrokenLine(line, f"expected a value that ends in {quote}, but it does not end.")
    end = _skip_pattern(_SPACE, text, match.end())
    if text[end : end + 1] not in {"", "\n"}:
        raise _BrokenLine(line, "expected nothing after the closing quote; a comment needs a line of its own.")
    if quote == "'":
        return match[1], end

    def unescape(escape: re.Match[str]) -> str:
        if escape[1] == "\n":
            return ""
        return escape[1] if escape[1] in '"\\`$' else escape[0]

    return _ESCAPED.sub(unescape, match[1]), end


def _skip_pattern(pattern: re.Pattern[str], text: str, offset: int) -> int:
    match = pattern.match(text, offset)
    return offset if match is None else match.end()


def format_setting_line(name: str, value: str) -> str:
    """Return a setting as a line that systemd, shells and this module read alike."""
    if _NEEDS_NO_QUOTES.fullmatch(value):
        return f"{name}={value}"
    quoted = re.sub(r'(["\\`$])', r"\\\1", value)
    return f'{name}="{quoted}"'

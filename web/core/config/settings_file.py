"""The settings file of an installation, in the form of systemd's EnvironmentFile=: found, read, and written."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from web.core.config.system_user import own_account

MACHINE: Final = Path("/etc/saanphaen/environment")  # read where nobody names another one
VARIABLE: Final = "SAANPHAEN_SETTINGS"  # names another one; empty: none is read
_DATABASE: Final = ("SAANPHAEN_DATABASE_URL", "DATABASE_URL")
_SPACE: Final = re.compile(r"[ \t\r]*")
_COMMENT: Final = re.compile(r"[#;][^\n]*")
_NAME: Final = re.compile(r"([A-Za-z_][A-Za-z0-9_]*)[ \t\r]*=[ \t\r]*")
_SINGLE: Final = re.compile(r"'([^']*)'")
_DOUBLE: Final = re.compile(r'"((?:[^"\\]|\\.)*)"', re.DOTALL)
_PLAIN: Final = re.compile(r"(?:[^\\\n]|\\.)*", re.DOTALL)
_ESCAPED: Final = re.compile(r"\\(.)", re.DOTALL)
_SIGNS: Final = re.compile(r"\\.|[^\\]", re.DOTALL)
_COMMENT_BEHIND: Final = re.compile(r"\s#")
_NEEDS_NO_QUOTES: Final = re.compile(r"[\w./:@%+,=-]*", re.ASCII)


class SettingsFileError(Exception):
    """Expected a settings file that can be read, but this one cannot; the message names file and line."""


@dataclass(frozen=True, slots=True)
class Setting:
    """One line of the file; `value` is what systemd makes of it."""

    name: str
    value: str
    line: int


@dataclass(frozen=True, slots=True)
class SettingsFile:
    """A file as it was read; of a name that stands there twice the last line counts."""

    path: Path
    settings: Mapping[str, Setting]

    def place_of(self, name: str) -> str:
        """Say where a setting stands."""
        return f"{self.path}, line {self.settings[name].line}"


def installed_file(environment: Mapping[str, str], named: Path | None = None) -> SettingsFile | None:
    """Read the file that counts: the one that is `named`, else by the environment, else the machine's; None: no file.

    Raises:
        SettingsFileError: It may not be read, a line of it cannot be used, or the one that is named is not there.
    """
    asked = environment.get(VARIABLE)
    if named is not None or asked:
        return read_file((named or Path(str(asked))).absolute())
    if asked is not None:
        return None
    try:
        return read_file(MACHINE)
    except SettingsFileError as error:
        if isinstance(error.__cause__, FileNotFoundError):
            return None
        # A service is given the settings by systemd, which may be the only one to read the file.
        if isinstance(error.__cause__, PermissionError) and any(environment.get(name) for name in _DATABASE):
            return None
        raise


def place_for_new(environment: Mapping[str, str], named: Path | None = None) -> Path:
    """Return where the settings of an installation that begins shall stand.

    Raises:
        SettingsFileError: The environment says that there is no file.
    """
    asked = environment.get(VARIABLE, str(MACHINE))
    if named is None and not asked:
        raise SettingsFileError(f"Expected a place for the settings, but {VARIABLE} is empty: name one by --settings.")
    return (named or Path(asked)).absolute()


def read_file(path: Path) -> SettingsFile:
    """Read a settings file.

    Raises:
        SettingsFileError: It is not there, may not be read, or a line of it cannot be used.
    """
    try:
        text = path.read_bytes().decode("utf-8")
    except FileNotFoundError as error:
        raise SettingsFileError(
            f"Expected the settings file {path}, but there is none: `saanphaen --settings {path} init` makes it."
        ) from error
    except PermissionError as error:
        raise SettingsFileError(
            f"Expected to read the settings file {path}, but the account {own_account()} may not: run the command as"
            " root, or as the account of the service (`sudo -u saanphaen saanphaen …`)."
        ) from error
    except OSError as error:
        raise SettingsFileError(f"Expected to read the settings file {path}, but: {error.strerror}.") from error
    except UnicodeDecodeError as error:
        line = error.object[: error.start].count(b"\n") + 1
        raise SettingsFileError(f"{path}, line {line}: expected UTF-8, but found other bytes.") from error
    try:
        return SettingsFile(path, {one.name: one for one in parse(text)})
    except _BrokenLine as broken:
        raise SettingsFileError(f"{path}, line {broken.line}: {broken.told}") from broken


def add_file(environment: Mapping[str, str], file: SettingsFile) -> dict[str, str]:
    """Return the environment with what only the file says."""
    said = {name: setting.value for name, setting in file.settings.items()}
    if any(environment.get(name) for name in _DATABASE):  # both names mean one setting
        said = {name: value for name, value in said.items() if name not in _DATABASE}
    return said | dict(environment)


def without_installation(environment: Mapping[str, str]) -> dict[str, str]:
    """Return an environment for processes that must know nothing of this machine's installation: trials, benches."""
    others = {
        name: value
        for name, value in environment.items()
        if not name.startswith("SAANPHAEN_") and name != "DATABASE_URL"
    }
    return others | {VARIABLE: ""}


def parse(text: str) -> Iterator[Setting]:
    """Read lines `NAME=value` as systemd does; what it would pass over in silence is refused."""
    at, line = 0, 1
    while at < len(text):
        at = _end(_SPACE, text, at)
        if text[at : at + 1] in {"", "\n"}:
            at, line = at + 1, line + 1
            continue
        comment = _COMMENT.match(text, at)
        if comment is not None:
            if comment[0].rstrip("\r").endswith("\\"):  # older versions of systemd take the next line for comment too
                raise _BrokenLine(line, "expected a comment that ends with its line, but it ends in a backslash.")
            at = comment.end()
            continue
        name = _NAME.match(text, at)
        if name is None:
            raise _BrokenLine(line, "expected NAME=value, a comment that begins with #, or nothing.")
        value, at = _value(text, name.end(), line)
        yield Setting(name[1], value, line)
        line += text.count("\n", name.start(), at)


class _BrokenLine(Exception):
    """Expected a line `NAME=value`; never tells what stands there: it may be part of a key."""

    def __init__(self, line: int, told: str) -> None:
        self.line, self.told = line, told
        super().__init__(line, told)


def _value(text: str, at: int, line: int) -> tuple[str, int]:
    """Return the value that begins here, and where it ends."""
    quote = text[at : at + 1]
    if quote not in {"'", '"'}:
        found = _PLAIN.match(text, at)
        assert found is not None  # it may be empty
        signs = _SIGNS.findall(found[0])
        while signs and signs[-1].isspace():  # one that was escaped belongs to the value
            signs.pop()
        plain = "".join(signs)
        if _COMMENT_BEHIND.search(plain):
            raise _BrokenLine(
                line, "expected a value alone, but a comment stands behind it: it needs a line of its own."
            )
        return _ESCAPED.sub(lambda one: "" if one[1] == "\n" else one[1], plain), found.end()
    found = (_SINGLE if quote == "'" else _DOUBLE).match(text, at)
    if found is None:
        raise _BrokenLine(line, f"expected a value that ends in {quote}, but it does not end.")
    end = _end(_SPACE, text, found.end())
    if text[end : end + 1] not in {"", "\n"}:
        raise _BrokenLine(line, "expected nothing behind the closing quote; a comment needs a line of its own.")
    if quote == "'":
        return found[1], end
    return _ESCAPED.sub(lambda one: "" if one[1] == "\n" else one[1] if one[1] in '"\\`$' else one[0], found[1]), end


def _end(pattern: re.Pattern[str], text: str, at: int) -> int:
    found = pattern.match(text, at)
    return at if found is None else found.end()


def line_of(name: str, value: str) -> str:
    """Return a setting as a line that systemd, shells and this module read alike."""
    if _NEEDS_NO_QUOTES.fullmatch(value):
        return f"{name}={value}"
    quoted = re.sub(r'(["\\`$])', r"\\\1", value)
    return f'{name}="{quoted}"'

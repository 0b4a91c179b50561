"""The settings file is parsed as systemd parses it, and lines that systemd would ignore are reported."""

from __future__ import annotations

from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from saanphaen.web.core.config.settings_file import (
    SETTINGS_FILE_VARIABLE,
    SettingsFileError,
    format_setting_line,
    load_settings_file,
    parse,
    read_file,
    with_file_settings,
    without_installation,
)


@pytest.mark.parametrize(
    ("text", "value"),
    [
        ("A=b", "b"),
        ("A = b  c \t\r\n", "b  c"),
        ("\n; one\n  # two\nA=b\n", "b"),
        ("A='b # \"c\"  '  \n", 'b # "c"  '),
        (r'A="b \" \$ \\ \n"', r'b " $ \ \n'),
        ("A=b\\\n  c", "b  c"),
        ('A="b\\\nc\nd"', "bc\nd"),
        (r"A=b\ \\\ ", "b \\ "),
        ('A=it\'s "so"', 'it\'s "so"'),
        ("A=สมชาย ใจดี", "สมชาย ใจดี"),
        ("A=", ""),
        ("A=1\nA=2", "2"),
    ],
)
def test_values_are_those_that_systemd_makes_of_them(text: str, value: str) -> None:
    assert {one.name: one.value for one in parse(text)} == {"A": value}


@given(st.text(st.characters(codec="utf-8", exclude_characters="\0")))
def test_what_is_written_comes_back(value: str) -> None:
    assert [(one.name, one.value) for one in parse(format_setting_line("A", value) + "\n")] == [("A", value)]


@pytest.mark.parametrize(
    ("text", "line", "told"),
    [
        ("A=1\nB=2\nhunter2\n", 3, "expected NAME=value"),
        ("A='1\n2'\nexport B=hunter2", 3, "expected NAME=value"),
        ("\ufeffA=hunter2", 1, "expected NAME=value"),
        ('A="hunter2\nB=2', 1, "does not end"),
        ('A=1\\\n2\nB="hunter2" # two', 3, "after the closing quote"),
        ("A=hunter2   # one", 1, "a comment follows it"),
        ("# one \\\nA=1", 1, "backslash"),
    ],
)
def test_a_broken_line_is_told_with_its_number_and_not_with_what_it_holds(
    tmp_path: Path, text: str, line: int, told: str
) -> None:
    path = tmp_path / "environment"
    path.write_text(text, "utf-8")

    with pytest.raises(SettingsFileError) as refused:
        read_file(path)

    assert str(refused.value).startswith(f"{path}, line {line}: ")
    assert told in str(refused.value)
    assert "hunter2" not in str(refused.value)


def test_other_bytes_than_utf8_are_told_with_their_line(tmp_path: Path) -> None:
    path = tmp_path / "environment"
    path.write_bytes("A=1\nB=สมชาย".encode("cp874"))

    with pytest.raises(SettingsFileError, match="line 2: expected UTF-8"):
        read_file(path)


def test_the_file_that_is_named_counts_then_that_of_the_machine(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name in ("flag", "variable", "machine"):
        (tmp_path / name).write_text(f"SAANPHAEN_MAIL_FROM={name}")
    monkeypatch.setattr("saanphaen.web.core.config.settings_file.MACHINE", tmp_path / "machine")
    named = {SETTINGS_FILE_VARIABLE: str(tmp_path / "variable")}

    def found(environment: dict[str, str], flag: Path | None = None) -> str | None:
        file = load_settings_file(environment, flag)
        return None if file is None else file.path.name

    assert found(named, tmp_path / "flag") == "flag"
    assert found(named) == "variable"
    assert found({}) == "machine"
    assert found(without_installation(named)) is None
    assert found({"SAANPHAEN_DEMO": "1"}) is None
    assert found({"SAANPHAEN_DEMO": "0"}) == "machine"
    assert found(named | {"SAANPHAEN_DEMO": "1"}) == "variable"
    monkeypatch.setattr("saanphaen.web.core.config.settings_file.MACHINE", tmp_path / "none")
    assert found({}) is None
    with pytest.raises(SettingsFileError, match="there is none"):
        found({SETTINGS_FILE_VARIABLE: str(tmp_path / "none")})


def test_a_file_that_may_not_be_read_is_not_taken_for_absent(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(_path: Path) -> bytes:
        raise PermissionError

    monkeypatch.setattr(Path, "read_bytes", refuse)

    with pytest.raises(SettingsFileError, match="may not"):
        load_settings_file({})
    # systemd has read it for the service, whose account may not
    assert load_settings_file({"SAANPHAEN_DATABASE_URL": "sqlite:///x"}) is None


def test_the_environment_wins_whichever_way_it_names_the_database(tmp_path: Path) -> None:
    path = tmp_path / "environment"
    path.write_text("SAANPHAEN_DATABASE_URL=sqlite:///file\nSAANPHAEN_PORT=9000\nSAANPHAEN_HOST=::1")

    found = with_file_settings({"DATABASE_URL": "sqlite:///environment", "SAANPHAEN_PORT": "9001"}, read_file(path))

    assert found == {"DATABASE_URL": "sqlite:///environment", "SAANPHAEN_PORT": "9001", "SAANPHAEN_HOST": "::1"}

"""Benchmarks use the newest installed PostgreSQL."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.benchmarks import throwaway_postgres


def test_versions_are_compared_as_numbers(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for version in ("9.6", "15"):
        (tmp_path / version / "bin").mkdir(parents=True)
        (tmp_path / version / "bin/initdb").touch()
    monkeypatch.setattr(throwaway_postgres, "_BINARY_FOLDERS", (f"{tmp_path}/*/bin",))
    monkeypatch.setenv("PATH", "")
    assert throwaway_postgres.find_binaries() == tmp_path / "15/bin"

"""`saanphaen replay`: a past year as a table; tests/acceptance/test_replay_fy2570.py reads it as JSON."""

from __future__ import annotations

import re
from pathlib import Path

from tests.support.command import Command


def test_a_replay_is_told_as_a_table_and_kept_in_a_database_of_its_own(command: Command, tmp_path: Path) -> None:
    url = f"sqlite:///{tmp_path / 'year' / 'replay.db'}"

    answer = command("replay", "fy2570", "--database-url", url)

    assert answer.exit_code == 0
    assert "ลงนามส่งแผน" in answer.stdout
    assert "2025-09-30 (first 2025-07-31)" in answer.stdout
    assert re.search(r"^Audit: \d+ entries, verified, every chain holds\.$", answer.stdout, re.MULTILINE)
    again = command("replay", "fy2570", "--database-url", url)
    assert again.exit_code == 1
    assert "Expected a fresh database" in again.stderr
    kept = Command(url, tmp_path)
    assert kept("audit", "verify").exit_code == 0
    backup = kept("backup", str(tmp_path / "year.backup"))
    assert backup.exit_code == 0, backup.stderr  # with all files that people uploaded in that year

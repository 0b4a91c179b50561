"""`saanphaen doctor` reports web and worker processes that still run with outdated settings."""

from __future__ import annotations

import dataclasses
import os
from pathlib import Path

from saanphaen.web.cli.doctor.findings import Status
from saanphaen.web.cli.doctor.loaded_settings import settings_in_force
from saanphaen.web.core.config.running_processes import register_running_process, unregister_running_process
from saanphaen.web.core.config.settings import Settings


def test_what_runs_with_older_settings_is_told_until_it_has_ended(tmp_path: Path) -> None:
    settings = Settings(data_dir=tmp_path, secret_key="k" * 40, smtp_url="smtp://user:hidden@mail", mail_from="a@b.th")
    changed = dataclasses.replace(settings, push_hosts=frozenset({"push.example.org"}))

    register_running_process(settings)
    same, other = settings_in_force(settings), settings_in_force(changed)
    (file,) = (tmp_path / "running").iterdir()
    written = file.read_text("utf-8")
    unregister_running_process()

    assert (same.status, other.status) == (Status.GOOD, Status.WARNING)
    assert other.facts["processes"] == str(os.getpid())
    assert "hidden" not in written
    assert settings_in_force(changed).status is Status.GOOD

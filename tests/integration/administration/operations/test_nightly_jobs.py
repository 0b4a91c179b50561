"""`saanphaen doctor` checks that the nightly jobs are scheduled and that their scheduler is running."""

from __future__ import annotations

import datetime as dt
import os
import re
import shutil
import subprocess
import time
from contextlib import ExitStack
from pathlib import Path

import psutil
import pytest

from saanphaen.engine import SystemClock
from saanphaen.web.cli.doctor.findings import DoctorFinding
from saanphaen.web.cli.doctor.nightly_jobs import nightly
from saanphaen.web.cli.init.cron import cron_file
from saanphaen.web.cli.init.systemd import Service, write_units
from saanphaen.web.core.config import disks, nightly_timer, service_files
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.config.settings_file import MACHINE
from saanphaen.web.core.config.system_user import effective_user_name
from saanphaen.workflows.core.calendar.local_time import BANGKOK
from tests.integration.administration.operations.conftest import Installation, checks
from tests.support.web import Office


@pytest.fixture
def machine(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A folder in which everything stands that starts services."""
    for name in ("CRON", "CRON_INIT_SCRIPT", "SYSTEMD_RUNTIME_DIR", "UNITS"):
        monkeypatch.setattr(service_files, name, tmp_path / name)
    monkeypatch.setattr(service_files, "CRON_PROCESSES", frozenset({"cron-of-a-test"}))
    return tmp_path


def look(machine: Path) -> tuple[str, str]:
    found: DoctorFinding = nightly(Settings(backup_dir=machine))
    return str(found.status), str(found.message)


def next_night(found: DoctorFinding) -> dt.datetime:
    when = dt.datetime.fromisoformat(str(found.facts["next_backup"]))
    assert dt.timedelta() < when - SystemClock().now() <= dt.timedelta(days=1)
    return when.astimezone(BANGKOK)


def test_cron_that_was_stopped_and_jobs_that_were_taken_away_are_found(machine: Path) -> None:
    assert look(machine) == (
        "warning",
        "There will be no backup tonight: nothing on this machine starts it. As root: `saanphaen init`",
    )
    jobs = machine / "CRON"
    jobs.write_text(cron_file(MACHINE))
    (machine / "CRON_INIT_SCRIPT").touch()
    status, told = look(machine)
    assert status == "warning"
    assert told.startswith("cron is not running")
    assert told.endswith("As root: `service cron start`")

    shutil.copy("/bin/sleep", machine / "cron-of-a-test")
    with subprocess.Popen([machine / "cron-of-a-test", "600"]) as cron, ExitStack() as cleanup:
        cleanup.callback(cron.kill)
        while psutil.Process(cron.pid).name() != "cron-of-a-test":  # The kernel renames it just after the start.
            time.sleep(0.01)
        found = nightly(Settings(backup_dir=machine))
        assert found.status == "good"
        assert (next_night(found).hour, next_night(found).minute) == (2, 15)
        for job, missed in (("doctor", "the morning health check"), ("backup", "no backup tonight")):
            lines = [line for line in jobs.read_text().splitlines() if f" {job}" not in line or line[0] == "#"]
            jobs.write_text("\n".join(lines) + "\n")
            status, told = look(machine)
            assert (status, missed in told) == ("warning", True)


def test_systemd_is_asked_for_its_timers(machine: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """`systemctl show` as its manual has it: one property a line, times in the zone of TZ, status 0 for any name."""
    (machine / "SYSTEMD_RUNTIME_DIR").mkdir()
    (machine / "UNITS").mkdir()
    (machine / "UNITS" / "saanphaen-backup.timer").touch()
    night = (SystemClock().now() + dt.timedelta(hours=3)).replace(microsecond=0)
    systemctl = machine / "systemctl"
    monkeypatch.setenv("PATH", f"{machine}:{os.environ['PATH']}")

    def says(state: str, when: str) -> None:
        systemctl.write_text(f'#!/bin/sh\necho "NextElapseUSecRealtime={when} $TZ"\necho ActiveState={state}\n')
        systemctl.chmod(0o755)

    says("active", f"{night:%a %Y-%m-%d %H:%M:%S}")
    assert next_night(nightly(Settings(backup_dir=machine))) == night
    says("inactive", "")
    assert look(machine)[1].endswith("As root: `systemctl enable --now saanphaen-backup.timer`")

    (machine / "mounts").write_text(f"22 1 0:1 / {machine} rw - nfs4 files:/plans rw\n")
    monkeypatch.setattr(disks, "MOUNTS", machine / "mounts")
    assert "saanphaen-doctor.timer" in look(machine)[1]  # another machine may make the backups there


def test_an_installation_in_its_own_folder_counts_its_own_jobs_alone(
    machine: Path, sqlite_url: str, no_pages: dict[str, str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(nightly_timer, "_is_cron_running", lambda: True)
    file, data = machine / "own 100%" / "environment", machine / "data"
    file.parent.mkdir()
    file.write_text(f"SAANPHAEN_BACKUP_DIR={machine}\n")
    own = Installation(sqlite_url, data, no_pages | {"SAANPHAEN_SETTINGS": str(file)})
    (machine / "CRON").write_text(cron_file(MACHINE))
    (machine / "CRON-other").write_text(cron_file(file.with_name("environment-2")))
    office = Office(sqlite_url, backup_dir=machine, settings=file)
    admin, place = office.browser("admin"), service_files.cron_file_of(file)

    found = checks(own)
    assert found["nightly"][0] == "warning"
    assert found["nightly"][1].endswith(f"--settings '{file}' init --print cron >{place}`")
    assert f"--settings '{file}' worker" in found["worker"][1]
    assert f"--settings '{file}' serve" in found["website"][1]
    assert "จะไม่มีการสำรองข้อมูล" in admin.get("/operations/health").text

    place.write_text(own("init", "--print", "cron").stdout)
    assert checks(own)["nightly"][0] == "good"
    assert "02:15 น." in admin.get("/operations/health").text
    office.close()
    assert not re.search(r" /run/|>/var/log/", place.read_text())
    assert f">>{data}/saanphaen.log" in place.read_text()
    assert set(re.findall(r"User=(.*)", own("init", "--print", "units").stdout)) == {effective_user_name()}


def test_the_timers_of_another_installation_do_not_count(machine: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(nightly_timer, "_run_program", lambda *_words: "ActiveState=active")
    (machine / "SYSTEMD_RUNTIME_DIR").mkdir()
    file, now = machine / "environment", SystemClock().now()
    list(write_units(machine / "UNITS", Service(account="plans", settings=file, folders=[], backups=machine)))

    states = [
        nightly_timer.find_job_schedule("backup", now, own_file=whose).state
        for whose in (file, machine / "other", None)
    ]

    assert states == ["planned", "missing", "missing"]

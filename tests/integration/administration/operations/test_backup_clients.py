"""Backups use PostgreSQL's client programs in the server's version, and report it if only newer ones are installed.

The manual of pg_dump says that its output is not guaranteed to load into a server of an older major version.
"""

import json
import os
import shutil
from contextlib import closing

import pytest
from sqlalchemy import text

from saanphaen.web.administration.backups import postgresql_clients
from tests.integration.administration.operations.conftest import Installation


def install(folder, version, **scripts):
    """Put client programs that report this version into a folder. `scripts` are their shell commands."""
    folder.mkdir(parents=True)
    for name in ("pg_dump", "pg_restore", "psql"):
        says_version = f'[ "$1" = --version ] && echo "{name} (PostgreSQL) {version}.1" && exit'
        (folder / name).write_text(f"#!/bin/sh\n{says_version}\n{scripts.get(name, '')}\n")
        (folder / name).chmod(0o755)


@pytest.mark.parametrize(
    ("server", "dump", "expected"),
    [
        ("15.13 (Debian 15.13-1)", "", "usr/lib/postgresql/15/bin"),
        ("17beta1", "", "usr/pgsql-17/bin"),
        ("16.4", "", "usr/pgsql-17/bin"),
        ("18.1", "", "path"),
        ("15.13", "18.1", "path"),
        ("16.4", "14.2", "usr/lib/postgresql/15/bin"),
        ("15.13", "19.0", "path"),
    ],
)
def test_the_client_is_the_closest_that_can_read_the_server_or_dump(tmp_path, monkeypatch, server, dump, expected):
    for folder, version in {"path": 18, "usr/lib/postgresql/15/bin": 15, "usr/pgsql-17/bin": 17}.items():
        install(tmp_path / folder, version)
    monkeypatch.setenv("PATH", str(tmp_path / "path"))
    monkeypatch.setattr(postgresql_clients, "_ROOT", tmp_path)

    client = postgresql_clients.choose_client(server, dump_version=dump)

    assert (client.pg_dump, client.psql) == (str(tmp_path / expected / "pg_dump"), str(tmp_path / expected / "psql"))


def test_a_backup_of_a_newer_client_is_written_reported_and_restored(postgres_url, tmp_path, monkeypatch):
    folder = tmp_path / "backups"
    folder.mkdir()
    installation = Installation(postgres_url, tmp_path / "data", {"SAANPHAEN_BACKUP_DIR": str(folder)})
    installation.work(1)
    with closing(installation.open()) as engine, engine.reading() as read:
        server = read.session.scalar(text("SHOW server_version"))
    real = postgresql_clients.choose_client(server)
    # The last of the header's two version numbers is that of pg_dump.
    relabel = r"s/\A(PGDMP.{0,200})\x00{3}\K\d\d(?=\.\d)/99/s"
    install(
        tmp_path / "newer",
        99,
        pg_dump=f"""{real.pg_dump} "$@" && for word; do case $word in --file=*)
            {shutil.which("perl")} -0777 -i -pe '{relabel}' "${{word#--file=}}";; esac; done""",
        pg_restore=f"""{real.pg_restore} "$@" && if [ "$4" = --file ]; then
            {shutil.which("sed")} -i '/^SET lock_timeout/a SET transaction_timeout = 0;' "$5"; fi""",
        psql=f'{real.psql} "$@"',
    )
    monkeypatch.setenv("PATH", f"{tmp_path / 'newer'}{os.pathsep}{os.environ['PATH']}")
    matching = installation("backup", str(tmp_path / "matching.backup"))
    monkeypatch.setenv("PATH", str(tmp_path / "newer"))
    monkeypatch.setattr(postgresql_clients, "_ROOT", tmp_path)

    newer = installation("backup")
    checks = {check["check"]: check for check in json.loads(installation("doctor", "--json").stdout)["checks"]}
    restored = installation("restore", "--force", str(next(folder.iterdir())))

    assert matching.exit_code == 0, matching.output
    assert newer.exit_code == 1
    assert "pg_dump 99 is newer than the server" in newer.stderr
    assert f"postgresql-client-{real.version}" in checks["backup_client"]["message"]
    assert (checks["backups"]["status"], "newer than the server" in checks["backups"]["message"]) == ("failing", True)
    assert restored.exit_code == 0, restored.output

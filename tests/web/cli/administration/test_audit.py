"""`saanphaen audit` creates keys, and confirms an intact audit log or names the broken chain and entry."""

from __future__ import annotations

import json
import os
import shutil
from pathlib import Path

import pytest

from saanphaen.engine import open_database
from saanphaen.workflows.install import open_engine
from tests.benchmarks.throwaway_postgres import Postgres
from tests.support.command import Command
from tests.support.engine.bpmn import process


@pytest.fixture
def worked(database_url: str, tmp_path: Path) -> Command:
    """Two runs with a line of history each."""
    engine = open_engine(database_url)
    engine.deploy(process("auto").start().script("do", "= 1 + 1", "two").end().file())
    for _number in range(2):
        engine.start("auto")
    engine.close()
    return Command(database_url, tmp_path)


def test_an_unaltered_history_is_verified(worked: Command) -> None:
    answer = worked("audit", "verify")

    assert answer.exit_code == 0
    assert answer.stdout.endswith("in 2 chains: every chain holds.\n")
    told = json.loads(worked("audit", "verify", "--json").stdout)
    assert told["verified"] is True
    assert told["chains"] == 2
    assert told["findings"] == []


@pytest.mark.both_databases
@pytest.mark.parametrize(
    "statement",
    [
        "UPDATE bpm_history SET actor = 'eve' WHERE instance_id = 2 AND seq = 2",
        "DELETE FROM bpm_history WHERE instance_id = 2 AND seq = 2",
    ],
    ids=["altered", "removed"],
)
def test_an_altered_history_is_named_with_chain_and_line(worked: Command, statement: str) -> None:
    engine = open_database(worked.url)
    with engine.begin() as connection:
        if connection.dialect.name == "sqlite":
            for trigger in ("update", "delete"):
                connection.exec_driver_sql(f"DROP TRIGGER bpm_history_no_{trigger}")
        else:
            connection.exec_driver_sql("ALTER TABLE bpm_history DISABLE TRIGGER ALL")
        connection.exec_driver_sql(statement)
    engine.dispose()

    answer = worked("audit", "verify")

    assert answer.exit_code == 1
    assert answer.stdout.startswith("chain 2, line 2: ")
    assert "1 chains do not hold" in answer.stdout
    assert json.loads(worked("audit", "verify", "--json").stdout)["findings"][0]["line"] == 2


@pytest.mark.parametrize("asked", [("verify",), ("export", "anchors")])
def test_a_database_that_is_not_there_proves_nothing(tmp_path: Path, asked: tuple[str, ...]) -> None:
    file = tmp_path / "mistyped.db"

    answer = Command(f"sqlite:///{file}", tmp_path)("audit", *asked)

    assert answer.exit_code == 1
    assert "Expected the database of an installation" in answer.stderr
    assert not file.exists()


def test_a_key_that_root_generates_belongs_to_the_service(tmp_path: Path) -> None:
    if os.geteuid() != 0:
        pytest.skip("only root can change the owner of a file")
    data = tmp_path / "data"
    data.mkdir()
    shutil.chown(data, "nobody")
    key = tmp_path / "next.pem"

    answer = Command(f"sqlite:///{data / 'unused.db'}", data)("audit", "keygen", str(key))

    assert answer.exit_code == 0, answer.output
    assert key.owner() == Path(f"{key}.pub").owner() == "nobody"
    assert key.stat().st_mode & 0o077 == 0


def test_an_empty_database_proves_nothing(postgres: Postgres, tmp_path: Path) -> None:
    url = postgres.create_empty()

    answer = Command(url, tmp_path)("audit", "verify")

    postgres.drop(url)
    assert answer.exit_code == 1
    assert "Expected the database of an installation" in answer.stderr

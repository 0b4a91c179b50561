"""The service of docs/engine/asyncio.md works as printed."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.environment.manual import blocks, example_files

PAGE = "docs/engine/asyncio.md"
MANY_REQUESTS = """
import asyncio, os
from collections import Counter
from service import Actor, approve, request, running, statuses, transact

async def outcomes(calls):
    results = await asyncio.gather(*calls, return_exceptions=True)
    print(sorted(Counter(type(result).__name__ if result else "done" for result in results).items()))

async def main():
    async with running(os.environ["DATABASE_URL"]) as engine:
        await outcomes(transact(engine, Actor("buyer"), request, f"Q-{n % 10}", 5000) for n in range(20))
        for groups in (["buyers"], ["managers"]):
            await outcomes(transact(engine, Actor("a", groups=groups), approve, f"Q-{n}") for n in range(10))
        print(len(engine.instances()), Counter((await transact(engine, "a", statuses)).values()))

asyncio.run(main())
"""


@pytest.fixture(params=["sqlite", "postgresql"])
def empty_database(request, tmp_path):
    if request.param == "sqlite":
        return f"sqlite:///{tmp_path}/purchases.db"
    return request.getfixturevalue("postgres").create_empty()


@pytest.mark.both_databases
def test_the_service_shares_its_transactions_and_its_database_with_the_engine(tmp_path, empty_database):
    for name, content in example_files(PAGE).items():
        (tmp_path / name).write_text(content, "utf-8")
    commands, printed = (block.content for block in blocks(PAGE) if block.info in {"sh", "text"})
    path = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"
    environment = os.environ | {"PATH": path, "DATABASE_URL": empty_database}

    def run(*command):
        return subprocess.check_output(command, cwd=tmp_path, env=environment, text=True)

    assert run("sh", "-ec", commands.partition("\n")[2]).endswith(printed)
    assert run("alembic", "check") == "No new upgrade operations detected.\n"
    assert run("python", "-c", MANY_REQUESTS).splitlines() == [
        "[('IntegrityError', 10), ('done', 10)]",
        "[('NotAuthorized', 10)]",
        "[('done', 10)]",
        "12 Counter({'approved': 12})",
    ]

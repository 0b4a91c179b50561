"""The examples of docs/engine.md, embedding.md and feel.md, run word for word, with the files that they name beside them."""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path

import pytest
from sqlalchemy import create_engine
from sqlalchemy.orm import Mapped, mapped_column, registry

import engine as door
from tests.support.bpmn import process

DOCS = Path(__file__).resolve().parents[3] / "docs"

APPROVAL = process("approval").start().user_task("approve").end()
LONGER_APPROVAL = process("approval").start().user_task("approve", due="P9D").user_task("file").end()
ORDER = (
    process("order").start().user_task("approve").service_task("pay", type="payments").user_task("pack")
    .catch("goods", message="delivered", key_='= "7"').catch("closed", signal="closing").catch("rest", timer="P2D").end()
)  # fmt: skip


def examples(page: str) -> list[str]:
    return re.findall(r"^```python\n(.*?)^```", (DOCS / page).read_text("utf-8"), re.MULTILINE | re.DOTALL)


@pytest.fixture
def beside(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Where the examples run: a folder with the files that they name."""
    monkeypatch.chdir(tmp_path)
    (tmp_path / "approval.bpmn").write_bytes(APPROVAL.xml())
    (tmp_path / "order.bpmn").write_bytes(ORDER.xml())
    return tmp_path


def test_the_examples_of_the_engine_run_word_for_word(beside: Path, capsys: pytest.CaptureFixture[str]) -> None:
    ten_lines, tried_out, one_transaction, taking_back, migrating, repairing = examples("engine.md")
    names: dict[str, object] = {}

    exec(ten_lines, names)
    assert "task_completed" in capsys.readouterr().out

    exec(tried_out, names)
    assert "'approve', 'pay', 'pack', 'goods', 'closed', 'rest'" in capsys.readouterr().out
    assert names["play"].state == "completed"

    hosts = registry()

    @hosts.mapped
    class Edition:
        __tablename__ = "edition"
        id: Mapped[int] = mapped_column(primary_key=True)

        def __init__(self, *_: object) -> None: ...

    hosts.metadata.create_all(create_engine("sqlite:///plans.db"))
    engine = names["engine"]
    run = engine.start("approval")
    (task,) = engine.tasks(instance_id=run.id)
    exec(
        one_transaction,
        {"engine": engine, "actor": "somchai", "task_id": task.id, "Edition": Edition, "TaskFilter": door.TaskFilter},
    )
    assert engine.instance(run.id).state == "completed"

    with engine.unit_of_work() as uow:
        old, *_ = (uow.instances.start("approval") for _ in range(101))  # more than a page
    engine.deploy({"approval.bpmn": LONGER_APPROVAL.xml()})
    exec(migrating, {"engine": engine})
    assert f"{old.id} True []" in capsys.readouterr().out
    assert engine.instance(old.id).version == 2

    engine.deploy(
        {"letter.bpmn": process("letter").start().user_task("draft", due="P3D").user_task("sign").end().xml()}
    )
    letter = engine.start("letter")
    (draft,) = engine.tasks(instance_id=letter.id)
    exec(taking_back, {"engine": engine, "actor": "somchai", "task_id": draft.id})
    assert [task.id for task in engine.tasks(instance_id=letter.id)] == [draft.id]

    engine.complete(engine.tasks(instance_id=letter.id)[0].id)
    exec(repairing, {"engine": engine, "run": letter})
    assert "['sign'] ['draft']" in capsys.readouterr().out


def test_the_whole_program_passes_its_own_tests(tmp_path: Path) -> None:
    page = (DOCS / "embedding.md").read_text("utf-8")
    for name, content in re.findall(r"^## `(.+?)`\n.*?^```\w+\n(.*?)^```", page, re.MULTILINE | re.DOTALL):
        (tmp_path / name).write_text(content, "utf-8")
    (tmp_path / "migrations.py").write_text("raise SystemExit('these are of the host')")
    pytest_ = [sys.executable, "-m", "pytest", "-q", "--disable-plugin-autoload", "-p", "no:cacheprovider"]

    said = subprocess.run(pytest_, cwd=tmp_path, capture_output=True, text=True, check=False).stdout

    assert re.search(r"^4 passed", said, re.MULTILINE), said


def test_the_example_of_the_expression_language_says_what_comes_out() -> None:
    (example,) = examples("feel.md")
    call, _, said = example.partition("  # ")

    assert str(eval(call, {"engine": door.ProcessEngine.open()})) == said.strip()

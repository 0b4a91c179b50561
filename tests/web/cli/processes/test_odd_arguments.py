"""`validate`, `feel` and `decide` handle arbitrary arguments and bytes with an exit status and no traceback."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
from click.testing import CliRunner

from saanphaen.web.cli import cli
from tests.support.engine.bpmn_xml import bpmn_file, line
from tests.unit.engine.decisions.models import decision, dmn, literal

GOOD = bpmn_file('<bpmn:startEvent id="s"/><bpmn:task id="x"/><bpmn:endEvent id="e"/>' + line("s", "x", "e"))
LONE = r'"\uD83D"'  # half of a pair of UTF-16, which no text has


def run(*arguments: str | bytes, given: bytes = b"", **environment: str) -> tuple[int, str, str]:
    """Run the command in a process of its own, whose locale knows no Unicode."""
    command = [os.fsencode(sys.executable), b"-m", b"saanphaen.web.cli", *map(os.fsencode, arguments)]
    found = subprocess.run(
        command,
        input=given,
        capture_output=True,
        timeout=60,
        check=False,
        env=os.environ | {"LC_ALL": "C"} | environment,
    )
    assert b"Traceback" not in found.stderr, found.stderr.decode("utf-8", "replace")
    return found.returncode, found.stdout.decode("utf-8"), found.stderr.decode("utf-8", "replace")


@pytest.fixture(autouse=True)
def _inside(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    for name in (b"good.bpmn", b"two words.bpmn", b"a:b\n.bpmn", b"\xff\xfe.bpmn", "แผน.bpmn".encode()):
        Path(os.fsdecode(name)).write_bytes(GOOD)
    Path("m.dmn").write_bytes(dmn(decision("d", literal("a")) + decision("ระดับ", literal("1"))))


def test_names_of_files_may_be_anything() -> None:
    names = [b"good.bpmn", b"two words.bpmn", b"a:b\n.bpmn", b"\xff\xfe.bpmn", "แผน.bpmn".encode()]
    status, told, _ = run("validate", "--json", *names, *names[:1])

    assert (status, [file["status"] for file in json.loads(told)["files"]]) == (0, ["deployable"] * 5)
    assert run("validate", *names, "", ".", "/dev/null", "gone\n.bpmn")[0] == 2


@pytest.mark.parametrize(
    ("text", "given", "status"),
    [
        ("a", f'{{"a": {LONE}}}', 0),
        (LONE, "{}", 1),
        (f"string length({LONE})", "{}", 1),
        ("", "{}", 1),
        ("=", "{}", 1),
        ("a", '{"a": 1e999999}', 0),
        ("a * 2", f'{{"a": {"9" * 4000}}}', 0),
        ("a", f'{{"a": {"9" * 5000}}}', 2),
        ("a", '{"a": 1, "a": 2}', 0),
        ("a", '\ufeff{"a": 1}', 0),
        ("x" * 30_000, "{}", 1),
        ("ก" * 3, '{"กกก": "ข"}', 0),
    ],
)
def test_expressions_and_contexts_may_be_anything(text: str, given: str, status: int) -> None:
    found = CliRunner().invoke(cli, ["feel", "--context", "-", "--", text], input=given.encode())

    assert found.exit_code == status, found.output
    assert isinstance(found.exception, SystemExit | None)
    assert not status or found.stdout == ""


def test_decisions_may_be_asked_for_by_anything() -> None:
    assert run("decide", "m.dmn", "ระดับ")[:2] == (0, "1\n")
    assert run("decide", "m.dmn", "d", "--input", "-", given=f'{{"a": {LONE}}}'.encode())[0] == 0
    for words in (
        ("m.dmn", os.fsdecode(b"\xff")),
        ("m.dmn", ""),
        ("m.dmn", "_"),
        ("m.dmn", "D"),
        (".", "d"),
        ("good.bpmn", "d"),
    ):
        assert CliRunner().invoke(cli, ["decide", *words], catch_exceptions=False).exit_code == 2

"""The document reader returns the expected result for each reference file in `samples/documents`."""

from __future__ import annotations

import json

import pytest
from click.testing import CliRunner

from saanphaen.web.cli import cli
from tests.support.environment.reference_data import REFERENCE_FILES

SAMPLES = REFERENCE_FILES / "samples" / "documents"


def test_each_sample_gives_its_right_answer() -> None:
    if not SAMPLES.is_dir():
        pytest.skip(f"NO CONFORMANCE TEST: the samples are not in {SAMPLES}")
    for file in SAMPLES.glob("*.docx"):
        right = json.loads(file.with_suffix(".expected.json").read_text(encoding="utf-8"))

        read = json.loads(CliRunner().invoke(cli, ["read", "documents", str(file), "--json"]).stdout)

        assert read["rows"] == right["rows"], file.name
        found, wanted = ([(x["code"], x["at"], x.get("difference")) for x in one["findings"]] for one in (read, right))
        assert found == wanted, file.name

"""`saanphaen read` prints its questions with the options that answer them."""

import json
import shlex

import pytest

from saanphaen.web.core.text.imports.interpretation_labels import ASPECTS, COMMON_VALUES, VALUES
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect
from saanphaen.workflows.imports.readers.pipeline import validation
from tests.support.imports.import_pages import run_read_command
from tests.support.imports.list_files import workbook


@pytest.fixture
def run(tmp_path):
    def run(*options, name="ชื่อโครงการ"):
        file = tmp_path / "projects.xlsx"
        file.write_bytes(workbook(("ที่", name, 2571), (1, "โครงการถนน", 1.5), (2, "โครงการฝาย", 2.5), (None, "รวม", 4)))
        return run_read_command(file, "--language", "en", *options, kind="projects")

    return run


def questions(result):
    return [one for one in json.loads(result.stdout)["findings"] if one["code"] == "question"]


def test_the_printed_option_answers_the_question(run):
    [question] = questions(run("--json"))
    assert (question["key"], question["options"]) == ("money_unit@รายชื่อ", ["baht", "thousand", "million"])
    answer = question["answers"]["million"]
    assert f"{answer}  Million baht" in run().stdout

    assert questions(run("--json", *shlex.split(answer))) == []
    assert "We read 2 projects and 4,000,000 baht." in run(*shlex.split(answer)).stdout


def test_a_refusal_asks_for_the_missing_column(run):
    refused = run("--json", name="สิ่งที่จะทำ")
    [question] = questions(refused)
    answered = run("--json", *shlex.split(question["answers"][question["proposal"]]), name="สิ่งที่จะทำ")
    assert (refused.exit_code, json.loads(answered.stdout)["interpretation"]["count"]) == (1, 2)


@pytest.mark.parametrize("options", ["--money-unit euro", "--column name", "--choose colour", "--sheet Other"])
def test_an_invalid_option_has_a_stable_code(run, options):
    result = run(*options.split())
    assert result.exit_code != 0
    assert "invalid_choice" in result.stderr


def test_every_aspect_and_value_has_a_label():
    assert set(ASPECTS) == set(Aspect)
    for aspect, values in validation.ALLOWED_VALUES.items():
        assert set(values) <= {*VALUES.get(aspect, ()), *COMMON_VALUES}

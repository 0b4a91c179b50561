"""A heading's level comes from all its clues, conflicts are questions, and the user can change every level."""

import json

import pytest
from click.testing import CliRunner

from saanphaen.web.cli.importing.read import command
from saanphaen.web.plans.projects.importing.store import dump_text, load_text
from saanphaen.workflows.imports.readers.kinds.word_documents.outline import lookalikes, with_levels
from saanphaen.workflows.imports.readers.kinds.word_documents.reader import read_text
from saanphaen.workflows.imports.readers.pipeline.validation import InvalidChoice
from tests.support.files.word_files import BOLD, document, p, r, table
from tests.support.files.word_text import TEXT, bold

INDENTED = '<w:ind w:left="720"/>'
CENTRED = '<w:jc w:val="center"/>'
BOLD_STYLE = f'<w:style w:styleId="top"><w:basedOn w:val="1"/><w:rPr>{BOLD}</w:rPr></w:style>'
SENTENCE = p(r("ฝนตกมากขึ้นทุกปี ทำให้", '<w:b w:val="0"/>'), style="top")


@pytest.mark.parametrize(
    ("numbers", "levels"),
    [
        ("1. 2. 1. 2. 3. 3. 4.", "1122211"),
        ("1. 2. 1. 2. 3. 4.", "112211"),
        ("1. 1. 2. 2. 1. 2. 3. 3.", "12212221"),
        ("3. 1. 2. 1. 2. 3. 4. 4.", "12222221"),
        ("2. 2.1 1. 2. 3. 2.2 1. 2. 3. 3.1", "1233323312"),
        ("8. 8.1 1. 2. 10. 12.", "123311"),
        ("1. 2. 2. 3.", "1111"),
        ("บทที่1 1. 2. 1. 2. 3. 3. บทที่2 1.", "122333212"),
    ],
)
def test_restarted_numbers_are_a_lower_level(numbers, levels):
    text = read_text(document(*(bold(f"{number} หัวข้อ") for number in numbers.split())))

    assert "".join(str(passage.level) for passage in text.passages) == levels


@pytest.mark.parametrize("levels", [{0: 1}, {3: 1}, {2: 1}, {1: 10}])
def test_only_a_paragraph_accepts_a_level(levels):
    with pytest.raises(InvalidChoice):
        with_levels(read_text(document(p("น้ำ"), table(("ก", "ข"), ("1", "2")))), levels)


def test_the_command_changes_levels_and_checks_them_again(tmp_path):
    file = tmp_path / "plan.docx"
    file.write_bytes(document(p("น้ำ", style=1), p("ฝาย", style=3), p("ป่า")))

    output = CliRunner().invoke(command, ["documents", str(file), "--json", "--heading", "2=2", "--heading", "3=1"])

    result = json.loads(output.stdout)
    assert [row["level"] for row in result["rows"]] == [1, 2, 1]
    assert result["findings"] == []


OUTLINES = {
    "consistent styles": ([p("1. น้ำ", style=1), p("1.1 ฝาย", style=2), bold("ข้อควรระวัง"), TEXT], "1200", {}),
    "consistent numbers": (
        [bold("1. น้ำ"), bold("1.1 ฝาย"), bold("2. ป่า"), p("1. สัก"), p("2. ยาง"), p("3. ไผ่")],
        "121000",
        {},
    ),
    "indented items": ([bold("1. น้ำ"), bold("1. ฝาย", INDENTED), bold("2. อ่าง", INDENTED), bold("2. ป่า")], "1221", {}),
    "items after tabs": ([bold("1. น้ำ"), bold("\t1. ฝาย"), bold("\t2. อ่าง"), bold("\t3. บ่อ")], "1222", {}),
    "two sequences": ([bold("1. น้ำ"), bold("1. ฝาย"), bold("2. อ่าง")], "121", {"two_sequences": [3]}),
    "indented chapter": ([bold("1. น้ำ"), bold("2. ป่า", INDENTED)], "11", {"layout": [2]}),
    "section in a chapter's size": (
        [bold("1. น้ำ", size=40), bold("1.1 ฝาย", size=32), bold("1.2 อ่าง", size=40)],
        "122",
        {"layout": [3]},
    ),
    "sentence between sections": (
        [bold("บทที่ 1 น้ำ"), bold("1.1 ฝาย"), SENTENCE, TEXT, bold("1.2 อ่าง")],
        "12002",
        {"styled_text": [3]},
    ),
    "sentence between chapters": (
        [p("น้ำ", style="top"), TEXT, SENTENCE, TEXT, p("ป่า", style="top")],
        "10101",
        {"styled_text": [3]},
    ),
    "caption in a style": ([p("น้ำ", style=1), p("ตารางที่ 1 ฝน", style=2)], "10", {"styled_text": [2]}),
    "wrong style": ([p("1. น้ำ", style=1), p("1.1 ฝาย", style=2), p("1.2 อ่าง", style=3)], "123", {"style": [3]}),
    "section after a wrong style": (
        [p("บทที่ 1 น้ำ", style=1), p("1.1 ฝาย", style=2), p("1.2 อ่าง", style=1), bold("1.3 บ่อ"), bold("1.3.1 บาดาล")],
        "12123",
        {"style": [3]},
    ),
    "two wrong styles": (
        [p("บทที่ 1 น้ำ", style=1), p("1.1 ฝาย", style=2), p("1.2 อ่าง", style=1), p("1.3 บ่อ", style=1)],
        "1211",
        {"style": [3, 4]},
    ),
    "section without bold": (
        [bold("1. น้ำ"), bold("1.1 ฝาย"), p("1.2 อ่าง"), bold("1.3 บ่อ")],
        "1202",
        {"plain_number": [3]},
    ),
    "plain chapters under a styled title": ([p("แผน", style=1), p("บทที่ 1 น้ำ"), TEXT], "100", {"plain_number": [2]}),
    "bold sections": (
        [bold("บทที่ 1 น้ำ", CENTRED), bold("ฝาย"), TEXT, bold("อ่าง"), TEXT],
        "12020",
        {"bold_line": [2, 4]},
    ),
    "bold lines beside sections": (
        [bold("1. น้ำ"), bold("ฝาย"), TEXT, bold("อ่าง"), TEXT, bold("1.1 บ่อ")],
        "100002",
        {"bold_line": [2, 4]},
    ),
    "only bold lines": ([bold("ฝาย"), TEXT, bold("อ่าง"), TEXT], "1010", {"bold_line": [1, 3]}),
    "bold caption": ([bold("1. น้ำ"), bold("ตารางที่ 1"), bold("ฝน"), table(("ก", "ข"), ("1", "2"))], "1000", {}),
}


@pytest.mark.parametrize("case", OUTLINES)
def test_conflicting_clues_are_one_question_for_each_cause(case):
    body, levels, questions = OUTLINES[case]

    text = load_text(dump_text(read_text(document(*body, styles=BOLD_STYLE))))

    assert "".join(str(passage.level) for passage in text.passages) == levels
    assert dict(text.questions) == questions
    assert text.needs_confirmation == (case != "consistent styles")


def test_lookalikes_have_the_same_look_and_the_former_level():
    text = read_text(document(bold("1. น้ำ"), bold("ฝาย"), TEXT, bold("อ่าง"), TEXT, bold("บ่อ", INDENTED), TEXT))

    changed = with_levels(text, {2: 0, 3: 1})

    assert lookalikes(changed, {2: 2, 3: 0}) == {2: [4]}
    assert [piece.bold for piece in changed.passages[1].pieces] == [True]


def test_the_command_reports_the_paragraphs_that_have_no_chosen_level(tmp_path):
    file = tmp_path / "plan.docx"
    file.write_bytes(document(bold("1. น้ำ"), bold("ฝาย"), TEXT, bold("อ่าง"), TEXT))
    arguments = ["documents", str(file), "--heading", "2=2"]

    (finding,) = json.loads(CliRunner().invoke(command, [*arguments, "--json"]).stdout)["findings"]

    assert [finding[key] for key in ("code", "kind", "at", "proposal")] == ["question", "bold_line", {"block": 4}, 2]
    assert CliRunner().invoke(command, arguments).stdout.endswith(f"? {finding['what']}\n  --heading 4=2  อ่าง\n")


CHAPTERS = (bold("1. ที่มา"), p(TEXT), bold("2. เป้าหมาย"), p(TEXT))


@pytest.mark.parametrize(
    ("ending", "level"),
    [
        ((bold("ข้อเสนอแนะ"), p(TEXT)), 1),
        ((p("2.1 เป้าหมายหลัก", style=2), p(TEXT), bold("ข้อเสนอแนะ"), p(TEXT)), 1),
        ((bold("ข้อเสนอแนะ"), p(TEXT), bold("3. งบประมาณ"), p(TEXT)), 0),
        ((bold("ข้อเสนอแนะ:"), p(TEXT)), 0),
    ],
)
def test_a_last_line_that_looks_like_the_chapters_is_proposed_as_one(ending, level):
    text = read_text(document(*CHAPTERS, *ending))
    position, line = next(
        numbered for numbered in enumerate(text.passages, 1) if numbered[1].text.startswith("ข้อเสนอแนะ")
    )

    assert line.level == level
    assert any(position in question.positions for question in text.questions)

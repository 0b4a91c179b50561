"""The demo's invented texts can be read in English, while typed texts and form values stay as they are."""

from __future__ import annotations

import re
import tomllib
from pathlib import Path

import lxml.html
import pytest

from saanphaen.web.simulation.demo.english_pages import translate_page
from saanphaen.workflows import simulation
from saanphaen.workflows.organization.translations.catalogue import has_thai
from saanphaen.workflows.simulation.demo.english import in_english

PROJECT = "โครงการฟื้นฟูป่าต้นน้ำวัง"
ENGLISH = "Restoring the Wang headwater forest"


def lines_in(value):
    if isinstance(value, dict):
        value = [*value, *value.values()]
    if isinstance(value, list):
        return [line for part in value for line in lines_in(part)]
    return str(value).splitlines()


def test_every_text_of_the_invented_plans_has_a_translation():
    folder = Path(simulation.__file__).parent
    files = [*folder.glob("demo/*.toml"), *folder.glob("replay/plans/[A-Z]*.toml")]
    lines = lines_in([tomllib.loads(file.read_text("utf-8")) for file in files])

    assert PROJECT in lines
    assert [line for line in lines if has_thai(in_english(line) or line)] == []


@pytest.mark.parametrize(
    ("thai", "english"),
    [
        (f" 1. {PROJECT} &lt;b&gt; ", f" 1. {ENGLISH} &lt;b&gt; "),
        (f"{PROJECT[:-1]}…", ENGLISH),
        ("<whole-word>ต.ก้อ</whole-word> อ.ลี้", "Ko, Li District"),
        ("เรียน กลุ่มผู้ใช้น้ำ (สมมติ)", "To Water users' group (invented)"),
        ("วันจันทร์ที่ 16 มีนาคม 2569 เวลา 09.30 น.", "16 March 2026, 09:30"),
    ],
)
def test_invented_text_is_translated(thai, english):
    assert translate_page(f'<p lang="th">{thai}</p>') == f"<p>{english}</p>"


@pytest.mark.parametrize("typed", [f"{PROJECT}ตอนบน", f"ขอเลื่อน {PROJECT} ออกไป", "ข้าวเหนียว"])
def test_a_visitors_text_stays_even_if_it_contains_an_invented_one(typed):
    page = f'<p lang="th">{typed}</p>'

    assert translate_page(page) == page


def test_a_form_submits_the_same_values_and_shows_the_english_once():
    page = re.sub(
        "TEXT",
        PROJECT,
        """<form data-rule="a > TEXT"><input name="a" value="TEXT"><input type="hidden" name="b" value="TEXT">
        <textarea name="c">TEXT</textarea><select name="d"><option selected>TEXT</option></select>
        <select name="e"><option value="TEXT" selected>TEXT</option></select><script>"TEXT"</script></form>""",
    )

    translated = translate_page(translate_page(page))

    assert lxml.html.fromstring(translated).form_values() == [(name, PROJECT) for name in "abcde"]
    assert translated.count(ENGLISH) == 3

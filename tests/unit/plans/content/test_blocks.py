"""Validation, numbering and the plain text field of rich chapters."""

from __future__ import annotations

from dataclasses import replace

import orjson
import pytest

from saanphaen.workflows.core.richtext.blocks import Block, BlockKind, NumberFormat, Run
from saanphaen.workflows.core.richtext.grid import build_cell, build_table
from saanphaen.workflows.core.richtext.numbering import format_number, list_labels, number_book
from saanphaen.workflows.core.richtext.plain_text import blocks_to_lines
from saanphaen.workflows.core.richtext.walk import full_text, texts
from saanphaen.workflows.plans.content.editing.chapter_text import as_json, from_json, from_lines
from saanphaen.workflows.plans.content.errors import ChapterTooLarge, ContentRefused
from saanphaen.workflows.plans.content.objects.codec import dumps, to_plain, validated_body
from saanphaen.workflows.plans.content.objects.kinds import Section
from saanphaen.workflows.plans.content.objects.rows import schema_of
from tests.support.plans.rich_chapter import MAP, budget_table, frozen_blocks, numbered, paragraph, rich_blocks


def table(rows):
    return Block(id="t", kind=BlockKind.TABLE, table=build_table(rows))


def test_a_rich_chapter_survives_json_and_a_working_copy_drops_frozen_results():
    assert tuple(from_json(as_json(rich_blocks()))) == rich_blocks()
    assert [(one.table, one.chart) for one in validated_body(Section(blocks=frozen_blocks())).blocks] == [
        (None, "")
    ] * 2
    assert validated_body(Section(blocks=(table([["a\ud800\x00"]]),))).blocks == (table([["a"]]),)


@pytest.mark.parametrize(
    "damage",
    [
        lambda t: t["rows"][3]["cells"].pop(),
        lambda t: t["rows"][3]["cells"].append({"column": "c9"}),
        lambda t: t["rows"][3]["cells"].reverse(),
        lambda t: t["rows"][3]["cells"][0].update(rowspan=2),
        lambda t: t["rows"][3]["cells"][-1].update(colspan=2),
        lambda t: t["rows"][3]["cells"][0].update(colspan=0),
        lambda t: t["rows"][3]["cells"][0].update(blocks=[to_plain(budget_table())]),
        lambda t: t["rows"][3]["cells"][0].update(blocks=[{"kind": "section_break"}]),
        lambda t: t["rows"][3]["cells"][0].update(blocks=[{"kind": "image"}]),
        lambda t: t["rows"][3]["cells"][0].update(blocks=[{"kind": "bullet", "level": 9}]),
        lambda t: t["rows"][3].update(id="r1"),
        lambda t: t["rows"][3].update(id="a/b"),
        lambda t: t.update(header_rows=5),
        lambda t: t.update(rows=[], header_rows=0),
    ],
)
def test_an_inconsistent_table_is_refused(damage):
    block = to_plain(budget_table())
    damage(block["table"])
    with pytest.raises(ContentRefused):
        from_json(orjson.dumps([block]).decode())


def test_limits():
    widest = table([[build_cell(rowspan=317, colspan=63)], *[[]] * 316])
    assert validated_body(Section(blocks=(widest,))).blocks == (widest,)
    three = [replace(widest, id=one) for one in "abc"]
    for blocks in ([table([[""] * 64])], [table([[""]] * 2001)], three, [paragraph("ก" * 700_000, "p")]):
        with pytest.raises(ChapterTooLarge):
            validated_body(Section(blocks=tuple(blocks)))


@pytest.mark.parametrize("link", ["javascript:alert(1)", " https://a.example", "//a.example", "file:///a", "https://"])
def test_an_unsafe_link_is_never_stored_and_the_editor_keeps_its_text(link):
    blocks = (table([[build_cell([Block(runs=(Run(text="a", link=link),))])]]),)
    assert from_json(as_json(blocks)) == [table([["a"]])]
    with pytest.raises(ContentRefused):
        validated_body(Section(blocks=blocks))


def test_only_new_features_need_schema_2():
    older = {one.id for one in (*rich_blocks(), *frozen_blocks()) if schema_of([dumps(to_plain(one))]) == 1}
    assert older == {"h1", "end"}
    assert schema_of([dumps(to_plain(paragraph('"table": "kind":"section_break"', "p")))]) == 1


def test_list_labels():
    assert [one for one in list_labels(rich_blocks()) if one] == ["๑.", "๑.๑", "(ก)", "–", "๒."]
    gap = paragraph("text")
    blocks = [numbered("a", start=4), gap, numbered("b", level=1, pattern="%1.%2"), numbered("c", continues=True)]
    assert list_labels([*blocks, gap, numbered("d")]) == ["4.", "", "4.1", "5.", "", "1."]
    assert [format_number(49, one) for one in NumberFormat] == ["49", "๔๙", "ซซ", "ww", "WW", "xlix", "XLIX"]


def test_numbers_run_through_the_book():
    numbers = number_book([("one", rich_blocks()), ("two", (table([["no caption"]]), *frozen_blocks()))])
    assert [(one.number, one.block) for one in numbers.tables] == [(1, "budget"), (2, "money")]
    assert [(one.number, one.block) for one in numbers.figures] == [(1, "map"), (2, "chart")]
    assert numbers.footnotes["one", "budget"] == [(2, "ร่วมกับท้องถิ่น")]


def test_the_walker_finds_every_text_once():
    everything = "\n".join(map(full_text, rich_blocks()))
    assert [everything.count(one) for one in ("5,000,000", MAP.alt, "example.org", "ที่ทำการปกครอง")] == [1] * 4
    assert ("ร่วมกับท้องถิ่น", "footnote", "r3", "c9") in texts(budget_table())
    assert [Section(blocks=(table([[text]]),)).is_written for text in ("", "a")] == [False, True]


def test_editing_the_plain_field_keeps_formats_footnotes_and_tables():
    blocks = (*rich_blocks(), paragraph("12,534\nbelow", "broken"))
    lines, expected = blocks_to_lines(blocks), as_json(blocks)
    for old, new in (("12,534", "12,535"), ("ข้าวอินทรีย์", "ลำไย"), ("งบประมาณรายปี", "วงเงิน")):
        lines, expected = lines.replace(old, new), expected.replace(old, new)

    assert as_json(from_lines(lines, blocks)) == expected
    assert "๑.๒" in list_labels(from_lines(lines.replace("+++", "++ ใหม่\n+++"), blocks))
    assert [one.id for one in from_lines("", blocks)] == ["map", "wide", "budget", "upright"]
    assert from_lines(f"{lines}\n[[table budget]] วงเงิน", blocks) == from_lines(lines, blocks)

"""A cell names national strategies by number or name, and any other text is reported."""

import pytest

from saanphaen.workflows.plans.content.imports.strategies import StrategyMatcher
from saanphaen.workflows.plans.references.models import TreeNode


def read(text, nodes=None):
    links, unmatched = StrategyMatcher(nodes).match(text)
    return "".join(link.node[-1] for link in links), unmatched


def test_numbers_and_names_are_read_as_people_write_them():
    cells = {
        "2": "2",
        "2.0": "2",
        "ด้านที่ ๒": "2",
        "ยุทธศาสตร์ที่2": "2",
        "ยุทธศาสตร์ชาติ 20 ปี (พ.ศ. 2561 - 2580) ด้านที่ 5": "5",
        "2, 5": "25",
        "2 5": "25",
        "ด้านที่ 2 และ 4": "24",
        "ด้านที่ 1 และด้านสิ่งแวดล้อม": "15",
        "(2)/(3)": "23",
        "1-3": "123",
        "ด้านความมั่นคง": "1",
        "ยุทธศาสตร์ชาติด้านการสร้างความสามารถ\nในการแข่งขัน": "2",
        "ด้านที่ 4 : ด้านการสร้างโอกาสและความเสมอภาคทางสังคม": "4",
        "2. การแข่งขัน\n5. สิ่งแวดล้อม": "25",
        "1. ด้านการแข่งขัน 2. ด้านทรัพยากรมนุษย์": "23",
        "ความมั่นคง และการสร้างความสามารถในการแข่งขัน": "12",
        "การสร้างความเติบโตบนคุณภาพชีวิตที่เป็นมิตรกับสิ่งแวดล้อม": "5",
        "-": "",
        "ไม่มี": "",
    }

    assert {text: read(text) for text in cells} == {text: (numbers, []) for text, numbers in cells.items()}


@pytest.mark.parametrize("text", ["7", "2.1", "เกษตร", "ด้านที่ 3 ความมั่นคง", "การสร้าง", "ความมั่นคงทางอาหาร"])
def test_unknown_ambiguous_and_contradictory_entries_are_reported(text):
    assert read(f"5, {text}") == ("5", [text])


def test_a_tick_names_no_strategy():
    assert read("/") == ("", ["/"])


def test_an_imported_tree_replaces_the_built_in_one():
    nodes = [TreeNode(code="NS07", name="ด้านอวกาศ")]

    assert [read(text, nodes) for text in ("ns07", "7", "อวกาศ", "2")] == [("7", [])] * 3 + [("", ["2"])]

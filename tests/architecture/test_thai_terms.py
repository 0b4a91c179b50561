"""Thai translations, diagrams, forms and letters use the glossary's term for each concept."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import cache
from pathlib import Path

from saanphaen.web.release.translations import catalogue_files, read_catalogue

ROOT = Path(__file__).resolve().parents[2]
SHIPPED = (
    "workflows/processes/definitions/**/*.bpmn",
    "workflows/processes/definitions/**/*.form",
    "workflows/core/form_values.py",
    "workflows/plans/**/*.py",
    "workflows/processes/cycle_dates.py",
    "web/core/help/pages/th/*.md",
    "web/notifications/texts/*.th.txt",
)
# These packages read other people's documents and fill in official forms, so they need the words used there.
EXEMPT = (ROOT / "workflows/plans/content", ROOT / "workflows/plans/documents")
QUOTED = re.compile(r"“([^”%{]*[ก-๙][^”%{]*)”")
PLACEHOLDER = re.compile(r"\{\w+\}|%\(\w+\)")
NO_NAMES_OF_OURS = {"เพิ่มไปยังหน้าจอโฮม", "ภาคอื่น", "ข้ามโดย", "ผู้ว่าราชการ"}  # iPhones' menu; parts of sentences


@cache
def _rules() -> list[tuple[str, list[str], list[str]]]:
    """Return each word of the glossary with those that it replaces, and the phrases in which these may stand."""
    table = (ROOT / "docs" / "development" / "writing.md").read_text("utf-8").split("\n## Preferred terms")[1]
    cells = [line.split("|")[2:4] for line in table.splitlines() if line.startswith("|")][2:]
    rows = [(word.strip(), *others.partition("(")) for word, others in cells]
    return [(word, re.findall("[ก-๙]+", never), re.findall("[ก-๙]+", but)) for word, never, _, but in rows]


@cache
def _catalogue() -> list[str]:
    said = [message.string for path in catalogue_files() for message in read_catalogue(path) if message.id]
    return [str(text) for one in said for text in (one if isinstance(one, (list, tuple)) else [one])]


def _shipped() -> Iterator[str]:
    for pattern in SHIPPED:
        paths = sorted(path for path in ROOT.glob(pattern) if not any(map(path.is_relative_to, EXEMPT)))
        assert paths, pattern
        for path in paths:
            yield from (line.strip() for line in path.read_text("utf-8").splitlines() if not line.isascii())


def _wrong(text: str) -> Iterator[str]:
    for word, never, allowed in _rules():
        rest = text
        for phrase in allowed:
            rest = rest.replace(phrase, " ")
        yield from (f"{word}, not {other}: {text}" for other in never if other in rest)


def test_no_text_has_a_second_word_for_a_thing() -> None:
    assert [told for text in (*_catalogue(), *_shipped()) for told in _wrong(text)] == []


def test_a_second_word_is_found_beside_a_phrase_in_which_it_may_stand() -> None:
    assert list(_wrong("คุณภาพของแผน")) == []
    assert list(_wrong("คุณภาพของคุณ")) == ["ท่าน, not คุณ: คุณภาพของคุณ"]
    assert [told.split(":")[0] for told in _wrong("เกตเวย์")] == ["ทางแยก, not เกตเวย์"]


def test_a_page_tab_or_field_that_a_text_names_is_called_so() -> None:
    names = {*_catalogue(), *NO_NAMES_OF_OURS, *re.findall('"([^"]*)"', "\n".join(_shipped()))}

    assert [(name, text) for text in _catalogue() for name in QUOTED.findall(text) if name not in names] == []


def test_a_translation_has_just_the_placeholders_of_its_english() -> None:
    def placeholders(texts: object) -> set[str]:
        return set(PLACEHOLDER.findall(str(texts)))  # of singular and plural together

    messages = [message for path in catalogue_files() for message in read_catalogue(path) if message.id]

    assert [one.id for one in messages if placeholders(one.id) != placeholders(one.string)] == []

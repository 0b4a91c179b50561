"""Each kind of mismatch between source strings and a translation catalogue is reported."""

from __future__ import annotations

from pathlib import Path

import pytest
from babel.messages.catalog import Catalog
from babel.messages.pofile import write_po

from saanphaen.web.release import translations


def test_each_kind_of_gap_is_named(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    wanted = Catalog()
    for text in ("Whole", "Missing", "Empty", "Doubtful"):
        wanted.add(text)
    found = Catalog(locale="th")
    for text, thai in (("Whole", "ครบ"), ("Empty", ""), ("Old", "เก่า")):
        found.add(text, thai)
    found.add("Doubtful", "ไม่แน่ใจ", flags=["fuzzy"])
    file = tmp_path / "translations" / "th" / "LC_MESSAGES" / "messages.po"
    file.parent.mkdir(parents=True)
    with file.open("wb") as stream:
        write_po(stream, found)
    monkeypatch.setattr(translations, "HERE", tmp_path)
    monkeypatch.setattr(translations, "TRANSLATIONS", tmp_path / "translations")
    monkeypatch.setattr(translations, "collect", lambda: wanted)

    problems = {problem.partition(": ")[2] for problem in translations.find_problems()}

    assert problems == {"missing: Missing", "no longer used: Old", "empty: Empty", "fuzzy: Doubtful"}

"""The manual's reference tables agree with the code."""

from dataclasses import fields

import pytest

from saanphaen.web.core.config.settings import Settings, read_setting
from saanphaen.web.release.parts import ROOT
from saanphaen.web.release.reference import pages, settings, sources, what_may_change
from saanphaen.workflows.core.process_ids import SHIPPED

START = "<!-- make reference: roles -->\n"
END = "<!-- end of generated text -->\n"


@pytest.fixture
def page(tmp_path):
    (tmp_path / "docs/area").mkdir(parents=True)
    return tmp_path / "docs/area/page.md"


def test_every_table_is_current():
    assert list(pages.stale_pages(ROOT, pages.generated_blocks())) == [], "Run `make reference`."


def test_a_stale_block_is_replaced_and_its_links_fit_the_page(tmp_path, page):
    page.write_text(f"Before\n{START}Old\n{END}After\n")
    stale = pages.stale_pages(tmp_path, {"roles": "[New](docs/audit.md#keys)"})
    assert stale == {page: f"Before\n{START}\n[New](../audit.md#keys)\n\n{END}After\n"}


@pytest.mark.parametrize("text", ["", START, (START + END) * 2, START + END + START.replace("roles", "other") + END])
def test_missing_repeated_and_unknown_markers_are_refused(tmp_path, page, text):
    page.write_text(text)
    with pytest.raises(ValueError, match="exactly one pair"):
        pages.stale_pages(tmp_path, {"roles": "New"})


def test_each_printed_default_is_read_back_as_the_default():
    defaults = {field.name: field.default for field in fields(Settings) if field.name != "settings"}
    assert {name: read_setting(name, settings.default_text(name)) for name in defaults} == defaults


def test_unexplained_and_unused_events_are_refused(monkeypatch):
    monkeypatch.setattr(sources, "source_texts", tuple)
    with pytest.raises(ValueError, match=r"Explain.*new_event"):
        sources.meanings("log_events", {"new_event"})
    with pytest.raises(ValueError, match=r"Remove.*signed_in"):
        sources.meanings("log_events", ())


def test_a_process_without_a_contract_has_its_section_too(monkeypatch):
    monkeypatch.setattr(what_may_change, "CONTRACTS", {})
    text = what_may_change.markdown()
    assert all(f"`{process_id}`" in text for process_id in SHIPPED)
    assert "Required by law" in text

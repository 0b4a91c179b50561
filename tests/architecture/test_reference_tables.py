"""The manual's page on what may be changed agrees with the declarations."""

from web.release import what_may_change
from workflows.core.process_ids import SHIPPED


def test_the_page_is_current():
    hint = "Run `python -m web.release.what_may_change`."
    assert what_may_change.PAGE.read_text("utf-8") == what_may_change.page(), hint


def test_a_process_without_a_contract_has_its_section_too(monkeypatch):
    monkeypatch.setattr(what_may_change, "CONTRACTS", {})
    page = what_may_change.page()
    assert all(f"`{process_id}`" in page for process_id in SHIPPED)
    assert "Required by law" in page

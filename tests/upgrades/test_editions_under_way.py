"""Released editions that contain only files stay valid after an upgrade, and are sealed if under review."""

from __future__ import annotations

from pathlib import Path

import pytest
from sqlalchemy import select

from saanphaen.web.organization.accounts.demo import create_demo_accounts
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.content.queries import edition_content
from saanphaen.workflows.plans.editions.lifecycle import files_of, get_document, get_edition, hash_files
from saanphaen.workflows.plans.errors import EditionFrozen, PlanNotFound
from saanphaen.workflows.plans.models import Edition
from saanphaen.workflows.plans.states import EditionState
from tests.support.clock import ManualClock
from tests.support.core.conversions import run_conversion
from tests.support.product import Product
from tests.upgrades.conftest import Released, early_releases

LAMPHUN = "FY2570-REV/TH-51"


@early_releases
def test_no_file_is_exchanged_under_a_committee_that_had_the_plan_before_the_upgrade(long_released: Released) -> None:
    clock = ManualClock("2025-07-21T03:00:00+00:00")
    engine = open_engine(long_released.load("planning"), clock=clock, migrate=True)
    try:
        assert [task.element_id for task in engine.tasks(business_key=LAMPHUN)] == ["committee_resolution"]
        with engine.reading() as read:
            edition = get_edition(read.session, get_document(read.session, LAMPHUN), 1)
            book, sealed = files_of(read.session, edition)[0].id, edition.hash
            assert (edition.state, edition.sealed_at) == (EditionState.SUBMITTED, clock.now())

        with pytest.raises(EditionFrozen), engine.unit_of_work() as uow:
            commands.detach_file(uow, book)
        with engine.unit_of_work() as uow:
            commands.remove_for_replacement(uow, LAMPHUN, book)
            plan = get_document(uow.session, LAMPHUN)
            first, second = (get_edition(uow.session, plan, number) for number in (1, 2))
            assert (first.hash, second.state) == (sealed, EditionState.DRAFT)

        run_conversion(engine, "sealed_drafts")  # as after a downgrade and another upgrade
        with engine.reading() as read:
            assert get_edition(read.session, get_document(read.session, LAMPHUN), 2).state == EditionState.DRAFT
    finally:
        engine.close()


def test_editions_of_files_only_are_decided_on_and_read_without_content_or_papers(
    long_released: Released, tmp_path: Path
) -> None:
    url, morning = long_released.load("planning"), "2025-07-23T03:00:00+00:00"
    open_engine(url, clock=ManualClock(morning), migrate=True).close()
    product = Product(url, tmp_path, morning=morning, prepared=True)
    try:
        create_demo_accounts(product.engine)
        product.act(LAMPHUN, "committee_resolution", {"meeting_no": "2/2568", "meeting_date": product.day()}, "approve")
        with product.engine.reading() as read:
            sealed = read.session.scalars(select(Edition).where(Edition.state != EditionState.DRAFT)).all()
            assert sealed
            assert [one.hash for one in sealed] == [hash_files(files_of(read.session, one)) for one in sealed]
            assert get_edition(read.session, get_document(read.session, LAMPHUN), 1).state == EditionState.DECIDED
            with pytest.raises(PlanNotFound, match="it has none"):
                edition_content(read, LAMPHUN, 1)
        page = product.browser("demo-th51-governor").get(f"/plans/{LAMPHUN}?tab=documents")
        assert (page.status_code, "เล่มแผน.pdf" in page.text) == (200, True)
    finally:
        product.close()

"""The worker picks up opinion comparisons, and work that was left by a crash or an upgrade."""

import pytest
from sqlalchemy import select

from saanphaen.engine import downgrade, open_database, upgrade
from saanphaen.web.administration.audit import verification
from saanphaen.web.core.config.settings import Settings
from saanphaen.workflows.participation.opinions.classification.comparison_job import Comparer
from saanphaen.workflows.plans.content.similarity.duplicate_search import (
    DuplicateQuery,
    DuplicateSearchRunner,
    SearchProgress,
    get_search_progress,
    request_search,
)
from saanphaen.workflows.plans.models import Document
from tests.support.participation.opinions import enter_opinions, stored_opinion_values


def poll(product, runner, **later):
    product.clock.advance(**later)
    runner(product.clock.now())
    runner.wait(60)


@pytest.mark.both_databases
def test_new_opinions_are_compared_in_portions_and_again_after_a_failure(hearing, monkeypatch, caplog):
    def is_compared(ids, **later):
        poll(hearing, Comparer(hearing.engine), **later)
        return all(stored_opinion_values(hearing, "alike", ids))

    assert is_compared(enter_opinions(hearing, "ไฟถนนดับทั้งซอย"), seconds=1)
    second = enter_opinions(hearing, "ประปาไม่ไหลสามวัน")
    assert [is_compared(second, seconds=10) for _ in range(2)] == [False, True]
    third = enter_opinions(hearing, "ขอสะพานข้ามห้วย")
    with monkeypatch.context() as broken:
        broken.setattr("saanphaen.workflows.participation.opinions.classification.comparison_job.DuplicateIndex", None)
        assert not any(is_compared(third, minutes=5) for _ in range(5))
    assert caplog.messages.count("comparing_failed") == 3
    assert is_compared(third, hours=1)


@pytest.mark.both_databases
def test_the_worker_runs_a_verification_that_the_web_server_left(hearing):
    with hearing.engine.unit_of_work() as uow:
        verification.request_check(uow)

    poll(hearing, verification.Verifier(hearing.engine, Settings()), minutes=2)

    with hearing.engine.reading() as read:
        result = verification.result_of(verification.latest(read.session, verification.CHECK))
        assert (result.wrong, result.lines > 0, verification.running_check(read.session, read.now)) == (0, True, None)


@pytest.mark.both_databases
def test_a_search_that_was_queued_before_the_upgrade_runs(hearing, database_url):
    with hearing.engine.unit_of_work() as uow:
        question = DuplicateQuery.of(uow.session.scalar(select(Document.id)), [], [])
        request_search(uow, question)
    database = open_database(database_url)
    downgrade(database, "20261231_0937")
    upgrade(database, engine_only=False)
    database.dispose()

    poll(hearing, DuplicateSearchRunner(hearing.engine), seconds=1)

    with hearing.engine.reading() as read:
        assert get_search_progress(read.session, question.document_id, question.sha256) is SearchProgress.READY

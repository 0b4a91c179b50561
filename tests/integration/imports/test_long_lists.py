"""The number of statements does not grow with a list, and a colleague's edit is never overwritten unseen."""

from contextlib import contextmanager

from sqlalchemy import event, select

from saanphaen.web.plans.projects.importing.views import ListImporter
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.approvals import changes
from saanphaen.workflows.organization.approvals.undo import undo_command
from saanphaen.workflows.plans.content.history.undo import undo
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.offers.answering import OfferReply, answer_together
from saanphaen.workflows.plans.content.offers.sending import OfferedProject, create_offers
from saanphaen.workflows.plans.content.storage.change_log import last_entry_id
from tests.support.imports.import_cases import CASES
from tests.support.imports.import_pages import product, send, states, upload
from tests.support.imports.project_lists import edit, import_list
from tests.support.participation.opinions import round_transaction, uid_of
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.proposals import propose_for_office
from tests.support.plans.writing import content_of
from tests.support.plans.writing_pages import AGRI

__all__ = ["product"]

_ROWS = 60


@contextmanager
def fewer_statements_than_rows(product, table):
    """Fail if the statements that name a table could be one for each row."""
    sent, database = [], product.engine._database.engine

    def note(_connection, _cursor, statement, *_details):
        sent.append(statement)

    event.listen(database, "before_cursor_execute", note)
    yield
    event.remove(database, "before_cursor_execute", note)
    assert 0 < sum(table in statement for statement in sent) < _ROWS


def rows(baht):
    return [(f"ฝายหมู่ที่ {number}", baht + number) for number in range(_ROWS)]


def names(product):
    return [project.body.name for project in content_of(product).every(Project)]


def test_a_corrected_list_reads_the_log_once_and_keeps_a_manual_edit(product):
    import_list(product, *rows(100_000))
    renamed, other = uid_of(product, "ฝายหมู่ที่ 7"), uid_of(product, "ฝายหมู่ที่ 8")
    edit(product, renamed, name="ฝายบ้านดง")

    with fewer_statements_than_rows(product, "content_change"):
        import_list(product, *rows(200_000))

    content = content_of(product)
    assert (content.items[renamed].body.name, content.money(other)) == ("ฝายบ้านดง", {2028: 200_008_00})


def test_a_withdrawal_and_its_undo_are_batched_and_keep_the_order(product):
    before = names(product)
    import_id = import_list(product, *rows(100_000))
    imported = names(product)

    with fewer_statements_than_rows(product, "content_"), round_transaction(product) as (uow, round_):
        first = last_entry_id(uow.session, round_.document.id) + 1
        changes.submit(uow, undo_command(uow.session.get_one(StoredImport, import_id)))
    assert names(product) == before

    with fewer_statements_than_rows(product, "content_"), round_transaction(product) as (uow, round_):
        undo(uow, LAMPANG, first, last_entry_id(uow.session, round_.document.id))
    assert names(product) == imported


def test_offers_are_sealed_together(product):
    import_list(product, *rows(100_000))
    content = content_of(product)
    projects = [OfferedProject(content, project.uid, 1) for project in content.every(Project)]

    with fewer_statements_than_rows(product, "content_"), round_transaction(product) as (uow, round_):
        first, again = (create_offers(uow, round_.document, projects) for _time in range(2))

    assert [offer.sha256 for offer in first] == [offer.sha256 for offer in again]
    assert len({offer.sha256 for offer in first}) == len(projects)


def test_offers_are_accepted_together_and_each_answer_is_notified(product):
    product.holder(AGRI)
    proposed = [name for name, _baht in rows(0)]
    with round_transaction(product) as (uow, _round):
        offer_ids = propose_for_office(uow, LAMPANG, "TH-52-AGRI", proposed)

    with (
        fewer_statements_than_rows(product, "content_"),
        fewer_statements_than_rows(product, "notification"),
        round_transaction(product) as (uow, _round),
    ):
        outcomes = answer_together(uow, LAMPANG, dict.fromkeys(offer_ids, 0), OfferReply(outcome="taken", reason="มติ"))

    assert names(product)[-_ROWS:] == proposed
    assert all(outcomes[offer_id].is_sender_notified for offer_id in offer_ids)
    with product.engine.reading() as read:
        keys = set(read.session.scalars(select(Notification.key)))
    assert keys >= {f"offer:{offer_id}:1" for offer_id in offer_ids}


def test_an_edit_between_preparing_and_applying_stops_the_import(product, monkeypatch):
    case = CASES["projects"]
    browser, prepare = product.browser(case.person), ListImporter.prepare
    send(browser, case, upload(browser, case, case.file()))
    pond = uid_of(product, "ขุดสระ")
    page = upload(browser, case, case._replace(rows=[("ขุดสระ", 950_000)]).file())

    def prepare_and_edit(*arguments):
        prepare(*arguments)
        edit(product, pond, name="ขุดสระบ้านดง")

    monkeypatch.setattr(ListImporter, "prepare", prepare_and_edit)
    send(browser, case, page)

    assert states(product) == ["applied", "preview"]
    assert content_of(product).money(pond) == {2028: 900_000_00}

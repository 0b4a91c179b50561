"""Releases a plan's books and pictures for the public, as its planner does."""

from saanphaen.workflows.plans.content.publication import decisions
from saanphaen.workflows.plans.content.publication.queries import reviewable_files
from saanphaen.workflows.plans.content.publication.worker import PublicationChecker
from saanphaen.workflows.plans.editions.lifecycle import get_document, planner_group_of
from tests.support.files.images import store_of


def release_files(product, plan_key):
    PublicationChecker(product.engine, store_of(product)).search_files()
    with product.engine.reading() as read:
        document = get_document(read.session, plan_key)
        planner, files = planner_group_of(document), reviewable_files(read.session, document)
    with product.engine.unit_of_work(product.holder(planner).actor) as uow:
        for book in files.books:
            if book.hold:
                decisions.release_book(uow, plan_key, book.stored.sha256, decisions.RULING_FOR[book.hold], "อ่านแล้ว")
        if files.pictures:
            decisions.confirm_pictures(uow, plan_key, files.pictures)

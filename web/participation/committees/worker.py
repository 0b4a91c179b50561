"""Builds meeting packs in the background. A pack is one PDF of a meeting's notice and documents."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager
from dataclasses import replace
from functools import partial

from flask import Flask
from flask_babel import force_locale
from typing_extensions import override

from saanphaen.engine import ProcessEngine, UnitOfWork
from saanphaen.web.budget.evaluation.page import load_evaluation
from saanphaen.web.budget.evaluation.report import evaluation_report
from saanphaen.web.budget.project_changes.reports import request_report
from saanphaen.web.core.composition import Reading, file_store
from saanphaen.web.core.config.settings import Settings
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.jobs.leases import Save
from saanphaen.workflows.core.jobs.queue import Progress
from saanphaen.workflows.participation.committees.agenda import PackJob, PackOrder
from saanphaen.workflows.participation.committees.errors import ItemChanged
from saanphaen.workflows.participation.committees.minutes_format import current_format
from saanphaen.workflows.participation.committees.models import AgendaItem, Meeting, Pack
from saanphaen.workflows.participation.committees.pending_items import (
    PendingItem,
    pending_item_version,
    pending_items_of,
)
from saanphaen.workflows.participation.documents.meetings.minutes import introduce_item
from saanphaen.workflows.participation.documents.meetings.notice import build_meeting_notice
from saanphaen.workflows.participation.documents.meetings.pack import (
    PackDocument,
    PackSection,
    build_pack,
    edition_documents,
)
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from saanphaen.workflows.plans.documents.rendering.turns import printing_turn
from saanphaen.workflows.plans.documents.reports.model import PrintableReport
from saanphaen.workflows.plans.documents.reports.printing import print_report


class PackMaker(PackJob):
    """Prints the notice and each item's documents, and joins them."""

    def __init__(self, engine: ProcessEngine, settings: Settings, app: Callable[[], Flask]) -> None:
        super().__init__(engine)
        self._settings = settings
        self._app = app

    @override
    def _turn(self) -> AbstractContextManager[None]:
        return printing_turn()

    @override
    def run(self, payload: PackOrder, progress: Progress, /) -> Save:
        with self._app().test_request_context(), force_locale("th"), self._engine.reading() as read:
            meeting = read.session.get_one(Meeting, payload.meeting_id)
            agenda_hash = meeting.agenda_mark
            sections = [*self._sections(read, meeting)]
            notice = build_meeting_notice(read, meeting)
        body, omitted = build_pack(notice.print("pdf")[0]["pdf"], sections, progress)

        def save(uow: UnitOfWork) -> None:
            names = "\n".join(omitted)
            uow.session.merge(
                Pack(meeting_id=payload.meeting_id, agenda_mark=agenda_hash, omitted=names, made_at=uow.now, body=body)
            )

        return save

    def _sections(self, read: Reading, meeting: Meeting) -> Iterator[PackSection]:
        today = day_of(read.now)
        pending_items = pending_items_of(read, meeting)
        minutes_format = current_format(read.session, meeting)
        style = minutes_format.style or DocumentStyle()
        for item in meeting.items:
            pending_item = pending_items.get(item.id)
            title = f"ระเบียบวาระที่ {meeting.number_of(item)}"
            blocks = [*introduce_item(item, minutes_format)] if pending_item else ["เรื่องนี้มีมติหรือถูกถอนแล้ว"]
            cover = PrintableReport(title=title, subtitle=item.title, day=today, blocks=blocks)
            yield PackSection(
                f"{title} {item.title}", cover, self._documents(read, item, pending_item) if pending_item else (), style
            )

    def _documents(self, read: Reading, item: AgendaItem, pending_item: PendingItem) -> list[PackDocument]:
        # `shown` is the version that was put on the agenda.
        if pending_item_version(read, pending_item) != item.shown:
            raise ItemChanged
        if pending_item.scope:
            report = evaluation_report(
                load_evaluation(read, pending_item.scope, ignore_interim=bool(pending_item.task)), day_of(read.now)
            )
        elif pending_item.change:
            report = request_report(read, pending_item.change.id, BudgetAccess(frozenset(), system=True))
        else:
            store = file_store(self._settings)
            site = self._settings.printed_site_url
            return [*edition_documents(read.session, item, store, site=site, now=read.now)]
        return [PackDocument(report.title, partial(print_report, replace(report, numbered=False), "pdf"))]

"""Declares the handlers, listeners, commands and jobs that the plans area adds to the engine.

An area is a feature package. The number in `Ordered` is an entry's position among the entries of all areas, and
`provides` implements the hooks that other modules declare.
"""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING, Final

from saanphaen.workflows.core.job_types import NOTIFY, PLAN_FACTS
from saanphaen.workflows.core.ordering import Ordered
from saanphaen.workflows.data.releases.listeners import RELEASE_LISTENER
from saanphaen.workflows.notifications.new_tasks import NewTaskNotifier
from saanphaen.workflows.notifications.notify_step import send_notice, withdraw_notice
from saanphaen.workflows.organization.authority import Authority
from saanphaen.workflows.organization.directory.position_holders import OrganizationPositions
from saanphaen.workflows.organization.safeguards.barred_signers import PLAN_AUTHORS
from saanphaen.workflows.organization.staffing.undo_dependencies import OFFICES_IN_PLANS
from saanphaen.workflows.organization.structure.office_listener import OFFICE_LISTENER
from saanphaen.workflows.plans.consultation.parties import Parties
from saanphaen.workflows.plans.content.assignments.ended_plans import PartsOfEndedPlans, unassign_parts_on_stop
from saanphaen.workflows.plans.content.assignments.open_returns import end_returns_with_step
from saanphaen.workflows.plans.content.assignments.submit_parts import PART_BINDING
from saanphaen.workflows.plans.content.call.intake import follow_structure
from saanphaen.workflows.plans.content.call.invitations import with_call
from saanphaen.workflows.plans.content.call.process import INVITATION
from saanphaen.workflows.plans.content.editing.funder_choices import prepare_new_draft
from saanphaen.workflows.plans.content.history.undo_import import UndoContentImport
from saanphaen.workflows.plans.content.history.undo_reference_import import UndoTreeImport
from saanphaen.workflows.plans.content.linking.offices import link_offices
from saanphaen.workflows.plans.content.linking.shared_picks import seal_with_picks
from saanphaen.workflows.plans.content.live.draft_hash import follow_release, refresh_draft
from saanphaen.workflows.plans.content.live.resolving import resolve_rows
from saanphaen.workflows.plans.content.named_offices import offices_in_plans
from saanphaen.workflows.plans.content.offers.follow_up import (
    EDITION_TO_SEND,
    FOLLOW_UP_BINDING,
    OFFERS_TO_SEND,
    ProposalsOfMovedPlans,
    follow_changed_money,
)
from saanphaen.workflows.plans.content.offers.sending import detach_offers
from saanphaen.workflows.plans.content.publication.tasks import PUBLICATION_BINDING
from saanphaen.workflows.plans.content.queries import changed_by
from saanphaen.workflows.plans.content.storage.removed_offers import MONEY_LISTENER
from saanphaen.workflows.plans.content.storage.sealing import LIVE_BLOCK_RESOLVER
from saanphaen.workflows.plans.content.storage.working_copy import STRUCTURE_LISTENER
from saanphaen.workflows.plans.data_requests.expiry_tasks import ExpiryTasks
from saanphaen.workflows.plans.data_requests.process import PLAN_REQUESTS, UPDATE_REQUEST
from saanphaen.workflows.plans.declarations import HandlerTable, PlanningArea
from saanphaen.workflows.plans.documents.decision_books import order_book_for_decision, order_signed_book
from saanphaen.workflows.plans.documents.form_commands import AddFormVersion
from saanphaen.workflows.plans.documents.print_orders import PrintOrders
from saanphaen.workflows.plans.editions.generated_files import FILE_REFRESHERS, FILE_WRITERS
from saanphaen.workflows.plans.editions.printed_documents import CONTENT_PRINTER, SIGNATURE_LISTENER
from saanphaen.workflows.plans.handover.file_copies import DRAFT_LISTENER
from saanphaen.workflows.plans.paper_records import external_decisions
from saanphaen.workflows.plans.paper_records.before_adoption import RecordEarlierWork
from saanphaen.workflows.plans.paper_records.exchange.importing import ImportSealedFile
from saanphaen.workflows.plans.paper_records.exchange.issuing import RecordSentFile
from saanphaen.workflows.plans.paper_records.exchange.unsent import edition_to_send, offers_to_send
from saanphaen.workflows.plans.paper_records.external_decisions import RecordDecisions
from saanphaen.workflows.plans.paper_records.options import expire_requests
from saanphaen.workflows.plans.paper_records.task_letters import RecordClusterLetter, RecordReply
from saanphaen.workflows.plans.paper_records.wet_signatures import RecordSignature
from saanphaen.workflows.plans.process.correction_notes.commands import CorrectPaperRecord
from saanphaen.workflows.plans.process.custom_step_returns import notify_custom_step_returns
from saanphaen.workflows.plans.process.handlers import Handlers
from saanphaen.workflows.plans.process.irreversible_steps import keep_signatures_final
from saanphaen.workflows.plans.process.plan_endings import finalise_terminated_plan
from saanphaen.workflows.plans.process.plan_facts import read_plan_facts
from saanphaen.workflows.plans.process.step_rule_commands import ChangeBlockingFindings, ChangeRequiredFiles
from saanphaen.workflows.plans.process.task_validation import check_submission
from saanphaen.workflows.plans.process.undo_handlers import INVERSES
from saanphaen.workflows.plans.registration import audit
from saanphaen.workflows.plans.registration.commands import RegisterPlan
from saanphaen.workflows.plans.review.contracts import EXTERNAL_REVIEW, NATIONAL_REVIEW
from saanphaen.workflows.plans.review.remark_answers import store_remark_answers
from saanphaen.workflows.plans.rules.letter_search import keep_letter_number
from saanphaen.workflows.plans.rules.process_contracts import CLUSTER_PLAN
from saanphaen.workflows.plans.schedule.cancelled_records import DETACH_OFFERS
from saanphaen.workflows.plans.schedule.contract import PLANNING_CYCLE
from saanphaen.workflows.plans.seals.commands import RegisterCertificate, WithdrawCertificate
from saanphaen.workflows.plans.search.content import DRAFTS, EDITIONS
from saanphaen.workflows.plans.search.letters import LETTERS
from saanphaen.workflows.plans.signing.authorship import authors_among
from saanphaen.workflows.plans.states import FileRole
from saanphaen.workflows.plans.tracking.deputy_notifications import notify_signed_on_behalf
from saanphaen.workflows.plans.tracking.progress import PlanProgressListener, WorkingDays
from saanphaen.workflows.processes.definitions import stage_of

if TYPE_CHECKING:
    from saanphaen.engine import Duty, EventListener


def _handlers(base_handlers: HandlerTable, parties: Parties) -> HandlerTable:
    return {
        **base_handlers,
        **Handlers(parties).table(),
        NOTIFY: send_notice,
        PLAN_FACTS: read_plan_facts,
        external_decisions.RECORD_LETTER_TASK_TYPE: external_decisions.store_decisions,
    }


def _planning_listeners(working_days: WorkingDays) -> list[Ordered[EventListener]]:
    return [
        Ordered(8, keep_signatures_final),
        Ordered(10, check_submission),
        Ordered(30, store_remark_answers),
        Ordered(40, keep_letter_number),
        Ordered(45, order_book_for_decision),
        Ordered(50, finalise_terminated_plan),
        Ordered(60, unassign_parts_on_stop),
        Ordered(62, end_returns_with_step),
        Ordered(90, PlanProgressListener(working_days=working_days, stage_of=stage_of)),
        Ordered(100, notify_signed_on_behalf),
        Ordered(110, expire_requests),
    ]


def _scheduled_jobs(_authority: Authority) -> list[Ordered[Duty]]:
    return [
        Ordered(40, NewTaskNotifier(positions=OrganizationPositions(), find_return_reason=notify_custom_step_returns)),
        Ordered(90, PartsOfEndedPlans()),
        Ordered(94, ProposalsOfMovedPlans()),
        Ordered(110, ExpiryTasks()),
    ]


AREA: Final = PlanningArea(
    handlers=_handlers,
    inverses={**INVERSES, NOTIFY: withdraw_notice},
    planning_listeners=_planning_listeners,
    bindings=(
        Ordered(10, with_call(PLAN_REQUESTS)),
        Ordered(20, PART_BINDING),
        Ordered(24, FOLLOW_UP_BINDING),
        Ordered(26, PUBLICATION_BINDING),
        Ordered(155, INVITATION),
        Ordered(160, UPDATE_REQUEST),
    ),
    contracts=(
        Ordered(20, CLUSTER_PLAN),
        Ordered(30, EXTERNAL_REVIEW),
        Ordered(40, NATIONAL_REVIEW),
        Ordered(50, PLANNING_CYCLE),
        Ordered(80, audit.CONTRACT),
    ),
    commands=(
        CorrectPaperRecord,
        RecordDecisions,
        RecordClusterLetter,
        RecordSentFile,
        ImportSealedFile,
        RecordReply,
        RecordSignature,
        RecordEarlierWork,
        RegisterPlan,
        AddFormVersion,
        RegisterCertificate,
        WithdrawCertificate,
        ChangeBlockingFindings,
        ChangeRequiredFiles,
        UndoContentImport,
        UndoTreeImport,
    ),
    provides=(
        DETACH_OFFERS.provided_by(detach_offers),
        MONEY_LISTENER.provided_by(follow_changed_money),
        EDITION_TO_SEND.provided_by(edition_to_send),
        OFFERS_TO_SEND.provided_by(offers_to_send),
        PLAN_AUTHORS.provided_by(partial(authors_among, changed_by=changed_by)),
        OFFICES_IN_PLANS.provided_by(offices_in_plans),
        OFFICE_LISTENER.provided_by(link_offices),
        DRAFT_LISTENER.provided_by(prepare_new_draft),
        STRUCTURE_LISTENER.provided_by(follow_structure),
        RELEASE_LISTENER.provided_by(follow_release),
        FILE_WRITERS.provided_by({FileRole.CONTENT: seal_with_picks}),
        FILE_REFRESHERS.provided_by({FileRole.CONTENT: refresh_draft}),
        LIVE_BLOCK_RESOLVER.provided_by(resolve_rows),
        CONTENT_PRINTER.provided_by(PrintOrders()),
        SIGNATURE_LISTENER.provided_by(order_signed_book),
    ),
    scheduled_jobs=_scheduled_jobs,
    search_index=(DRAFTS, EDITIONS, LETTERS),
)

"""Evidence that the audit report shows for a decision or signature.

It covers the person's authority, the files that were signed, and why an edition (numbered version of the plan) had no
committee resolution. A person's authority comes from a position, or from an order to act in another's position. Their
capacity is the one that they used for the action.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import TypeAlias

from flask_babel import gettext as _

from saanphaen.engine import SYSTEM, Actor, HistoryEntry
from saanphaen.web.administration.audit.access_logs import ACCOUNT_ACTION_LABELS, describe_responsible_person
from saanphaen.web.administration.audit.position_terms import operators_by_time
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.display.change_authors import describe_command_line_author
from saanphaen.web.core.text.formatting import date_time
from saanphaen.web.core.users.former_names import HistoricalNames
from saanphaen.web.organization.accounts.account_log import FIRST_ACCESS_ACTIONS
from saanphaen.web.plans.plan_page.edition_panel import last_resolution
from saanphaen.workflows.core.form_values import mapping
from saanphaen.workflows.organization.approvals.authors import staffing_requests_at
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.organization.safeguards.account_status import RECENT_ACCESS_PERIOD
from saanphaen.workflows.plans.editions.required_files import SIGN_SUBMISSION_STEP
from saanphaen.workflows.plans.queries import PlanPage
from saanphaen.workflows.plans.queries.registers import DecisionView, FileView, SendingView
from saanphaen.workflows.plans.queries.skipped_decisions import SkippedDecisionView
from saanphaen.workflows.plans.rules.steps import CORRECT_PLAN_STEP
from saanphaen.workflows.plans.signing.account_access import AccountAccessEvent
from saanphaen.workflows.plans.signing.authority_evidence import (
    AuthorityEvidence,
    GrantOrigin,
    authority_evidence_of,
    read_authority_evidence,
)
from saanphaen.workflows.plans.signing.document_evidence import AUTHORITY

PersonAction: TypeAlias = tuple[str, str, dt.datetime]
"""An action, identified by the person, their capacity and the time."""


@dataclass(frozen=True, slots=True)
class SigningRight:
    """The evidence that a person had the authority for an action.

    If `is_attested`, the evidence comes from the action's audit entry. Otherwise it comes from today's staff register.
    """

    evidence: AuthorityEvidence
    is_attested: bool
    at: dt.datetime  # the time of the action
    # the server operators who ran the commands that the evidence names, by time
    operators: Mapping[dt.datetime, str]
    approval_was_optional: bool  # whether the position or order could be granted without two-person approval

    @property
    def account_was_exposed(self) -> bool:
        """Whether somebody else could have accessed the established account shortly before the action."""
        return any(event.kind not in FIRST_ACCESS_ACTIONS for event in recent_access_events(self.evidence, self.at))

    def was_recently_granted_by(self, people: Collection[str]) -> bool:
        """Return whether one of these people granted the position alone, shortly before the action."""
        evidence = self.evidence
        is_recent = evidence.granted_at is not None and self.at - evidence.granted_at <= RECENT_ACCESS_PERIOD
        return is_recent and evidence.grant_method is GrantOrigin.BY_ONE and evidence.asked_by in people

    def account_access_warnings(self, names: HistoricalNames) -> list[tuple[str, str]]:
        """Return a warning and a description for each recent event that could give others access to the account.

        Without recent events, describe the latest event with no warning, unless it was the account's first access.
        """
        recent = recent_access_events(self.evidence, self.at)
        events = recent or [
            event for event in self.evidence.account_access_events[:1] if event.kind not in FIRST_ACCESS_ACTIONS
        ]
        return [
            (
                access_warning(event) if recent else "",
                " · ".join(
                    (
                        str(ACCOUNT_ACTION_LABELS[event.kind]),
                        date_time(event.at),
                        self._describe_event_author(event, names),
                    )
                ),
            )
            for event in events
        ]

    def _describe_event_author(self, event: AccountAccessEvent, names: HistoricalNames) -> str:
        return describe_responsible_person(
            event.kind, self._describe_authors(event.asked_by, event.approved_by, event.at, names)
        )

    def _describe_authors(self, requester: str, approver: str, at: dt.datetime, names: HistoricalNames) -> str:
        if requester != SYSTEM.id:
            return names.both(requester, approver or requester, at)
        if at in self.operators:
            return f"{describe_command_line_author(self.operators[at])} · {_('Done alone, without a second person')}"
        return str(_("The system or a command of the operator, without a second person"))

    @property
    def alarms(self) -> list[str]:
        """The warnings that the report must highlight."""
        return list(authority_warnings(self.evidence))

    def describe_grant(self, names: HistoricalNames) -> str:
        """Describe who granted the position or order and when, or return "" if two other people granted it."""
        evidence = self.evidence
        if evidence.granted_at is None:
            return str(_("The register shows no position or order for this act."))
        if evidence.grant_method is GrantOrigin.BY_TWO:
            return ""
        requester_name = names.shown(evidence.asked_by, evidence.granted_at)
        authors = (
            requester_name
            if self.approval_was_optional
            else self._describe_authors(evidence.asked_by, evidence.approved_by, evidence.granted_at, names)
        )
        return str(
            _("Position or order entered on %(when)s: %(who)s", when=date_time(evidence.granted_at), who=authors)
        )


@dataclass(frozen=True, slots=True)
class SignedFiles:
    """A plan's files, grouped by their state at the time of a signature."""

    files: Sequence[FileView]
    superseded: Sequence[FileView]  # already replaced at the time of the signature
    later: Sequence[FileView]


@dataclass(frozen=True, slots=True)
class CommitteeBypass:
    """A committee resolution and the later corrections, which the unit declared not to change the substance."""

    resolution: DecisionView
    corrections: Sequence[SendingView]


def authority_warnings(evidence: AuthorityEvidence) -> Iterator[str]:
    """Yield a warning if the person was an administrator, or took part in granting their own position."""
    if evidence.administrator:
        yield _("was an administrator at that moment")
    if evidence.grant_method is GrantOrigin.BY_SELF:
        yield _("granted themselves this position or order without a second approval")
    if evidence.grant_method is GrantOrigin.BY_SELF_AND_ONE:
        yield _("asked for or approved their own position or order")


def recent_access_events(evidence: AuthorityEvidence, at: dt.datetime) -> list[AccountAccessEvent]:
    """Return the events shortly before an action that could have given others access to the account."""
    return [event for event in evidence.account_access_events if at - event.at <= RECENT_ACCESS_PERIOD]


def access_warning(event: AccountAccessEvent) -> str:
    """Return the warning for a recent event that could have given others access to an account."""
    if event.kind in FIRST_ACCESS_ACTIONS:
        return str(_("new account, first accessed through another person"))
    return str(_("another person could get into this account shortly before"))


def load_signing_rights(
    read: Reading, actions: Iterable[PersonAction], entries: Sequence[HistoryEntry]
) -> dict[PersonAction, SigningRight]:
    """Return the evidence of authority for each action. `entries` are the audit entries of the decisions."""
    attested = {(entry.actor, entry.capacity, entry.at): mapping(entry.details.get(AUTHORITY)) for entry in entries}
    evidence_by_action: dict[PersonAction, tuple[AuthorityEvidence, bool]] = {}
    for action in dict.fromkeys(actions):
        person, capacity, at = action
        if logged_authority := attested.get(action):
            evidence_by_action[action] = read_authority_evidence(logged_authority), True
        elif person not in {"", SYSTEM.id}:
            evidence_by_action[action] = (
                authority_evidence_of(read.session, Actor.recorded(person, capacity), at),
                False,
            )
    moments = {
        evidence.granted_at
        for evidence, _attested in evidence_by_action.values()
        if evidence.granted_at and evidence.grant_method is GrantOrigin.BY_SYSTEM
    }
    moments |= {
        event.at
        for evidence, _attested in evidence_by_action.values()
        for event in evidence.account_access_events
        if event.asked_by == SYSTEM.id
    }
    operators = operators_by_time(read.session, moments)
    granted_by_one = {
        action: (evidence.asked_by, evidence.granted_at)
        for action, (evidence, _attested) in evidence_by_action.items()
        if evidence.grant_method is GrantOrigin.BY_ONE
    }
    requested = staffing_requests_at(read.session, {at for _person, at in granted_by_one.values() if at is not None})
    # If one person granted a position and no approval request exists for it, no approval was required.
    needed_no_approval = {action for action, entry in granted_by_one.items() if entry not in requested}
    return {
        action: SigningRight(evidence, is_attested, action[2], operators, action in needed_no_approval)
        for action, (evidence, is_attested) in evidence_by_action.items()
    }


def rights_to_skip(read: Reading, skips: Iterable[SkippedDecisionView]) -> dict[tuple[str, dt.datetime], SigningRight]:
    """Return the evidence of authority for everybody who skipped a step, by person and time.

    Being an administrator causes no warning here.
    """
    rights = load_signing_rights(read, [(person_id, ADMIN, skip.at) for skip in skips for person_id in skip.people], ())
    return {
        (person_id, at): replace(
            right, evidence=replace(right.evidence, administrator=False), approval_was_optional=False
        )
        for (person_id, _capacity, at), right in rights.items()
    }


def people_named_in_rights(rights: Collection[SigningRight]) -> set[str]:
    """Return the IDs of all requesters and approvers that the evidence mentions."""
    records: list[AuthorityEvidence | AccountAccessEvent] = [right.evidence for right in rights]
    records += [event for right in rights for event in right.evidence.account_access_events]
    return {person_id for record in records for person_id in (record.asked_by, record.approved_by) if person_id}


def files_at_signature(page: PlanPage, edition: int | None, at: dt.datetime) -> SignedFiles:
    """Return the files that a signature at a given time covered, and the plan's superseded and later files."""
    edition_files = [file for candidate in page.editions if candidate.number == edition for file in candidate.files]
    existing = [file for file in page.files if not file.came_after(at)]
    superseded = [
        file for file in existing if any(not replacement.came_after(at) for replacement in file.superseded_by)
    ]
    later = [file for file in page.files if file.came_after(at)]
    return SignedFiles([*edition_files, *(file for file in existing if file not in superseded)], superseded, later)


def decided_before(page: PlanPage, file: FileView) -> DecisionView | None:
    """Return the latest decision on an edition that was made before a plan-level file was added."""
    earlier = [
        decision
        for decision in page.decisions
        if decision.edition and not decision.correction and file.came_after(decision.at)
    ]
    return max(earlier, key=lambda decision: (decision.at, decision.id), default=None)


def find_committee_bypass(
    page: PlanPage, edition: int | None, completions: Sequence[HistoryEntry]
) -> CommitteeBypass | None:
    """Return the corrections through which the process let an edition bypass the committee.

    Return None if the edition bypassed the committee for any other reason.
    """
    resolution = last_resolution(page)
    if resolution is None or not resolution.consents or resolution.outcome == DecisionOutcome.SKIPPED:
        return None
    later_submissions = [
        submission
        for submission in page.sendings
        if submission.at >= resolution.at and submission.edition != resolution.edition
    ]
    corrections = [submission for submission in later_submissions if submission.element_id != SIGN_SUBMISSION_STEP]
    answers = (
        (entry, mapping(entry.details.get("variables")))
        for entry in completions
        if entry.element_id == CORRECT_PLAN_STEP
    )
    declarations = {
        (entry.at, entry.actor, CORRECT_PLAN_STEP)
        for entry, values in answers
        if values.get("substance_changed") is False
    }
    is_declared = all(
        (correction.at, correction.actor, correction.element_id) in declarations for correction in corrections
    )
    if corrections and corrections[-1].edition == edition and is_declared:
        return CommitteeBypass(resolution, corrections)
    return None

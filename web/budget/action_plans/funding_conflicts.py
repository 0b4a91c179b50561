"""Describes the proposals whose money conflicts with the development plan or the cluster's plan."""

from __future__ import annotations

from typing import NamedTuple

from flask_babel import gettext as _

from saanphaen.web.core.composition import Reading
from saanphaen.web.plans.checks.display import FindingView
from saanphaen.workflows.budget.action_plans.proposals.draft_access import readable_planned_amounts
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.plans.content.checks.finding_types import Gap
from saanphaen.workflows.plans.content.checks.findings import all_findings
from saanphaen.workflows.plans.content.checks.funding_findings import FUNDING_GAPS, funding_findings
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.ownership.office_shares import OfficeShare
from saanphaen.workflows.plans.references.trees import Trees


class FundingConflict(NamedTuple):
    """An open finding about a proposal's money."""

    uid: str
    name: str
    message: str
    answer_url: str


def funding_conflicts(read: Reading, content: Content, share: OfficeShare | None = None) -> list[FundingConflict]:
    """Describe the findings about money. An office gets those of its `share`, unless they would reveal the draft."""
    live = [
        finding for finding in funding_findings(read.session, content) if not share or finding.uid in share.projects
    ]
    findings = all_findings(content, Trees(), project_gaps=FUNDING_GAPS, project_uids=(), live=live) if live else []
    views = [FindingView(finding, content) for finding in findings if finding.is_open]
    planned = readable_planned_amounts(read, content, share) if views else {}
    conflicts = []
    for view in views:
        uid = view.finding.uid
        if view.finding.code is Gap.IN_CLUSTER_PLAN:
            message = view.description
        elif uid in planned:
            message = _(
                "The request is %(requested)s baht, but the development plan has %(planned)s baht for this year.",
                requested=view.finding.text,
                planned=format_baht(planned[uid]),
            )
        else:
            continue
        conflicts.append(FundingConflict(uid, content.items[uid].body.name, message, view.answer_url))
    return conflicts

"""Links a finding about unreleased data to the form that releases all the data that the plan needs.

A live block in a chapter shows a measure from the catalogue of statistics. An automatic check reports a finding if its
current values have not been released to the public.
"""

from __future__ import annotations

from typing import Final

from flask import g

from saanphaen.web.core.composition import current_or_new_reading
from saanphaen.web.data.releases.bulk import bulk_release_url
from saanphaen.web.plans.checks.blueprint import blueprint
from saanphaen.workflows.plans.content.checks.finding_types import Gap
from saanphaen.workflows.plans.content.live.datasets import cited_measures
from saanphaen.workflows.plans.content.live.resolving import queried_measure_id
from saanphaen.workflows.plans.content.objects.kinds import Section
from saanphaen.workflows.plans.content.objects.tree import Content

NEEDS_RELEASE: Final = frozenset({Gap.LIVE_UNRELEASED, Gap.LIVE_BEHIND})


@blueprint.app_template_global()
def plan_release_url(content: Content) -> str:
    """Return the URL of the release form for a plan's measures."""
    cached_urls: dict[Content, str] = g.setdefault("release_urls", {})
    if content not in cached_urls:
        ids = {queried_measure_id(block.live) for section in content.every(Section) for block in section.body.blocks}
        with current_or_new_reading() as read:
            cited = cited_measures(read.session, content.frame.unit, ids)
        cached_urls[content] = bulk_release_url(
            cited[key].measure for key in sorted(cited) if not cited[key].is_current
        )
    return cached_urls[content]

"""Hides from the public the baselines that cite statistics which have not been made public.

A release publishes the values of a measure in the data catalogue, and a later release can withdraw them.
"""

from __future__ import annotations

from dataclasses import replace
from typing import Final

from sqlalchemy import exists, select
from sqlalchemy.orm import Session, aliased

from saanphaen.engine import Cache
from saanphaen.workflows.data.models import Series
from saanphaen.workflows.data.releases.models import Release, ReleasedValue
from saanphaen.workflows.plans.content.baselines.catalogue import released_calculations
from saanphaen.workflows.plans.content.objects.kinds import Indicator
from saanphaen.workflows.plans.content.objects.tree import Content

_public_content_cache: Final = Cache[tuple[Content, frozenset[str]], Content](8)


def without_unreleased_baselines(session: Session, content: Content) -> Content:
    """Return an edition's content with only those cited baselines that are released and not withdrawn."""
    cited = {item.uid: item.body.citation for item in content.every(Indicator) if item.body.citation}
    if not cited:
        return content
    later = aliased(Release)
    withdrawn = exists().where(later.measure_id == Release.measure_id, later.id > Release.id, later.withdrawn)
    values = (
        select(ReleasedValue.series_id, ReleasedValue.period, ReleasedValue.number)
        .select_from(Series)
        .join(Release, Release.measure_id == Series.measure_id)
        .join(ReleasedValue, (ReleasedValue.release_id == Release.id) & (ReleasedValue.series_id == Series.id))
        .where(Series.id.in_({citation.series for citation in cited.values()}), ~withdrawn)
        .where(ReleasedValue.period.in_({citation.period for citation in cited.values()}))
    )
    released = {tuple(row) for row in session.execute(values)}
    released |= {(value.series, value.period, value.value) for value in released_calculations(session, cited.values())}
    hidden = frozenset(uid for uid, value in cited.items() if (value.series, value.period, value.value) not in released)
    return (
        _public_content_cache.get_or_load((content, hidden), lambda: _without_baselines(content, hidden))
        if hidden
        else content
    )


def _without_baselines(content: Content, uids: frozenset[str]) -> Content:
    indicators = (item for item in content.every(Indicator) if item.uid in uids)
    return content.with_replaced(
        {item.uid: replace(item, body=replace(item.body, baseline=None)) for item in indicators}
    )

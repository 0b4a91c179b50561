"""Reduces plan content to what may leave the installation."""

from __future__ import annotations

from dataclasses import replace

from sqlalchemy.orm import Session

from saanphaen.workflows.plans.content.baselines.public import without_unreleased_baselines
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Indicator, Project, Section
from saanphaen.workflows.plans.content.objects.masking import mask_content
from saanphaen.workflows.plans.content.objects.rows import file_of_items
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Block, Party


def shareable_content_json(session: Session, content: Content) -> str:
    """Return content as JSON, without personal data, working notes, local identifiers and unpublished baselines.

    A baseline is an indicator's starting value, which may come from the installation's catalogue of statistics.
    """
    items = (
        Item(uid=item.uid, parent=item.parent, body=mask_content(without_local_fields(item.body)))
        for item in without_unreleased_baselines(session, content).items.values()
    )
    return file_of_items(content.frame, items).decode()


def without_local_fields(body: Body) -> Body:
    """Remove working notes, and references to the accounts, offices, files and catalogues of one installation."""
    body = replace(body, answers=())
    if isinstance(body, Section):
        return replace(body, writer="", blocks=tuple(map(_without_parameters, body.blocks)))
    if isinstance(body, Indicator):
        return _without_catalogue(body)
    if isinstance(body, Project) and body.request:
        body = replace(body, request=replace(body.request, evidence=()))
    if isinstance(body, Project | Activity):
        return replace(body, parties=tuple(map(_without_office_code, body.parties)))
    return body


def _without_parameters(block: Block) -> Block:
    """Drop the query parameters of a live block, which is a chart, map or table drawn from local statistics."""
    return replace(block, live=replace(block.live, parameters=())) if block.live else block


def _without_catalogue(indicator: Indicator) -> Indicator:
    baseline = indicator.baseline
    if baseline and baseline.citation:
        baseline = replace(baseline, citation=replace(baseline.citation, series=0, version=0))
    owner = _without_office_code(indicator.owner) if indicator.owner else None
    return replace(indicator, measure=None, baseline=baseline, owner=owner)


def _without_office_code(party: Party) -> Party:
    """Drop an office's code, because each installation numbers its offices itself."""
    return replace(party, name=party.name or party.unit or "", unit=None)

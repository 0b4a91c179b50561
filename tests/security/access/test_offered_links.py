"""An auditor's pages link only to what auditors may open, and offer no change."""

from __future__ import annotations

from saanphaen.workflows.deadlines.due_dates.escalation_defaults import DEFAULT
from tests.support.security.links import refused_links
from tests.support.security.permissions import PermissionSite


def test_auditors_read_versions_repairs_policies_and_orders_and_are_offered_no_change(
    permission_site: PermissionSite,
) -> None:
    pages = [
        "/processes",
        f"/processes/{permission_site.definition}",
        f"/processes/{permission_site.definition}/compare",
        "/processes/repairs",
        f"/processes/repairs/{permission_site.request}",
        "/escalation-policies",
        "/escalation-policies/ahead",
        f"/escalation-policies/{DEFAULT}",
        "/positions?unit=TH-52",
        f"/clocks/{permission_site.tasks['governor', 'far']}",
        f"/processes/{permission_site.definition}/history",
    ]

    assert refused_links(permission_site, "auditor", pages) == {}
    for page in pages:
        assert '<form method="post"' not in permission_site.ask("home-auditor", "GET", page).text.split("<main")[1], (
            page
        )

"""Helpers for the invitation pages, which load a meeting, build personal URLs and draw the chart."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from decimal import ROUND_HALF_UP, Decimal
from typing import Any, Final

from flask import Blueprint, render_template, request, url_for
from flask_babel import gettext as _

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, composition
from saanphaen.web.core.permissions.access_expectations import set_access_heading
from saanphaen.web.organization.accounts.invites.link_emails import sends_public_links
from saanphaen.web.participation.invitations import labels
from saanphaen.web.participation.stakeholders.layout import UnitFrame, unit_frame, writable_frame
from saanphaen.workflows.core.charts.specs import Bar, BarChart
from saanphaen.workflows.participation.invitations.links import link_code
from saanphaen.workflows.participation.invitations.queries import InviteeRecords, get_meeting
from saanphaen.workflows.participation.invitations.report import SectorCounts
from saanphaen.workflows.participation.opinions.rounds import Round

MEETING_PATH: Final = "/<int:round_id>"
LETTERS_PER_FILE: Final = 500
blueprint = Blueprint("invitations", __name__, url_prefix="/participation/<unit>/invitations")
set_access_heading(blueprint, "participation")


@dataclass(frozen=True, slots=True)
class MeetingPage:
    """A consultation meeting as the user may see it."""

    # the unit's page header, with the user's permissions
    frame: UnitFrame
    round: Round

    def round_in(self, uow: UnitOfWork) -> Round:
        """Return the meeting's round, loaded in this unit of work."""
        return get_meeting(uow.session, self.frame.unit, self.round.id)

    def url(self, page: str, /, **parameters: Any) -> str:
        """Return the URL of one of the meeting's pages."""
        return url_for(f"invitations.{page}", unit=self.frame.unit, round_id=self.round.id, **parameters)

    def render(self, template: str, **context: object) -> str:
        """Render one of the meeting's pages."""
        shared = {
            "meeting": self,
            "frame": self.frame,
            "words": labels,
            "emails": sends_public_links(composition().settings),
        }
        return render_template(f"invitations/{template}.html", **shared, **context)


def load_meeting_page(read: Reading, unit: str, round_id: int, *, to_write: bool = True) -> MeetingPage:
    """Return the meeting of a URL. By default, the user must be allowed to edit its records."""
    return MeetingPage(
        writable_frame(unit) if to_write else unit_frame(unit), get_meeting(read.session, unit, round_id)
    )


def personal_url(invitee: InviteeRecords) -> str:
    """Return an invitee's personal URL, or only the code if the public site is switched off."""
    settings = composition().settings
    code = link_code(invitee.link, settings.secret_key)
    path = url_for("public.invitation", code=code).removeprefix(request.script_root)
    return (settings.site_url or request.url_root).rstrip("/") + path if settings.public_site else code


def participation_chart(sectors: Mapping[str, SectorCounts]) -> BarChart:
    """Draw each sector's share of invitees who came or, before anybody has, who replied."""
    has_begun = any(counts.came for counts in sectors.values())
    bars = tuple(
        Bar(str(labels.SECTORS[sector]), _percent(counts.came if has_begun else counts.replied, counts.invited))
        for sector, counts in sectors.items()
        if counts.invited
    )
    title = _("Share of invitees who came") if has_begun else _("Share of invitees who replied")
    return BarChart(title, bars, "%", _("Sector"))


def _percent(part: int, whole: int) -> Decimal:
    return (Decimal(100 * part) / whole).to_integral_value(ROUND_HALF_UP)

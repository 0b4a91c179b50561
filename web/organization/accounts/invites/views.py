"""The pages on which administrators invite people, by email or with slips that they print, cut and hand over.

A slip gives one person's sign-in name, and the URL and code both as text to type and as a QR code. The pages also show
until when each invitation can be used, and whether its email has been sent. Flash messages use the style "done" for
success and "due" for a warning.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

from flask import Blueprint, flash, redirect, render_template, request, url_for
from flask_babel import LazyString, force_locale, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from markupsafe import Markup
from sqlalchemy import Select, func, select
from sqlalchemy.orm import Session
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, composition, directory, reading, transact
from saanphaen.web.core.display.qr_codes import qr_code_svg
from saanphaen.web.core.inputs import Action, Button, Code, Flag, Many, Query, QueryOrAction
from saanphaen.web.core.outbound.host_resolution import is_local_only_url
from saanphaen.web.core.pagination import UncountedPage, page_number
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.installation_scope import served_area_choices
from saanphaen.web.core.permissions.route_guards import background, requires_role
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.organization.accounts.account_log import AccountActionKind, log_account_action
from saanphaen.web.organization.accounts.credentials.one_time_links import (
    Purpose,
    code_entry_url,
    end_of,
    one_time_link_url,
)
from saanphaen.web.organization.accounts.invites.invitations import IssuedLink, invite
from saanphaen.web.organization.accounts.invites.invitees import (
    MAX_INVITEES,
    Hindrance,
    count_invitees,
    find_invitees,
    invitees_query,
    positions_of,
)
from saanphaen.web.organization.accounts.invites.link_emails import has_mail, queue_link_emails
from saanphaen.web.organization.accounts.invites.requests import close_fulfilled_requests
from saanphaen.web.organization.accounts.models import OneTimeLink
from saanphaen.web.organization.accounts.reauthentication import carried_fields, requires_reauthentication
from saanphaen.web.organization.accounts.security_log import log_security_event
from saanphaen.workflows.core.places.geography import NATION, province_of
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.models import Delivery
from saanphaen.workflows.notifications.preference_commands import languages_of
from saanphaen.workflows.notifications.states import DeliveryState
from saanphaen.workflows.organization.positions.titles import unit_name
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.organization.units import units_below

_INVITATIONS: Final = Delivery.kind == str(MessageKind.INVITATION)

PAGE_SIZE: Final = 100
MAX_CODE_LENGTH: Final = 64
ALLOW_LOCAL_FIELD: Final = "here_only"
"""The form field with which the user accepts links that work only on this machine."""
HINDRANCES: Final[dict[Hindrance, LazyString]] = {
    Hindrance.NO_ADDRESS: _l("no email address"),
    Hindrance.SHARED_ADDRESS: _l("shares the address with others"),
}
blueprint = Blueprint("inviting", __name__, url_prefix="/users/invite")
set_access_heading(blueprint, "administration")


class InviteeQuery(QueryOrAction):
    """The area or office whose people are listed, and whether they have been invited."""

    area = Code(limit=MAX_CODE_LENGTH)
    office = Code(limit=MAX_CODE_LENGTH)
    show = Code()


class PersonQuery(Query):
    """The only person to show."""

    person = Code(limit=MAX_CODE_LENGTH)


class InvitationAction(Action):
    """Whom to invite, and whether by email or on paper."""

    who = Code()
    ticked = Many(str, name="person")
    way = Code()
    allows_shared_address = Flag(name="shared")
    allows_local_links = Button(name=ALLOW_LOCAL_FIELD)


@dataclass(frozen=True, slots=True)
class Slip:
    """The content of a printed sign-in slip."""

    language: str
    name: str
    positions: Sequence[str]
    later_sign_in_rows: Sequence[tuple[str, str]]  # how to sign in afterwards
    by_address: bool  # whether the email address also works as the sign-in name
    code: str
    qr_code: Markup
    ends_at: dt.datetime


def slip_of(link: IssuedLink, positions: Sequence[str], site_url: str) -> Slip:
    """Return a person's slip in the current language."""
    from saanphaen.web.organization.accounts.invites.sign_in_methods import SignInMethods

    methods = SignInMethods(composition().settings.sign_in_providers, link.may_use_password, link.has_password)
    return Slip(
        language=language(),
        name=link.name,
        positions=positions,
        later_sign_in_rows=methods.later_sign_in_rows(link.lasting_login),
        by_address=link.login != link.lasting_login and (link.may_use_password or not methods.providers),
        code=link.token,
        qr_code=qr_code_svg(one_time_link_url(link.token, site_url)),
        ends_at=link.ends_at,
    )


@dataclass(frozen=True, slots=True)
class InvitationStatus:
    """The latest invitation of one person."""

    ends_at: dt.datetime | None  # None if there was no invitation, or it has been purged
    email_state: DeliveryState | None  # the state of the email; None for a printed slip
    error_description: str


def invitations_of(session: Session, persons: Mapping[str, int]) -> dict[str, InvitationStatus]:
    """Return the latest invitation of each person. `persons` maps the ids of people to their account ids."""
    conditions = (OneTimeLink.account_id.in_(persons.values()), OneTimeLink.purpose == Purpose.INVITATION)
    newest = select(func.max(OneTimeLink.id)).where(*conditions).group_by(OneTimeLink.account_id)
    links = {link.account_id: link for link in session.scalars(select(OneTimeLink).where(OneTimeLink.id.in_(newest)))}
    deliveries = select(Delivery).where(Delivery.id.in_(_newest_email_ids(list(persons))))
    email_by_person = {email.person_id: email for email in session.scalars(deliveries)}
    statuses = {}
    for person, account in persons.items():
        link = links.get(account)
        email = email_by_person.get(person)
        is_for_link = link is not None and email is not None and email.created_at >= link.created_at
        statuses[person] = InvitationStatus(
            ends_at=end_of(link) if link is not None else None,
            email_state=DeliveryState(email.state) if email is not None and is_for_link else None,
            error_description=email.trouble if email is not None and is_for_link else "",
        )
    return statuses


def count_invitation_emails(session: Session, area: str, now: dt.datetime) -> Counter[str]:
    """Count by delivery state the emails to an area's invited people who have not used their account yet.

    A waiting email whose last attempt failed counts as "retrying".
    """
    persons = invitees_query(session, now, area, None, invited=True).subquery()
    newest = _newest_email_ids(select(persons.c.id))
    outcome = Delivery.state, Delivery.trouble
    counts: Counter[str] = Counter()
    for state, trouble, count in session.execute(
        select(*outcome, func.count()).where(Delivery.id.in_(newest)).group_by(*outcome)
    ):
        counts["retrying" if state == DeliveryState.WAITING and trouble else state] += count
    return counts


def _newest_email_ids(persons: Collection[str] | Select[str]) -> Select[int]:
    query = select(func.max(Delivery.id)).where(_INVITATIONS, Delivery.person_id.in_(persons))
    return query.group_by(Delivery.person_id)


@dataclass(frozen=True, slots=True)
class InviteeFilter:
    """Selects the people to list: one person, or an area's people with no account or (`invited`) an unused one."""

    area: str
    invited: bool
    page: int
    person: str = ""

    @property
    def link_arguments(self) -> dict[str, Any]:
        """The query arguments that links and forms pass on."""
        return {"area": self.area, "show": "invited" if self.invited else None}


@blueprint.get("")
@requires_role(ADMINISTRATOR)
@requires_reauthentication
@describe_route(_l("The people who can be invited"), expect.ADMINS)
def show() -> str:
    """List who can be invited, office by office."""
    with reading() as read:
        return _page(read, _filter_from_request())


@blueprint.post("")
@requires_role(ADMINISTRATOR)
@requires_reauthentication
@describe_route(_l("Invite people by email or on paper"), expect.ADMINS)
def send() -> str | Response:
    """Invite the ticked people or everybody in the list, either by email or with slips that are shown for printing."""
    if question := confirm_local_links():
        return question
    criteria = _filter_from_request()
    sent = InvitationAction()
    everybody = sent.who == "all"
    by_mail = sent.way == "mail"
    ticked = None if everybody else set(sent.ticked[:MAX_INVITEES])
    settings = composition().settings

    def create_invitations(uow: UnitOfWork) -> tuple[list[IssuedLink], int]:
        invitees = find_invitees(uow.session, now=uow.now, area=criteria.area, persons=ticked, invited=criteria.invited)
        reachable = [
            invitee
            for invitee in invitees
            if not by_mail or invitee.can_be_emailed(allow_shared_address=sent.allows_shared_address)
        ]
        issued_links = invite(uow.session, reachable, now=uow.now, settings=settings, made_by=current_user.account_id)
        action_kind = AccountActionKind.INVITED if by_mail else AccountActionKind.INVITED_BY_SLIP
        log_account_action(uow, [link.person_id for link in issued_links], action_kind, by=uow.actor.id)
        close_fulfilled_requests(uow, [link.person_id for link in issued_links])
        if by_mail:
            queue_link_emails(
                uow.session, issued_links, Purpose.INVITATION, now=uow.now, settings=settings, by=current_user.person_id
            )
        return issued_links, len(invitees) - len(reachable)

    back = redirect(url_for("inviting.show", **criteria.link_arguments), code=303)
    if by_mail and not has_mail(settings):
        flash(_("Email cannot be sent. Print a sign-in slip instead."), "due")
        return back
    issued_links, skipped_count = transact(create_invitations)
    for link in issued_links:
        log_security_event(
            "invited", account=link.account_id, by=current_user.account_id, way="mail" if by_mail else "paper"
        )
    if issued_links and by_mail:
        flash(ngettext("Sending %(num)d invitation.", "Sending %(num)d invitations.", len(issued_links)), "done")
    _report_uninvited(len(issued_links), skipped_count, len(ticked or ()))
    return slips_page(issued_links) if issued_links and not by_mail else back


def _report_uninvited(invited_count: int, unreachable_count: int, ticked_count: int) -> None:
    if unreachable_count:
        message = ngettext(
            "%(num)d person cannot be emailed (see the list). Print a sign-in slip instead.",
            "%(num)d people cannot be emailed (see the list). Print sign-in slips instead.",
            unreachable_count,
        )
        flash(message, "due")
    if (outdated_count := ticked_count - invited_count - unreachable_count) > 0:
        flash(_("People skipped, because they no longer need an invitation: %(count)s.", count=outdated_count), "due")
    if not (invited_count or unreachable_count or ticked_count):
        flash(_("Nobody was invited: tick some people first."), "due")


def confirm_local_links() -> str | None:
    """Return a page that asks before creating links that work only on this machine.

    Slips are shown only once, and would be useless with such links. Return None if other machines can open the links,
    or if the user has already confirmed.
    """
    if InvitationAction().allows_local_links or not is_local_only_url(_site_url()):
        return None
    form_action = request.full_path.rstrip("?")
    return render_template(
        "accounts/here_only.html",
        address=_site_url(),
        form_fields=carried_fields(),
        form_action=form_action,
        confirmation_field=ALLOW_LOCAL_FIELD,
    )


def slips_page(issued_links: Sequence[IssuedLink], *, template: str = "accounts/slips.html") -> str:
    """Return a printable page of slips, each in its person's language. The links are not stored anywhere else."""
    site = _site_url()
    with reading() as read:
        positions = positions_of(read.session, [link.person_id for link in issued_links], read.now)
        languages = languages_of(read.session, [link.person_id for link in issued_links])
        groups = {group for person_positions in positions.values() for group in person_positions}
        titles = {}
        slips = []
        for link in issued_links:
            locale = languages[link.person_id]
            with force_locale(locale):
                if locale not in titles:
                    titles[locale] = directory().group_titles(read.session, groups)
                slips.append(
                    slip_of(
                        link,
                        [titles[locale][position] for position in positions.get(link.person_id, ())],
                        site,
                    )
                )
    return render_template(template, slips=slips, address=code_entry_url(site))


@blueprint.get("/letters")
@requires_role(ADMINISTRATOR)
@background
@describe_route(_l("Invitation delivery progress"), expect.ADMINS)
def letters() -> str:
    """Return the fragment that shows how many invitation emails have been sent so far."""
    with reading() as read:
        return render_template(
            "accounts/_letters.html",
            criteria=_filter_from_request(),
            email_counts=_email_counts(read, _filter_from_request()),
        )


def _site_url() -> str:
    """Return the base URL for links."""
    return composition().settings.site_url or request.url_root


def _email_counts(read: Reading, criteria: InviteeFilter) -> Mapping[str, int]:
    return count_invitation_emails(read.session, criteria.area, read.now)


def _page(read: Reading, criteria: InviteeFilter) -> str:
    invitees = find_invitees(
        read.session,
        now=read.now,
        area=criteria.area,
        persons=[criteria.person] if criteria.person else None,
        invited=criteria.invited,
        skipped=(criteria.page - 1) * PAGE_SIZE,
        limit=PAGE_SIZE + 1,
    )
    page = invitees[:PAGE_SIZE]
    titles = directory().group_titles(read.session, {position for invitee in page for position in invitee.positions})
    accounts = {invitee.person_id: invitee.account_id for invitee in page if invitee.account_id is not None}
    province = province_of(criteria.area)
    offices = [(unit.code, unit_name(unit)) for unit in units_below(read.session, [province])] if province else []
    return render_template(
        "accounts/invite.html",
        criteria=criteria,
        areas=served_area_choices(clusters_too=True),
        province=province,
        offices=offices,
        count=0
        if criteria.person
        else count_invitees(read.session, now=read.now, area=criteria.area, invited=criteria.invited),
        people=[(invitee, [titles[position] for position in invitee.positions]) for invitee in page],
        invitations=invitations_of(read.session, accounts) if criteria.invited else {},
        email_counts=_email_counts(read, criteria),
        now=read.now,
        hindrances=HINDRANCES,
        can_send_email=has_mail(composition().settings),
        local_only_url=_site_url() if is_local_only_url(_site_url()) else "",
        pagination=UncountedPage("page", criteria.page, len(invitees) > PAGE_SIZE),
    )


def _filter_from_request() -> InviteeFilter:
    query = InviteeQuery()
    # Ignore an office that is left over from a previously selected province.
    area = query.office if query.office and province_of(query.office) == query.area else query.area or NATION
    return InviteeFilter(area, query.show == "invited", page_number(), PersonQuery().person)

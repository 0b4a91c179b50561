"""The pages on which administrators invite people, by email or with slips that they print, cut and hand over.

A slip gives one person's sign-in name, and the URL and code both as text to type and as a QR code. The pages also show
until when each invitation can be used, and whether its email has been sent.
"""

from __future__ import annotations

import datetime as dt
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

from engine import UnitOfWork
from web.core.composition import Reading, composition, directory, reading, transact
from web.core.display.qr_codes import picture_of
from web.core.http.submitted_forms import CARRIED
from web.core.outbound.host_resolution import opens_here_only
from web.core.pagination import UncountedPage, page_number
from web.core.permissions.installation_scope import served_choices
from web.core.permissions.route_guards import background, requires_role
from web.core.text.template_texts import language
from web.organization.accounts.account_log import Deed, keep_acts
from web.organization.accounts.credentials.one_time_links import Purpose, address_of, address_to_type
from web.organization.accounts.invites.invitations import Admission, invite
from web.organization.accounts.invites.invitees import (
    MOST_AT_ONCE,
    Hindrance,
    count_invitees,
    find_invitees,
    positions_of,
    wanted,
)
from web.organization.accounts.invites.link_emails import has_mail, post
from web.organization.accounts.invites.sign_in_methods import WaysIn
from web.organization.accounts.models import OneTimeLink
from web.organization.accounts.reauthentication import confirmed
from web.organization.accounts.security_log import note
from workflows.notifications.kinds import MessageKind
from workflows.notifications.models import Delivery
from workflows.notifications.preference_commands import languages_of
from workflows.notifications.states import DeliveryState
from workflows.organization.geography import NATION, province_of
from workflows.organization.positions.titles import unit_name
from workflows.organization.roles import ADMINISTRATOR
from workflows.organization.units import units_below

_INVITATIONS: Final = Delivery.kind == str(MessageKind.INVITATION)

PAGE: Final = 100
LONGEST_CODE: Final = 64
ANYWAY: Final = "here_only"
"""The field by which somebody says that links may lead to this machine."""
HINDRANCES: Final[dict[Hindrance, LazyString]] = {
    Hindrance.NO_ADDRESS: _l("no email address"),
    Hindrance.SHARED_ADDRESS: _l("shares the address with others"),
}
blueprint = Blueprint("inviting", __name__, url_prefix="/users/invite")


@dataclass(frozen=True, slots=True)
class Slip:
    """What stands on it."""

    language: str
    name: str
    positions: Sequence[str]
    later: Sequence[tuple[str, str]]  # with what one signs in from then on
    by_address: bool  # the e-mail address opens it as well
    code: str
    picture: Markup
    ends_at: dt.datetime


def slip_of(admission: Admission, positions: Sequence[str], site_url: str) -> Slip:
    """Return the slip of a person, in the language that is spoken at the moment."""
    ways = WaysIn(composition().settings.sign_in_providers, admission.may_use_password, admission.has_password)
    return Slip(
        language=language(),
        name=admission.name,
        positions=positions,
        later=ways.later(admission.lasting_login),
        by_address=admission.login != admission.lasting_login and (admission.may_use_password or not ways.providers),
        code=admission.token,
        picture=picture_of(address_of(admission.token, site_url)),
        ends_at=admission.ends_at,
    )


@dataclass(frozen=True, slots=True)
class Invited:
    """The latest invitation of one person."""

    ends_at: dt.datetime | None  # None: there was none, or it is swept
    letter: DeliveryState | None  # None: on paper
    trouble: str


def invitations_of(session: Session, persons: Mapping[str, int]) -> dict[str, Invited]:
    """Return the latest invitations of people, who are given with their accounts."""
    mine = (OneTimeLink.account_id.in_(persons.values()), OneTimeLink.purpose == Purpose.INVITATION)
    newest = select(func.max(OneTimeLink.id)).where(*mine).group_by(OneTimeLink.account_id)
    links = {link.account_id: link for link in session.scalars(select(OneTimeLink).where(OneTimeLink.id.in_(newest)))}
    letters = select(Delivery).where(Delivery.id.in_(_newest_letters(list(persons))))
    sent = {letter.person_id: letter for letter in session.scalars(letters)}
    found = {}
    for person, account in persons.items():
        link, letter = links.get(account), sent.get(person)
        is_its = link is not None and letter is not None and letter.created_at >= link.created_at
        found[person] = Invited(
            ends_at=link.ends_at if link is not None else None,
            letter=DeliveryState(letter.state) if letter is not None and is_its else None,
            trouble=letter.trouble if letter is not None and is_its else "",
        )
    return found


def count_letters(session: Session, area: str, now: dt.datetime) -> dict[DeliveryState, int]:
    """Count the letters to those of an area who are invited and have not come yet, by what became of them."""
    persons = wanted(session, now, area, None, invited=True).subquery()
    newest = _newest_letters(select(persons.c.id))
    found = select(Delivery.state, func.count()).where(Delivery.id.in_(newest)).group_by(Delivery.state)
    return {DeliveryState(state): count for state, count in session.execute(found)}


def _newest_letters(persons: Collection[str] | Select[str]) -> Select[int]:
    mine = select(func.max(Delivery.id)).where(_INVITATIONS, Delivery.person_id.in_(persons))
    return mine.group_by(Delivery.person_id)


@dataclass(frozen=True, slots=True)
class Asked:
    """Which people a page lists: of an office or area, who have no account, or one and have not come yet; or one."""

    area: str
    invited: bool
    page: int
    person: str = ""

    @property
    def kept(self) -> dict[str, Any]:
        """What addresses and forms carry along."""
        return {"area": self.area, "show": "invited" if self.invited else None}


@blueprint.get("")
@requires_role(ADMINISTRATOR)
@confirmed
def show() -> str:
    """List who can be invited, office by office."""
    with reading() as read:
        return _page(read, _asked())


@blueprint.post("")
@requires_role(ADMINISTRATOR)
@confirmed
def send() -> str | Response:
    """Invite the ticked people or everybody in the list: by mail, else by slips that are shown for printing."""
    if question := ask_about_address():
        return question
    asked, form = _asked(), request.form
    everybody, by_mail = form.get("who") == "all", form.get("way") == "mail"
    ticked = None if everybody else set(form.getlist("person")[:MOST_AT_ONCE])
    settings = composition().settings

    def act(uow: UnitOfWork) -> tuple[list[Admission], int]:
        found = find_invitees(uow.session, now=uow.now, area=asked.area, persons=ticked, invited=asked.invited)
        reached = [each for each in found if not by_mail or each.gets_letter(shared=bool(form.get("shared")))]
        admitted = invite(uow.session, reached, now=uow.now, settings=settings, made_by=current_user.account_id)
        way = Deed.INVITED if by_mail else Deed.INVITED_BY_SLIP
        keep_acts(uow, [each.person_id for each in admitted], way, by=uow.actor.id)
        if by_mail:
            post(uow.session, admitted, Purpose.INVITATION, now=uow.now, settings=settings, by=current_user.person_id)
        return admitted, len(found) - len(reached)

    admitted, left_out = transact(act) if not by_mail or has_mail(settings) else ([], 0)
    for each in admitted:
        note("invited", account=each.account_id, by=current_user.account_id, way="mail" if by_mail else "paper")
    if admitted and not by_mail:
        return slips_page(admitted)
    if admitted:
        flash(ngettext("Sending %(num)d invitation.", "Sending %(num)d invitations.", len(admitted)), "done")
    if left_out:
        told = ngettext(
            "%(num)d person cannot be emailed (see the list). Print a sign-in slip instead.",
            "%(num)d people cannot be emailed (see the list). Print sign-in slips instead.",
            left_out,
        )
        flash(told, "due")
    elif not admitted:
        flash(_("Nobody was invited: tick some people first."), "due")
    return redirect(url_for("inviting.show", **asked.kept), code=303)


def ask_about_address() -> str | None:
    """Ask before links are made that open on this machine alone: slips of paper are shown once, and would help nobody.

    None where others can open them, or somebody has said that these are meant.
    """
    if ANYWAY in request.form or not opens_here_only(_site()):
        return None
    kept = [(name, value) for name, value in request.form.items(multi=True) if name not in CARRIED]
    act = request.full_path.rstrip("?")
    return render_template("accounts/here_only.html", address=_site(), kept=kept, act=act, anyway=ANYWAY)


def slips_page(admitted: Sequence[Admission], *, template: str = "accounts/slips.html") -> str:
    """Return a page of slips for printing, each in the language of its person; their links stand nowhere else."""
    site = _site()
    with reading() as read:
        positions = positions_of(read.session, [each.person_id for each in admitted], read.now)
        languages = languages_of(read.session, [each.person_id for each in admitted])
        groups, titles, slips = {group for held in positions.values() for group in held}, {}, []
        for each in admitted:
            spoken = languages[each.person_id]
            with force_locale(spoken):
                if spoken not in titles:
                    titles[spoken] = directory().group_titles(read.session, groups)
                slips.append(slip_of(each, [titles[spoken][held] for held in positions.get(each.person_id, ())], site))
    return render_template(template, slips=slips, address=address_to_type(site))


@blueprint.get("/letters")
@requires_role(ADMINISTRATOR)
@background
def letters() -> str:
    """Answer the page of those who were invited how many letters have left by now."""
    with reading() as read:
        return render_template("accounts/_letters.html", asked=_asked(), letters=_letters(read, _asked()))


def _site() -> str:
    """Return where links lead."""
    return composition().settings.site_url or request.url_root


def _letters(read: Reading, asked: Asked) -> Mapping[str, int]:
    return {str(state): count for state, count in count_letters(read.session, asked.area, read.now).items()}


def _page(read: Reading, asked: Asked) -> str:
    found = find_invitees(
        read.session,
        now=read.now,
        area=asked.area,
        persons=[asked.person] if asked.person else None,
        invited=asked.invited,
        skipped=(asked.page - 1) * PAGE,
        limit=PAGE + 1,
    )
    shown = found[:PAGE]
    titles = directory().group_titles(read.session, {held for each in shown for held in each.positions})
    accounts = {each.person_id: each.account_id for each in shown if each.account_id is not None}
    home = province_of(asked.area)
    offices = [(unit.code, unit_name(unit)) for unit in units_below(read.session, [home])] if home else []
    return render_template(
        "accounts/invite.html",
        asked=asked,
        areas=served_choices(clusters_too=True),
        home=home,
        offices=offices,
        count=0 if asked.person else count_invitees(read.session, now=read.now, area=asked.area, invited=asked.invited),
        people=[(each, [titles[held] for held in each.positions]) for each in shown],
        invitations=invitations_of(read.session, accounts) if asked.invited else {},
        letters=_letters(read, asked),
        now=read.now,
        hindrances=HINDRANCES,
        mail=has_mail(composition().settings),
        here_only=_site() if opens_here_only(_site()) else "",
        pagination=UncountedPage("page", asked.page, len(found) > PAGE),
    )


def _asked() -> Asked:
    area, office = (request.values.get(name, "")[:LONGEST_CODE] for name in ("area", "office"))
    area = office if office and province_of(office) == area else area or NATION  # an office of the province before
    person = request.args.get("person", "")[:LONGEST_CODE]
    return Asked(area, request.values.get("show") == "invited", page_number(), person)

"""Sends opinions as a member of the public, without cookies and with a trivial proof of work."""

from __future__ import annotations

from altcha import Challenge, solve_challenge
from lxml import html
from sqlalchemy import select

from saanphaen.web.public.form_tokens import TicketIssuer
from saanphaen.workflows.participation.opinions.rounds import get_round
from tests.support.participation.opinions import ROUND

PAGES = "/p/TH-52/FY2571-NEW/1"
SAY = f"{PAGES}/say"


def ticket(product) -> dict[str, str]:
    with product.engine.reading() as read:
        tickets = TicketIssuer(product.app.secret_key, get_round(read.session, ROUND).id)
    token, work = tickets.new(product.clock.now(), is_open=True, tries=range(1))
    return {"form_token": token, "work_token": solve_challenge(Challenge.from_dict(work)).derived_key}


def post(product, address, fields=None, *, browser="telephone", network="192.0.2.7"):
    sender = {"headers": {"User-Agent": browser}, "environ_base": {"REMOTE_ADDR": network}}
    return product.app.test_client().post(address, data=fields, **sender)


def send_public_opinion(product, text, fields=None, *, address=SAY, **sender) -> str:
    """Send an opinion, with a new ticket unless the fields have one; returns the address of its receipt."""
    answer = post(product, address, {**ticket(product), "text": text, **(fields or {})}, **sender)
    assert answer.status_code == 303, answer.text
    return answer.location


def public_page_text(product, address, path="//main") -> str:
    answer = product.app.test_client().get(address)
    assert answer.status_code == 200, address
    return " ".join(html.fromstring(answer.text).xpath(f"string({path})").split())


def rows(product, *columns) -> list[tuple]:
    with product.engine.reading() as read:
        return [tuple(row) for row in read.session.execute(select(*columns).order_by(*columns[0].table.primary_key))]

"""Sends each staffing and account form that can wait for approval, each about a different person."""

import datetime as dt

from saanphaen.engine import SYSTEM
from saanphaen.web.organization.accounts.models import Account, Identity, SecondFactor
from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.organization.positions.appointments import end_appointment, record_departure, register_person
from tests.support.organization.staff_list_pages import GOOD, fields, send, workbook
from tests.support.pages.edit_forms import OpenForm

PLANNERS = "province_strategy@TH-52"
PEOPLE = "appoint order end member follow correct move leave return term go_on call_off closed factor identity slip"
IDS = {person: 9000 + place for place, person in enumerate(PEOPLE.split())}  # of the holding and of the account
EDIT_ACTIONS = {"correct", "leave", "term", "close"}


def add_people(uow):
    """Add a planner with an account in use for each form."""
    session = uow.session
    now = uow.now
    for person, number in IDS.items():
        register_person(session, f"นายสมมติ {person}", email=f"{person}@example.go.th", person_id=person)
        term = {"valid_from": now - dt.timedelta(days=30), "recorded_at": now, "recorded_by": SYSTEM.id}
        session.add(
            PositionAppointment(id=number, person_id=person, position=PLANNERS, title="", end_reason="", **term)
        )
        session.add(Account(id=number, person_id=person, login=person, password_hash="a hash", created_at=now))
    session.flush()
    session.add(SecondFactor(account_id=IDS["factor"], sealed="x", last_step=0, enabled_at=now))
    linked = {"issuer": "https://id.example", "subject": "s", "shown": "s", "linked_at": now, "used_at": now}
    session.add(Identity(id=1, account_id=IDS["identity"], **linked))
    yesterday = now - dt.timedelta(days=1)
    record_departure(session, "return", at=yesterday, reason="ลาออก", actor=SYSTEM, now=now)
    end_appointment(session, IDS["go_on"], end=yesterday, reason="ย้าย", actor=SYSTEM, now=now)


def staffing_inputs(browser, address, entries):
    """Return what a staffing page sends for these entries. An edit form adds its versions and stored values."""
    if entries.get("act") not in EDIT_ACTIONS:
        return entries
    page = f"{address}?term={entries['which']}" if entries["act"] == "term" else address
    return OpenForm(browser, page, act=entries["act"]).filled(entries)


def send_staffing_form(browser, address, entries):
    """Submit the form of a staffing page that the entry `act` names."""
    return browser.post(address, staffing_inputs(browser, address, entries))


def undoing(appointment_id, reason="บันทึกผิดคน"):
    """Return the URL and the entries of the form that withdraws an appointment."""
    return f"/withdraw/appointment/{appointment_id}", {"reason": reason}


def _day(name, day):
    return {f"v:{name}:day": str(day), f"v:{name}:month": "3", f"v:{name}:year": "2569"}


def send_all(browser):
    """Return the number of the request that each form created."""
    start = _day("start", 20)
    end = _day("end", 30)
    why = {"v:reason": "ตามคำสั่ง"}
    order = {"act": "order", "v:person": "order", "v:kind": "on_behalf", "v:number": "7/2569", **_day("dated", 10)}
    committee = {"v:position": "province_committee@TH-52", **start}
    listed = send(browser, workbook(*GOOD)).location
    forms = {
        "appoint": ("/positions/nesdc@TH", {"act": "appoint", "v:person": "appoint", "v:title": "นิติกร"} | start),
        "order": ("/positions/province_office_head@TH-52", order | start | end),
        "end": (f"/positions/{PLANNERS}", {"act": "end", "which": f"holding:{IDS['end']}"} | why),
        "member": (
            "/offices/TH-52/people/new",
            {"v:name": "นายสมมติ member", "v:same": "member", "v:present": "leaves"} | committee,
        ),
        "follow": (f"/positions/{PLANNERS}/successor", {"after": IDS["follow"], "v:name": "นางใหม่ สมมติ"} | start | why),
        "correct": ("/people/correct", {"act": "correct", "v:name": "นายอื่น สมมติ", "v:email": "new@example.go.th"}),
        "move": ("/people/move", {"act": "move", "v:holding": IDS["move"]} | committee | why),
        "leave": ("/people/leave", {"act": "leave"} | end | why),
        "return": ("/people/return", {"act": "return"}),
        "term": ("/people/term", {"act": "term", "which": IDS["term"]} | _day("start", 1) | end),
        "go_on": ("/people/go_on", {"act": "go_on", "which": IDS["go_on"]}),
        "call_off": undoing(IDS["call_off"], "ผิดคน"),
        "office": ("/offices/TH-52-AGRI", {"act": "close"} | why),
        "list": (listed, {**fields(browser.get(listed).text), "act": "take"}),
        "closed": (f"/users/{IDS['closed']}/closed", {"closed": "1", "reason": "ลาศึกษาต่อ"}),
        "factor": (f"/users/{IDS['factor']}/second-factor/reset", {}),
        "identity": (f"/users/{IDS['identity']}/office-accounts/take-off", {"identity": "1"}),
        "slip": (f"/users/{IDS['slip']}/link", {"way": "paper", "here_only": "1"}),
    }
    return {
        name: int(send_staffing_form(browser, *sent).location.removeprefix("/approvals/"))
        for name, sent in forms.items()
    }

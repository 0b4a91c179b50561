"""Builds the URL and the form data for each row of the access table."""

from __future__ import annotations

import hashlib
import io
from collections.abc import Iterator, Mapping
from typing import Any, Final

from saanphaen.engine import new_decision
from saanphaen.web.core.record_forms.versions import digest
from saanphaen.workflows.plans.content.commands import version_digest
from tests.support.files.images import picture
from tests.support.security.identities import Identity, person_of
from tests.support.security.permissions import (
    A_FORM,
    A_PROCESS,
    CYCLE,
    FAR_CYCLE,
    FEED_SECRET,
    FINISHED,
    KRABI,
    LAMPANG,
    LAMPHUN,
    PDF,
    PermissionSite,
)

UNKNOWN_ID: Final = "99999999"
PLANS: Final = {
    "own_plan": LAMPANG,
    "cluster_plan": f"{CYCLE}/NU1",
    "neighbour_plan": LAMPHUN,
    "region_plan": f"{CYCLE}/TH-57",
    "far_plan": KRABI,
    "finished_plan": FINISHED,
    "unknown": f"{CYCLE}/TH-99",
}
FILES: Final = {
    "own_plan": (LAMPANG, "draft"),
    "finished_plan": (FINISHED, "decided"),
    "neighbour_plan": (LAMPHUN, "neighbour"),
    "far_plan": (KRABI, "far"),
    "foreign_here": (LAMPANG, "far"),
    "unknown": (LAMPANG, ""),
    "unknown_plan": (f"{CYCLE}/TH-99", ""),
}
REMARKS: Final = {
    "own_plan": (LAMPANG, "open"),
    "neighbour_plan": (LAMPHUN, "neighbour"),
    "far_plan": (KRABI, "far"),
    "foreign_here": (LAMPANG, "far"),
    "unknown": (LAMPANG, ""),
    "unknown_plan": (f"{CYCLE}/TH-99", ""),
}
CYCLES: Final = {"cycle": CYCLE, "far_cycle": FAR_CYCLE, "finished_cycle": "FY2566-NEW", "unknown": "FY2599-NEW"}
NEW_CYCLE: Final[Mapping[str, Any]] = {
    "v:fiscal_year": "2572",
    "v:kind": "revision",
    "v:plan_from": "2571",
    "v:plan_to": "2575",
    "v:cabinet_verb": "approve_with_observations",
    "v:notice_days": "3",
    "unit": ["TH-52"],
}
A_DECISION: Final = new_decision("wall", "wall")
ANOTHER_DAY: Final = {"day": "20", "month": "3", "year": "2569"}
ANOTHER_DATE: Final[Mapping[str, Any]] = {
    "v:step": "work_plan",
    "v:unit": "*",
    "v:due:day": "20",
    "v:due:month": "3",
    "v:due:year": "2569",
    "v:reason": "อุทกภัยในพื้นที่",
    "v:order_ref": "มติ ครม. 10 มีนาคม 2569",
}

NEW_SUBSTITUTES: Final[Mapping[str, Any]] = {
    **dict.fromkeys(("v:cabinet", "v:policy_committee", "v:central_team"), "not"),
    **{f"v:start:{part}": text for part, text in ANOTHER_DAY.items()},
    "v:reason": "x",
}
A_POLICY: Final[Mapping[str, Any]] = {
    "v:title": "บันได",
    "v:rungs:row": "n0",
    "v:rungs:n0:days": "1",
    "v:rungs:n0:tells": "owner",
    "v:reason": "x",
}
AN_ORDER: Final[Mapping[str, Any]] = {
    "act": "order",
    "v:person": "wall-home-province_committee",  # of the same office
    "v:kind": "on_behalf",
    "v:number": "1/2569",
    **{f"v:dated:{part}": value for part, value in (ANOTHER_DAY | {"day": "2"}).items()},
    **{f"v:start:{part}": value for part, value in ANOTHER_DAY.items()},
}
A_NEW_PERSON: Final[Mapping[str, Any]] = {
    "v:name": "นายใหม่ มาดี",
    **{f"v:start:{part}": value for part, value in ANOTHER_DAY.items()},
}
A_BEGINNING: Final[Mapping[str, Any]] = {
    "v:unit": "TH-52",
    "v:cycle": "",
    **{f"v:day:{part}": value for part, value in ANOTHER_DAY.items()},
}


def a_version() -> dict[str, Any]:
    """Return the files of a version as a form sends them."""
    return {"v:note": "x", "files": [(io.BytesIO(A_PROCESS), "wall.bpmn"), (io.BytesIO(A_FORM), "note.form")]}


def address_of(world: PermissionSite, who: Identity, address: str, thing: str) -> str | None:
    """Return the URL of an object, or None if it is missing or is not distant for this user."""
    if who.far and thing.startswith("far_"):
        return None
    parts = dict(_url_replacements(world, who, address, thing))
    if None in parts.values():
        return None
    for place, value in parts.items():
        address = address.replace(place, str(value))
    return address


def _url_replacements(
    world: PermissionSite, who: Identity, address: str, thing: str
) -> Iterator[tuple[str, str | int | None]]:
    """Yield the placeholders of a URL with their values."""
    known = thing != "unknown"
    yield "/participation/<unit>/invitations", f"/participation/TH-{52 if known else 99}/invitations"
    yield "/invitations/<int:round_id>/<int:invitation_id>", "/invitations/<int:round_id>/1"
    yield "/invitations/<int:round_id>", f"/invitations/{world.invitation[0]}"
    yield "<any(reply, arrival, email, revoke, reissue):action>", "revoke"
    yield "/p/i/<code>", f"/p/i/{world.invitation[1] if known else UNKNOWN_ID}"
    yield "/participation/<unit>/meetings", f"/participation/TH-{52 if known else 99}/meetings"
    yield "/participation/<unit>/surveys", f"/participation/TH-{52 if known else 99}/surveys"
    yield from (("<int:survey_id>", 1 if known else UNKNOWN_ID), ("<int:key>", 1))
    yield "/survey/invited/<code>", f"/survey/invited/{world.survey[0] if known else UNKNOWN_ID}"
    yield "/surveys/import/<int:import_id>", f"/surveys/import/{world.survey[1]}"
    if address.startswith("/confirmations/"):
        yield from (("<int:number>", 1 if known else UNKNOWN_ID), ("<int:file_id>", 1))
    if "<unit>/due/<task_id>" in address or "/from-paper/tasks/" in address:
        yield "<task_id>", UNKNOWN_ID  # authorised users get a "no such due date" response
    elif "<task_id>" in address:
        yield "<task_id>", task_of(world, who, thing)
    yield "<unit>/stakeholders", f"TH-{52 if known else 99}/stakeholders"
    yield "/entries/<office>", "/entries/TH-52-AGRI"
    yield "/stakeholders/import/<int:import_id>", f"/stakeholders/import/{world.stakeholder_import}"
    yield "/invitees/<int:consultation_id>", f"/invitees/{world.rounds.get(PLANS['own_plan'], UNKNOWN_ID)}"
    if "/offices/<unit>" in address:
        yield "<unit>", "TH-52" if known else "TH-99"
    if address.startswith("/p/<unit>"):
        cycle, unit = PLANS[thing].split("/")
        yield "<cycle>/<int:number>", f"{cycle}/1"
        yield "/delivery/<int:fiscal_year>", f"/delivery/{2575 if known else UNKNOWN_ID}"
        yield "<any(projects, districts):table>", "projects"
        yield "/photos/<int:photo_id>", "/photos/2"
        yield from (("<unit>", unit), ("<cycle>", cycle))
        yield "<int:group_id>", world.rounds.get(PLANS[thing], UNKNOWN_ID)
        yield "<int:file_id>", world.files.get(FILES.get(thing, ("", ""))[1], UNKNOWN_ID)
        yield "<any('poster.pdf', 'summary.pdf', 'preview.png'):sheet>", "preview.png"
    if "<cycle>/<unit>" in address:
        plan = PLANS.get(thing, "")
        part = ""
        if "<int:file_id>" in address:
            plan, part = FILES[thing]
            part += "-content" if "/content" in address or "/papers" in address else ""
        if "<int:remark_id>" in address:
            plan, part = REMARKS[thing]
        yield "<cycle>/<unit>", plan
        yield "/opinions/<int:number>", "/opinions/1"
        yield "<int:group_id>", world.rounds.get(plan, UNKNOWN_ID)
        yield "<int:opinion_id>", world.rounds.get(plan, UNKNOWN_ID)
        yield "<int:file_id>", world.files.get(part, UNKNOWN_ID)
        yield "<int:remark_id>", world.remarks.get(part, UNKNOWN_ID)
    if "<int:message_id>" in address:
        recipient = {"own_record": who.name, "foreign_record": other_identity_name(who)}.get(thing, "")
        yield "<int:message_id>", world.messages.get(recipient, UNKNOWN_ID)
    yield "<int:task_id>", world.deadline_tasks.get(PLANS.get(thing, ""), UNKNOWN_ID)
    yield from (("<int:note_id>", 1 if known else UNKNOWN_ID), ("<int:attachment_id>", 1))
    yield "/task-files/<int:upload_id>", f"/task-files/{2 if known else UNKNOWN_ID}"
    yield "<int:deadline_id>", world.deadlines.get(PLANS.get(thing, ""), UNKNOWN_ID)
    if "/images/<sha256>" in address:
        yield "<sha256>", hashlib.sha256(picture()).hexdigest()
    if thing == "own_plan":
        submitted, preview = world.screening
        yield "<int:document_id>/screening", f"{submitted}/screening"
        yield "<int:document_id>/answers", f"{submitted}/answers"
        yield "/screening/import/<int:import_id>", f"/screening/import/{preview}"
    yield "<int:document_id>", world.action_plans.get(thing, UNKNOWN_ID)
    yield "<int:cycle_id>", world.action_cycle if thing == "cycle" else UNKNOWN_ID
    yield "<int:agency_plan_id>", 1
    yield "<original_kind>/<original_key>", f"completed_task/{UNKNOWN_ID}"
    yield "/answers/<uid>", "/answers/bridge"
    yield "<int:sent_id>", UNKNOWN_ID
    if known:
        yield "/sheets/<int:import_id>", f"/sheets/{world.sheet_import}"
    yield "<int:year_id>/import/<int:import_id>", f"<int:year_id>/import/{world.budget_import}"
    yield "/spending/import/<int:import_id>", f"/spending/import/{world.spending_import if known else UNKNOWN_ID}"
    yield "/withdraw/<entry_kind>/<int:entry_id>", f"/withdraw/statement/{1 if known else UNKNOWN_ID}"
    yield "<int:line_id>", 1
    yield "/meetings/<int:meeting_id>", f"/meetings/{1 if known else UNKNOWN_ID}"
    yield "/items/<int:item_id>", "/items/1"
    yield "<int:signal_id>", 1
    yield "<int:contract_id>", 1
    yield "<int:partnership_id>", 1 if known else UNKNOWN_ID
    yield "<unit>/partnerships", f"TH-{52 if known else 99}/partnerships"
    yield from ((f"<int:{name}_id>", 1) for name in ("commitment", "proof"))
    yield "/deliveries/<int:entry_id>", "/deliveries/1"
    yield "<any(close, reopen):transition>", "close"
    yield "<path:about>", "water"
    yield from (("<int:visit_id>", 1), ("<int:site_photo_id>", 1))
    yield "<scope>/<int:fiscal_year>", "TH-52/2575" if known else "TH-99/2575"
    yield "/evaluations/<scope>", f"/evaluations/TH-{52 if known else 99}_2575-2575"
    yield "<int:import_id>", UNKNOWN_ID
    yield "/data/requests/<int:request_id>", f"/data/requests/{1 if known else UNKNOWN_ID}"
    yield from ((f"<int:{name}_id>", 1 if known else UNKNOWN_ID) for name in ("year", "project", "statement", "change"))
    yield "<int:measure_id>", 1 if known else UNKNOWN_ID
    yield "/proposals/<uid>", "/proposals/proposal"
    yield "/evidence/<sha256>", f"/evidence/{hashlib.sha256(PDF).hexdigest()}"
    yield "/projects/<uid>", "/projects/none"
    yield "/p/receipt/<code>", f"/p/receipt/{world.receipt if known else UNKNOWN_ID}"
    yield "<any(correct, withdraw, tell, forget):action_name>", "withdraw"
    yield "<code>", CYCLES.get(thing, "")
    yield "<int:subscription_id>", world.subscription if known else UNKNOWN_ID
    yield "<int:service_id>", world.service_account if known else UNKNOWN_ID
    yield "<int:account_id>", world.account if known else UNKNOWN_ID
    yield "<int:incident_id>/resolve", f"{world.closable_incident if known else UNKNOWN_ID}/resolve"
    yield "<int:incident_id>", world.case if known else UNKNOWN_ID
    yield "<int:definition_id>", world.definition if known else UNKNOWN_ID
    yield "<form>", "xlsx"
    yield "<kind>.<suffix>", "data-request.docx"
    yield "<mark>", world.mark if known else "0" * 20
    yield "<element_id>", "work"
    yield "/content/<uid>", f"/content/{UNKNOWN_ID}"  # authorised users get a "removed" response
    yield "<int:holiday_id>", 1 if known else UNKNOWN_ID  # the calendar has them since it was made
    yield "<int:revision>", 1 if known else UNKNOWN_ID
    yield "<int:draft_id>", world.draft if known else UNKNOWN_ID
    yield "<person_id>", "wall-home-governor" if known else UNKNOWN_ID
    yield "<position>", "province_strategy@TH-52" if known else "province_strategy@TH-99"
    yield "<key>", "none"  # this installation names no provider
    yield "<name>", "default" if known else "none"
    yield "/help/<slug>", "/help/sign-in" if known else "/help/none"
    yield "<role>", "nesdc" if known else "none"
    yield "<int:request_id>", world.request if known else UNKNOWN_ID
    yield "<int:number>", world.asked if known else UNKNOWN_ID
    yield "<province>", "TH-52" if known else "TH-99"
    yield "<int:list_id>", world.staff_list if known else UNKNOWN_ID
    yield "<int:offer_id>", UNKNOWN_ID
    yield "<int:absence_id>", world.absence if known else UNKNOWN_ID
    yield "<instance_id>", world.run if known else UNKNOWN_ID
    yield "<any(late, calendar, map, rates, causes):part>", "late"
    yield "<any(csv, xlsx):kind>", "csv"
    yield "<any(pdf, xlsx, csv):suffix>", "csv"
    yield "<path:name>", "note.form"
    yield "<secret>", FEED_SECRET if known else "no-such-secret"
    yield "<path:filename>", "mark.svg" if known else "none.svg"
    yield "<any(suspend, resume, cancel):action_name>", "suspend"
    yield "<any(approved, refused, withdrawn):answer>", "refused"
    yield "<any(play, accept, open, remove):action_name>", "play"
    yield "<any(answer, wait, send, choose, go_on):action_name>", "go_on"
    yield "<any(add, move, connect, redirect, part, remove, attach, arrange, lane, lanes):action_name>", "arrange"
    yield "<any(withdraw, give_back, approve, merge, adopt, discard, restore):action_name>", "discard"


def other_identity_name(who: Identity) -> str:
    """Return somebody else."""
    return "home-cabinet" if who.name != "home-cabinet" else "home-nesdc"


def task_of(world: PermissionSite, who: Identity, thing: str) -> str | None:
    """Return the id of a task as the table names it: always that of the office at home, also for those far away."""
    name = who.name if (who.name, "own") in world.tasks else f"home-{who.role}"
    other = "nesdc" if who.role == "cabinet" else "cabinet"
    task_keys = {
        "own": (name, "own"),
        "finished": (name, "finished"),
        "next_step": (name, "next"),
        "open": (who.role, "open"),
        "colleague": (who.role, "colleague"),
        "other_office": (other, "open"),
        "far_office": (who.role, "far"),
    }
    return UNKNOWN_ID if thing == "unknown" else world.tasks.get(task_keys[thing])


def form_of(world: PermissionSite, who: Identity, endpoint: str, thing: str) -> Mapping[str, Any]:
    """Return valid form data, so that only permissions decide the response."""
    foreign = world.sessions[other_identity_name(who)]
    forms: dict[str, Mapping[str, Any]] = {
        "accounts.capacity": {"capacity": _capacity(world, who, thing)},
        "accounts.demo_switch": {"person": "wall-home-cabinet"},
        "own_sessions.end": {
            "session": {"own_record": world.sessions[who.name], "foreign_record": foreign}.get(thing, UNKNOWN_ID)
        },
        "accounts.sign_in_submit": {"login": "nobody", "password": "nothing at all"},
        "public.send": {"text": "ขอฝายที่บ้านป่าตาล"},
        "confirmations.refuse": {"note": "เหตุผล"},
        "cycles.create": NEW_CYCLE,
        "cycles.reschedule_submit": ANOTHER_DATE,
        "deadlines.give_cause": {"cause": "quorum", "note": "x"},  # in time, so that there is no cause
        "notifications.read_all": {"upto": UNKNOWN_ID},
        "budget.schedule": {"reason": "x"},  # which removes the planned end
        "findings.pin": {"uid": "none", "text": "x"},
        # The pages of these two have no form until an object is named, so they cannot supply the version.
        "findings.align": {"node": "none:none", "version:*": ""},
        "writing.baseline": {"version:*": digest(version_digest(None))},
        "opinions.change_reasons": {"text": "x"},
        "opinions.remove": {"revision": "1"},
        "escalation.assign": {"v:ladder": "invited", "v:role": "agency", "v:reason": "x"},
        "escalation.save": A_POLICY,
        "service_accounts.add": {
            "v:name": "x",
            "v:responsible": "x",
            "v:unit": "TH",
            "v:scopes": "read",
            "v:last_day:day": "30",
            "v:last_day:month": "12",
            "v:last_day:year": "2570",
        },
        "substitutes.change": NEW_SUBSTITUTES,
        "staffing.change": AN_ORDER,
        "staffing.change_office": {"act": "districts"},
        "staffing.create_office": {"v:kind": "agency", "v:name_th": "สำนักงานคลังจังหวัดลำปาง"},
        "staffing.add_member": {"v:position": "province_strategy@TH-52", **A_NEW_PERSON},
        "staffing.change_person": {"act": "correct", "v:name": "นางสาวใหม่ มาดี"},
        "staffing.follow": {"v:reason": "x", **A_NEW_PERSON},
        "staffing.go": {"v:reason": "x"},
        "operations.repair": {"name": "budget", "kind": "number", "value": "1", "reason": "เหตุผล"},
        "documents.save_letterhead": {"address": "x"},
        "plans.files.upload": {"file": (io.BytesIO(PDF), "a.pdf"), "role": "plan"},
        "plans.remarks.carry": {"reason": "รอผลสำรวจ"},
        "plans.remarks.close": {"edition": "1", "answer": "หน้า 3"},
        "plans.withholding.change": {"reason": "มีรายชื่อประชาชน"},
        "privacy.file": {"reason": "x"},
        "privacy.take_out": {"reason": "x", "sure": "1"},
        "preferences.language": {"language": "th"},
        "processes.instance_action": {"reason": "เหตุผล"},
        "processes.carry_out_repair": {"act": "set", "name": "budget", "kind": "number", "value": "1"},
        "processes.save_repair_rule": {"act": "repair", "reason": "เหตุผล"},
        "processes.answer_repair_request": {"note": "เหตุผล"},
        "operations.answer_approval_request": {"note": "เหตุผล"},
        "processes.choose": {"ad_hoc": "x", "element": "y"},
        "processes.deploy_submit": a_version(),
        "processes.begin_draft": {"title": "x"},
        "processes.begin_draft_test_run": A_BEGINNING,
        "processes.compare_meanwhile": {
            "revision": "1",
            "files": (io.BytesIO(A_PROCESS), "wall.bpmn"),
            "before": (io.BytesIO(A_PROCESS), "wall.bpmn"),
        },
        "processes.tell_drawn": {
            "revision": "1",
            "files": (io.BytesIO(A_PROCESS), "wall.bpmn"),
            "before": (io.BytesIO(A_PROCESS), "wall.bpmn"),
        },
        "processes.create_role": {"v:name_th": "นิติกร", "v:level": "province"},
        "processes.edit_step": {
            "revision": "1",
            "files": (io.BytesIO(A_PROCESS), "wall.bpmn"),
            "act": "remove",
            "step": "work",
        },
        "processes.name_role": {"v:name_th": "x", "v:name_en": "x", "v:reason": "x"},
        "processes.comment_on_draft": {"step": "work", "text": "x"},
        "processes.copy_draft": {"revision": "1", "files": (io.BytesIO(A_PROCESS), "wall.bpmn")},
        "processes.save_draft": {"revision": "1", "files": (io.BytesIO(A_PROCESS), "wall.bpmn")},
        "processes.present_at_draft": {},
        "processes.save_step": {"revision": "1", "v:name": "x"},
        "processes.save_condition": {"revision": "1", "v:when": "always"},
        "processes.change_steps": {"revision": "1"},
        "processes.undo_step": {"revision": "1"},
        "processes.begin_decision": {"v:name": "x", "v:asks": "note", "v:answers": "y"},
        "processes.import_decisions": {"files": (io.BytesIO(A_DECISION), "wall.dmn")},
        "processes.begin_form": {"v:name": "ใหม่"},
        "processes.name_form": {"form": "note", "v:name": "note"},
        "processes.remove_form": {"form": "note"},  # a step uses it
        "processes.save_form": {"form": "note", "act": "add", "new_label": "x"},
        "processes.propose_draft": {"revision": "1", "v:note": "x"},
        "processes.put_back": {"reason": "x"},
        "tasks.complete": {"v:note": "x"},
        "tasks.draft": {"v:note": "x"},
        "tasks.hand_over": {"colleague": f"wall-colleague-{who.role}", "reason": "x"},
        "writing.add": {"kind": "need", "name": "x"},
    }
    return forms.get(endpoint, {})


def _capacity(world: PermissionSite, who: Identity, thing: str) -> str:
    if thing != "own_record":
        return "governor@TH-58"
    with world.product.engine.reading() as read:
        capacities = world.product.app.extensions["saanphaen"].directory.capacities_of(
            read.session, person_of(who), read.now
        )
    return capacities[0].id if capacities else "none"

"""The pages, bulk actions and commands whose work follows the number of open cases."""

import datetime as dt
import re
import tempfile
from types import SimpleNamespace

from sqlalchemy import case, func, select, update

from saanphaen.engine import Actor, MigrationState, TaskFilter
from saanphaen.web.notifications.delivery.transports import Mail
from saanphaen.web.notifications.delivery.worker import Courier
from saanphaen.workflows.core.calendar import day_of, read_calendar
from saanphaen.workflows.deadlines.analytics import refresh
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.custom_cases import NewCase, start_case
from saanphaen.workflows.organization.models import Person
from tests.support.api.client import Api
from tests.support.engine.bpmn import process
from tests.support.processes.private_requests import FORM_FILES

_PROCESS = "trip"
_UNIT = "TH-52"
_PLANNER = "demo-th52-planner"
_GOVERNOR = "demo-th52-governor"
_DEPUTY = "demo-th52-deputy"
_ADMIN = "demo-th-system-admin"
_CASES_PER_TRANSACTION = 100
_TASKS = TaskFilter(process_id=_PROCESS)


def grow_open_cases(trial):
    """All actions share one set of cases, because starting them takes longer than most of the actions."""
    version = _deploy(trial, "อนุมัติการเดินทาง")
    count = _start_cases(trial)
    _open_pages(trial, version)
    _add_holiday(trial)
    _migrate(trial, version, count)
    _hand_over(trial, count)
    _become_late(trial, count)
    _audit(trial)


def _deploy(trial, name):
    diagram = process(_PROCESS, "ขออนุมัติเดินทาง").start()
    diagram.user_task("ask", name="เขียนคำขอ", groups='="province_strategy@" + unit', form="ask")
    diagram.user_task(
        "approve", name=name, groups='="governor@" + unit', assignee=_GOVERNOR, form="ask", due='="working-days:3"'
    ).end()
    return trial.engine.deploy(diagram.file() | FORM_FILES).definitions[0].id


def _start_cases(trial):
    """Start requests that wait for the governor, and return their number."""
    places = trial.places(trial.size(200))
    for first in range(0, len(places), _CASES_PER_TRANSACTION):
        with trial.engine.unit_of_work(Actor(_PLANNER)) as uow:
            for place in places[first : first + _CASES_PER_TRANSACTION]:
                request = start_case(uow, NewCase(_PROCESS, f"ตรวจฝายบ้าน{place}", _UNIT))
                (asking,) = uow.tasks.open_in(request.id, limit=1)
                uow.tasks.complete(asking.id, {"comment": place})
    trial.run_worker()
    return len(places)


def _open(trial, action, visitor, url):
    with trial.measure(action):
        page = visitor.get(url)
    assert page.status == 200, f"{url}: {page.text[:300]}"
    return page


def _open_pages(trial, version):
    governor = trial.visitor(_GOVERNOR)
    admin = trial.visitor(_ADMIN)
    assert _open(trial, "Open the inbox", governor, "/tasks").links(r"/tasks/\d+")
    token = Api(SimpleNamespace(engine=trial.engine)).token()
    with trial.measure("Open the inbox", through="API"):
        answer = trial.visitor().request(
            "POST", "/v2/user-tasks/search", json={}, headers={"Authorization": f"Bearer {token}"}
        )
    assert answer.status == 200, answer.data[:300]
    _open(trial, "Open the deadlines", governor, "/deadlines")
    _open(trial, "Open Whole process", admin, f"/processes/{version}?view=whole")
    with trial.measure("Refresh the analytics", through="worker"):
        assert refresh(trial.engine)
    _open(trial, "Open the analytics", admin, f"/analytics?process={_PROCESS}")


def _form_to(page, ending):
    forms = [form for form in page.forms("csrf_token") if form.action.endswith(ending)]
    assert forms, f"{page.url} has no form for {ending}: {page.text[:500]}"
    return forms[-1]


def _date_fields(name, day):
    return {f"v:{name}:day": day.day, f"v:{name}:month": day.month, f"v:{name}:year": day.year + 543}


def _working_day(trial, after):
    """Return the first moment of work on the next working day after a day."""
    with trial.engine.reading() as read:
        days_off = read_calendar(read.session, ("TH",)).non_working_days
    return days_off.opening(days_off.next_working(after + dt.timedelta(days=1)))


def _due_date(trial):
    with trial.engine.reading() as read:
        return day_of(read.tasks.find(_TASKS, limit=1)[0].due_at)


def _add_holiday(trial):
    due = _due_date(trial)
    admin = trial.visitor(_ADMIN)
    form = admin.get("/holidays/new").form("v:name")
    typed = {"v:name": "วันหยุดพิเศษ", "v:kind": "special", "v:area": "TH", "v:source": "มติ ครม."}
    with trial.measure("Preview a holiday"):
        preview = admin.send(form, typed | _date_fields("date", due))
    proposed = admin.send(preview.form("seen"), {"act": "confirm"})
    second = trial.visitor("demo-th-second-admin")
    approval = _form_to(second.get(proposed.url), "/approved")
    with trial.measure("Approve a holiday and recalculate"):
        second.send(approval)
        trial.run_worker()
    assert _due_date(trial) > due


def _migrate(trial, version, count):
    _deploy(trial, "พิจารณาการเดินทาง")
    admin = trial.visitor(_ADMIN)
    form = _open(trial, "Preview a migration", admin, f"/processes/{version}/migrate").form("previewed")
    with trial.measure("Preview a migration", through="command"):
        trial.command("migration", "preview", _PROCESS, 1, 2)
    with trial.measure("Order a migration"):
        admin.send(form, {"rest": "1", "reason": "เปลี่ยนชื่อขั้นตอน"})
    with trial.measure("Migrate all cases", through="worker"):
        trial.run_worker()
    with trial.engine.reading() as read:
        (batch,) = read.migration_batches.find(version)
        assert read.migration_batches.count(batch.id) == {MigrationState.MOVED: count}


def _hand_over(trial, count):
    governor = trial.visitor(_GOVERNOR)
    form = governor.get("/away").form("v:substitute")
    today = day_of(trial.engine.clock.now())
    typed = {"v:substitute": _DEPUTY, "v:reason": "ไปราชการ", "v:number": "12/2569"}
    with trial.measure("Hand over all tasks for an absence"):
        result = governor.send(form, typed | _date_fields("start", today) | _date_fields("end", today))
        trial.run_worker()
    with trial.engine.reading() as read:
        assert read.tasks.count(TaskFilter(process_id=_PROCESS, assignee=_DEPUTY)) == count, result.text[:500]
    trial.advance_clock(dt.timedelta(days=1))
    with trial.measure("Return all tasks after an absence", through="worker"):
        trial.run_worker()
    with trial.engine.reading() as read:
        assert read.tasks.count(TaskFilter(process_id=_PROCESS, assignee=_GOVERNOR)) == count


def _become_late(trial, count):
    morning = _working_day(trial, after=_due_date(trial)) + dt.timedelta(hours=1)
    trial.advance_clock(morning - trial.engine.clock.now() - dt.timedelta(hours=12))
    trial.run_worker()
    with trial.engine.unit_of_work() as uow:  # One email for each case is enough, and each takes long.
        uow.session.execute(update(Person).values(email=case({_GOVERNOR: "governor@demo.example"}, value=Person.id)))
    courier = Courier(trial.engine, {Channel.EMAIL: Mail(trial.settings.with_demo_mailbox())}, lambda: trial.app)
    trial.advance_clock(dt.timedelta(hours=12))
    with trial.measure("Escalate all cases", through="worker"):
        trial.run_worker()
    with trial.measure("Email all escalations", through="worker"):
        assert courier.deliver(Channel.EMAIL) >= count
    overdue = select(func.count()).where(Notification.person_id == _GOVERNOR, Notification.kind == MessageKind.OVERDUE)
    with trial.engine.reading() as read:
        assert read.session.scalar(overdue) >= count
    governor = trial.visitor(_GOVERNOR)
    _open(trial, "Open the deadlines when all are late", governor, "/deadlines")
    assert _open(trial, "Open the notifications", governor, "/notifications").links(r"/notifications/\d+")


def _audit(trial):
    auditor = trial.visitor("demo-th-auditor")
    page = _open(trial, "Open the audit log", auditor, "/audit")
    form = _form_to(page, "/audit/export")
    with trial.measure("Export the audit log"):
        assert auditor.send(form).data.startswith(b"PK")
    with trial.measure("Verify the audit log", through="command"):
        trial.command("audit", "verify")
    with tempfile.TemporaryDirectory() as folder, trial.measure("Back up", through="command"):
        trial.command("backup", f"{folder}/cases.backup")
    with trial.measure("Check the installation", through="command"):
        report = trial.command("doctor", exit_code=1)
    assert re.search("worker", report, re.IGNORECASE), "The copy has no worker, which the report must say."

"""Reads the records in a release's `province` and `cluster` databases, and does the work that follows them.

The builder stores each description in the manifest, and the tests compare it with what today's code reads. When a
model or a command changes, adapt the function here so that it returns the same values. Never change the manifest.
"""

from contextlib import closing

from saanphaen.web import create_app
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.display.people_directory import OrganizationDirectory
from saanphaen.workflows.budget.contracts.shares import ProjectContracts
from saanphaen.workflows.budget.ledger.models import BudgetYear, Movement, YearProject
from saanphaen.workflows.budget.ledger.years import activities_of
from saanphaen.workflows.budget.monitoring.year_end.commands import settle_year
from saanphaen.workflows.budget.monitoring.year_end.settlement import Settlement
from saanphaen.workflows.budget.project_changes.compensation import compensations
from saanphaen.workflows.core.database.entry_notes.models import EntryNote
from saanphaen.workflows.deadlines.conversation.models import CaseFile, CaseNote
from saanphaen.workflows.participation.partnerships.models import Offer as SupportOffer
from saanphaen.workflows.plans.content.history.undo import undo
from saanphaen.workflows.plans.content.models import ContentComment
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.offers.queries import offered_content, offers_to
from saanphaen.workflows.plans.content.offers.received_editions import received_edition
from saanphaen.workflows.plans.content.queries import working_copy
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import ReceivedFile
from saanphaen.workflows.plans.seals.verification import check_file
from tests.support.plans.exchange import Installation
from tests.support.plans.paper_records import ROLES
from tests.upgrades.office import COMMENT, UNIT, Office

CLUSTER = "NU2"
UNITS = {"province": UNIT, "cluster": CLUSTER}
ENDED_YEAR = 2569
_AMOUNTS = ("budget", "paid", "committed", "released", "carried", "returned", "lapsed", "lapsed_contract")


class ServedOffice(Office):
    """An existing installation of a province or a cluster, with its pages."""

    def __init__(self, url, data_dir, moment, unit):
        super().__init__(url, data_dir, moment)
        self.unit = unit
        self.key = f"FY2571-NEW/{unit}"
        self.positions |= {person: f"{role}@{unit}" for person, role in ROLES[unit].items()}
        self.settings = Settings(database_url=url, data_dir=data_dir, secret_key="k" * 40)
        self.app = create_app(self.settings, engine=self.engine, people=OrganizationDirectory())


def open_installation(name, url, data_dir, moment):
    """Open `province` or `cluster` with its clock at a fixed moment."""
    return closing(ServedOffice(url, data_dir, moment, UNITS[name]))


def _iso(moment):
    return moment and moment.isoformat()


def ended_year_id(office):
    (year,) = office.rows(BudgetYear, BudgetYear.fiscal_year == ENDED_YEAR)
    return year.id


def year_end(office):
    """Describe the ended year: its amounts in satang, every entry that led to them, and its open tasks."""
    year = office.record(BudgetYear, ended_year_id(office))
    with office.engine.reading() as read:
        settlement = Settlement(read.session, year, office.today)
        names = {activity.id: uid for uid, activity in activities_of(read.session, year.id).items()}
        compensated = {
            names[activity_id]: change.proposal.compensation.amount
            for activity_id, change in compensations(read.session, UNIT, ENDED_YEAR).items()
        }
    position = settlement.position
    money = {uid: position.activity_or_pool(activity_id) for activity_id, uid in names.items()}
    money |= {"pool": position.pool, "total": position.total}
    return {
        "amounts": {uid: {name: getattr(amounts, name) for name in _AMOUNTS} for uid, amounts in money.items()},
        "carried_until": _iso(settlement.until),
        "compensated": compensated,
        "entries": [
            {
                "kind": entry.kind,
                "activity": names.get(entry.source_id),
                "amount": entry.amount,
                "reason": entry.basis,
                "by": entry.recorded_by,
                "on": _iso(entry.effective_on),
            }
            for entry in office.rows(Movement, Movement.year_id == year.id)
        ],
        "tasks": office.open_steps(str(year.process_instance_id)),
    }


def record_year_end(office, decisions=None):
    """Record the year-end list. A row without a decision gets the suggested one."""
    year_id = ended_year_id(office)
    with office.work() as uow:
        settle_year(uow, year_id, decisions)


def expire_carry_over(office):
    """Let the extended carry-over end, and record that the unpaid money has lapsed."""
    office.go_to("2027-10-01")
    record_year_end(office)


def _projects(content):
    return {
        project.body.name: [
            [activity.body.name, sum(money.satang for money in activity.body.money)]
            for activity in content.parts(project.uid, Activity)
        ]
        for project in content.every(Project)
    }


def projects(office):
    """Return the activities of each project in the working copy, with their amounts in satang."""
    with office.engine.reading() as read:
        return _projects(working_copy(read, office.key))


def project_offers(office):
    """Describe the projects that the province has offered to its cluster, with the answers."""
    with office.engine.reading() as read:
        return [
            {
                "content": _projects(offered_content(read.session, offer.row)),
                "province": offer.row.province,
                "note": offer.row.note,
                "sent_at": _iso(offer.row.sent_at),
                "state": str(offer.state),
                "reason": offer.reason,
                "into": offer.row.into_name,
                "answered_by": offer.row.answered_by,
                "answered_at": _iso(offer.row.answered_at),
            }
            for offer in offers_to(read.session, get_document(read.session, office.key))
        ]


def support_offers(office):
    """Describe the offers of support that organisations have sent through the public site."""
    return [
        {
            "reference": offer.reference,
            "organisation": offer.organisation,
            "contact": offer.contact,
            "text": offer.text,
            "amount": offer.amount,
            "state": offer.state,
            "decided_at": _iso(offer.decided_at),
            "partnership": offer.partnership_id,
        }
        for offer in office.rows(SupportOffer)
    ]


def comments(office):
    """Describe the comments on the plan's content, and those with which people completed their tasks."""
    with office.engine.reading() as read:
        instances = office.engine.instances(limit=1_000)
        entries = [
            entry
            for instance in sorted(instances, key=lambda instance: int(instance.id))
            for entry in read.history.of_instance(instance.id, kinds=("task_completed",))
        ]
    return {
        "content": [
            [comment.asked_by, comment.text, comment.owner, comment.answer, comment.settled_by]
            for comment in office.rows(ContentComment)
        ],
        "tasks": [
            [entry.element_id, entry.actor, entry.details.get("outcome"), entry.details.get("comment")]
            for entry in entries
        ],
    }


def conversations(office):
    """Describe the notes on all tasks, with their files."""
    return [
        {
            "step": office.engine.task(str(note.task_id)).element_id,
            "kind": note.kind,
            "author": note.author,
            "addressee": note.addressee,
            "text": note.text,
            "until": _iso(note.until),
            "awaits_answer": note.awaits_answer,
            "is_withdrawn": note.is_withdrawn,
            "files": [[file.name, file.sha256] for file in office.rows(CaseFile, CaseFile.note_id == note.id)],
        }
        for note in office.rows(CaseNote)
    ]


def withdrawals(office):
    """Describe who has withdrawn which kind of entry, and why."""
    return [[note.kind, note.author, note.reason] for note in office.rows(EntryNote, EntryNote.action == "withdrawn")]


def contracts(office):
    """Describe the running year's contracts by their numbers. Withdrawn contracts and amendments do not count."""
    (year,) = office.rows(BudgetYear, BudgetYear.fiscal_year == ENDED_YEAR + 1)
    year_projects = office.rows(YearProject, YearProject.year_id == year.id)
    with office.engine.reading() as read:
        return {
            contract.terms.number: {
                "contractor": contract.terms.contractor,
                "signed_on": _iso(contract.terms.signed_on),
                "cancelled_on": _iso(contract.cancelled_on),
                "values": [version.terms.value for version in contract.versions],
                "shares": sorted([*key, amount] for key, amount in contract.shares.items()),
            }
            for project in year_projects
            for contract in ProjectContracts(read.session, year, project).contracts
        }


def undo_edit(office, entries):
    """Undo the planner's edit that has these first and last entries in the plan's log."""
    with office.work() as uow:
        assert undo(uow, office.key, *entries) is True


def seal(office, pdf):
    """Verify a PDF at the time of the office's clock, and describe its seal."""
    with office.engine.reading() as read:
        document, refusal = check_file(read.session, pdf, read.now)
    assert refusal is None, refusal
    statement = document.statement
    return {
        "unit": statement.unit,
        "title": statement.title,
        "signer": statement.signer,
        "capacity": statement.capacity,
        "is_signed": statement.is_signed,
        "signed_at": _iso(statement.signed_at),
        "edition": statement.edition,
    }


def download(browser, path):
    with browser.get(path) as response:
        assert response.status_code == 200, path
        return response.data


def import_files(office, files):
    """Import exchange files through the pages, with the second person's confirmation, and describe the result."""
    installation = Installation(office)
    for pdf in files:
        installation.receive(pdf)
    received = office.rows(ReceivedFile)
    return {
        "received": [[file.kind, file.sender, file.serial, file.edition] for file in received],
        "offers": project_offers(office),
        "editions": [_received_projects(office, file.sender) for file in received if file.edition],
    }


def _received_projects(office, sender):
    with office.engine.reading() as read:
        _file, content = received_edition(read.session, get_document(read.session, office.key), sender)
    return _projects(content)


def continue_cluster_plan(office):
    """Accept the late offer, and consolidate the provinces' projects."""
    office.do("planner", "settle_addendum", "accept")
    office.do("planner", "consolidate", note=COMMENT)
    return {"tasks": office.open(), "offers": [offer["state"] for offer in project_offers(office)]}

"""Assigns nested parts of a plan to two offices, and mixes their edits, imports and undos with a planner's.

`Shares` states what an office may change without asking the product. At the end, the planner undoes everything.
"""

import datetime as dt
from collections import Counter
from contextlib import closing
from dataclasses import replace

from saanphaen.engine import NotAuthorized, sqlite3
from saanphaen.web.plans.projects.importing.store import (
    ListReader,
    PreparedText,
    apply_list,
    apply_text,
    load_list,
    prepare_list,
)
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.readers.formats.docx.passages import Passage, PassageKind, Text, TextFragment
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.reading import read_table
from saanphaen.workflows.imports.store import ParsedFile, add_import
from saanphaen.workflows.organization.approvals import changes
from saanphaen.workflows.organization.approvals.undo import undo_command
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.offices import add_office
from saanphaen.workflows.plans.content.assignments.assign_parts import assign
from saanphaen.workflows.plans.content.history.edit_steps import latest_steps
from saanphaen.workflows.plans.content.history.log_search import ChangeFilter
from saanphaen.workflows.plans.content.history.undo import KEEP_LATER, OVERWRITE_LATER, UndoQuestion, undo
from saanphaen.workflows.plans.content.imports.applying import preview_text
from saanphaen.workflows.plans.content.imports.chapters import TextImportChoices
from saanphaen.workflows.plans.content.models import ContentAssignment
from saanphaen.workflows.plans.content.objects.kinds import Activity, Guideline, Issue, Project, Section
from saanphaen.workflows.plans.content.objects.rows import item_from_row, load_content_rows, load_plan_frame
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Kind, Link, Money, Part, Party
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy, edit_working_copy_or_share
from saanphaen.workflows.plans.editions.lifecycle import get_document
from tests.support.imports.list_files import workbook
from tests.support.plans.paper_records import ADOPTED, LoneOffice
from tests.support.plans.writing import chapter
from tests.support.random_actions import draw_actions, play_or_shrink

HISTORY_LENGTH = 40
OFFICES = {"water": "โครงการชลประทานน่าน", "health": "สำนักงานสาธารณสุขจังหวัดน่าน"}
LEADS = {**OFFICES, "unregistered": "มูลนิธิรักษ์ป่า", "nobody": ""}
_CHAPTERS = {"ภาพรวม": None, "เศรษฐกิจ": "ภาพรวม", "รายได้": "เศรษฐกิจ", "สังคม": "ภาพรวม", "ภาคผนวก": None}
_GUIDELINES = {"แหล่งน้ำ": "เกษตร", "ตลาดกลาง": "เกษตร", "โรงพยาบาล": "สุขภาพ"}
_ISSUES = ("เกษตร", "สุขภาพ")
_PROJECTS = {
    "สร้างฝายชะลอน้ำ": ("water", "แหล่งน้ำ"),
    "ขุดสระชุมชน": ("nobody", "แหล่งน้ำ"),
    "ปลูกป่าต้นน้ำ": ("unregistered", "เกษตร"),
    "อาหารปลอดภัย": ("health", "ตลาดกลาง"),
    "ถนนสู่ไร่นา": ("nobody", "เกษตร"),
    "ประปาอนามัย": ("water", "โรงพยาบาล"),
}
_PLACES = (*_ISSUES, *_GUIDELINES)
_WRITERS = ("planner", *OFFICES, *OFFICES)
_INDEX = range(60)
_WORDS = ("หนึ่ง", "สอง", "สาม")
_ASSIGNMENT = ("assign", 1.5, (*_CHAPTERS, *_PLACES, *_ISSUES), tuple(OFFICES))
ACTIONS = (
    _ASSIGNMENT,
    ("hand_in", 0.5, _INDEX),
    ("edit", 7, _WRITERS, _INDEX, _WORDS, (0, 1, 2)),
    ("change_lead", 1, _WRITERS, _INDEX, tuple(LEADS)),
    ("relink", 1, _WRITERS, _INDEX, _PLACES),
    ("add_part", 2, _WRITERS, _INDEX, _WORDS),
    ("add_project", 1, _WRITERS, tuple(LEADS), _PLACES),
    ("move", 2.5, _WRITERS, _INDEX, _INDEX, (0, 1, 2)),
    ("remove", 2, _WRITERS, _INDEX, (1, 1, 2)),
    ("import_projects", 3, _WRITERS, _INDEX, tuple(LEADS), _ISSUES, (300, 900)),
    ("import_text", 2.5, _WRITERS, tuple(_CHAPTERS), tuple(_CHAPTERS), _WORDS),
    ("undo_step", 5, ("planner", *_WRITERS), (0, 0, 1, 2, 3, 5), (KEEP_LATER, OVERWRITE_LATER)),
    ("undo_import", 1, _WRITERS, _INDEX),
)


class RandomEditing:
    """Plays each history from the same prepared plan."""

    def __init__(self, folder):
        self.path = folder / "plans.db"
        self.accepted = Counter()
        self.office = office = LoneOffice(f"sqlite:///{self.path}", folder)
        self.units = {}
        for person, name in OFFICES.items():
            with office.engine.unit_of_work(office.actor("planner")) as uow:
                self.units[person] = add_office(uow.session, office.unit, kind=UnitKind.AGENCY, name_th=name).code
            office.employ(person, f"agency@{self.units[person]}")
        with office.engine.unit_of_work(office.actor("planner")) as uow, edit_working_copy(uow, office.key) as copy:
            for name, parent in _CHAPTERS.items():
                copy.add(Item(uid=name, parent=parent, body=chapter(name, "ย่อหน้าแรก", "ย่อหน้าท้าย")))
            for name in _ISSUES:
                copy.add(Item(uid=name, body=Issue(name=name)))
            for name, issue in _GUIDELINES.items():
                copy.add(Item(uid=name, parent=issue, body=Guideline(name=name)))
            for name, (lead, place) in _PROJECTS.items():
                copy.add(Item(uid=name, body=Project(name=name, parties=self.parties(lead), links=_links(place))))
                copy.add(Item(uid=f"{name}-1", parent=name, body=Activity(name=name, money=_money(2028, 500))))
        office.engine.run_due()
        self.prepared = sqlite3.connect(":memory:")
        with closing(sqlite3.connect(self.path)) as database:
            database.backup(self.prepared)

    def parties(self, lead):
        return (Party(name=LEADS[lead], unit=self.units.get(lead)),) if LEADS[lead] else ()

    def close(self):
        self.prepared.close()
        self.office.close()

    def search(self, seed):
        """Play a random history. If it fails, raise the error with the few actions that cause it."""
        assignments = draw_actions([_ASSIGNMENT], f"parts {seed}", 6)
        play_or_shrink(self.play, assignments + draw_actions(ACTIONS, seed, HISTORY_LENGTH))

    def play(self, actions):
        with closing(sqlite3.connect(self.path)) as database:
            self.prepared.backup(database)
        drafting = Drafting(self)
        for action in actions:
            drafting.perform(action)
        drafting.undo_everything()


def _links(place):
    return (Link(kind=Kind.ISSUE if place in _ISSUES else Kind.GUIDELINE, uid=place),)


def _money(year, thousands):
    return (Money(year=year, satang=thousands * 100_000),)


class _Skipped(Exception):
    """The action refers to something that does not exist."""


def _pick(entries, index):
    if not entries:
        raise _Skipped
    return entries[index % len(entries)]


class Shares:
    """The rule: an office changes only what it was given, while it is open."""

    def __init__(self, units):
        self.units = units
        self.holders = {}  # the office of each assigned part, or None once the part is handed in

    def may_change(self, person, items, uid):
        item = items[uid]
        if isinstance(item.body, Project):
            return self._has_project(person, items, item)
        if uid in self.holders:  # A part inside another belongs to the inner office.
            return self.holders[uid] == person
        return item.parent is not None and self.may_change(person, items, item.parent)

    def _has_project(self, person, items, project):
        leads = [party.unit for party in project.body.parties if party.part is Part.LEADS]
        places = [items[link.uid] for link in project.body.links if link.uid in items]
        if not leads:
            return any(self.may_change(person, items, place.uid) for place in places)
        above = [uid for place in places for uid in (place.uid, place.parent) if uid]
        return self.units[person] in leads and any(self.may_change(person, items, uid) for uid in above)

    def check(self, person, before, after):
        touched = {uid for uid in before | after if before.get(uid) != after.get(uid)}
        for uid in touched:
            if uid in before:
                assert self.may_change(person, before, uid), f"An office changed what is not its own: {uid}"
            else:
                assert self.may_change(person, after, uid), f"An office added outside its share: {after[uid]}"
            if uid in before and uid in after and before[uid].parent != after[uid].parent:
                assert self.may_change(person, after, uid), f"An office moved a part out of its share: {uid}"
        foreign = [uid for uid in before if not self.may_change(person, before, uid)]
        assert [uid for uid in after if uid in foreign] == foreign, "An office reordered the parts of others"


class Drafting:
    """One history. A writer usually picks among the objects that the rule allows, and otherwise among all."""

    def __init__(self, setting):
        self.setting = setting
        self.office = setting.office
        self.key = self.office.key
        self.shares = Shares(setting.units)
        self.imports = []
        self.added = 0
        self.original = self.items = self.read_items()
        self.start = self.steps()[0].last

    def read_items(self):
        with self.office.engine.reading() as read:
            rows = load_content_rows(read.session, get_document(read.session, self.key))
            return {row.uid: replace(item_from_row(row), revision=0) for row in rows}

    def steps(self):
        with self.office.engine.reading() as read:
            document = get_document(read.session, self.key)
            steps, before = latest_steps(read.session, document, ChangeFilter())
            while before:
                earlier, before = latest_steps(read.session, document, ChangeFilter(), before=before)
                steps += earlier
        return steps

    def acting(self, person):
        self.office.clock.advance(seconds=5)
        return self.office.engine.unit_of_work(self.office.actor(person))

    def perform(self, action):
        try:
            getattr(self, action.name)(*action.arguments)
        except (_Skipped, DomainError, NotAuthorized):
            self.setting.accepted["refused"] += 1
            return
        before = self.items
        self.items = self.read_items()
        person = action.arguments[0]
        if person in OFFICES:
            self.shares.check(person, before, self.items)
        self.shares.holders = {uid: holder for uid, holder in self.shares.holders.items() if uid in self.items}
        has_changed = action.name in ("assign", "hand_in") or list(before.values()) != list(self.items.values())
        self.setting.accepted[f"{action.name} by an office" if person in OFFICES else action.name] += has_changed

    def undo_everything(self):
        # Saves that the list merges can enclose a colleague's edit, so a step is undone in the order of its start.
        for step in sorted(self.steps(), key=lambda step: -step.first):
            if step.first > self.start:
                self.reverse("planner", step, OVERWRITE_LATER)
        restored = self.read_items()
        differing = [uid for uid in restored | self.original if restored.get(uid) != self.original.get(uid)]
        assert not differing, f"Undoing everything left a difference: {[restored.get(uid, uid) for uid in differing]}"
        assert list(restored) == list(self.original), f"Undoing everything left another order: {list(restored)}"

    def reverse(self, person, step, mode):
        with self.acting(person) as uow:
            result = undo(uow, self.key, step.first, step.last)
            if isinstance(result, UndoQuestion):
                undo(uow, self.key, step.first, step.last, answer=result.answer(mode))

    def choose(self, person, index, kinds=object):
        items = [item for item in self.items.values() if isinstance(item.body, kinds)]
        if person in OFFICES and index % 3:
            items = [item for item in items if self.shares.may_change(person, self.items, item.uid)] or items
        return _pick(items, index // 3)

    def write(self, person, item, **fields):
        with self.acting(person) as uow, edit_working_copy_or_share(uow, self.key) as copy:
            copy.change(item.uid, replace(item.body, **fields))

    def add(self, person, body, parent=None):
        self.added += 1
        with self.acting(person) as uow, edit_working_copy_or_share(uow, self.key) as copy:
            copy.add(Item(uid=f"new-{self.added}", body=body, parent=parent))

    def assign(self, uid, person):
        with self.acting("planner") as uow:
            assign(uow, self.key, uid, position=self.office.positions[person], due=ADOPTED + dt.timedelta(days=30))
        self.shares.holders[uid] = person

    def hand_in(self, index):
        uid, person = _pick([(uid, person) for uid, person in self.shares.holders.items() if person], index)
        with self.office.engine.reading() as read:
            instance = read.session.get_one(ContentAssignment, (get_document(read.session, self.key).id, uid)).run
        (task,) = self.office.engine.tasks(instance_id=instance)
        self.office.engine.complete(task.id, {}, self.office.actor(person))
        self.shares.holders[uid] = None

    def edit(self, person, index, word, spot):
        item = self.choose(person, index)
        if isinstance(item.body, Section):
            blocks = list(item.body.blocks)
            paragraph = chapter("", *[word] * 3).blocks[spot]
            others = [block for block in blocks if block.id != paragraph.id]
            rewritten = [*others[:spot], paragraph, *others[spot:]]
            self.write(person, item, blocks=tuple(others if paragraph in blocks else rewritten))
        elif isinstance(item.body, Activity):
            self.write(person, item, money=_money(2028 + spot, 500 * (1 + _WORDS.index(word))))
        elif isinstance(item.body, Project):
            self.write(person, item, output=word)
        else:
            self.write(person, item, name=f"{item.body.name.split()[0]} {word}")

    def change_lead(self, person, index, lead):
        self.write(person, self.choose(person, index, Project), parties=self.setting.parties(lead))

    def relink(self, person, index, place):
        self.write(person, self.choose(person, index, Project), links=_links(place))

    def add_part(self, person, index, word):
        parent = self.choose(person, index, (Section, Issue, Project))
        bodies = {
            Kind.SECTION: chapter(word, word),
            Kind.ISSUE: Guideline(name=word),
            Kind.PROJECT: Activity(name=word, money=_money(2029, 500)),
        }
        self.add(person, bodies[parent.body.kind], parent.uid)

    def add_project(self, person, lead, place):
        self.add(person, Project(name=f"โครงการ {self.added}", parties=self.setting.parties(lead), links=_links(place)))

    def move(self, person, index, target, position):
        item = self.choose(person, index, (Section, Guideline, Activity))
        parent = self.choose(person, target, {Section: Section, Guideline: Issue, Activity: Project}[type(item.body)])
        siblings = [
            other.uid
            for other in self.items.values()
            if (other.parent, other.body.kind) == (parent.uid, item.body.kind)
        ]
        with self.acting(person) as uow, edit_working_copy_or_share(uow, self.key) as copy:
            copy.move(item.uid, parent.uid, before=_pick([*siblings, None], position))

    def remove(self, person, index, count):
        uids = [self.choose(person, index + 3 * offset).uid for offset in range(count)]
        with self.acting(person) as uow, edit_working_copy_or_share(uow, self.key) as copy:
            for uid in filter(copy.find, uids):
                copy.remove(uid)

    def import_projects(self, person, index, lead, issue, thousands):
        names = [*_PROJECTS, "ศูนย์เรียนรู้", "แปลงสาธิต"]
        rows = [(_pick(names, index + offset), LEADS[lead], issue, thousands * 1000) for offset in (0, 1, 4)]
        file = open_file(workbook(("ชื่อโครงการ", "หน่วยงาน", "ประเด็นการพัฒนา", "ปี 2571 (บาท)"), *rows))
        with self.acting(person) as uow:
            parsed = read_table(
                uow.session,
                ListReader(load_plan_frame(uow.session, get_document(uow.session, self.key)), None),
                file,
                {},
            )
            stored = self.store_import(uow, ImportKind.CONTENT, parsed)
            listed = load_list(parsed.content)
            prepared = prepare_list(uow, self.key, listed, overriding=[line.at for line in listed.lines])
            apply_list(uow, stored, self.key, prepared)
        self.imports.append(stored.id)

    def import_text(self, person, heading, subheading, word):
        passages = []
        for level, title in enumerate((heading, subheading), 1):
            passages.append(Passage(shape=PassageKind.HEADING, level=level, pieces=[TextFragment(title)]))
            passages.append(Passage(shape=PassageKind.PARAGRAPH, pieces=[TextFragment(f"ย่อหน้า{word}")]))
        with self.acting(person) as uow:
            stored = self.store_import(uow, ImportKind.TEXT, ParsedFile())
            proposal = preview_text(uow, self.key, Text(passages, ()), TextImportChoices(overriding=[1, 2]))
            apply_text(uow, stored, self.key, PreparedText.of(proposal))
        self.imports.append(stored.id)

    def store_import(self, uow, kind, parsed):
        return add_import(uow, kind, str(get_document(uow.session, self.key).id), "file", parsed)

    def undo_step(self, person, index, mode):
        steps = [step for step in self.steps() if step.first > self.start]
        if person in OFFICES and index < 3:
            steps = [step for step in steps if step.author.person == person]
        step = _pick(steps, index)
        self.reverse(person, step, mode)
        if person in OFFICES and step.author.person != person:
            assert self.read_items() == self.items, "An office undid the change of another"

    def undo_import(self, person, index):
        number = _pick(self.imports[-2:], index)
        with self.acting(person) as uow:
            changes.submit(uow, undo_command(uow.session.get_one(StoredImport, number)))

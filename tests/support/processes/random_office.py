"""Lets three people work on the same tasks at random, and checks these rules after each action.

1. Every text that somebody typed and nobody sent stays readable by its author.
2. Every open task has somebody present who can do it, or an incident.
3. No email contradicts the state at its sending.
4. A task that an absence moved, and that nobody has moved since, is with its owner when they are back.

An action names a task by its index among all tasks so far, from the newest. Its person is the `deputy`, or the `chief`,
who is the planner for a report and the governor for a decision.
"""

import datetime as dt
import random
from collections import Counter, defaultdict
from itertools import count

from saanphaen.engine import sqlite3
from saanphaen.workflows.organization.errors import OrderRefused
from tests.support.processes.office_pages import PEOPLE, MailServer, OfficePages, form_in, prepare_office
from tests.support.product import MORNING, Product
from tests.support.random_actions import Action, draw_actions, play_or_shrink

HISTORY_LENGTH = 30
_WHO = ("chief", "deputy")
_PAIRS = ("governor>deputy", "governor>deputy", "planner>deputy", "deputy>planner")
_TASK = (0, 0, 1)
ACTIONS = (
    ("start_case", 0.5),
    ("open_page", 2, _WHO, _TASK),
    ("type", 7, _WHO, _TASK, ("comment", "comment", "note")),
    ("claim", 2, _WHO, _TASK),
    ("release", 2, _TASK),
    ("reassign", 2, _TASK, _WHO),
    ("complete", 3, _WHO, _TASK),
    ("take_back", 3, _WHO, _TASK),
    ("go_away", 3, _PAIRS, (0, 0, 1), (0, 1, 4)),
    ("come_back", 2, tuple(PEOPLE)),
    ("toggle_standing_order", 0.5),
    ("give_time", 1.5, _TASK, (3, 9)),
    ("migrate", 1, _TASK),
    ("wait", 3, (1, 2, 4)),
    ("toggle_mail_outage", 1.5),
)
# States that chance seldom reaches in a short history, each with the kinds of action that matter from there on.
_OPENINGS = (
    ([], ()),
    ([("complete", "chief", 0), ("type", "chief", 0, "comment")], ("go_away", "come_back")),
    ([("type", "chief", 0, "comment"), ("complete", "chief", 0), ("type", "deputy", 1, "comment")], ("take_back",)),
    ([("toggle_mail_outage",), ("wait", 4)], ("give_time",)),
)
_LATE = ("overdue", "overdue_below")
_ADVANCE = ("due_soon", "due_today")


def draw_history(seed):
    """Draw the actions of a history. Each omits some kinds of action, so that the others meet more often."""
    draw = random.Random(f"kinds {seed}")
    opening, favoured = _OPENINGS[seed % len(_OPENINGS)]
    kinds = [
        (name, weight * 3 if name in favoured else weight, *arguments)
        for name, weight, *arguments in ACTIONS
        if name in {"type", *favoured} or draw.random() < 0.5
    ]
    first_actions = [Action(name, tuple(arguments)) for name, *arguments in opening]
    return [*first_actions, *draw_actions(kinds, seed, HISTORY_LENGTH - len(opening))]


def _person(who, task):
    return PEOPLE[who if who in PEOPLE else "planner" if task.element_id == "report" else "governor"]


class RandomOffices:
    """Plays each history from the same prepared installation."""

    def __init__(self, folder):
        path = folder / "office.db"
        self.accepted = Counter()
        self.product = Product(f"sqlite:///{path}", folder)
        prepare_office(self.product)
        self.prepared = sqlite3.connect(":memory:")
        self.database = sqlite3.connect(path)
        self.database.backup(self.prepared)

    def close(self):
        self.database.close()
        self.prepared.close()
        self.product.close()

    def search(self, seed):
        """Play a random history. If it fails, raise the error with the few actions that cause it."""
        play_or_shrink(self.play, draw_history(seed))

    def play(self, actions):
        self.prepared.backup(self.database)
        self.product.clock.set(MORNING)
        office = Office(self.product)
        for action in actions:
            self.accepted[action.name] += office.perform(action)
        office.finish()
        self.accepted["email"] += office.email_count


class Office:
    """The pages, and what the people who use them may expect."""

    def __init__(self, product):
        self.clock = product.clock
        self.engine = product.engine
        self.mail_server = MailServer(self._check_email)
        self.pages = OfficePages(product, self.mail_server)
        self.task_ids = []
        self.windows = {}  # The values of the form that a person has open, by person and task.
        self.unsent = defaultdict(set)  # The words that a person has typed, by person and task.
        self.absences = {}  # The first and the last day, by person.
        self.owners = {}  # The absent person to whom a task must return.
        self.false_emails = []
        self.email_count = 0
        self._numbers = count(1)
        self.start_case()
        self._note_new_tasks()

    def perform(self, action):
        """Do an action, run the worker and check the rules. Return whether the product accepted the action."""
        self.clock.advance(minutes=1)
        before = {task.id: task for task in self._open_tasks()}
        were_away = self._absent()
        is_accepted = bool(getattr(self, action.name)(*action.arguments))
        self.pages.run_worker()
        self._note_new_tasks()
        for task in before.values():
            if task.assignee in self._absent() - were_away:
                self.owners.setdefault(task.id, task.assignee)
        assert not self.false_emails, f"An email is false: {self.false_emails}"
        if is_accepted:
            self._check_returns()
            self._check_texts()
            self._check_somebody_can_work()
        return is_accepted

    def finish(self):
        """Let the mail server recover, so that the queued emails are checked too."""
        self.mail_server.is_down = False
        self.clock.advance(hours=3)
        self.pages.run_worker()
        assert not self.false_emails, f"An email is false: {self.false_emails}"

    def start_case(self):
        return self.engine.start("office", version=1)

    def open_page(self, who, index):
        task = self._task(index)
        return self._open_window(_person(who, task), task)

    def type(self, who, index, field):
        """Add a word to a field, in the window that is open or else in a new one."""
        task = self._task(index)
        person = _person(who, task)
        window = self.windows.get((person, task.id)) or self._open_window(person, task)
        if not window or f"v:{field}" not in window or not self.pages.has_position_for(person, task):
            return False
        word = f"word{next(self._numbers)}x"
        window[f"v:{field}"] = f"{window[f'v:{field}'] or ''} {word}".strip()
        response = self.pages.post(person, task, f"/tasks/{task.id}/draft", window)
        self._note_move(task)
        is_saved = word in self.pages.task_page(person, task).text
        is_warned = response.status_code >= 400 or "data-draft-choice" in response.text
        assert is_saved or is_warned, f"Typing is dropped without a warning: {word} of the {who}"
        if is_saved:
            self.unsent[person, task.id].add(word)
            self._open_window(person, task)
        return is_saved

    def claim(self, who, index):
        task = self._task(index)
        self.pages.post(_person(who, task), task, f"/tasks/{task.id}/claim")
        return self._note_move(task)

    def release(self, index):
        task = self._task(index)
        if task.assignee:
            self.pages.post(task.assignee, task, f"/tasks/{task.id}/release")
        return self._note_move(task)

    def reassign(self, index, who):
        task = self._task(index)
        colleague = _person(who, task)
        if task.assignee:
            answers = {"colleague": colleague, "reason": "ช่วยทำต่อ"}
            self.pages.send(task.assignee, task, f"/tasks/{task.id}/hand-over", answers)
        is_moved = self._note_move(task)
        if is_moved and colleague in self._absent():
            assert self.engine.task(task.id).assignee != colleague, f"A task stays with the absent: {who}"
            self.owners[task.id] = colleague
        return is_moved

    def complete(self, who, index):
        task = self._task(index)
        person = _person(who, task)
        window = self.windows.pop((person, task.id), None) or self._open_window(person, task)
        if not window:
            return False
        values = window | ({"v:outcome": "approve"} if "v:outcome" in window else {})
        response = self.pages.post(person, task, f"/tasks/{task.id}/complete", values)
        if question := response.status_code == 200 and form_in(response, "v:comment"):
            self.pages.post(person, task, *question)
        self.windows.pop((person, task.id), None)
        self._note_move(task)
        if task.ended_at is not None or self.engine.task(task.id).ended_at is None:
            return False
        variables = self.engine.instance(task.instance_id).variables
        for author in PEOPLE.values():
            self.unsent[author, task.id] -= {word for text in variables.values() for word in str(text).split()}
        return True

    def take_back(self, who, index):
        completed = [task for task in map(self.engine.task, self.task_ids) if task.completed_by]
        if not completed:
            return False
        task = completed[-1 - index % len(completed)]
        self.pages.send(
            _person(who, task), task, f"/tasks/{task.id}/withdraw", {"reason": f"แก้ไข {next(self._numbers)}"}
        )
        return self.engine.task(task.id).ended_at is None

    def go_away(self, pair, first, days):
        person, substitute = (PEOPLE[who] for who in pair.split(">"))
        if self._has_absence(person):
            return False
        answers = {"substitute": substitute, "reason": "ไปราชการ", "number": f"{next(self._numbers)}/2569"}
        answers |= self.pages.date_answers("start", first) | self.pages.date_answers("end", first + days)
        if is_accepted := self.pages.send(person, None, "/away", answers):
            self.absences[person] = self.pages.day(first), self.pages.day(first + days)
        return is_accepted

    def come_back(self, who):
        if has_absence := self._has_absence(PEOPLE[who]):
            self.pages.come_back(PEOPLE[who])
            del self.absences[PEOPLE[who]]
        return has_absence

    def toggle_standing_order(self):
        try:
            self.pages.toggle_standing_order()
        except OrderRefused:
            return False
        return True

    def give_time(self, index, days):
        task = self._task(index)
        answers = self.pages.date_answers("until", days)
        return self.pages.send(PEOPLE["governor"], task, f"/conversations/{task.id}/time", answers)

    def migrate(self, index):
        task = self._task(index)
        if task.ended_at is None:
            self.pages.migrate(task)
        return task.ended_at is None

    def wait(self, days):
        self.clock.advance(days=days)
        return True

    def toggle_mail_outage(self):
        self.mail_server.is_down = not self.mail_server.is_down
        return True

    def _task(self, index):
        return self.engine.task(self.task_ids[-1 - index % len(self.task_ids)])

    def _open_tasks(self):
        return self.engine.tasks(process_id="office")

    def _note_new_tasks(self):
        """Let both people open each new task, so that their windows grow stale."""
        for task in sorted(self._open_tasks(), key=lambda task: int(task.id)):
            if task.id not in self.task_ids:
                self.task_ids.append(task.id)
                for who in _WHO:
                    self._open_window(_person(who, task), task)

    def _open_window(self, person, task):
        """Load a task's page. If it has no form, an older window stays open."""
        if form := form_in(self.pages.task_page(person, task), "v:comment"):
            self.windows[person, task.id] = form[1]
        return self.windows.get((person, task.id))

    def _note_move(self, before):
        """Return whether a person has just moved or ended a task, which then no longer has to return."""
        task = self.engine.task(before.id)
        is_moved = (task.assignee, task.claimed_at, task.state) != (before.assignee, before.claimed_at, before.state)
        if is_moved:
            self.owners.pop(task.id, None)
        return is_moved

    def _has_absence(self, person):
        return person in self.absences and self.pages.day() <= self.absences[person][1]

    def _absent(self):
        return {person for person, (first, last) in self.absences.items() if first <= self.pages.day() <= last}

    def _check_returns(self):
        for task_id, owner in list(self.owners.items()):
            if owner not in self._absent():
                task = self.engine.task(task_id)
                may_return = task.ended_at is None and self.pages.has_position_for(owner, task)
                assert task.assignee == owner or not may_return, f"Work does not return: {task.element_id} of {owner}"
                del self.owners[task_id]

    def _check_texts(self):
        for (person, task_id), words in self.unsent.items():
            task = self.engine.task(task_id)
            page = self.pages.task_page(person, task) if words else None
            lost = sorted(word for word in words if word not in page.text)
            assert not lost, f"A text is lost: {lost} of {person} in {task.element_id}, status {page.status_code}"

    def _check_somebody_can_work(self):
        present = set(PEOPLE.values()) - self._absent()
        for task in self._open_tasks():
            people = sorted(present, key=lambda person: (person != task.assignee, person))
            pages = (
                self.pages.task_page(person, task) for person in people if self.pages.has_position_for(person, task)
            )
            can_be_done = any(form_in(page, "v:comment") for page in pages)
            is_reported = can_be_done or f'/instances/{task.instance_id}"' in self.pages.incidents()
            assert is_reported, f"Nobody can do a task: {task.element_id} with {task.assignee}"

    def _check_email(self, parcel):
        """Note what is false in an email. The courier would swallow an exception."""
        self.email_count += 1
        for message in parcel.messages:
            if message.kind in {"new_task", *_ADVANCE, *_LATE} and (
                falsehood := self._find_falsehood(parcel.person, message)
            ):
                self.false_emails.append(f"{message.kind} to {parcel.person}, but {falsehood}")

    def _find_falsehood(self, person, message):
        task = self.engine.task(str(message.facts["task_id"]))
        if task.ended_at is not None:
            return "the task has ended"
        if dt.datetime.fromisoformat(message.facts["due"]) != task.due_at:
            return "the date has moved"
        is_late = task.due_at < self.clock.now()
        if message.kind in _LATE and not is_late:
            return "the task is not late"
        # An advance reminder that was created after the due date is worded as a late notice.
        if message.kind in _ADVANCE and is_late and message.created_at <= task.due_at:
            return "the task is late"
        is_misdirected = message.facts["as"] == "owner" and task.assignee not in {
            None,
            person,
            message.facts["assignee"],
        }
        return "a colleague has the task" if is_misdirected else ""

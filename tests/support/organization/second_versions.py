"""Makes second versions of a staff list by changing cells, and answers the questions about them."""

import datetime as dt
from dataclasses import replace

from saanphaen.workflows.imports.readers.kinds.staff import StaffList
from saanphaen.workflows.organization.staff_import.applying import import_staff_list, preview_staff_import
from saanphaen.workflows.organization.staff_import.preview import StaffImportChoices

CELLS = ("title", "name", "position", "unit", "email", "start", "end")


def respelt(text, random):
    at = random.randrange(len(text))
    letter = random.choice("กณนรลษสาิ์")
    return text[:at] + random.choice([letter, "", letter + text[at]]) + text[at + 1 :]


def changed_line(line, cells, random):
    days = dt.timedelta(days=random.choice([1, 31, 365]))
    values = {
        "title": "นาง" if line.title == "นางสาว" else "ดร.",
        "name": respelt(line.name, random),
        "position": f"{line.position or ''}พิเศษ",
        "unit": respelt(line.unit, random) if line.unit else None,
        "email": f"new{random.randrange(999)}@example.org",
        "start": line.start and line.start + random.choice([days, -days]),
        "end": line.end and line.end + random.choice([days, -days]),
    }
    return replace(line, **{cell: values[cell] for cell in cells})


def with_line(staff, number, line):
    return StaffList([*staff.lines[:number], line, *staff.lines[number + 1 :]], staff.findings)


class Importer:
    """Previews and imports lists for one province."""

    def __init__(self, session, province, actor, now):
        self.session, self.province, self.actor, self.now = session, province, actor, now

    def preview(self, staff, answers=None):
        choice = StaffImportChoices(answers or {})
        return preview_staff_import(self.session, staff, self.province, choice, may_staff=bool, now=self.now)

    def apply(self, staff, answers=None):
        """Import a list, giving each open question its first answer. Return the result and all answers."""
        answers = dict(answers or {})
        while asked := [
            question for question in self.preview(staff, answers).questions if not question.answer and question.lines
        ]:
            answers |= {question.key: question.options[0] for question in asked}
        choice = StaffImportChoices(answers)
        arguments = {"may_staff": bool, "reason": "list", "actor": self.actor, "now": self.now}
        return import_staff_list(self.session, staff, self.province, choice, **arguments), answers


def added_unasked(proposal):
    return [
        *(listed.name for listed in proposal.people if not listed.person),
        *(office.name for office in proposal.offices),
    ]

"""All that is asked about one answer, or refused: the limits of a date, the form's conditions, a day off."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass, replace

from flask_babel import gettext as _

from web.core.task_forms.checks import Doubt, Evaluate, Say, doubt_about, questions_about
from web.core.task_forms.date_limits import TODAY, Days, KnownDay, about_day_off, beyond_limits, day_in
from web.core.task_forms.field_tree import Node
from web.core.task_forms.schema import FormSchema
from web.core.text.formatting import long_date


@dataclass(frozen=True, slots=True)
class Doubter:
    """Looks at the answers of one form."""

    schema: FormSchema
    evaluate: Evaluate
    say: Say
    today: dt.date
    days: Days

    def about(self, node: Node, value: object, scope: Mapping[str, object]) -> Doubt | None:
        """Return the first refusal of an answer; else all that is asked about it, as one question."""
        entry, found = node.field, []
        day = day_in(value) if entry.limits or entry.tells_day_off else None
        if day is not None:
            limits = {replace(one, say=self.say(one.say, scope)): self._day(one.day, scope) for one in entry.limits}
            found += list(beyond_limits(limits, node.id, day, label=entry.label))[:1]
        if own := doubt_about(entry.checks, node.id, value, scope, evaluate=self.evaluate, say=self.say):
            found.append(own)
        found += questions_about(entry.key, node.id, scope)
        if refusal := next((one for one in found if one.refuses), None):
            return refusal
        if day is not None and entry.tells_day_off and (name := self.days.off(day)):
            found.append(about_day_off(node.id, day, name))
        if not found:
            return None
        return Doubt(" ".join(one.message for one in found), refuses=False, mark="".join(one.mark for one in found))

    def _day(self, name: str, scope: Mapping[str, object]) -> KnownDay | None:
        """Return the day from which a limit counts; one that is not known limits nothing."""
        if name == TODAY:
            return KnownDay(self.today, _("today"))
        if not name.startswith("="):
            return self.days.known(name)
        day = day_in(self.evaluate(name[1:], scope))
        if day is None:
            return None
        fields = (one for entry in self.schema.walk() for one in (entry, *entry.children))
        label = next((one.label for one in fields if one.key == name[1:].strip(" `")), "")
        return KnownDay(day, f"“{label}”" if label else long_date(day))

"""Which reminders go by a change of ladders, in words for whoever approves it."""

from __future__ import annotations

from web.core.composition import Reading
from web.text.ladders import audience_words, when_words
from workflows.clocks import read_ladders
from workflows.clocks.ladder import Ladder, Until
from workflows.clocks.ladder_register import open_steps
from workflows.clocks.ladders import Book, Use


def gone_from(before: Ladder, after: Ladder) -> list[str]:
    """Return when who is told no longer: also by fewer repetitions, or only while nobody has taken the task."""
    kept = set(_reminders(after))
    return [
        f"{when_words(days)}: {audience_words(whom)}"
        for days, whom, until in dict.fromkeys(_reminders(before))
        if kept.isdisjoint({(days, whom, until), (days, whom, Until.DONE)})
    ]


def gone_with(read: Reading, use: Use, name: str) -> list[str]:
    """Return which reminders go when another ladder is for a process, step or role: also those of one that it hides.

    The role of a step is known from its open tasks; without any it may be each.
    """
    book = read_ladders(read.session)
    after, steps = Book(book.ladders, {**book.uses, use: name}), open_steps(read.session)
    if not any((process, element) == (use.process_id, use.element_id) for process, element, *_rest in steps):
        steps += [
            (use.process_id or one.process_id, use.element_id, use.role or one.role, "") for one in (use, *book.uses)
        ]
    pairs = dict.fromkeys((book.ladder_for(*step), after.ladder_for(*step)) for step in steps)
    return list(dict.fromkeys(line for pair in pairs for line in gone_from(*pair)))


def _reminders(ladder: Ladder) -> list[tuple[int, str, Until]]:
    return [(step.days, whom, rung.until) for step in ladder.steps for rung, _time in step.rungs for whom in rung.tells]

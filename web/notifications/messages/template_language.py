"""The language of message texts: words with variables in double braces, and nothing that could be executed.

A text is a subject and a body. A variable that stands for more than words (`{{facts}}`, `{{messages}}`, `{{link}}`)
has a line of its own. One body makes both forms of a mail: plain, and HTML in which every word is escaped.

A version of a process may bring texts of its own, as files beside its diagram (`overdue.th.txt`): the subject, an empty
line, the body. Messages about work that runs by it have those.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from importlib.resources import files
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from engine import NotFound
from web.core.composition import Reading
from workflows.notifications.template_syntax import BLOCK_LINE, PLACEHOLDER, InvalidTemplate, check_template
from workflows.notifications.templates import newest_wording

WORDS: Final[Mapping[str, LazyString]] = {
    "person": _l("the recipient's name"),
    "sentence": _l("the message in one sentence (shortened in the subject)"),
    "task": _l("the task"),
    "about": _l("the plan or cycle"),
    "unit": _l("the unit"),
    "due": _l("the due date"),
    "why": _l("why this person is notified"),
    "count": _l("how many messages there are"),
    "date": _l("today's date"),
    "account": _l("the person's account name (account emails)"),
    "way_in": _l("what the person does with the link: sign in with the work account, or set a password"),
    "until": _l("when the link expires (account emails)"),
}
BLOCKS: Final[Mapping[str, LazyString]] = {
    "facts": _l("task, plan, unit and due date as a small table"),
    "messages": _l("the list of the messages"),
    "link": _l("the button that opens the page"),
}


@dataclass(frozen=True, slots=True)
class Text:
    """A subject and a body, and which version they are: `message/th/3`, 0 for the shipped one."""

    subject: str
    body: str
    version: str


@dataclass(frozen=True, slots=True)
class Part:
    """A paragraph of words, or the place of a block."""

    words: str = ""
    block: str = ""


def text_of(read: Reading, names: Sequence[str], language: str, definition: int | None = None) -> Text:
    """Return the first of these texts that there is: that of a version of a process, that for all, the shipped one."""
    for name in names:
        own = None if definition is None else _text_in_version(read, definition, name, language)
        if own is not None:
            return own
        saved = newest_wording(read.session, name, language)
        if saved is not None and saved.body:
            return Text(saved.subject, saved.body, f"{name}/{language}/{saved.version}")
    return shipped_text(names[-1], language)


def file_of(name: str, language: str) -> str:
    """Return the name of the file in which a version of a process has a text of its own."""
    return f"{name}.{language}.txt"


def read_text(content: bytes, version: str = "") -> Text:
    """Read a text from its file."""
    subject, _blank, body = content.decode("utf-8", "replace").replace("\r\n", "\n").partition("\n\n")
    return Text(subject.strip(), body.strip(), version)


def write_text(subject: str, body: str) -> bytes:
    """Return a text as its file has it."""
    return f"{subject}\n\n{body}\n".encode()


def _text_in_version(read: Reading, definition: int, name: str, language: str) -> Text | None:
    """Return the text that a version brings; one that cannot be filled in counts as none: the message leaves."""
    try:
        content = read.deployments.resource(definition, file_of(name, language))
        text = read_text(content, f"{name}/{language}/#{definition}")
        check_template(text.subject, text.body)
    except (NotFound, InvalidTemplate):
        return None
    return text


@cache
def shipped_text(name: str, language: str) -> Text:
    """Return a text as it comes with the product; a kind without a text of its own has the one that all share."""
    content = (files("web.notifications") / "texts" / file_of(name, language)).read_bytes()
    return read_text(content, f"{name}/{language}/0")


def error_message(error: InvalidTemplate) -> LazyString:
    """Return how to correct a template."""
    return {
        "subject_length": _l("Write a subject of one line, with at most 200 characters."),
        "body_length": _l("Write a text of at most 5,000 characters."),
        "unknown_placeholder": _l("“%(name)s” is not one of the placeholders below.", name=error.facts.get("name")),
        "braces": _l("Put placeholders in double braces: {{task}}."),
        "block_in_line": _l("Give {{facts}}, {{messages}} and {{link}} a line of their own."),
    }[str(error.facts["why"])]


def fill(text: str, values: Mapping[str, str]) -> str:
    """Put the values in the place of their names; what a value holds is words, whatever it looks like."""
    return PLACEHOLDER.sub(lambda found: values.get(found[1], ""), text)


def parts_of(body: str, values: Mapping[str, str]) -> Iterator[Part]:
    """Yield the paragraphs of a body, filled in, and its blocks, in their order."""
    words: list[str] = []
    for line in [*body.splitlines(), ""]:
        block = BLOCK_LINE.fullmatch(line)
        is_block = block is not None and block[1] in BLOCKS
        if line.strip() and not is_block:
            words.append(fill(line, values))
            continue
        if filled := "\n".join(words).strip():
            yield Part(words=filled)
        words = []
        if block is not None and is_block:
            yield Part(block=block[1])

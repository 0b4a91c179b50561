"""The language of message templates, which is plain text with placeholders in double braces and no executable code.

A template has a subject and a body. A block placeholder (`{{facts}}`, `{{messages}}`, `{{link}}`) must be on its own
line. The same body produces both the plain text email and the HTML email, in which all text is escaped.

A process version can include its own templates as files beside its diagram, such as `overdue.th.txt`. Each holds the
subject, an empty line and the body. They apply to messages about that version's instances.

A morning digest that holds only one reminder of a task that is due today uses the template of that reminder.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from importlib.resources import files
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l
from sqlalchemy.orm import Session

from saanphaen.engine import NotFound
from saanphaen.web.core.composition import Reading
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.notifications.template_syntax import BLOCK_LINE, PLACEHOLDER, InvalidTemplate, check_template
from saanphaen.workflows.notifications.templates import newest_wording

INLINE_PLACEHOLDERS: Final[Mapping[str, LazyString]] = {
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
class MessageTemplate:
    """A subject and a body with their version, such as `message/th/3`. The shipped template is version 0."""

    subject: str
    body: str
    version: str


@dataclass(frozen=True, slots=True)
class TemplatePart:
    """Either a paragraph of text or the name of a block placeholder."""

    words: str = ""
    block: str = ""
    style: str = ""  # How the HTML sets a paragraph of an escalation: `headline`, `context`, `quote` or `footnote`.


def find_template(read: Reading, names: Sequence[str], language: str, definition: int | None = None) -> MessageTemplate:
    """Return the first existing template, trying the process version's, then the saved one, then the shipped one.

    The delivery log names the shipped template `overdue/th/0`, the third saved one `overdue/th/3`, and that of a
    process version `overdue/th/#12`. A digest uses a process's template only if every item is about that process.
    """
    for name in names:
        process_template = (
            None if definition is None else _text_in_version(read.session, read, definition, name, language)
        )
        if process_template is not None:
            return process_template
        saved = newest_wording(read.session, name, language)
        if saved is not None and saved.body:
            return MessageTemplate(saved.subject, saved.body, f"{name}/{language}/{saved.version}")
    return shipped_text(names[-1], language)


def template_file_name(name: str, language: str) -> str:
    """Return the name of a template's file in a process version."""
    return f"{name}.{language}.txt"


def read_text(content: bytes, version: str = "") -> MessageTemplate:
    """Parse a template from the content of its file."""
    subject, _blank, body = content.decode("utf-8", "replace").replace("\r\n", "\n").partition("\n\n")
    return MessageTemplate(subject.strip(), body.strip(), version)


def write_text(subject: str, body: str) -> bytes:
    """Serialise a template as the content of its file."""
    return f"{subject}\n\n{body}\n".encode()


@once_per_reading
def _text_in_version(
    _session: Session, read: Reading, definition: int, name: str, language: str
) -> MessageTemplate | None:
    """Return a process version's template. An invalid one is ignored, so that the message is still sent."""
    try:
        content = read.deployments.resource(definition, template_file_name(name, language))
        text = read_text(content, f"{name}/{language}/#{definition}")
        check_template(text.subject, text.body)
    except (NotFound, InvalidTemplate):
        return None
    return text


@cache
def shipped_text(name: str, language: str) -> MessageTemplate:
    """Return a template as it is shipped. Kinds without their own template use the shared one."""
    content = (files("saanphaen.web.notifications") / "texts" / template_file_name(name, language)).read_bytes()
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


def fill_placeholders(text: str, values: Mapping[str, str]) -> str:
    """Replace the placeholders with their values, which are always treated as plain text."""
    return PLACEHOLDER.sub(lambda match: values.get(match[1], ""), text)


def parts_of(body: str, values: Mapping[str, str]) -> Iterator[TemplatePart]:
    """Yield the paragraphs of a body, filled in, and its blocks, in their order."""
    paragraph_lines: list[str] = []
    for line in [*body.splitlines(), ""]:
        block = BLOCK_LINE.fullmatch(line)
        is_block = block is not None and block[1] in BLOCKS
        if line.strip() and not is_block:
            paragraph_lines.append(fill_placeholders(line, values))
            continue
        if paragraph := "\n".join(paragraph_lines).strip():
            yield TemplatePart(words=paragraph)
        paragraph_lines = []
        if block is not None and is_block:
            yield TemplatePart(block=block[1])

"""The questions about the second version of a Word document, for its preview and for `saanphaen content import`.

A pair asks whether a new heading is a chapter that the document lacks. A conflict asks which of two paragraphs stays.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Final

from flask_babel import gettext as _

from saanphaen.workflows.core.thai import shortened
from saanphaen.workflows.imports.pairing import DIFFERENT, with_pair
from saanphaen.workflows.imports.readers.kinds.word_documents.heading_clues import heading_without_number
from saanphaen.workflows.plans.content.imports.chapter_pairs import KEEP_NAME
from saanphaen.workflows.plans.content.imports.chapters import TextImportChoices, TextProposal
from saanphaen.workflows.plans.content.imports.imported_chapter import ImportedChapter
from saanphaen.workflows.plans.content.imports.paragraphs import Keep, blocks_from_passages, text_of

_MAX_QUOTE_LENGTH: Final = 240


@dataclass(frozen=True, slots=True)
class TextQuestion:
    """A question with the values that it compares. `option` and `key` name its form field and its command option."""

    option: str
    key: str
    question: str
    values: Sequence[tuple[str, str, str]]  # a title, the plan's value and the file's value
    answers: Mapping[str, str]  # the label of each value
    chosen: str | None


def text_questions(proposal: TextProposal) -> Iterator[TextQuestion]:
    """Yield the pairs and conflicts in the document's order, including the answered ones."""
    for chapter in proposal.chapters:
        if chapter.pair:
            yield _pair_question(proposal, chapter)
        for key, conflict in chapter.conflicts.items():
            yield TextQuestion(
                "keep",
                key,
                _(
                    "“%(heading)s”: this text was changed in both the plan and the file. Which version stays?",
                    heading=chapter.heading,
                ),
                [(_("Text"), text_of(conflict.in_plan), text_of(conflict.in_file))],
                {
                    Keep.PLAN: _("Keep the plan's version"),
                    Keep.FILE: _("Replace it with the file's version"),
                    Keep.BOTH: _("Keep both versions"),
                },
                proposal.choices.keep.get(key),
            )


def _pair_question(proposal: TextProposal, chapter: ImportedChapter) -> TextQuestion:
    assert chapter.pair is not None
    assert chapter.item is not None
    uid = chapter.pair.gone
    gone = proposal.gone[uid]
    subchapters = (other.heading for other in proposal.chapters if other.item and other.item.parent == chapter.item.uid)
    answers = {uid: _("Same chapter: update its heading and text")}
    if gone.has_own_name:
        answers[uid + KEEP_NAME] = _("Same chapter: update its text, and keep the name that it has in the plan")
    answers[DIFFERENT] = _("Different chapter: keep both")
    return TextQuestion(
        "same",
        str(chapter.at),
        _("“%(heading)s”: is it chapter %(number)s of the plan?", heading=chapter.heading, number=gone.number),
        [
            (_("Heading"), gone.section.name, heading_without_number(chapter.heading)),
            (
                _("Text"),
                _quote(map(text_of, gone.section.blocks)),
                _quote(map(text_of, blocks_from_passages(chapter.passages))),
            ),
            (_("Subchapters"), _quote(gone.subchapters), _quote(map(heading_without_number, subchapters))),
        ],
        answers,
        None if chapter.pair.is_open else proposal.choices.same.get(chapter.at),
    )


def _quote(texts: Iterable[str]) -> str:
    return shortened(" · ".join(filter(None, texts)), _MAX_QUOTE_LENGTH)


def pairable_headings(proposal: TextProposal) -> list[tuple[int, str]]:
    """Return the position and the text of each heading that the user can pair with a chapter by hand."""
    headings = {chapter.at: chapter.heading for chapter in proposal.chapters if chapter.is_pairable}
    return sorted({**proposal.inner_headings, **headings}.items())


def pairable_chapters(proposal: TextProposal) -> list[tuple[str, str]]:
    """Return the uid and the label of each chapter that the document lacks."""
    return [(uid, f"{gone.number} {gone.section.name}") for uid, gone in proposal.gone.items()]


def with_saved_answers(choices: TextImportChoices, draft: Mapping[str, Any]) -> TextImportChoices:
    """Return the choices with the answers in a preview's draft."""
    same = {int(position): answer for position, answer in draft.get("same", {}).items()}
    return replace(choices, same=same, keep={key: Keep(answer) for key, answer in draft.get("keep", {}).items()})


def with_sent_answers(
    draft: Mapping[str, Any], shown: TextProposal, sent: Mapping[str, Mapping[str, str]], by_hand: tuple[str, str]
) -> dict[str, Any]:
    """Return a draft with the form's valid answers. `sent` has them by option and key, and `by_hand` is a new pair."""
    answers = {option: dict(draft.get(option, {})) for option in sent}
    for question in text_questions(shown):
        if (answer := sent[question.option].get(question.key)) in question.answers:
            answers[question.option][question.key] = answer
    position, uid = by_hand
    if uid in shown.gone and any(str(at) == position for at, _heading in pairable_headings(shown)):
        others = {at: answer for at, answer in answers["same"].items() if answer != uid + KEEP_NAME}
        answers["same"] = with_pair(others, position, uid)
    return {**draft, **answers}

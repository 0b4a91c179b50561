"""Compares a file of replies with the earlier imports of a survey, so that nobody counts twice or is left out.

A row's key is a hash of its timestamp, a colon, a hash of its content, a dot and the number of its occurrence. Paper
replies have no timestamp, so two people who gave the same answers on forms with the same number have the same key.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from itertools import compress
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.imports.readers.kinds.participation.survey_replies.reader import ReplyFile
from saanphaen.workflows.participation.surveys.models import Survey, SurveyReply
from saanphaen.workflows.participation.surveys.queries import surveys_of
from saanphaen.workflows.participation.surveys.replies import NewReply, encode_choices

_SAMPLE: Final = 200
_FIRST_ROWS: Final = 20
_RUN: Final = 3  # So many consecutive replies rarely have the same choices by chance.


@dataclass(frozen=True, slots=True)
class Comparison:
    """What a survey already has of a file's replies."""

    stored_keys: frozenset[str]
    new: list[NewReply]
    # The rows that look like imported replies, but can come from other people. With timestamps, they are those that
    # share a timestamp with an imported reply which the file lacks.
    doubtful: list[NewReply]
    # Whether a file without timestamps repeats an import in part. It may correct it, or hold other people's replies.
    is_ambiguous: bool = False


def survey_with_rows(session: Session, unit: str, file: ReplyFile) -> Survey | None:
    """Return the survey that has one of a file's timestamped rows, or the first rows of a paper file in their order."""
    if file.has_timestamps:
        sample = file.keys[:_SAMPLE] + file.keys[-_SAMPLE:]
        return session.scalar(surveys_of(unit).join(SurveyReply).where(SurveyReply.key.in_(sample)).limit(1))
    first_keys = list(compress(file.keys, file.has_answers))[:_FIRST_ROWS]
    candidates = surveys_of(unit).where(Survey.id.in_(select(SurveyReply.survey_id).filter_by(key=first_keys[0])))
    for survey in session.scalars(candidates).all():
        stored = select(SurveyReply.key).filter_by(survey_id=survey.id).where(SurveyReply.key.in_(first_keys))
        if session.scalars(stored.order_by(SurveyReply.id)).all() == first_keys:
            return survey
    return None


def stored_keys_of(session: Session, survey: Survey) -> frozenset[str]:
    """Return the keys of a survey's replies."""
    return frozenset(session.scalars(select(SurveyReply.key).filter_by(survey_id=survey.id)))


def compare(session: Session, survey: Survey | None, file: ReplyFile, replies: Sequence[NewReply]) -> Comparison:
    """Find the new replies of a file. `replies` are its rows, read as answers to the survey's questions."""
    if survey is None:
        return Comparison(frozenset(), list(replies), [])
    stored_keys = stored_keys_of(session, survey)
    if not file.has_timestamps:
        return _compare_paper_replies(session, survey, stored_keys, replies)
    missing = Counter(_minute_of(key) for key in stored_keys.difference(file.keys))
    comparison = Comparison(stored_keys, [], [])
    for reply in replies:
        if reply.key not in stored_keys:
            minute = _minute_of(reply.key)
            (comparison.doubtful if minute and missing[minute] > 0 else comparison.new).append(reply)
            missing[minute] -= 1
    return comparison


def _minute_of(key: str) -> str:
    return key.rpartition(":")[0]


def _compare_paper_replies(
    session: Session, survey: Survey, stored_keys: frozenset[str], replies: Sequence[NewReply]
) -> Comparison:
    """Compare replies without timestamps. Only a file that holds all rows of an import certainly continues it."""
    query = select(SurveyReply.import_id, SurveyReply.key, SurveyReply.choices).filter_by(survey_id=survey.id)
    choices_by_import: dict[int | None, dict[str, str]] = defaultdict(dict)
    for import_id, key, choices in session.execute(query.where(SurveyReply.import_id > 0).order_by(SurveyReply.id)):
        # A repeated row that was imported as another person's has the import's ID after its key.
        choices_by_import[import_id][".".join(key.split(".")[:2])] = choices
    row_numbers = {reply.key: number for number, reply in enumerate(replies, 1)}
    continued_keys = set[str]()
    retyped_keys = set[str]()
    last_known_row = 0
    for choices_by_key in choices_by_import.values():
        imported_choices = list(choices_by_key.values())
        if choices_by_key.keys() <= row_numbers.keys():
            continued_keys.update(choices_by_key)
        elif len(imported_choices) >= _RUN:
            retyped_keys |= _retyped_keys(imported_choices, replies)
        else:  # The import is too short for a run, so its rows are looked for in the place that they had in the list.
            pairs = zip(imported_choices, replies[last_known_row:], strict=False)
            retyped_keys.update(reply.key for choices, reply in pairs if continued_keys or _is_alike(choices, reply))
        last_known_row = max((row_numbers[key] for key in continued_keys | retyped_keys), default=0)
    repeated_keys = stored_keys.intersection(row_numbers) | retyped_keys
    ambiguous_keys = repeated_keys - continued_keys
    doubtful_keys = ambiguous_keys or repeated_keys
    new = [reply for reply in replies if reply.key not in repeated_keys]
    doubtful = [reply for reply in replies if reply.key in doubtful_keys]
    return Comparison(stored_keys, new, doubtful, is_ambiguous=bool(ambiguous_keys))


def _is_alike(imported_choices: str, reply: NewReply) -> bool:
    """Return whether a reply differs from an imported one in only one question, or in at most half of its questions."""
    differences = set(imported_choices.split()).symmetric_difference(encode_choices(reply).split())
    return len({token.partition(".")[0] for token in differences}) <= max(1, len(reply.answers) // 2)


def _retyped_keys(imported_choices: Sequence[str], replies: Sequence[NewReply]) -> set[str]:
    """Return the keys of the replies that repeat most of an import in its order.

    The keys of such rows differ if the rows were renumbered, or if a column was reworded, added or removed.
    """
    imported_tokens = [choices.split() for choices in imported_choices]
    questions = {str(key) for reply in replies for key in reply.answers}
    questions &= {token for tokens in imported_tokens for token in tokens}

    def runs(rows: Iterable[Sequence[str]]) -> list[tuple[frozenset[str], ...]]:
        # A token such as "3.1" stands for the first option of question 3.
        options = [frozenset(token for token in row if token.rpartition(".")[0] in questions) for row in rows]
        return [tuple(options[start : start + _RUN]) for start in range(len(options) - _RUN + 1)]

    imported_runs = runs(imported_tokens)
    file_runs = runs(encode_choices(reply).split() for reply in replies)
    shared = set(filter(any, imported_runs)).intersection(file_runs)
    if 2 * sum(run in shared for run in imported_runs) <= len(imported_runs):
        return set()
    starts = (start for start, run in enumerate(file_runs) if run in shared)
    return {reply.key for start in starts for reply in replies[start : start + _RUN]}

"""Notes keep their answers and files when the migration that allows a second answer rebuilds their table."""

import io
from contextlib import closing

import pytest
from sqlalchemy import inspect, text

from saanphaen.engine import open_database
from saanphaen.workflows.deadlines.conversation.commands import answer_question, ask_colleague, withdraw_note
from tests.support.deadlines.conversation import AGENCY, HEAD, act, give_task
from tests.support.product import Product
from tests.support.security.permissions import PDF
from tests.upgrades.schema import downgrade_schema, upgrade_schema

BEFORE = "20270105_2200"


def stored_notes(url):
    """Return the notes and the files by ID, and whether the index of unanswered notes covers only those."""
    database = open_database(url)
    with database.connect() as connection:
        notes, files = (
            {row.id: row._asdict() for row in connection.execute(text(query))}
            for query in ("SELECT * FROM case_note", "SELECT * FROM case_file")
        )
        indexes = {index["name"]: index for index in inspect(connection).get_indexes("case_note")}
    database.dispose()
    return notes, files, f"{database.dialect.name}_where" in indexes["ix_case_note_unanswered"]["dialect_options"]


@pytest.mark.both_databases
def test_notes_keep_their_answers_and_files_on_the_way_down_and_up(database_url, tmp_path):
    with closing(Product(database_url, tmp_path / "files")) as product:
        task, colleague = give_task(product), product.holder(HEAD).actor.id
        answered, reopened, corrected = (
            act(product, AGENCY, ask_colleague, task.id, colleague, question) for question in ("Who?", "When?", "Why?")
        )
        answer = {"text": "See the letter", "attachment": (io.BytesIO(PDF), "letter.pdf")}
        product.browser(colleague, HEAD).post(f"/notes/{answered}", answer)
        for question in (reopened, corrected):
            wrong = act(product, HEAD, answer_question, question, "Wrong")
            act(product, HEAD, withdraw_note, wrong, "A mistake")
        act(product, HEAD, answer_question, corrected, "Right")
    notes, files, _is_partial = stored_notes(database_url)
    assert [notes[file["note_id"]]["answers_id"] for file in files.values()] == [answered]
    assert [key for key, note in notes.items() if note["awaits_answer"]] == [reopened]
    notes[wrong]["answers_id"] = None  # The earlier schema allows one answer, so the question keeps its last.

    downgrade_schema(database_url, BEFORE)
    assert stored_notes(database_url) == (notes | {reopened: notes[reopened] | {"awaits_answer": False}}, files, True)

    upgrade_schema(database_url)
    assert stored_notes(database_url) == (notes, files, True)

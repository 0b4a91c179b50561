"""A choice is read from the file only if all its clues agree. Otherwise the user is asked once for each cause."""

from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin, InterpretationChoice
from saanphaen.workflows.imports.readers.interpretation.clues import Clue
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import InterpretationOutcome
from saanphaen.workflows.imports.readers.sheets import CellRef


def weigh(interpreter, sheet, *years):
    clues = [Clue(year, CellRef(sheet, row, 0), f"ปี {year}") for row, year in enumerate(years, 1)]
    return interpreter.weigh(InterpretationChoice(aspect=Aspect.PERIOD, sheet=sheet, value="2024"), clues)


def questions(interpreter):
    return interpreter.result(InterpretationOutcome(0)).questions


def test_agreeing_clues_ask_nothing():
    interpreter = Interpreter()
    choice = weigh(interpreter, "a", "2024", "2024")
    assert (choice.origin, choice.source.address) == (ChoiceOrigin.FILE, "A1")
    assert weigh(interpreter, "b").origin is ChoiceOrigin.ASSUMED
    assert not questions(interpreter)


def test_a_conflict_is_one_question_that_quotes_its_cells():
    interpreter = Interpreter()
    assert {weigh(interpreter, sheet, "2024", "2025").origin for sheet in "ab"} == {ChoiceOrigin.ASSUMED}
    [question] = questions(interpreter)
    assert question.facts["clues"] == "a: A1 “ปี 2024”; A2 “ปี 2025”; b: A1 “ปี 2024”; A2 “ปี 2025”"
    assert question.choice.options == ("2024", "2025")


def test_an_answer_applies_to_all_conflicts_with_its_cause():
    interpreter = Interpreter({"period@a": "2025"})
    assert [weigh(interpreter, sheet, "2024", "2025").value for sheet in "ab"] == ["2025", "2025"]
    assert weigh(interpreter, "c", "2024", "2023").value == "2024"
    assert [question.choice.sheet for question in questions(interpreter)] == ["c"]

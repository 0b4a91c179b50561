"""Reads, validates and evaluates DMN 1.5 decision files. `engine.feel` evaluates the expressions in them.

    files = read_decisions({"risk.dmn": data}, limits)
    outcome = decide(files.files["risk.dmn"].decidable("risk"), files.files.values(), inputs, now=now, zone=zone)

`outcome.value` is a FEEL value. `outcome.tables` records which rules matched which inputs. `outcome.failures` explains
unexpected nulls, which come from a violated hit policy or from a value that has the wrong type or is not allowed.
"""

from saanphaen.engine.decisions.display import WrittenDecision, WrittenTable, written_decisions
from saanphaen.engine.decisions.evaluation import Outcome, decide
from saanphaen.engine.decisions.grid import DecisionGrids, Grid, GridColumn, GridRule, new_decision
from saanphaen.engine.decisions.model import Decision, DecisionFile, Service
from saanphaen.engine.decisions.reader import NO_DECISIONS, DecisionFiles, needed_with, read_decisions
from saanphaen.engine.decisions.rules import DECISION_RULES, UNREADABLE_TEXTS
from saanphaen.engine.decisions.trace import Failure, MatchedRule, TableRecord, shown

__all__ = [
    "DECISION_RULES",
    "NO_DECISIONS",
    "UNREADABLE_TEXTS",
    "Decision",
    "DecisionFile",
    "DecisionFiles",
    "DecisionGrids",
    "Failure",
    "Grid",
    "GridColumn",
    "GridRule",
    "MatchedRule",
    "Outcome",
    "Service",
    "TableRecord",
    "WrittenDecision",
    "WrittenTable",
    "decide",
    "needed_with",
    "new_decision",
    "read_decisions",
    "shown",
    "written_decisions",
]

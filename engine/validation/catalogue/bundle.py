"""Validation rules for the content of a bundle and the references between its files.

A bundle is the set of files that are deployed together. A `Rule` has a code, a message template, advice on how to fix
the problem, and a severity, which is an error by default. `clause` is the relevant section of the BPMN 2.0.2 standard.
"""

from __future__ import annotations

from typing import Final

from saanphaen.engine.problems import Rule, Severity

_WARNING: Final = Severity.WARNING

FILE_MISSING = Rule(
    "file_missing",
    "Expected a file that can be opened, but {reason}.",
    "Correct the name; of a folder, name the files in it.",
)
NO_PROCESS_FILE = Rule(
    "no_process_file",
    "Expected at least one BPMN file in the bundle, but there is none.",
    "Add a .bpmn file.",
)
TOO_MANY_FILES = Rule(
    "too_many_files",
    "Expected at most {limit} files in a bundle, but there are {size}.",
    "Deploy them in several bundles.",
)
TOO_MANY_PROBLEMS = Rule(
    "too_many_problems",
    "Only the first {limit} of {size} problems are shown.",
    "Fix these first to see the others.",
)
TOO_MANY_WARNINGS = Rule(
    "too_many_warnings",
    "Only the first {limit} of {size} warnings are shown.",
    "Fix these first to see the others.",
    _WARNING,
)
NO_PROCESS = Rule(
    "no_process",
    "Expected a process in the file, but there is none.",
    "Draw a process, or leave the file out.",
    clause="10.2",
)
NOT_EXECUTABLE = Rule(
    "not_executable",
    "Expected an executable process, but none in the file says that it is: by the standard it is a drawing.",
    "Say that the process is run (in the file: `isExecutable` is `true`).",
    clause="10.2",
)
POOL_NOT_EXECUTED = Rule(
    "pool_not_executed",
    "Process {process} is not executable and stays a drawing.",
    "Nothing to do if it only shows whom the process talks to.",
    _WARNING,
    clause="10.2",
)
DUPLICATE_PROCESS = Rule(
    "duplicate_process",
    "Expected every process id once in a bundle, but {id} is also in {other}.",
    "Give one of them another id.",
)
UNKNOWN_PROCESS = Rule(
    "unknown_process",
    "Expected process {process} to be in the bundle or deployed, but it is neither.",
    "Deploy it first or together, or correct the id.",
    clause="10.3.6",
)
CALL_WITHOUT_START = Rule(
    "call_without_start",
    "Process {process} is called here, but it begins only when an event comes.",
    "Give it a plain start event, too.",
    clause="10.3.6",
)
MESSAGE_UNSENT = Rule(
    "message_unsent",
    "Nothing here sends message `{message}`, so that it has to come from elsewhere.",
    "Nothing to do if another process or system sends it; otherwise correct the name.",
    _WARNING,
)
CALL_RECURSION = Rule(
    "call_recursion",
    "Processes call each other in a cycle: {processes}.",
    "Make sure that a gateway ends the cycle; the depth of calls is limited.",
    _WARNING,
    clause="10.3.6",
)
UNKNOWN_FORM = Rule(
    "unknown_form",
    "Expected form {form} to be in the bundle, but it is not.",
    "Choose a form of the bundle, or add the .form file with this id.",
)
FORM_ID_EXPRESSION = Rule(
    "form_id_expression",
    "A form is named by a fixed id, but this one is an expression.",
    "Choose one form, by its id as plain text; for different ones, draw two user tasks after a gateway.",
)
FORM_KEY = Rule(
    "form_key",
    "The engine does not know forms outside the bundle, but the task names `{form}`.",
    "Name a form of the bundle by its id.",
)
FORM_JSON = Rule(
    "form_json",
    "Expected a form as a JSON object, but {reason}.",
    "Save the form again with the form editor.",
)
DUPLICATE_FORM = Rule(
    "duplicate_form",
    "Expected every form id once in a bundle, but {form} is also in {other}.",
    "Give one of them another id.",
)
UNKNOWN_DECISION = Rule(
    "unknown_decision",
    "Expected decision {decision} to be in the bundle or deployed, but it is neither.",
    "Choose an existing decision, add its .dmn file to the bundle, or deploy that first (bound to the deployment it "
    "has to be in the bundle).",
)
DECISION_TWICE = Rule(
    "decision_twice",
    "Expected every decision id once in a bundle, but {name} is also in {other}.",
    "Give one of them another id.",
)

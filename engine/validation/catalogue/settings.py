"""Validation rules for the settings that events, expressions and tasks require.

A `Rule` has a code, a message template, advice on how to fix the problem, and a severity, which is an error by default.
`clause` is the relevant section of the BPMN 2.0.2 standard.

In the messages, a "run" of a process is an instance, and a "work type" is the task type that selects a handler or an
external worker.
"""

from __future__ import annotations

from typing import Final

from saanphaen.engine.problems import Rule, Severity

_WARNING: Final = Severity.WARNING

MESSAGE_MISSING = Rule(
    "message_missing",
    "Expected a message, but the element names none.",
    "Choose a message.",
    clause="10.5.5",
)
MESSAGE_NAME_MISSING = Rule(
    "message_name_missing",
    "Expected message {message} to have a name, but it has none.",
    "Give the message a name; it is found by that.",
)
CORRELATION_KEY_MISSING = Rule(
    "correlation_key_missing",
    "A running process finds its message by name and correlation key, but {message} has no key.",
    "Choose what the message is about: its correlation key (in the file: `zeebe:subscription`).",
)
MESSAGE_MATCHED_BY_NAME = Rule(
    "found_by_name",
    "Message {message} has no correlation key: of several runs, the one that has waited longest takes it.",
    "If several runs may wait for the message, choose what it is about (in the file: `zeebe:subscription`).",
    _WARNING,
)
START_KEY_UNUSED = Rule(
    "start_key_unused",
    "A message that starts a process needs no correlation key; the key of {message} is not used here.",
    "Nothing to do if the message is also waited for elsewhere.",
    _WARNING,
)
START_NAME_NOT_LITERAL = Rule(
    "start_name_not_literal",
    "The {event} that starts a process has a fixed name, but this one is an expression.",
    "Write the name as plain text.",
)
DUPLICATE_START = Rule(
    "duplicate_start",
    "Expected one start event for each name, but `{name}` starts this process twice.",
    "Keep one and branch after it.",
    clause="13.2",
)
STARTS_SHARE_INSTANCE = Rule(
    "starts_of_one_run",
    "{element} and {other} both begin this process, but messages of one correlation key belong to one run.",
    "Begin with one of them, and catch the other inside: in the flow, or by an event sub-process.",
    clause="13.2",
)
SIGNAL_ENDS_BOTH = Rule(
    "signal_ends_both",
    "Signal `{name}` ends {host} by another event already, so that this one never hears it.",
    "Keep one of them and branch after it, or make this one non-interrupting.",
    _WARNING,
    clause="10.5.6",
)
DUPLICATE_HANDLER = Rule(
    "duplicate_handler",
    "Expected one handler for each {event}, but `{name}` is caught twice on {host}.",
    "Keep one and branch after it.",
    clause="10.5.6",
)
START_EVENT_VALUE = Rule(
    "start_event_value",
    "What starts the process cannot be worked out: {reason}",
    "Write a value that needs no variables: nothing is running yet when a process waits to be started.",
)
SIGNAL_MISSING = Rule(
    "signal_missing",
    "Expected a signal with a name, but the element names none.",
    "Choose a signal and name it.",
    clause="10.5.5",
)
CODE_MISSING = Rule(
    "code_missing",
    "Expected {event} code, but there is none.",
    "Choose {event} and give it a code.",
    clause="10.5.5",
)
CODE_NOT_LITERAL = Rule(
    "code_not_literal",
    "What is caught has a fixed {event} code, but this one is an expression.",
    "Write the code as plain text, or leave it out to catch all.",
)
ERROR_UNCAUGHT = Rule(
    "error_uncaught",
    "Nobody catches error `{code}` in this file; its token ends and administrators are told.",
    "Attach an error boundary event to the sub-process around it, or to the call activity that calls this process.",
    _WARNING,
    clause="10.5.6",
)
TIMER_MISSING = Rule(
    "timer_missing",
    "Expected a date, a duration or a cycle, but the timer has none.",
    "Set one of them (in the file: `timeDate`, `timeDuration` or `timeCycle`).",
    clause="10.5.5",
)
TIMER_SYNTAX = Rule(
    "timer_syntax",
    "Expected {expected}, but the timer says `{value}`.",
    "Write for example {example}, or a FEEL expression that begins with `=`.",
    clause="10.5.5",
)
TIMER_UNKNOWN_ZONE = Rule(
    "timer_unknown_zone",
    "Expected a time zone that exists, but there is none called `{name}`.",
    "Write its name as in `Asia/Bangkok`, or an offset such as +07:00 instead.",
    clause="10.5.5",
)
TIMER_WITHOUT_ZONE = Rule(
    "timer_without_zone",
    "The time `{value}` names no zone: it is read in the zone of the engine.",
    "Write the zone after it, for example +07:00, if another one is meant.",
    _WARNING,
    clause="10.5.5",
)
TIMER_BEFORE_DUE = Rule(
    "timer_before_due",
    "The timer and the due date of {host} both say `{value}`: on a date without a time the timer fires when the day "
    "begins, but the task is due when it ends.",
    'Let the timer wait until the task is due (in the file: `saanphaen:at="due"`), or name the time of day in both.',
    _WARNING,
)
TIMER_CRON = Rule(
    "timer_cron",
    "Expected cron of six fields (second, minute, hour, day, month, day of week), but the timer says `{value}`.",
    "Write for example 0 0 9 * * MON-FRI; days of the week are named, or count from 0 (Sunday).",
)
FEEL_SYNTAX = Rule(
    "feel_syntax",
    "The expression in {place} is not FEEL: {reason} at position {position} of `{text}`.",
    "Correct the expression.",
)
FEEL_FUNCTION = Rule(
    "feel_function",
    "The expression in {place} calls `{name}`, but FEEL has no such function: `{text}`.",
    "Correct the expression.",
)
EXPRESSION_EXPECTED = Rule(
    "expression_expected",
    "Expected a FEEL expression in {place}, but `{text}` does not begin with `=`.",
    "Write `=` before it.",
)
EXPRESSION_EMPTY = Rule(
    "expression_empty",
    "Expected something in {place}, but it is empty.",
    "Write it, or remove the setting.",
)
VENDOR_EXPRESSION = Rule(
    "vendor_expression",
    "`{text}` in {place} is an expression of another engine that cannot be translated: {reason}.",
    "Write it in FEEL, beginning with `=`; what it calls becomes work of a service task before.",
)
EXPRESSION_TRANSLATED = Rule(
    "expression_translated",
    "`{text}` in {place} was translated to FEEL: `= {feel}`.",
    "Nothing to do if that is what was meant; otherwise write the FEEL in its place.",
    _WARNING,
)
FOREIGN_LANGUAGE = Rule(
    "foreign_language",
    "Expressions are FEEL, but {place} is written in {language}: `{text}`.",
    "Write it in FEEL, beginning with `=`.",
    clause="8.4.6",
)
MAPPING_TARGET = Rule(
    "mapping_target",
    "Expected a variable name in {place}, but `{text}` is not one.",
    "Name it with letters, digits and _; parts are joined with a full stop.",
)
MAPPING_NOT_APPLIED = Rule(
    "mapping_not_applied",
    "`{kind}` has no {direction} mappings, but this one has.",
    "Put the mapping on the activity before or after it.",
)
WORK_MISSING = Rule(
    "work_missing",
    "Expected a work type (zeebe:taskDefinition), but the `{kind}` has none.",
    "Write the type of the handler or worker.",
)
MESSAGE_AND_WORK = Rule(
    "message_and_work",
    "A `{kind}` sends a message or gives work to a worker, but this one has both.",
    "Remove the message or the task definition.",
    _WARNING,
)
RETRIES = Rule(
    "retries",
    "Expected a whole number of retries of 1 or more, but it says `{value}`.",
    "Write a number, for example 3.",
)
PRIORITY = Rule(
    "priority",
    "Expected a priority from 0 to 100, but it says `{value}`.",
    "Write a whole number from 0 to 100.",
)
SCRIPT_MISSING = Rule(
    "script_missing",
    "Expected a FEEL script (zeebe:script), but the script task has none.",
    "Write an expression and the variable that takes its result.",
    clause="10.3.3",
)
RESULT_VARIABLE_MISSING = Rule(
    "result_variable_missing",
    "Expected a variable for the result, but none is named.",
    "Write the result variable.",
)
DECISION_MISSING = Rule(
    "decision_missing",
    "Expected the id of a decision (zeebe:calledDecision), but the business rule task has none.",
    "Choose a decision (in the file: its id in the .dmn file), or write the type of work that a worker does.",
)
DECISION_AND_WORK = Rule(
    "decision_and_work",
    "A business rule task makes a decision or gives work to a worker, but this one has both.",
    "Remove the called decision or the task definition.",
)
CALL_MISSING = Rule(
    "call_missing",
    "Expected a called process (zeebe:calledElement), but the call activity names none.",
    "Choose the process that runs here (in the file: its id).",
    clause="10.3.6",
)
UNKNOWN_BINDING = Rule(
    "unknown_binding",
    "Expected binding latest, deployment or versionTag, but it says `{value}`.",
    "Choose one of the three.",
)
VERSION_TAG_MISSING = Rule(
    "version_tag_missing",
    "Expected a version tag beside the binding versionTag, but there is none.",
    "Write the version tag, or bind to latest.",
)
VERSION_MISSING = Rule(
    "version_missing",
    "Expected the number of a version beside the binding version, but there is none.",
    "Write the version, or bind to latest.",
)
MULTI_INSTANCE_SOURCE = Rule(
    "multi_instance_source",
    "Expected what to repeat over, but there is neither an input collection nor a cardinality.",
    "Write an input collection.",
    clause="10.3.8",
)
MULTI_INSTANCE_PAIR = Rule(
    "multi_instance_pair",
    "{one} goes with {other}, but that is not there.",
    "Write both, or neither.",
)
MULTI_INSTANCE_BOTH = Rule(
    "multi_instance_both",
    "A repetition goes over an input collection or a number of times, but this one has both.",
    "Nothing to do if it goes over the first of them, as many as the cardinality says; otherwise remove it.",
    _WARNING,
    clause="10.3.8",
)
CARDINALITY = Rule(
    "cardinality",
    "Expected a whole number or a FEEL expression as cardinality, but it says `{value}`.",
    "Write a number, or an expression that begins with `=`.",
    clause="10.3.8",
)
LOOP_ENDLESS = Rule(
    "loop_endless",
    "Expected a loop condition or a maximum, but the loop marker has neither: it would never end.",
    "Write a loop condition, or the greatest number of runs.",
    clause="10.3.8",
)
BEHAVIOR_EVENT_MISSING = Rule(
    "behavior_event_missing",
    "With behavior {behavior} the multi-instance throws an event for its boundary events, but none is named.",
    "Name the event, or throw none (in the file: `behavior` is `All`).",
    clause="10.3.8",
)
BEHAVIOR_EVENT = Rule(
    "behavior_event",
    "A multi-instance throws named messages, signals, escalations and errors, but this is none of these: {event}.",
    "Name a signal, and catch it at the boundary.",
    clause="10.3.8",
)

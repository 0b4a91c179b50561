"""The words of the editor of diagrams in the language of the page; the scripts have none of their own."""

from __future__ import annotations

from typing import Final

from flask_babel import gettext as _

OURS: Final = (
    "Other details", "Begins a stage named",
    "Basic details", "Name", "Description and purpose", "Legal basis", "Assigned to", "Role", "Form to fill in", "Form",
    "Deadline", "Due", "No due date", "Working days after the task opens", "Calendar days after the task opens",
    "A step of the cycle's calendar", "By an expression", "Number of days", "Step of the calendar", "Expression",
    "What the system does", "Work", "Process to call", "Process", "Decision to evaluate", "Decision",
    "Name of the result", "When", "Take this path", "Always", "When no other condition is met",
    "When this condition is met", "Value", "Comparison", "Compared with", "is", "is not", "is less than", "is at most",
    "is more than", "is at least", "is empty", "is filled in", "yes", "no", "day", "month",
    "year (B.E. or C.E.)",
    "– remove this condition –", "Combine conditions", "All conditions are met", "Any condition is met",
    "Add a condition on", "Advanced", "Continue when", "Complete when", "Repeat while", "How many are done",
    "How many there are", "In which unit", "The unit whose plan it is", "Use the holidays of",
    "Before or after that step", "on the day itself", "working days before it", "working days after it",
    "calendar days before it", "calendar days after it", "Escalation policy", "How long it waits", "How long",
    "A number of days", "A statutory period, which does not end on a holiday", "Until the task is due", "Which message",
    "Message", "A new message", "Name of the message", "Relates to", "Edit this form", "Make a new form",
    "Edit this table", "Make a new table", "Open the field", "Choose another kind", "Remove", "Urgency, from 0 to 100",
    "Draw a path", "Fix it", "Go to the files", "Cite the legal change", "Draw a line to …", "Draw a line from …",
    "Path that gets stuck", "Earlier steps",
    "Let it end here", "Add an end event", "Add a start event", "Draw its path", "End instead of looping",
    "Merge the two", "Step without a name", "days", "working days", "times", "calendar days",
    "Enter {unit}, not {other}. Until then, {value} is used.", "Other effects of the same cause",
    "Write a number, for example 7. Until then, {value} is used.",
    "Write a whole number from {min} to {max}. Until then, {value} is used.",
    "This date does not exist. The previous one is used until you fix it.", "nothing to fix", "Not given",
    "Other (enter your own)", "Write it here", "No step has this name", "From a result", "If it is “{answer}”",
    "For any other answer, or none", "When it starts", "Once, on a day", "Every day", "Every week", "Every month",
    "Every year", "Day", "Day of the week", "The last day of the month", "At what time",
    "A process that starts automatically has no unit. Choose the unit for each task.", "Find an office by its name",
    "Search is not responding. Try again in a moment.",
    "The step then always goes to this one office, also for the plans of all other provinces.",
    "While it has the task, it reads the plan and the edition sent to it, never a working copy.",
    "Connect that path here too", "Add a lane", "Lane owner", "Assign to {role}", "See it in the diagram",
    "What is fixed", "What completing it records", "Nothing: it is the office's own step",
    "“{step}” is now in the lane “{lane}”. Assign it to {role}?",
)  # fmt: skip
"""Of our own panel (web/frontend/src/modeler)."""
DRAWING: Final = (
    "Activate create/remove space tool", "Activate global connect tool", "Activate hand tool", "Activate lasso tool",
    "Ad-hoc sub-process", "Ad-hoc sub-process (collapsed)", "Ad-hoc sub-process (expanded)", "Add lane above",
    "Add lane below", "Add text annotation", "Align elements", "Align elements ", "Append compensation activity",
    "Append conditional intermediate catch event", "Append end event", "Append gateway",
    "Append intermediate/boundary event", "Append message intermediate catch event", "Append receive task",
    "Append signal intermediate catch event", "Append task", "Append timer intermediate catch event", "Boundary event",
    "Business rule task", "Call activity", "Cancel boundary event", "Cancel end event", "Change element", "Collection",
    "Compensation boundary event", "Compensation end event", "Compensation intermediate throw event",
    "Compensation start event", "Complex gateway", "Conditional boundary event",
    "Conditional boundary event (non-interrupting)", "Conditional flow", "Conditional intermediate catch event",
    "Conditional start event", "Conditional start event (non-interrupting)", "Connect to other element",
    "Connect using association", "Connect using data input association", "Data object reference", "Default flow",
    "Delete", "Distribute elements horizontally", "Distribute elements vertically", "Divide into three lanes",
    "Divide into two lanes", "Empty pool/participant", "End event", "Error boundary event", "Error end event",
    "Error start event", "Escalation boundary event", "Escalation boundary event (non-interrupting)",
    "Escalation end event", "Escalation intermediate throw event", "Escalation start event",
    "Escalation start event (non-interrupting)", "Event based instantiating Gateway", "Event sub-process",
    "Event-based gateway", "Exclusive gateway", "Expanded pool/participant", "Inclusive gateway",
    "Intermediate throw event", "Link intermediate catch event", "Link intermediate throw event", "Loop", "Manual task",
    "Message boundary event", "Message boundary event (non-interrupting)", "Message end event",
    "Message intermediate catch event", "Message intermediate throw event", "Message start event",
    "Message start event (non-interrupting)", "Open {element}", "Parallel Event based instantiating Gateway",
    "Parallel gateway", "Parallel multi-instance", "Receive task", "Script task", "Search in diagram", "Send task",
    "Sequence flow", "Sequential multi-instance", "Service task", "Signal boundary event",
    "Signal boundary event (non-interrupting)", "Signal end event", "Signal intermediate catch event",
    "Signal intermediate throw event", "Signal start event", "Signal start event (non-interrupting)", "Start event",
    "Sub-process", "Sub-process (collapsed)", "Sub-process (expanded)", "Task", "Terminate end event",
    "Timer boundary event", "Timer boundary event (non-interrupting)", "Timer intermediate catch event",
    "Timer start event", "Timer start event (non-interrupting)", "Toggle non-interrupting", "Transaction", "User task",
)  # fmt: skip
"""Of bpmn-js: palette, menus beside a shape, tooltips."""
PANEL: Final = (
    "General", "Documentation", "Compensation", "Error", "Link", "Message",
    "Multi-instance", "Completion", "Signal", "Escalation", "Timer", "Implementation", "Called decision", "Script",
    "Output collection", "Task definition", "Job priority", "Assignment", "Active elements", "Condition",
    "Called element", "Business ID", "Input propagation", "Input mapping", "Output propagation", "Output mapping",
    "Headers", "Task listeners", "Execution listeners", "Extension properties", "Collaboration", "User Task",
    "Process variable name", "Variable assignment value", "Local variable name", "Key", "Type", "Global reference",
    "Global message reference", "Global signal reference", "Global error reference", "Global escalation reference",
    "Subscription correlation key", "Code", "<none>", "Create new ...", "Date", "Duration", "Cycle",
    "Input collection", "Input element", "Output element", "Completion condition", "Toggle section",
    "Section contains edits", "Section contains an error", "Create new list item", "Create",
    "List contains {numOfItems} item", "List contains {numOfItems} items", "Toggle list item", "Delete item",
    "<empty>", "Opened in editor", "Open pop-up editor", "FEEL expression is mandatory",
    "Click to remove dynamic value with FEEL expression", "Click to set a dynamic value with FEEL expression",
    "Unparsable FEEL expression.", "Select an element to edit its properties.",
    "Multiple elements are selected. Select a single element to edit its properties.",
    "A specific point in time defined as ISO 8601 combined date and time representation.",
    "Empty pool/participant (removes content)", "Expanded Sub Process", "Event Based Gateway",
    "How to configure a timer", "Lane", "Participant", "Participant multiplicity", "Timer documentation",
    "UTC plus 2 hours zone offset", "UTC time", "Sub Process", "Ad Hoc Sub Process", "Event Sub Process", "Assignee",
    "Candidate users", "Follow up date", "Terminate", "Retries", "Conditional", "FEEL expression", "Job worker",
    "Compensate", "Intermediate catch event", "Collapsed Sub Process", "Collapsed Ad Hoc Sub Process",
    "Active elements collection", "Cancel remaining instances", "Compensate Intermediate Throw Event",
    "Compensate End Event", "Compensate Boundary Event", "Wait for completion", "Activity reference",
    "Text Annotation", "Group", "Message Flow", "Association", "Data Object Reference",
)  # fmt: skip
"""Of the panel's own groups: what our fields do not say."""
EXPRESSIONS: Final = (
    "Completions", "definition", "expression", "quantified expression", "block", "literal", "Syntax Error",
    "Unrecognized token in", "Incomplete", "First item is accessed via [1]", "first-item",
    "Save and close",
)  # fmt: skip
"""Of the editor of expressions, without the names of its grammar (`Incomplete <Expression>`)."""
TEXTS: Final = tuple(dict.fromkeys((*OURS, *DRAWING, *PANEL, *EXPRESSIONS)))


def editor_words() -> dict[str, str]:
    """Return every text of the editor with its translation."""
    return {text: _(text) for text in TEXTS}

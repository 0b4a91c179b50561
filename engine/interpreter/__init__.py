"""Moves the tokens: BPMN semantics in memory, without a database; `process` is its door, `contract` its words.

From the ground up: `spiffworkflow`, `instance`, what knows no element (`flows`, `mappings`, `compensation`,
`state_codec`), `elements`, `inclusive_joins` and `conditional_events`, `scheduler`, `build`.
"""

from engine.interpreter import feel_codec as feel_codec  # the codec learns FEEL's values before anything is read

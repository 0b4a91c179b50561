"""The BPMN interpreter, which moves tokens in memory, without a database.

`process` is the public API, and `contract` defines the types shared with the rest of the engine.

The layers, from the lowest, are `spiffworkflow`, `instance`, the modules that know no specific element (`flows`,
`mappings`, `compensation`, `state_codec`), `elements`, `inclusive_joins` and `conditional_events`, `scheduler`, and
`build`.
"""

from saanphaen.engine.interpreter import feel_codec as feel_codec  # registers FEEL's types before any state is read

"""Finds a path on which a process instance certainly gets stuck.

With `Ports.refuse_stuck`, such a path blocks deployments, proposals, migrations and their undo, but not `validate`.

The search assumes that drawn flows and events can occur, and that variables from outside the diagram are independent. A
case without a flow is certain if:

- a form, script or decision table produces the value;
- the gateway tests one outside value, which is a boolean or lies within the constants that it is compared with; or
- the gateway has only one flow, or had the same conditions and another flow in the previous version.

It misses faults in a scope that another branch can still terminate, in an ad-hoc sub-process, or after a complex
gateway or conditions that it cannot relate. It also misses those that need a particular order of parallel tasks, or
more than two non-interrupting events in one scope.
"""

"""The behaviour of each kind of BPMN element, one per module. `node` has the shared base classes."""

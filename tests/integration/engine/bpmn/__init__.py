"""These integration tests cover BPMN elements and decisions in the engine."""

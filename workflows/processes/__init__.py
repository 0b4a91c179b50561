"""This area holds the shipped BPMN processes and the rules for editing, deploying and repairing them."""

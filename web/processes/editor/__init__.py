"""The diagram editor, with subpackages for the step list, form and decision table editors."""

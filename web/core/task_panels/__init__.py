"""The registry and the slots through which features add content to the task page."""

"""The notice, the pack and the minutes of a committee meeting."""

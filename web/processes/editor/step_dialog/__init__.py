"""The dialog that adds or edits a step: its choices, its inputs and the sentences that say what will happen."""

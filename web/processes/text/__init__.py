"""What a process says, in words and as choices: steps, conditions, tables, values, findings of the check."""

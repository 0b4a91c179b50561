"""These modules compare an uploaded staff list with the register and apply it."""

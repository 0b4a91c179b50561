"""One declaration for each area that contributes something to the engine."""

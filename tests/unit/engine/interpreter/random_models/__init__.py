"""These unit tests cover random models, with the reference implementation that predicts their results."""

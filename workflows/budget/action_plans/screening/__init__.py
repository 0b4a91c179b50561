"""The national screening of a submitted action plan: Y1, Y2 or unsupported, with an amount per activity."""

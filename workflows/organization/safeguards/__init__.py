"""These modules enforce the two-person rule, keep one administrator and track who cannot sign in or sign."""

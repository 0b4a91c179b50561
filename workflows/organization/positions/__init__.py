"""These modules record who holds a position, who acts in it and who may substitute."""

"""Commands that change who holds or acts in a position, with their permissions and two-person rules."""

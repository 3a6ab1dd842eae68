# The controller adds the rest.
weir: 1

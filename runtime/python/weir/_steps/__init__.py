"""Plans the steps of a stream that need more than one line of SQL."""

"""The app as a visitor gets it, whether it runs in the browser or on a server."""

"""The app in a browser: as a static site that runs Python itself, or served from this machine."""

"""The notation of scripts, journals and typed commands: its grammar, values and names."""

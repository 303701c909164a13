"""Saves an open session without the screen."""

from playground.player.open_session import OpenSession


def save(opened: OpenSession, name: str) -> str:
    task = opened.begin_save(name)
    task.run_for(float("inf"))
    return str(task.result)

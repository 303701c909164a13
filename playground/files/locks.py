"""File locks that mark journals and temporary files as in use. A lock ends with its process."""

import os
import sys

if sys.platform == "win32":
    import msvcrt

    LOCKED_BYTE = 2**31 - 2
    """Windows locks also block readers, so the locked byte lies beyond the content."""

    def _lock(file: int, shared: bool) -> None:
        os.lseek(file, LOCKED_BYTE, os.SEEK_SET)
        try:
            msvcrt.locking(file, msvcrt.LK_NBLCK, 1)
            if shared:  # there are no shared locks, and closing may release this one late
                msvcrt.locking(file, msvcrt.LK_UNLCK, 1)
        finally:
            os.lseek(file, 0, os.SEEK_END)

else:
    import fcntl

    def _lock(file: int, shared: bool) -> None:
        fcntl.flock(file, (fcntl.LOCK_SH if shared else fcntl.LOCK_EX) | fcntl.LOCK_NB)


def try_lock(file: int, shared: bool = False) -> bool:
    """Lock a file, or return False if another session holds it. Succeed if there are no locks."""
    try:
        _lock(file, shared)
    except OSError as error:
        return not isinstance(error, BlockingIOError | PermissionError)
    return True


def is_surely_unlocked(file: int) -> bool:
    """Take a shared lock, or return False if another process holds it or there are no locks."""
    try:
        _lock(file, shared=True)
    except OSError:
        return False
    return True

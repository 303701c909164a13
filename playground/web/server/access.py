"""Where the server is reached, and which pages may connect to it."""

import socket
from dataclasses import dataclass
from functools import cached_property
from ipaddress import ip_address
from urllib.parse import urlsplit

from playground.text.errors import BadInput

PORTS = {"http": 80, "https": 443}
WILDCARDS = ("", "0.0.0.0", "::")


@dataclass(frozen=True)
class Address:
    """`public` is the address of the page behind a proxy or under another name, or ""."""

    host: str
    port: int
    public: str = ""

    @classmethod
    def of(cls, host: str, port: int, public: str = "") -> Address:
        """Read the command's options.  Raises BadInput."""
        host = host.removeprefix("[").removesuffix("]")
        if "/" in host or (":" in host and not _is_numeric(host)):
            raise BadInput(f"--host takes a name or an IP address, not {host}; see --public-url")
        if public and (_parse_origin(public) is None or set("?#{}") & set(public)):
            like = "https://example.org/playground/"
            raise BadInput(f"--public-url takes the address of the page, such as {like}")
        return cls(host, port, f"{public.rstrip('/')}/" if public else "")

    @property
    def url(self) -> str:
        host = socket.gethostname() if self.host in WILDCARDS else self.host
        return self.public or f"http://{f'[{host}]' if ':' in host else host}:{self.port}/"

    @property
    def prefix(self) -> str:
        """The path that a proxy may leave in front of ours, without its last slash."""
        return urlsplit(self.public).path.rstrip("/")

    def admits(self, origin: str, asked: str, forwarded: str = "") -> bool:
        """Check the headers Origin, Host and X-Forwarded-Host of a request for a session.

        Other sites must not open sessions through their visitors' browsers, not even by pointing a
        name of their own at this machine (DNS rebinding).  So a name must be known to be ours, or
        come from a proxy: a page can't add headers to the request for a WebSocket.
        """
        page = _parse_origin(origin)
        if page is None:
            return False
        scheme, name, _ = page
        proxy = forwarded.partition(",")[0].strip()
        if page in (_parse_origin(self.public), _parse_origin(f"{scheme}://{proxy}")):
            return True
        return page == _parse_origin(f"{scheme}://{asked}") and self._is_own_host(name)

    def _is_own_host(self, name: str) -> bool:
        machine = socket.gethostname().lower()
        short = machine.partition(".")[0]
        known = "localhost", self.host.lower(), machine, short, f"{short}.local"
        if _is_numeric(name) or name in known:
            return True
        return name.startswith(f"{short}.") and name == self._full_name

    @cached_property
    def _full_name(self) -> str:
        """The machine's full name. It is looked up on demand, as that may take seconds."""
        return socket.getfqdn().lower()


def _parse_origin(url: str) -> tuple[str, str, int] | None:
    try:
        parts = urlsplit(url)
        if parts.scheme in PORTS and parts.hostname:
            return parts.scheme, parts.hostname.rstrip("."), parts.port or PORTS[parts.scheme]
    except ValueError:
        pass
    return None


def _is_numeric(host: str) -> bool:
    try:
        ip_address(host)
    except ValueError:
        return False
    return True

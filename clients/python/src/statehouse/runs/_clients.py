"""Creates the clients that the recorder uses for its own calls."""

from .._ambient import Role
from ..aio.client import AsyncClient
from ..options import Options
from ..sync._calls import Calls
from ..sync.client import Client


def blocking_client(db: Client | AsyncClient | Options) -> Client:
    """Returns a client with the same options whose calls are not part of any run. Closing it leaves `db` open."""
    if isinstance(db, Client):
        client = db.with_options()
    elif isinstance(db, AsyncClient | Options):
        client = Client.of(Calls(db if isinstance(db, Options) else db.options))
    else:
        raise TypeError(f"db is a {type(db).__name__}; pass a statehouse.Client or a statehouse.AsyncClient")
    client._calls.role = Role.RECORDER
    return client

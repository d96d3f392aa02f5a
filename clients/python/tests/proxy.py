"""A proxy before a node, by which calls fare badly."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from typing import Any, Literal

import grpc

from statehouse import _wire

Fate = Literal["carried", "lost", "dropped", "refused", "late"]
"""Answered; done, and its answer lost; neither done nor answered; refused before the node hears of it; refused for a quota,
and done after that."""

_QUOTA = _wire.StatehouseError(code="QUOTA_EXCEEDED", message="none left").SerializeToString()
_DETAIL = {"type_url": "type.googleapis.com/statehouse.v1.StatehouseError", "value": _QUOTA}


class _Proxy(grpc.GenericRpcHandler):
    def __init__(self, node: grpc.Channel, fates: tuple[Fate, ...]) -> None:
        self._node = node
        self._fates = list(fates)

    def service(self, details: Any) -> Any:
        def handle(request: bytes, context: grpc.ServicerContext) -> bytes:
            if "ClusterService" in details.method:
                # A client that learns where the node is would go around the proxy.
                context.abort(grpc.StatusCode.UNIMPLEMENTED, "the proxy does not say who is behind it")
            fate = self._fates.pop(0) if self._fates else "carried"
            if fate == "refused":
                context.abort(grpc.StatusCode.PERMISSION_DENIED, "the proxy lets nobody through")
            if fate == "dropped":
                context.abort(grpc.StatusCode.UNAVAILABLE, "Socket closed")
            call: Any = self._node.unary_unary(details.method)
            try:
                answer = call(request, timeout=60)
            except grpc.RpcError as error:
                failure: Any = error
                if fate != "lost":
                    context.set_trailing_metadata(failure.trailing_metadata())
                    context.abort(failure.code(), failure.details())
            if fate == "lost":
                context.abort(grpc.StatusCode.UNAVAILABLE, "Socket closed")
            if fate == "late":
                refusal = _wire.Status(details=[_DETAIL]).SerializeToString()
                context.set_trailing_metadata((("grpc-status-details-bin", refusal),))
                context.abort(grpc.StatusCode.RESOURCE_EXHAUSTED, "none left")
            return bytes(answer)

        return grpc.unary_unary_rpc_method_handler(handle)


@contextmanager
def proxy(node: str, *fates: Fate) -> Iterator[str]:
    """Its address. The first calls fare as is said here, the others are carried."""
    with grpc.insecure_channel(node, [("grpc.enable_http_proxy", 0)]) as channel:
        server = grpc.server(ThreadPoolExecutor(8), [_Proxy(channel, fates)])
        address = f"127.0.0.1:{server.add_insecure_port('127.0.0.1:0')}"
        server.start()
        try:
            yield address
        finally:
            server.stop(None).wait()

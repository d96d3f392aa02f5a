"""Embeds items and queries, and scores items by cosine similarity."""

import math
import struct
from base64 import b64decode, b64encode
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from operator import mul

from langgraph.store.base import IndexConfig, Op, PutOp, SearchOp, ensure_embeddings, get_text_at_path

Vector = Sequence[float]


@dataclass(frozen=True)
class Embedded:
    """The unit vectors that one batch needs, by text."""

    documents: Mapping[str, Vector] = field(default_factory=dict)
    queries: Mapping[str, Vector] = field(default_factory=dict)


class Index:
    """Applies LangGraph's `IndexConfig`."""

    def __init__(self, config: IndexConfig) -> None:
        if (distance := config.get("distance_type", "cosine")) != "cosine":
            raise ValueError(f"distance_type is {distance!r}; only 'cosine' is supported")
        self.embeddings = ensure_embeddings(config.get("embed"))
        self._dims = config.get("dims")
        fields = config.get("fields") or ["$"]
        self._fields = [fields] if isinstance(fields, str) else fields

    def texts(self, op: PutOp) -> list[str]:
        """Returns the texts to embed for an item."""
        if op.value is None or op.index is False:
            return []
        paths = self._fields if op.index is None else op.index
        return list(dict.fromkeys(text for path in paths for text in get_text_at_path(op.value, path)))

    def embed(self, ops: Sequence[Op]) -> Embedded:
        """Embeds the items of a batch in one call, and each of its queries."""
        texts, queries = self._wanted(ops)
        documents = self.embeddings.embed_documents(texts) if texts else []
        return Embedded(self._units(texts, documents), self._units(queries, map(self.embeddings.embed_query, queries)))

    async def aembed(self, ops: Sequence[Op]) -> Embedded:
        """Async version of `embed`."""
        texts, queries = self._wanted(ops)
        documents = await self.embeddings.aembed_documents(texts) if texts else []
        vectors = [await self.embeddings.aembed_query(query) for query in queries]
        return Embedded(self._units(texts, documents), self._units(queries, vectors))

    def _wanted(self, ops: Sequence[Op]) -> tuple[list[str], list[str]]:
        texts = (text for op in ops if isinstance(op, PutOp) for text in self.texts(op))
        queries = (op.query for op in ops if isinstance(op, SearchOp) and op.query)
        return list(dict.fromkeys(texts)), list(dict.fromkeys(queries))

    def _units(self, texts: list[str], vectors: Iterable[Vector]) -> dict[str, Vector]:
        found = list(vectors)
        if len(found) != len(texts):
            raise ValueError(f"the embedding function returned {len(found)} vectors for {len(texts)} texts")
        units: dict[str, Vector] = {}
        for text, vector in zip(texts, found, strict=True):
            if self._dims not in (None, len(vector)):
                raise ValueError(f"the embedding has {len(vector)} dimensions, but the index has dims={self._dims}")
            length = math.hypot(*vector) or 1.0
            units[text] = [float(part) / length for part in vector]
        return units


def pack(vector: Vector) -> str:
    """Encodes a vector as little-endian 32-bit floats in base64."""
    return b64encode(struct.pack(f"<{len(vector)}f", *vector)).decode()


def score(query: Vector, stored: Sequence[str], name: str) -> float | None:
    """Returns the best similarity of an item's vectors to the query, or None if it has none."""
    scores: list[float] = []
    for packed in map(b64decode, stored):
        if len(packed) != 4 * len(query):
            raise ValueError(
                f"item {name!r} was embedded with {len(packed) // 4} dimensions, but the query has {len(query)}; "
                "put the item again to embed it with the current model"
            )
        scores.append(sum(map(mul, query, struct.unpack(f"<{len(query)}f", packed), strict=True)))
    return max(scores, default=None)

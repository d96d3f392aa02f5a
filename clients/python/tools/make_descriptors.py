"""Generates src/statehouse/statehouse.binpb, the package's descriptor set, from the repository's .proto files."""

import sys
import tempfile
from importlib.resources import files
from pathlib import Path

from google.protobuf.descriptor_pb2 import FileDescriptorSet
from grpc_tools import protoc

PACKAGE = Path(__file__).resolve().parent.parent
CONTRACT = PACKAGE.parent.parent / "proto" / "src" / "main" / "protobuf"
TARGET = PACKAGE / "src" / "statehouse" / "statehouse.binpb"
SERVICES = (
    "statehouse",
    "history",
    "activity",
    "watch",
    "agent",
    "cluster",
    "access",
    "caller",
    "quota",
    "erasure",
    "admin",
    "large_value",
    "timeline",
    "commit_stream",
    "read_stream",
)

RULES = ("statehouse/v1/access_rule.proto", "google/protobuf/descriptor.proto")


def make() -> bytes:
    """Returns the descriptor set of the services that the client calls."""
    with tempfile.TemporaryDirectory() as directory:
        made = Path(directory) / "made"
        arguments = [
            "protoc",
            f"-I{CONTRACT}",
            f"-I{PACKAGE / 'tools'}",
            f"-I{files('grpc_tools') / '_proto'}",
            "--include_imports",
            f"--descriptor_set_out={made}",
            "status.proto",
            *(f"statehouse/v1/{name}.proto" for name in SERVICES),
        ]
        if protoc.main(arguments) != 0:
            raise SystemExit("protoc failed")
        return without_rules(made.read_bytes())


def without_rules(made: bytes) -> bytes:
    """Removes the access rules, which only the server needs and which make up a third of the descriptor set."""
    described = FileDescriptorSet.FromString(made)
    kept = [file for file in described.file if file.name not in RULES]
    for file in kept:
        names = [name for name in file.dependency if name not in RULES]
        del file.dependency[:]
        file.dependency.extend(names)
        for service in file.service:
            for method in service.method:
                method.ClearField("options")
    return FileDescriptorSet(file=kept).SerializeToString()


if __name__ == "__main__":
    if not CONTRACT.is_dir():
        sys.exit(f"there are no .proto files in {CONTRACT}; run this in a checkout of the whole repository")
    TARGET.write_bytes(make())

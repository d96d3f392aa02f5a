"""Files that are made from others are as their sources say."""

import re
from pathlib import Path

import make_descriptors
import make_sync
from google.protobuf.descriptor_pb2 import FileDescriptorSet

import statehouse

PACKAGE = Path(__file__).resolve().parent.parent


def test_the_sync_client_is_made_from_the_async_one() -> None:
    for name, text in make_sync.made().items():
        assert (make_sync.TARGET / name).read_text() == text, f"run python tools/make_sync.py for {name}"


def test_the_messages_are_those_of_the_contract() -> None:
    shipped, made = (
        FileDescriptorSet.FromString(one) for one in (make_descriptors.TARGET.read_bytes(), make_descriptors.make())
    )
    assert shipped == made, "run python tools/make_descriptors.py"


def test_the_release_is_that_of_the_server() -> None:
    release = re.search(r"^  <version>(.*)</version>", (PACKAGE.parent.parent / "pom.xml").read_text(), re.MULTILINE)
    assert release is not None
    assert release[1] == statehouse.__version__

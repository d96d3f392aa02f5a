"""The binding of release 0.4 works with this client."""

import pytest
from released_bindings import PAYMENTS, run_with_released_binding


@pytest.mark.long
def test_released_binding_pays_once_and_only_after_approval(address: str, namespace: str) -> None:
    run_with_released_binding(__file__, PAYMENTS, address, namespace, framework="openai-agents==0.30.0")

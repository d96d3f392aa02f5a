"""Real Statehouse nodes for tests. The pytest fixtures in `statehouse.testing.plugin` are built on these.

Requires the `statehouse-server` package, or a build named by STATEHOUSE_DIST.
"""

from ._nodes import Cluster, Node, new_namespace
from ._ports import free_port

__all__ = ["Cluster", "Node", "free_port", "new_namespace"]

"""The private names of LangGraph and LangChain that recorded runs use. Importing this module checks that they exist."""

from statehouse.adapter import require_private_names

PRIVATE_NAMES = {
    ("langgraph", ">=1.2,<2"): {
        "langgraph._internal._config": ["ensure_config", "merge_configs"],
        "langgraph._internal._constants": ["CONFIG_KEY_CHECKPOINTER", "CONFIG_KEY_DURABILITY", "TASKS"],
        "langgraph._internal._runnable": ["RunnableCallable", "RunnableSeq"],
        "langgraph.pregel._write": ["ChannelWrite"],
    },
    ("langgraph-prebuilt", ">=1.1.1,<2"): {
        "langgraph.prebuilt": [
            "ToolNode._func",
            "ToolNode._afunc",
            "ToolNode._wrap_tool_call",
            "ToolNode._awrap_tool_call",
        ]
    },
    ("langchain-core", ">=1.4,<2"): {
        "langchain_core.language_models": [
            "BaseChatModel._generate_with_cache",
            "BaseChatModel._agenerate_with_cache",
            "BaseChatModel._get_ls_params",
        ],
        "langchain_core.tools.base": ["_handle_tool_error", "_handle_validation_error"],
    },
}

for (_distribution, _tested), _names in PRIVATE_NAMES.items():
    require_private_names(_distribution, _tested, _names)

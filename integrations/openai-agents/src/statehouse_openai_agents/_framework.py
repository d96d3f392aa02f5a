"""The private names of the OpenAI Agents SDK that this package uses. Importing this module checks that they exist."""

from statehouse.adapter import require_private_names

PRIVATE_NAMES = {
    ("openai-agents", ">=0.28,<0.33"): {
        "agents": [
            "FunctionTool._agent_instance",
            "FunctionTool._mcp_server_ref",
            "Handoff._agent_ref",
            "ModelBehaviorError._terminal_usage",
            "OpenAIChatCompletionsModel._fetch_response",
            "OpenAIResponsesModel._fetch_response",
            "RunResultStreaming._cancel_mode",
            "RunState._context",
            "RunState._current_agent",
            "RunState._max_turns",
            "RunState._model_responses",
            "RunState._original_input",
        ],
        "agents.agent_tool_state": ["get_agent_tool_state_scope", "peek_agent_tool_run_result"],
        "agents.function_schema": ["_build_function_schema"],
        "agents.memory.session": ["_CompactionSnapshot"],
        "agents.models.chatcmpl_stream_handler": ["ChatCmplStreamHandler.handle_stream"],
        "agents.tool": ["_prepare_strict_json_values"],
    }
}

for (_distribution, _tested), _names in PRIVATE_NAMES.items():
    require_private_names(_distribution, _tested, _names)

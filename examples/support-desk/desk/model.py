"""Selects the model: one behind an OpenAI-compatible API, or else a script."""

import os

from langchain.chat_models import BaseChatModel, init_chat_model

from .scripted import ScriptedModel

model: BaseChatModel = ScriptedModel()
if os.getenv("OPENAI_API_KEY") or os.getenv("OPENAI_BASE_URL"):
    model = init_chat_model(
        os.getenv("OPENAI_MODEL", "gpt-4o-mini"),
        model_provider="openai",
        api_key=os.getenv("OPENAI_API_KEY") or "unused",  # a local server needs none, but the SDK does
        stream_usage=True,  # without it, a streamed call to a custom URL has no cost
    )

package io.statehouse.tooling.inline;

import dev.langchain4j.service.AiServices;
import io.statehouse.tooling.Refunds;

class InlineTools {
    AiServices<Runnable> assistant() {
        return AiServices.builder(Runnable.class).tools(new Refunds());
    }
}

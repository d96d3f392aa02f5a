package io.statehouse.tooling.field;

import dev.langchain4j.service.AiServices;
import io.statehouse.tooling.Refunds;

class FieldTools {
    private final Refunds refunds = new Refunds();

    AiServices<Runnable> assistant() {
        return AiServices.builder(Runnable.class).tools(refunds);
    }
}

package io.statehouse.tooling;

import dev.langchain4j.agent.tool.Tool;
import io.statehouse.spring.Guarded;

/** A guarded tool. Each package below is an application that registers it in another way. */
public class Refunds {
    @Tool
    @Guarded(key = "#order")
    public void refund(String order) {}
}

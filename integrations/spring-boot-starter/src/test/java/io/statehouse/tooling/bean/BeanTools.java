package io.statehouse.tooling.bean;

import dev.langchain4j.service.AiServices;
import io.statehouse.tooling.Refunds;
import org.springframework.context.annotation.Bean;

class BeanTools {
    @Bean
    Refunds refunds() {
        return new Refunds();
    }

    @Bean
    AiServices<Runnable> assistant(Refunds refunds) {
        return AiServices.builder(Runnable.class).tools(refunds, new Object());
    }
}

package io.statehouse.client.runs;

import io.statehouse.client.Json;

/**
 * Reports that a tool returned an error result instead of throwing. The outcome of a guarded tool is then unknown, unless
 * its guard lists this class as a {@linkplain Guard#safeError safe error}; in that case the model gets the result.
 */
public final class ErrorResultException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The result as JSON text. */
    private final String content;

    /**
     * Creates the exception.
     *
     * @param content the result for the model
     */
    public ErrorResultException(Json content) {
        super(content.toJava() instanceof String text ? text : content.text());
        this.content = content.text();
    }

    /** {@return the result for the model} */
    public Json content() {
        return Json.parse(content);
    }
}

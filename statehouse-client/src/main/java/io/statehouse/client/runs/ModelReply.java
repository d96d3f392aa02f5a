package io.statehouse.client.runs;

import io.statehouse.client.Json;

/**
 * A model's response.
 *
 * @param message the response in the form of {@link ModelRequest#messages}
 * @param nativeForm JSON from which the binding can rebuild the framework's own response
 * @param model the model that responded; empty for the requested one
 * @param usage the tokens that the provider reported
 */
public record ModelReply(Json message, Json nativeForm, String model, Usage usage) {}

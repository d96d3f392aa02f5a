/** Collects the billed units of a response. */

import { type Bill, type ModelReply, withProviderUsage } from "statehouse-client/runs";

const TOKEN_LIMIT = /^(length|max_tokens|max_output_tokens|model_context_window_exceeded)/i;

/** Returns the bill of a message. `model` and the call's `options` supply the facts that it lacks. */
export function billOf(
  message: object | undefined,
  model?: object,
  options?: object,
): Bill & Pick<ModelReply, "usage" | "isTruncated"> {
  const { usage_metadata: usage, response_metadata: about = {}, additional_kwargs: extra = {} } = Object(message);
  const [input, output, fields] = [Object(usage?.input_token_details), Object(usage?.output_token_details), Object(model)];
  const hosted = (type: string): number => [extra.tool_outputs].flat().filter((item) => item?.type === type).length;
  const [hour = 0, minutes = 0] = [input.ephemeral_1h_input_tokens, input.ephemeral_5m_input_tokens];
  const counts = {
    input: usage?.input_tokens ?? 0,
    output: usage?.output_tokens ?? 0,
    cacheRead: input.cache_read,
    cacheWrite: Math.max(input.cache_creation ?? 0, hour + minutes),
    reasoning: output.reasoning,
    units: {
      input_audio_tokens: input.audio,
      input_image_tokens: input.image,
      input_video_tokens: input.video,
      output_audio_tokens: output.audio,
      output_image_tokens: output.image,
      cache_write_1h_tokens: hour,
      web_searches: hosted("web_search_call") || about.groundingMetadata?.webSearchQueries?.length,
      storage_searches: hosted("file_search_call"),
    },
    provider: fields.azureOpenAIApiVersion ? "azure" : text(about.model_provider, fields._llmType?.()),
    providerUrl: text(fields.clientConfig?.baseURL, fields.apiUrl, fields.baseURL),
    serviceTier: text(about.service_tier, Object(options).service_tier, fields.service_tier),
    reportedCost: typeof about.cost === "number" ? about.cost : undefined,
  };
  return {
    model: text(about.model_name, about.model, extra.model, fields.model),
    isTruncated: [
      about.finish_reason,
      about.finishReason,
      about.stop_reason,
      about.stopReason,
      about.done_reason,
      about.incomplete_details?.reason,
      extra.stop_reason,
      extra.finishReason,
    ].some((reason) => TOKEN_LIMIT.test(reason)),
    usage: withProviderUsage(counts, about.usage ?? about.metadata?.usage),
  };
}

function text(...values: unknown[]): string | undefined {
  return values.find((value) => typeof value === "string");
}

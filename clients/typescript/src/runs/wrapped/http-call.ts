/** Records and charges one HTTP request for a model. */

import { digest } from "../common/digest.js";
import { type Bill, callsIn, type ModelReply, type ModelRequest } from "../common/messages.js";
import { orPlaceholder } from "../common/placeholders.js";
import { warnOnce } from "../common/warn.js";
import type { ModelAbort } from "../core/model-abort.js";
import { replyOrPlaceholder } from "../core/model-step.js";
import type { Settings } from "../core/settings.js";
import { providerUsage } from "../costs/provider-usage.js";
import type { Api, Wire } from "./api.js";
import { withoutCredentials } from "./credentials.js";
import { type Labels, type Placement, place } from "./placement.js";

/** The settings of a wrapped client. */
export interface Wrapping {
  readonly settings: Settings;
  readonly labels: Labels;
  readonly provider: string;
  readonly client: { readonly baseURL: string };
}

/** One attempt. The SDK's retry is another, with the same request event and a reservation of its own. */
export class HttpCall {
  private readonly placement: Placement;

  constructor(
    private readonly wrapping: Wrapping,
    private readonly api: Api,
    private readonly sent: Wire,
  ) {
    this.placement = place(wrapping.settings, wrapping.labels, describeRequest(api, sent));
  }

  get abort(): ModelAbort {
    return this.placement.step.abort;
  }

  /** Records the request. Returns the body of a recorded response, or undefined if the provider must be called. */
  async begin(): Promise<Wire | undefined> {
    try {
      const recorded = (await this.placement.step.begin()) as Wire | undefined;
      if (recorded !== undefined) {
        this.notePlan(recorded, this.replyOf(recorded));
      }
      return recorded;
    } catch (error) {
      await this.placement.release?.(error);
      throw error;
    }
  }

  async finish(body: Wire): Promise<void> {
    if (this.sent.stream && body.choices && !(body.usage || this.sent.stream_options)) {
      warnOnce("a stream reported no usage, so its cost is unknown; pass stream_options: { include_usage: true }");
    }
    const reply = this.replyOf(body);
    this.notePlan(body, reply);
    await this.placement.step.finish(reply).finally(() => this.placement.release?.());
  }

  /** Records a failure. `body` is given if the provider has begun to respond. Throws `RunStopped` after a stop. */
  async fail(error: unknown, body?: Wire): Promise<void> {
    const bill: Bill | undefined = body && { ...this.billOf(body), state: body.status === "failed" ? undefined : "partial" };
    if (body) {
      this.notePlan(body, this.replyOf(body), true);
    }
    await this.placement.step.fail(error, bill).finally(() => this.placement.release?.(error));
    await (this.abort.error && this.abort.raise(error));
  }

  /** Records that the request was not sent. */
  withdraw(error: unknown): Promise<void> {
    return this.placement.step.fail(error, { state: "unsent" }).finally(() => this.placement.release?.(error));
  }

  /** A loop may act on the calls that a stream has delivered before it failed. */
  private notePlan(body: Wire, reply: ModelReply, hasFailed = false): void {
    const [calls, { isLenient = false }] = [callsIn(reply.message), this.wrapping.settings];
    if (calls.length === 0) {
      return;
    }
    const parts = hasFailed && !isLenient ? reply.message.parts : this.api.discarded(body, isLenient);
    const discarded = callsIn({ role: "assistant", parts }).map(({ id }) => id);
    if (discarded.length > 0 || !hasFailed) {
      this.placement.notePlan?.(reply, discarded);
    }
  }

  private replyOf(body: Wire): ModelReply {
    const bill = this.billOf(body);
    const reply = replyOrPlaceholder(() => ({
      ...bill,
      message: { role: "assistant", parts: this.api.parts(body) },
      native: withoutCredentials(body),
      isTruncated: this.api.isTruncated(body),
    }));
    return { ...reply, ...bill };
  }

  private billOf(body: Wire): Pick<ModelReply, "model" | "usage"> {
    const { provider, client } = this.wrapping;
    const model = typeof body.model === "string" ? body.model : undefined;
    return { model, usage: providerUsage(body, { provider, providerUrl: client.baseURL }) };
  }
}

/** Returns the recorded form of a request's body. */
export function describeRequest(api: Api, sent: Wire): ModelRequest {
  return orPlaceholder<ModelRequest>(
    () => api.request(sent),
    (instructions) => ({ model: String(sent.model ?? ""), messages: [], instructions, settings: { digest: digest(sent) } }),
  );
}

/** A model call of a live rerun. It reaches the provider, and neither the session nor the budgets. */

import type { JsonText } from "../../json.js";
import { digest, toJson } from "../common/digest.js";
import { maskMessage } from "../common/masker.js";
import { type Bill, endsInUserMessage, type Message, type ModelReply, type ModelRequest } from "../common/messages.js";
import type { LiveCall } from "../core/active-rerun.js";
import type { Settings } from "../core/settings.js";
import { chargeOf } from "../costs/charges.js";
import { mayBeBilled } from "../costs/failures.js";

/** The live rerun to which a model call reports. */
export interface LiveCallOwner {
  checkHosted(request: ModelRequest): void;
  permit(): void;
  beginRequest(request: string, invocation?: object): void;
  respond(request: string, message: Message, isOuter: boolean): void;
  fail(request: string, error: unknown): void;
  charge(model: string, cost: number | undefined, isAnswered: boolean): void;
}

/** Reports to the rerun what a `ModelStep` would record. */
export class LiveModelCall implements LiveCall {
  /** A retry or a fallback sends the same messages. */
  private readonly id: string;
  private model: string;
  private state: "new" | "begun" | "ended" = "new";

  /** `invocation` is given for a request of the outermost agent. */
  constructor(
    private readonly rerun: LiveCallOwner,
    private readonly settings: Settings,
    private readonly request: ModelRequest,
    private readonly invocation: object | undefined,
  ) {
    this.id = digest(toJson(request.messages));
    this.model = request.model;
  }

  begin(): undefined {
    if (this.state === "new") {
      this.rerun.checkHosted(this.request);
      this.rerun.permit();
      this.state = "begun";
      if (this.invocation !== undefined) {
        this.rerun.beginRequest(this.id, endsInUserMessage(this.request) ? this.invocation : undefined);
      }
    }
  }

  async finish(reply: ModelReply): Promise<void> {
    if (this.state === "begun") {
      this.state = "ended";
      this.rerun.respond(this.id, maskMessage(this.settings.masked, reply.message), this.invocation !== undefined);
      await this.charge(reply, true);
    }
  }

  async fail(error: unknown, bill: Bill = { state: mayBeBilled(error) ? "partial" : "unsent" }): Promise<void> {
    if (this.state === "begun") {
      this.state = "ended";
      this.rerun.fail(this.id, error);
      await this.charge(bill, false);
    }
  }

  async retry(error: unknown, bill: Bill | undefined, model: string): Promise<void> {
    if (this.state === "begun") {
      await this.fail(error, bill);
      this.rerun.permit();
      [this.state, this.model] = ["begun", model];
    }
  }

  private async charge(bill: Bill, isAnswered: boolean): Promise<void> {
    const { metadata, spent } = await chargeOf({ ...this.settings, reserve: undefined }, this.model, bill);
    const money = spent?.money as JsonText | undefined;
    if (spent !== undefined) {
      this.rerun.charge(String(metadata.model), money && Number(money.text), isAnswered);
    }
  }
}

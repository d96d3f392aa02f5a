/** Classifies errors by their causes. */

import { StatehouseError } from "../../errors.js";
import { isUnreachable } from "../events/journal.js";

const CAUSES_MAX = 8;
const CONNECT_CODES =
  /^(ECONNREFUSED|ENOTFOUND|EAI_AGAIN|UND_ERR_CONNECT_TIMEOUT|ERR_INVALID_URL|ERR_SSL_WRONG_VERSION_NUMBER)$|CERT|HANDSHAKE|LEAF_SIGNATURE/;
/** The errors that the AI SDK's providers and the AWS SDK throw while they build a request. */
const UNSENT = /^(AI_(LoadAPIKey|LoadSetting|InvalidPrompt|InvalidArgument|NoSuchModel)|CredentialsProvider)Error$/;

/** Returns false if the error, or one of its causes, shows that the provider did no work. */
export function mayBeBilled(error: unknown, depth = 0): boolean {
  if (typeof error !== "object" || error === null || depth > CAUSES_MAX) {
    return true;
  }
  const { status, statusCode, $metadata, response, code, syscall, name, cause } = Object(error);
  const http = [status, statusCode, $metadata?.httpStatusCode, response?.status].find(Number.isInteger);
  if (error instanceof StatehouseError || syscall === "connect" || CONNECT_CODES.test(code) || UNSENT.test(name)) {
    return false;
  }
  if (http >= 200) {
    return http >= 500 ? http !== 503 && http !== 529 : http < 400 || http === 408 || http === 499;
  }
  const causes = error instanceof AggregateError && error.errors.length > 0 ? error.errors : [cause];
  return causes.some((one) => mayBeBilled(one, depth + 1));
}

/** Returns whether an error, which a framework may have wrapped, says that the cluster is unreachable. */
export function isOutage(error: unknown, depth = 0): boolean {
  const { cause, errors, error: inner } = Object(error);
  return (
    isUnreachable(error) || (depth < CAUSES_MAX && [cause, errors, inner].flat().some((one) => one && isOutage(one, depth + 1)))
  );
}

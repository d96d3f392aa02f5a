/** Replaces credentials in known formats before a value is hashed or stored. */

import type { Json } from "../../json.js";

/** Removes secrets from a JSON value. It must keep the value's shape, and leave masked values unchanged. */
export type Mask = (value: Json) => Json;

const TOKENS = [
  /sk-[\w-]{20,}/, // OpenAI, Anthropic
  /[sr]k_(?:live|test)_[A-Za-z0-9]{16,}/, // Stripe
  /(?:AKIA|ASIA)[A-Z0-9]{16}(?![A-Za-z0-9+/])/, // AWS
  /AIza[\w-]{35}(?![A-Za-z0-9+/])/, // Google
  /gh[pousr]_[A-Za-z0-9]{36,}/, // GitHub
  /github_pat_\w{22,}/,
  /glpat-[\w-]{20,}/, // GitLab
  /xox[abeprs]-[A-Za-z0-9-]{10,}/, // Slack
  /hf_[A-Za-z0-9]{30,}/, // Hugging Face
  /eyJ[\w-]{8,}\.eyJ[\w-]{8,}\.[\w-]{8,}/, // JSON Web Token
];
/** JSON inside a string spells a line break as a backslash and a letter. */
const TOKEN_START = /(?:(?<![\w-])|(?<=\\[nrt]))/;
const BEARER = /(?<=Bearer )[\w.~+/-]{20,}=*/;
const PRIVATE_KEY = /-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(?:-----END [A-Z ]*PRIVATE KEY-----|$)/;
const SECRET = new RegExp(
  `${TOKEN_START.source}(?:${TOKENS.map((one) => one.source).join("|")})|${BEARER.source}|${PRIVATE_KEY.source}`,
  "g",
);

/** Returns a copy in which API keys, bearer tokens and private keys are replaced by `[masked]`. This is the default mask. */
export function maskSecrets(value: Json): Json {
  if (Array.isArray(value)) {
    return value.map(maskSecrets);
  }
  if (typeof value === "object" && value !== null) {
    return Object.fromEntries(Object.entries(value).map(([name, member]) => [maskSecrets(name), maskSecrets(member)]));
  }
  return typeof value === "string" ? value.replace(SECRET, "[masked]") : value;
}

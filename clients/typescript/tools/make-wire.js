// Generates src/wire.ts: the API's methods and messages, in the JSON form that nodes read and write.
//
// They are types only, so they add no runtime code. The input is the Python client's descriptor set, which
// clients/python/tools/make_descriptors.py generates.
import { readFileSync, writeFileSync } from "node:fs";
import { createFileRegistry, fromBinary, ScalarType } from "@bufbuild/protobuf";
import { FeatureSet_FieldPresence, FileDescriptorSetSchema } from "@bufbuild/protobuf/wkt";

const CALLS = {
  StatehouseService:
    "Health Version Commit GetState GetStates GetStateAtVersion ListKeys ScanPrefix ListAgents ListNamespaces Replay GetTransaction ResolveTransaction",
  WatchService: "Watch",
  HistoryService: "ListVersions Diff Revert Explain GetRetention SetRetention",
  ActivityService: "GetActivity",
  LargeValueService: "PutPart GetPart CommitBulk",
  AgentService: "Query Execute",
  ClusterService: "GetClusterStatus TransferLeadership ChangeMembers ResetLogTime",
  AccessService: "CreateToken RevokeToken ListTokens",
  CallerService: "GetCaller",
  QuotaService: "GetQuota SetQuota",
  ErasureService: "Erase PreviewErasure ListErasures CleanDisks FindText FindLabel",
  TimelineService: "CreateTimeline GetTimeline ListTimelines DeleteTimeline CompareTimeline MergeTimeline",
};

/** Bytes fields that hold JSON text. In JSON messages, nodes read and write the value itself. */
const JSON_FIELDS = new Set(["json", "append", "add", "merge_patch", "json_patch", "params", "result"]);

const set = fromBinary(
  FileDescriptorSetSchema,
  readFileSync(new URL("../../python/src/statehouse/statehouse.binpb", import.meta.url)),
);
const registry = createFileRegistry(set);
const types = new Map();

function scalar(field) {
  switch (field.scalar) {
    case ScalarType.STRING:
      return "string";
    case ScalarType.BOOL:
      return "boolean";
    case ScalarType.BYTES:
      return JSON_FIELDS.has(field.name) ? "unknown" : "string";
    case ScalarType.INT64:
    case ScalarType.UINT64:
      return "Long";
    default:
      return "number";
  }
}

function type(field) {
  switch (field.fieldKind) {
    case "map":
      return "Record<string, string>";
    case "enum":
      return named(field.enum);
    case "message":
      return named(field.message);
    case "scalar":
      return scalar(field);
    default: {
      const item = field.listKind === "scalar" ? scalar(field) : named(field.message ?? field.enum);
      return `${item}[]`;
    }
  }
}

function named(described) {
  const name = described.name;
  if (!types.has(name)) {
    types.set(name, "");
    types.set(name, described.kind === "enum" ? constants(described) : message(described));
  }
  return name;
}

const constants = (described) =>
  `export type ${described.name} =${described.values.map((value) => `\n  | "${value.name}"`).join("")};\n`;

function message(described) {
  const lines = described.fields
    // This client reads and writes JSON, never google.protobuf.Struct.
    .filter((field) => field.message?.typeName !== "google.protobuf.Struct")
    .map((field) => {
      const isOptional =
        field.fieldKind !== "list" && field.fieldKind !== "map" && field.presence !== FeatureSet_FieldPresence.IMPLICIT;
      return `  ${field.jsonName}${isOptional ? "?" : ""}: ${type(field)};\n`;
    });
  return lines.length === 0
    ? `export type ${described.name} = Record<string, never>;\n`
    : `export interface ${described.name} {\n${lines.join("")}}\n`;
}

const calls = Object.entries(CALLS).flatMap(([service, names]) =>
  names.split(" ").map((name) => {
    const found = registry.getService(`statehouse.v1.${service}`).methods.find((method) => method.name === name);
    return `  "${service}/${name}": [Ask<${named(found.input)}>, ${named(found.output)}];\n`;
  }),
);
named(registry.getMessage("statehouse.v1.StatehouseError"));

const text = `// Made by tools/make-wire.js from the contract (proto/src/main/protobuf). Do not edit.

/** An integer of 64 bits: text in answers, either in requests. */
export type Long = string | number;

/** A message as it is sent: what is left out is 0, false or empty. */
export type Ask<T> = T extends readonly (infer Item)[]
  ? readonly Ask<Item>[]
  : T extends object
    ? { [Field in keyof T]?: Ask<T[Field]> | undefined }
    : T;

/** The calls, each with what it takes and what it answers. */
export interface Calls {
${calls.join("")}}

${[...types.keys()]
  .sort()
  .map((name) => types.get(name))
  .join("\n")}`;
const target = process.argv[2] ?? new URL("../src/wire.ts", import.meta.url);
writeFileSync(target, text);

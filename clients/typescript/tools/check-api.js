// Fails if an export, member or parameter of the last release was removed or changed, in the client or an adapter.
//   node tools/check-api.js                 checks this repository against compatibility/api/typescript.txt
//   node tools/check-api.js --record ROOT   writes that file from the sources of a release
// Types are compared as they are written, so the adapters' frameworks need not be installed.
import { readFileSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { SyntaxKind } from "typescript/ast";
import { API, SymbolFlags } from "typescript/sync";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
const BASELINE = join(ROOT, "compatibility/api/typescript.txt");
const PACKAGES = [
  "clients/typescript",
  "integrations/ai-sdk",
  "integrations/langgraph-js",
  "integrations/openai-agents-js",
  "integrations/openclaw",
];
const SEPARATOR = "\t";
const REQUIRES = "requires ";

/** Maps each public name to facts about it. They are chosen so that a compatible change only adds names and facts. */
class PublicApi {
  facts = new Map();

  constructor(root) {
    const entries = PACKAGES.flatMap((folder) => this.entryPoints(join(root, folder)));
    const compiler = new API({ cwd: root });
    try {
      const files = entries.map(({ file }) => file);
      // The adapters' types include the client's, which must resolve whether or not the adapters are installed.
      const paths = Object.fromEntries(entries.map(({ name, file }) => [name, [file]]));
      const program = compiler.createProgram(files, { types: [], paths });
      this.checker = program.getProject().checker;
      for (const { name, file } of entries) {
        for (const symbol of this.checker.getExportsOfModule(this.checker.getSymbolOfSourceFile(file))) {
          this.addExport(`${name} ${symbol.name}`, symbol);
        }
      }
    } finally {
      compiler.close();
    }
  }

  /** Adds the `exports` map of a package, and returns the source file of each entry. */
  entryPoints(folder) {
    const manifest = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
    return Object.entries(manifest.exports).flatMap(([path, target]) => {
      const name = join(manifest.name, path);
      this.add(name, typeof target === "string" ? [] : Object.keys(target));
      const built = JSON.stringify(target).match(/[\w/.-]+\.js\b/);
      return built === null ? [] : [{ name, file: join(folder, "src", `${basename(built[0], ".js")}.ts`) }];
    });
  }

  addExport(name, exported) {
    const symbol = exported.flags & SymbolFlags.Alias ? this.checker.getAliasedSymbol(exported) : exported;
    this.add(name, [symbol.flags & SymbolFlags.Value ? "value" : "type"]);
    const declarations = this.ownDeclarations(symbol);
    this.add(name, declarations.flatMap(declarationFacts));
    if (!(symbol.flags & (SymbolFlags.Class | SymbolFlags.Interface | SymbolFlags.TypeAlias))) {
      return;
    }
    const members = [
      ...this.checker.getPropertiesOfType(this.checker.getDeclaredTypeOfSymbol(symbol)),
      ...(symbol.flags & SymbolFlags.Class ? this.checker.getPropertiesOfType(this.checker.getTypeOfSymbol(symbol)) : []),
    ];
    for (const member of members) {
      const visible = this.ownDeclarations(member).filter(isPublic);
      if (visible.length > 0) {
        this.add(`${name}.${member.name.replace(/^__@(\w+)@\d+$/, "[Symbol.$1]")}`, memberFacts(visible));
      }
    }
  }

  ownDeclarations(symbol) {
    return symbol.declarations
      .filter(({ path }) => !path.includes("/node_modules/") && path.includes("/src/"))
      .map((handle) => handle.resolve());
  }

  add(name, facts) {
    this.facts.set(name, new Set([...(this.facts.get(name) ?? []), ...facts]));
  }
}

function isPublic(node) {
  return (
    node.name?.kind !== SyntaxKind.PrivateIdentifier && !node.modifiers?.some(({ kind }) => kind === SyntaxKind.PrivateKeyword)
  );
}

/** An overloaded method requires a parameter only if all its signatures do. */
function memberFacts(declarations) {
  const overloads = declarations
    .filter(({ kind, body }) => kind === SyntaxKind.MethodDeclaration && !body)
    .map(declarationFacts);
  return declarations
    .flatMap(declarationFacts)
    .filter((fact) => !fact.startsWith(REQUIRES) || overloads.every((facts) => facts.includes(fact)));
}

function declarationFacts(node) {
  if (node.kind === SyntaxKind.ClassDeclaration) {
    const bases = [...(node.heritageClauses ?? [])].flatMap(({ types }) =>
      types.map((base) => `is a ${text(base.expression ?? base)}`),
    );
    const constructors = node.members.filter((member) => member.kind === SyntaxKind.Constructor && isPublic(member));
    return [...bases, ...constructors.flatMap(declarationFacts)];
  }
  const callable = node.initializer?.kind === SyntaxKind.ArrowFunction ? node.initializer : node;
  const parameters = [...(callable.parameters ?? [])].flatMap((parameter, index) => {
    const position = `#${index + 1}`;
    const isOptional = parameter.questionToken ?? parameter.initializer ?? parameter.dotDotDotToken;
    return [...typeFacts(parameter.type).map((type) => `${position} ${type}`), isOptional ? position : REQUIRES + position];
  });
  const isOptional = (node.postfixToken ?? node.questionToken)?.kind === SyntaxKind.QuestionToken;
  return [...parameters, ...typeFacts(callable.type), ...(isOptional ? ["optional"] : [])];
}

/** Splits unions, intersections and object types into their parts, so that adding a part passes. */
function typeFacts(type) {
  switch (type?.kind) {
    case undefined:
      return [];
    case SyntaxKind.UnionType:
    case SyntaxKind.IntersectionType:
      return [...type.types].flatMap(typeFacts);
    case SyntaxKind.ParenthesizedType:
      return typeFacts(type.type);
    case SyntaxKind.FunctionType: {
      // A function type that gains an optional parameter still fits the earlier callers and implementations.
      const parameters = [...type.parameters];
      const without = (index) => `(${parameters.slice(0, index).map(text).join(", ")}) => ${text(type.type)}`;
      return [
        text(type),
        ...parameters.flatMap((one, index) => ((one.questionToken ?? one.dotDotDotToken) ? without(index) : [])),
      ];
    }
    case SyntaxKind.TypeLiteral:
      return [...type.members].flatMap((member) =>
        typeFacts(member.type).map((part) => `{${member.name ? text(member.name) : ""}: ${part}}`),
      );
    default:
      return type.typeArguments?.length > 0 && type.typeName !== undefined
        ? [...type.typeArguments].flatMap(typeFacts).map((part) => `${text(type.typeName)}<${part}>`)
        : [text(type)];
  }
}

/** Returns the source of a node without comments and import prefixes. */
function text(node) {
  return node
    .getText()
    .replace(/\/\*.*?\*\//gs, "")
    .replace(/(?<![\w".])[a-z]+\.(?=[A-Z])/g, "")
    .replace(/\s+/g, " ");
}

function* incompatibilities(current) {
  for (const line of readFileSync(BASELINE, "utf8").trimEnd().split("\n")) {
    const [name, ...released] = line.split(SEPARATOR);
    const facts = current.get(name);
    if (facts === undefined) {
      yield `removed: ${name}`;
      continue;
    }
    const lost = released.filter((fact) => !facts.has(fact) && !fact.startsWith(REQUIRES));
    const required = [...facts].filter((fact) => fact.startsWith(REQUIRES) && !released.includes(fact));
    yield* lost.map((fact) => `changed: ${name} no longer has: ${fact}`);
    yield* required.map((fact) => `changed: ${name} now ${fact}`);
  }
}

if (process.argv[2] === "--record") {
  const lines = [...new PublicApi(resolve(process.argv[3])).facts].map(([name, facts]) => [name, ...facts].join(SEPARATOR));
  writeFileSync(BASELINE, `${lines.sort().join("\n")}\n`);
} else {
  for (const problem of incompatibilities(new PublicApi(ROOT).facts)) {
    console.log(`released API ${problem}`);
    process.exitCode = 1;
  }
}

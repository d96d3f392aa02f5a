import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import test from "node:test";
import { command, quoted, commandLine } from "../../main/resources/ui/command.js";

const HOSTILE = ["plain", "a b", "it's", "$(touch x)", "`id`", "a;b|c&d", "--help", "-", "*?[a]", "\\n", "line\nend", "tab\t'\\", "\u202eabc", "x\u200b1", "ünï 🎉", '"quoted"', "!!", "#no", "~", "\u001b[31m", "\u0007"];

test("bash reads every word back as it was", () => {
    for (const word of HOSTILE) {
        const read = execFileSync("bash", ["-c", `printf %s ${quoted(word)}`], { env: { ...process.env, LC_ALL: "C.UTF-8" }, encoding: "utf8" });
        assert.equal(read, word);
    }
});

test("zsh takes no name for a program", () => {
    assert.equal(quoted("=ls"), "'=ls'");
    assert.equal(quoted("a=b"), "a=b");
});

test("names that begin with a hyphen stand behind the options", () => {
    assert.equal(commandLine(command("diff", ["refund-desk", "case/1"], { from: 1, to: 2, namespace: "default" })), "diff refund-desk case/1 --from 1 --to 2 --namespace default");
    assert.equal(commandLine(command("get", ["-rf", "k"], { at: 7 })), "get --at 7 -- -rf k");
    assert.equal(commandLine(command("keys", ["a"], { namespace: "-n" })), "keys a --namespace=-n");
});

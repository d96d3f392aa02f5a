package io.statehouse.cli;

import io.statehouse.cli.command.CliCommand;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "completion",
        description = "Prints a script that completes commands and options in your shell.",
        footer = {
            "",
            "Examples:",
            "  source <(statehousectl completion bash)",
            "  statehousectl completion zsh > ~/.statehousectl-completion   # and source it in ~/.zshrc"
        })
final class CompletionCommand extends CliCommand {
    enum Shell {
        BASH,
        ZSH
    }

    @Parameters(index = "0", paramLabel = "bash|zsh", description = "The shell. The script is the same for both.")
    Shell shell = Shell.BASH;

    @Spec
    CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        // The script enables zsh's bash compatibility, so it works in both shells.
        String script = AutoComplete.bash("statehousectl", spec.root().commandLine());
        script.lines().forEach(session.output()::rawLine);
    }
}

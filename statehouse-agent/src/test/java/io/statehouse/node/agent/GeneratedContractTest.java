package io.statehouse.node.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.generator.Contract;
import io.statehouse.node.agent.generator.MethodReference;
import io.statehouse.node.agent.generator.PythonTypes;
import io.statehouse.node.agent.generator.TypeScriptTypes;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.session.Reducers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Checks that the files generated from the contract are current. {@code -Dstatehouse.rewrite=true} rewrites them. */
class GeneratedContractTest {
    private static final Contract CONTRACT = Contract.load();
    private static final Map<String, Method> SERVED =
            AgentEngine.methods(Reducers.load(List.of(), new Reducers.Config(Duration.ofSeconds(1), 1)), false);

    @Test
    void nodeServesEveryMethodOfTheContractAndOnlyTheOlderOnesBesides() {
        assertThat(SERVED.keySet()).containsAll(CONTRACT.methods().keySet());
        assertThat(untyped().keySet()).filteredOn(name -> name.contains(".")).containsExactly("session.audit");
    }

    @Test
    void pythonTypesAreCurrent() throws IOException {
        assertCurrent("clients/python/src/statehouse/_contract.py", new PythonTypes(CONTRACT).text());
    }

    @Test
    void typeScriptTypesAreCurrent() throws IOException {
        assertCurrent("clients/typescript/src/contract.ts", new TypeScriptTypes(CONTRACT).text());
    }

    @Test
    void methodReferenceIsCurrent() throws IOException {
        String page = "docs/agent-methods.md";
        assertCurrent(page, new MethodReference(CONTRACT).update(Files.readString(Contract.ROOT.resolve(page))));
    }

    @Test
    void compatibilityReferenceIsCurrent() throws IOException {
        String page = "docs/compatibility-api.md";
        String text = Files.readString(Contract.ROOT.resolve(page));
        assertCurrent(page, MethodReference.updateCompatibility(text, untyped()));
    }

    private static Map<String, Method> untyped() {
        Map<String, Method> methods = new TreeMap<>(SERVED);
        methods.keySet().removeAll(CONTRACT.methods().keySet());
        return methods;
    }

    private static void assertCurrent(String path, String generated) throws IOException {
        Path file = Contract.ROOT.resolve(path);
        if (Boolean.getBoolean("statehouse.rewrite")) {
            Files.writeString(file, generated);
        }
        assertThat(file).as("run this test with -Dstatehouse.rewrite=true").hasContent(generated);
    }
}
